//! Fuzzes imported password hashes. No hash that exceeds the cost limits may be accepted.

use std::collections::BTreeMap;

use woad_identity::authentication::password::PasswordHash;

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "password_hash",
    run: target,
    seeds: || {
        crate::text_seeds(&[
            "$argon2id$v=19$m=19456,t=2,p=1$d29hZC1uby1zdWNoLXVzZXI$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA",
            "$argon2i$m=8,t=1,p=1$c2FsdHNhbHQ$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA",
            "$2y$10$abcdefghijklmnopqrstuv",
        ])
    },
    dictionary: &["$", "argon2id", "v=16", "m=4294967295", "t=0", "p=16777215", ",", "keyid=AA", "data=AA"],
    rounds: 10_000,
};

/// Checks that a hash parsed from arbitrary text is within the cost limits.
pub fn target(data: &[u8]) {
    let Some(text) = crate::as_utf8(data) else { return };
    if PasswordHash::parse(text).is_err() {
        return;
    }
    let mut last = BTreeMap::new();
    let parameters = text.split('$').flat_map(|part| part.split(','));
    for (name, value) in parameters.filter_map(|parameter| parameter.split_once('=')) {
        let value: u64 = value.parse().unwrap_or(0);
        let maximum = match name {
            "m" => 128 * 1024,
            "t" => 10,
            "p" => 4,
            _ => continue,
        };
        // If a parameter is repeated, the last value applies, both here and when the hash is computed.
        last.insert(name, value <= maximum);
    }
    assert!(last.values().all(|cheap| *cheap), "an accepted hash must not exceed the cost limit");
}
