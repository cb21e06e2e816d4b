//! Fuzzes the JWT assertions with which clients authenticate, and the key sets that clients publish.

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use woad_identity::ClientId;
use woad_identity::clients::client::{Assertion, KeySet};

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "client_assertion",
    run: target,
    seeds,
    dictionary: &[
        "\n",
        "\"alg\":\"ES256\"",
        "\"alg\":\"RS256\"",
        "\"alg\":\"none\"",
        "\"crit\":[\"b64\"]",
        "\"kid\":\"",
        "\"aud\":[\"",
        "\"exp\":1e999",
        "\"iat\":null",
        "\"jti\":\"\"",
        "\"keys\":[",
        "\"kty\":\"RSA\"",
        "\"kty\":\"oct\"",
        "\"e\":\"AQ\"",
        "\"crv\":\"P-521\"",
        "\"x\":\"\"",
        "AAAA",
        "\\u0000",
    ],
    rounds: 3000,
};

fn seeds() -> Vec<Vec<u8>> {
    let claims = r#"{"iss":"robot","sub":"robot","aud":["https://a.example/"],"jti":"1","iat":1,"nbf":1.5,"exp":300}"#;
    let es = include_str!("../../fixtures/es256.jwk");
let rsa = include_str!("../../fixtures/rs256.jwk");
    let seed = |header: &str, keys: &str| format!("{header}\n{claims}\n{}", keys.replace('\n', "")).into_bytes();
    vec![
        seed(r#"{"alg":"ES256","kid":"es1","typ":"JWT"}"#, es),
        seed(r#"{"alg":"RS256"}"#, &format!("{{\"keys\":[{es},{rsa}]}}")),
    ]
}

/// The input is three lines: a header, claims and a key set. Checks that a parsed assertion has a valid client ID, and
/// that an all-zero signature never verifies.
pub fn target(data: &[u8]) {
    let Some(text) = crate::as_utf8(data) else { return };
    // First parse the raw input, as it might arrive.
    drop(Assertion::parse(text));
    let mut lines = text.splitn(3, '\n');
    let [header, claims, keys] = [(); 3].map(|()| lines.next().unwrap_or_default());
    let keys = KeySet::parse(keys);
    let encode = |part: &str| BASE64_URL_SAFE_NO_PAD.encode(part);
    let Ok(assertion) = Assertion::parse(&format!("{}.{}.{}", encode(header), encode(claims), "A".repeat(86))) else {
        return;
    };
    assert!(ClientId::parse(assertion.client_id()).is_ok());
    assert!(!keys.is_ok_and(|keys| assertion.is_signed_by(&keys)), "an all-zero signature must be rejected");
}
