//! Fuzzes DPoP proofs.

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use url::Url;
use woad_identity::tokens::sender_constraint::DpopProof;

use crate::fixture::shared_fixture;
use crate::{Target, jws};

const ACCESS_TOKEN: &str = "token";

pub(super) const TARGET: Target = Target {
    name: "dpop_proof",
    run: target,
    seeds,
    dictionary: &[
        "\n",
        "\"alg\":\"none\"",
        "\"alg\":\"HS256\"",
        "\"crit\":[\"b64\"]",
        "\"d\":\"AA\"",
        "\"kty\":\"RSA\"",
        "\"crv\":\"P-384\"",
        "\"iat\":1e999",
        "\"nonce\":[]",
        "null",
        "@",
        ":443",
        "/../",
        "%2e",
        "\\u0000",
    ],
    rounds: 2000,
};

fn access_token_hash() -> String {
    BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, ACCESS_TOKEN.as_bytes()))
}

fn seeds() -> Vec<Vec<u8>> {
    let header = format!(r#"{{"typ":"dpop+jwt","alg":"ES256","jwk":{}}}"#, jws::PUBLIC_KEY);
    let claims = format!(
        r#"{{"jti":"1","htm":"GET","htu":"https://vo.example.org/userinfo?a#b","iat":1.5,"nonce":"n","ath":"{}"}}"#,
        access_token_hash()
    );
    let proof = jws::sign(&header, &claims);
    assert!(is_accepted(&proof), "the seed must be accepted");
    crate::text_seeds(&[&format!("{header}\n{claims}"), &jws::forge(&proof)])
}

fn is_accepted(proof: &str) -> bool {
    DpopProof::parse(proof, &shared_fixture().realm.row, "GET", "/userinfo", Some(ACCESS_TOKEN)).is_ok()
}

/// The input is two lines, a header and claims, which the target signs. Checks that a proof is accepted only with its
/// signature, and only for its method, URL and access token.
pub fn target(data: &[u8]) {
    let Some(text) = crate::as_utf8(data) else { return };
    assert!(!is_accepted(text), "an unsigned input must be rejected");
    let Some((header, claims)) = text.split_once('\n') else { return };
    let proof = jws::sign(header, claims);
    if !is_accepted(&proof) {
        return;
    }
    assert!(!is_accepted(&jws::forge(&proof)));
    let (Some(header), Some(claims)) = (jws::parse_json(header), jws::parse_json(claims)) else { return };
    assert!(header["typ"].as_str().unwrap().eq_ignore_ascii_case("dpop+jwt"));
    assert!(header["alg"] == "ES256" && header["crit"].is_null() && header["jwk"]["d"].is_null());
    assert!(claims["htm"] == "GET" && claims["ath"] == access_token_hash() && claims["iat"].is_number());
    assert!(claims["jti"].as_str().is_some_and(|jti| !jti.is_empty()));
    let url = Url::parse(claims["htu"].as_str().unwrap()).unwrap();
    assert_eq!((url.origin().ascii_serialization().as_str(), url.path()), ("https://vo.example.org", "/userinfo"));
}
