//! Fuzzes typed record keys: encodings must sort like their values, and each key must have only one encoding.

use raft_store_core::{Key, KeyReader};

use crate::Target;
use crate::script::InputScript;

pub(super) const TARGET: Target =
    Target { name: "keys", run: target, seeds, dictionary: &["\0", "\u{1}", "\0\u{1}"], rounds: 20_000 };

type CompositeKey = (String, u32, [u8; 4]);

fn seeds() -> Vec<Vec<u8>> {
    let key = |realm: &str, number, fixed| (realm.to_owned(), number, fixed);
    vec![
        CompositeKey::to_bytes(&key("vo", 7, [0; 4])),
        CompositeKey::to_bytes(&key("a\0b", u32::MAX, [0xff; 4])),
        CompositeKey::to_bytes(&key("", 0, [1, 0, 1, 0])),
        (String::from("a"), String::from("b")).to_bytes(),
    ]
}

fn check_round_trip<K: Key>(data: &[u8]) {
    if let Ok(key) = K::from_bytes(data) {
        assert_eq!(key.to_bytes(), data, "a key must have exactly one encoding");
    }
}

/// Decodes arbitrary bytes as keys of several types, and checks that string keys keep their order when encoded.
pub fn target(data: &[u8]) {
    check_round_trip::<CompositeKey>(data);
    check_round_trip::<(String, String)>(data);
    check_round_trip::<(u64, [u8; 16])>(data);
    check_round_trip::<String>(data);
    let mut reader = KeyReader::new(data);
    while !reader.is_empty() && reader.read_variable().is_ok() {}
    let mut script = InputScript::new(data);
    let mut next_string = || String::from_utf8_lossy(script.next_bytes(12)).into_owned();
    let left = (next_string(), next_string());
let right = (next_string(), next_string());
    assert_eq!(
        left.cmp(&right),
        left.to_bytes().cmp(&right.to_bytes()),
        "encoded keys must sort like their values: {left:?} {right:?}"
    );
}
