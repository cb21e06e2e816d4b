//! A position in a list. A cursor holds only data that was already returned and grants no access: a forged cursor is
//! merely another position.

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// The maximum length of a cursor in bytes: enough for the longest sortable attribute and an ID.
const MAX_BYTES: usize = 8 * 1024;

/// A position before or after a resource.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Cursor {
    /// The resource's sort key.
    #[serde(rename = "k", default, skip_serializing_if = "Option::is_none")]
    pub(super) key: Option<String>,
    /// The index of the resource's type among the searched types.
    #[serde(rename = "t")]
    pub(super) kind: usize,
    /// The resource's ID.
    #[serde(rename = "i")]
    pub(super) id: Uuid,
    /// Whether the requested page precedes the resource.
    #[serde(rename = "b", default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) backward: bool,
}

impl Cursor {
    /// Encodes the cursor for clients, using only unreserved characters (RFC 9865 §2).
    pub(super) fn encode(&self) -> String {
        let json = serde_json::to_vec(self).unwrap_or_default();
        BASE64_URL_SAFE_NO_PAD.encode(json)
    }

    /// Parses a cursor sent by a client.
    pub(super) fn parse(text: &str) -> Option<Self> {
        if text.len() > MAX_BYTES {
            return None;
        }
        serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(text).ok()?).ok()
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn cursor_round_trips() {
        for key in [None, Some("ä\u{10ffff}".to_owned())] {
            let cursor = Cursor { key, kind: 1, id: Uuid::from_bytes([7; 16]), backward: true };
            let text = cursor.encode();
            assert!(text.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_')), "{text}");
            assert_eq!(Cursor::parse(&text), Some(cursor));
        }
        for bad in ["", "x", "e30", "bnVsbA", &"A".repeat(MAX_BYTES + 1)] {
            assert_eq!(Cursor::parse(bad), None, "{bad:.20}");
        }
    }

    proptest! {
        #[test]
        fn arbitrary_input_does_not_panic(text in "[A-Za-z0-9_-]{0,80}") {
            let _ = Cursor::parse(&text);
        }
    }
}
