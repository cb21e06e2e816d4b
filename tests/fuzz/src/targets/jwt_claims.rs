//! Fuzzes the claims of a validly signed token. Their validation is the last defence between a bug elsewhere and an
//! accepted token.

use serde_json::Value;
use woad_identity::tokens::token::verify;

use crate::Target;
use crate::fixture::{VALID_TOKENS, shared_fixture, signer};

pub(super) const TARGET: Target = Target {
    name: "jwt_claims",
    run: target,
    seeds,
    dictionary: &[
        "\"exp\":",
        "\"sub\":",
        "\"nbf\":",
        "\"iss\":",
        "\"aud\":",
        "null",
        "1e9",
        "-1",
        "1.0",
        "[]",
        "{}",
        "\"1\"",
        "\\u0000",
        ",",
        "https://vo.example.org/",
    ],
    rounds: 1500,
};

fn seeds() -> Vec<Vec<u8>> {
    use base64::Engine;
    let decode_claims = |token: &str| base64::prelude::BASE64_URL_SAFE_NO_PAD.decode(token.split('.').nth(1)?).ok();
    VALID_TOKENS.lines().filter_map(decode_claims).collect()
}

/// Signs arbitrary bytes as claims. Checks that they are accepted only if the timestamps are integers, the issuer is
/// the realm, and no claim is duplicated.
pub fn target(data: &[u8]) {
    let Ok(token) = signer().sign_jwt(data) else { return };
    let fixture = shared_fixture();
    let verified = fixture.store.with_view(|view| verify(view, &fixture.realm, &fixture.keys, &token)).unwrap();
    let Ok(verified) = verified else { return };
    let claims: Value = serde_json::from_slice(data).expect("accepted claims are JSON");
    assert_eq!(claims["iss"], "https://vo.example.org/");
    assert!(claims["iat"].is_u64() && claims["exp"].is_u64(), "times are whole numbers");
    assert!(claims.get("nbf").is_none_or(Value::is_u64), "times are whole numbers");
    assert_eq!(
        (claims["exp"].as_u64(), claims["sub"].as_str()),
        (Some(verified.claims.exp), Some(verified.claims.sub.as_str()))
    );
    let names = claims.as_object().map_or(0, serde_json::Map::len);
    assert_eq!(names, count_top_level_members(data), "each claim must occur only once");
    assert_eq!(verified.user.is_none(), claims["sub"] == claims["client_id"]);
}

/// Counts the members of the outermost JSON object by its colons.
fn count_top_level_members(data: &[u8]) -> usize {
    let mut depth = 0_i32;
let mut quoted = false;
let mut escaped = false;
let mut count = 0;
    for byte in data {
        match (quoted, byte) {
            (true, _) if escaped => escaped = false,
            (true, b'\\') => escaped = true,
            (_, b'"') => quoted = !quoted,
            (false, b'{' | b'[') => depth += 1,
            (false, b'}' | b']') => depth -= 1,
            (false, b':') if depth == 1 => count += 1,
            _ => {}
        }
    }
    count
}
