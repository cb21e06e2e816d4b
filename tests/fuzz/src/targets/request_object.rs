//! Fuzzes the request objects of a client that a federation registered automatically.

use raft_store_core::Timestamp;
use woad_identity::clients::client::{Client, FederationTrust};
use woad_identity::fuzz::verify_request_object;

use crate::{Target, jws};

const CLIENT_ID: &str = "https://rp.example";
const ISSUER: &str = "https://vo.example.org";
/// The current time, in seconds.
const NOW: u32 = 10_000;

pub(super) const TARGET: Target = Target {
    name: "request_object",
    run: target,
    seeds,
    dictionary: &[
        "\n",
        "\"alg\":\"none\"",
        "\"alg\":\"HS256\"",
        "\"crit\":[\"b64\"]",
        "\"sub\":\"a\",",
        "\"client_id\":[]",
        "\"exp\":18446744073709551615",
        "\"nbf\":null",
        "\"jti\":\"\"",
        "\"a\",",
        "[[",
        "null",
        "\\u0000",
    ],
    rounds: 2000,
};

fn seeds() -> Vec<Vec<u8>> {
    let header = r#"{"typ":"oauth-authz-req+jwt","alg":"ES256","kid":"es1"}"#;
    let claims = format!(
        r#"{{"iss":"{CLIENT_ID}","client_id":"{CLIENT_ID}","aud":["{ISSUER}/"],"jti":"1","nbf":1.5,"exp":10300,
            "scope":"openid","max_age":5,"resource":["urn:a",null],"claims":{{"id_token":{{"acr":null}}}}}}"#
    );
    let request = jws::sign(header, &claims);
    verify(&request).expect("the seed must be accepted");
    crate::text_seeds(&[&format!("{header}\n{claims}"), &jws::forge(&request)])
}

fn verify(request: &str) -> Option<Vec<(String, String)>> {
    let trust = Some(Box::new(FederationTrust::default()));
    let client = Client { jwk: jws::PUBLIC_KEY.to_owned(), trust, ..Client::default() };
    verify_request_object(request, CLIENT_ID, &client, ISSUER, Timestamp(u64::from(NOW) * 1000)).ok()
}

/// The input is a header and, from the second line on, claims, which the target signs. Checks that a request is
/// accepted only with its signature, from this client, for this issuer alone, and within its validity period.
pub fn target(data: &[u8]) {
    let Some(text) = crate::as_utf8(data) else { return };
    assert!(verify(text).is_none(), "an unsigned input must be rejected");
    let Some((header, claims)) = text.split_once('\n') else { return };
    let request = jws::sign(header, claims);
    let Some(parameters) = verify(&request) else { return };
    assert!(verify(&jws::forge(&request)).is_none());
    let client_ids = parameters.iter().filter(|(name, _)| name == "client_id").map(|(_, value)| value);
    assert_eq!(client_ids.collect::<Vec<_>>(), [CLIENT_ID]);
    let Some(claims) = jws::parse_json(claims) else { return };
    assert!(claims["iss"] == CLIENT_ID && claims.get("sub").is_none());
    assert!(claims["jti"].as_str().is_some_and(|jti| !jti.is_empty()));
    let [audience] = jws::as_list(&claims["aud"]) else { panic!("there must be exactly one audience") };
    assert_eq!(audience.as_str().unwrap().trim_end_matches('/'), ISSUER);
    let remaining_secs = claims["exp"].as_f64().unwrap().floor() - f64::from(NOW);
    assert!(-60.0 < remaining_secs && remaining_secs <= 3660.0);
}
