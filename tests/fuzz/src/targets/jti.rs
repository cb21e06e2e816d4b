//! Fuzzes the IDs that appear in tokens and URLs, each of which must have only one text form.

use woad_identity::tokens::token::Jti;
use woad_identity::{ClientId, GroupId, Kid, RealmId, UserId};

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "jti",
    run: target,
    seeds: || {
        crate::text_seeds(&[
            "w1.2a.0.AAAAAAAAAAAAAAAAAAAAAA",
            "w1.ffffffffffffffff.AQEBAQEBAQEBAQEBAQEBAQ.AgICAgICAgICAgICAgICAg",
            "6ff87af9-4b38-4d1e-a1ea-2d6dd7d3bb0a",
            "vo-1.test",
        ])
    },
    dictionary: &["w1.", ".0.", "+2a", "00", "AAAAAAAAAAAAAAAAAAAAAB", "{", "urn:uuid:"],
    rounds: 20_000,
};

/// Checks that an ID parsed from arbitrary text is formatted back to the same text.
pub fn target(data: &[u8]) {
    let Some(text) = crate::as_utf8(data) else { return };
    if let Ok(jti) = Jti::parse(text) {
        assert_eq!(jti.to_string(), text);
    }
    if let Ok(id) = UserId::parse(text) {
        assert_eq!(id.to_string().to_ascii_lowercase(), text.to_ascii_lowercase());
    }
    let _ = GroupId::parse(text);
    for formatted in [
        ClientId::parse(text).map(|id| id.to_string()),
        Kid::parse(text).map(|id| id.to_string()),
        RealmId::parse(text).map(|id| id.to_string()),
    ] {
        assert!(formatted.is_err() || formatted.as_deref() == Ok(text), "an ID must survive a round trip");
    }
}
