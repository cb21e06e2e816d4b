//! Tests that the key encoding preserves order, and that a tuple's leading parts encode to a prefix of the tuple.

use proptest::prelude::*;
use raft_store_core::Key;
use raft_store_core::kv::prefix_end;

fn text() -> impl Strategy<Value = String> {
    prop::collection::vec(prop::sample::select(vec!['\0', '\u{1}', 'a', 'b', '\u{7f}', 'é', '\u{10ffff}']), 0..6)
        .prop_map(|chars| chars.into_iter().collect())
}

fn bytes() -> impl Strategy<Value = Vec<u8>> {
    prop::collection::vec(prop::sample::select(vec![0x00, 0x01, 0x02, 0x7f, 0xfe, 0xff]), 0..6)
}

type CompositeKey = (String, u32, Vec<u8>, u64);

fn composite_key() -> impl Strategy<Value = CompositeKey> {
    (text(), prop_oneof![0u32..3, any::<u32>()], bytes(), prop_oneof![0u64..3, any::<u64>()])
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn order_is_preserved(one in composite_key(), two in composite_key()) {
        prop_assert_eq!(one.to_bytes().cmp(&two.to_bytes()), one.cmp(&two));
    }

    #[test]
    fn writing_and_reading_are_inverse(key in composite_key(), small in any::<(u8, u16)>(), id in any::<[u8; 16]>()) {
        prop_assert_eq!(CompositeKey::from_bytes(&key.to_bytes()).unwrap(), key);
        let mixed = (small.0, id, small.1);
        prop_assert_eq!(<(u8, [u8; 16], u16)>::from_bytes(&mixed.to_bytes()).unwrap(), mixed);
    }

    #[test]
    fn tuple_encoding_starts_only_with_its_own_leading_parts(one in composite_key(), other in text()) {
        let whole = one.to_bytes();
        prop_assert!(whole.starts_with(&(one.0.clone(), one.1).to_bytes()));
        prop_assert_eq!(whole.starts_with(&(other.clone(),).to_bytes()), other == one.0);
    }

    #[test]
    fn prefix_range_contains_exactly_the_keys_with_that_prefix(kind in 0u8..7, prefix in bytes(), key in bytes()) {
        let prefix = [vec![kind], prefix].concat();
        let key = [vec![kind], key].concat();
        let within = prefix <= key && key < prefix_end(&prefix);
        prop_assert_eq!(within, key.starts_with(&prefix));
    }

    #[test]
    fn decoding_arbitrary_bytes_never_panics(bytes in prop::collection::vec(any::<u8>(), 0..40)) {
        if let Ok(key) = CompositeKey::from_bytes(&bytes) {
            prop_assert_eq!(key.to_bytes(), bytes);
        }
    }
}

#[test]
fn malformed_keys_are_rejected() {
    for bad in [&b"a"[..], b"a\0", b"a\0\x02", b"\xff\0\x01", b"a\0\x01tail"] {
        assert!(String::from_bytes(bad).is_err(), "{bad:?}");
    }
    assert!(u32::from_bytes(&[1, 2, 3]).is_err());
}
