//! Fuzzes the text form of a join token, as an operator enters it.

use raft_store::trust::join_token::{JoinToken, MAX_ADDRESSES, TokenId};

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "join_token",
    run: target,
    seeds: || {
        crate::text_seeds(&[
            "woad1.00112233445566ff.AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA.AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA.MTAuMC4wLjE6NzAwMCxub2RlLTIuZXhhbXBsZS5vcmc6NzAwMA",
        ])
    },
    dictionary: &["woad1.", ".", "00112233445566ff", "MTAuMC4wLjE6NzAwMA", "=", "LA"],
    rounds: 20_000,
};

/// Checks that a token parsed from arbitrary text is unchanged after it is formatted and parsed again.
pub fn target(data: &[u8]) {
    let Some(text) = crate::as_utf8(data) else { return };
    if let Ok(id) = text.parse::<TokenId>() {
        assert_eq!(id.to_string(), text);
    }
    let Ok(token) = text.parse::<JoinToken>() else { return };
    assert!(
        (1..=MAX_ADDRESSES).contains(&token.addresses.len()),
        "a token must list between 1 and MAX_ADDRESSES addresses"
    );
    let reparsed: JoinToken = token.to_text().parse().expect("a token must survive a round trip");
    assert_eq!((reparsed.id, reparsed.pin, &reparsed.addresses), (token.id, token.pin, &token.addresses));
    assert_eq!(reparsed.secret.expose(), token.secret.expose());
}
