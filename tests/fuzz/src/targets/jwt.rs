//! Fuzzes the verification of tokens presented by arbitrary callers.

use std::collections::BTreeSet;
use std::sync::OnceLock;

use woad_identity::tokens::token::{verify, verify_id_token};

use crate::Target;
use crate::fixture::{REJECTED_TOKENS, VALID_TOKENS, shared_fixture};

pub(super) const TARGET: Target = Target {
    name: "jwt",
    run: target,
    seeds,
    dictionary: &[
        ".",
        "..",
        "=",
        "eyJhbGciOiJub25lIn0",
        "eyJraWQiOiJyc2ExIiwiYWxnIjoiSFMyNTYifQ",
        "eyJraWQiOiJlczEiLCJhbGciOiJSUzI1NiJ9",
        "AAAA",
        "-",
        "_",
        "+",
        "/",
    ],
    rounds: 4000,
};

fn seeds() -> Vec<Vec<u8>> {
    crate::text_seeds(&VALID_TOKENS.lines().chain(REJECTED_TOKENS.lines()).collect::<Vec<_>>())
}

fn valid_tokens() -> &'static BTreeSet<&'static str> {
    static PARSED: OnceLock<BTreeSet<&str>> = OnceLock::new();
    PARSED.get_or_init(|| VALID_TOKENS.lines().collect())
}

/// Checks that arbitrary text is rejected unless it is, byte for byte, one of the tokens that the realm signed.
pub fn target(data: &[u8]) {
    let Some(text) = crate::as_utf8(data) else { return };
    let fixture = shared_fixture();
    let accepted = fixture.store.with_view(|view| verify(view, &fixture.realm, &fixture.keys, text)).unwrap().is_ok();
    assert_eq!(accepted, valid_tokens().contains(text), "exactly the issued tokens must be accepted");
    let id_token = fixture.store.with_view(|view| verify_id_token(view, &fixture.realm, &fixture.keys, text)).unwrap();
    assert!(id_token.is_err() || valid_tokens().contains(text), "only issued ID tokens may be accepted");
}
