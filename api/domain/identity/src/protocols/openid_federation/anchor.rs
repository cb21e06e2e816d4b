//! Trust anchors, as configured in settings.

use serde_json::{Deserializer, Value};
use url::Url;

use crate::clients::client::KeySet;

/// The required format of a trust anchor setting, for error messages.
pub const TRUST_ANCHORS_FORMAT: &str = "at most 8 KiB of https URLs, each optionally followed by its JSON Web Key Set";
/// Maximum size of the setting in bytes. A realm's setting is read on every request.
const MAX_BYTES: usize = 8 * 1024;

/// A federation entity at which trust chains may end.
#[derive(Clone, Debug)]
pub struct TrustAnchor {
    /// The anchor's entity ID.
    pub id: String,
    /// The keys of which one must sign the anchor's entity configuration. If `None`, only HTTPS authenticates it.
    pub keys: Option<KeySet>,
}

/// Returns whether `text` is an HTTPS URL without credentials, query or fragment.
#[must_use]
pub fn is_entity_id(text: &str) -> bool {
    let is_plain = text.len() <= 1024 && text.bytes().all(|byte| byte.is_ascii_graphic() && !b"?#\\@".contains(&byte));
    is_plain && text.starts_with("https://") && Url::parse(text).is_ok()
}

impl TrustAnchor {
    /// Parses all anchors in a setting. Returns `None` if it does not follow [`TRUST_ANCHORS_FORMAT`].
    #[must_use]
    pub fn parse_all(text: &str) -> Option<Vec<Self>> {
        let mut rest = Some(text.trim()).filter(|text| text.len() <= MAX_BYTES)?;
        let mut anchors = Vec::new();
        while !rest.is_empty() {
            let (id, after) = rest.split_once(char::is_whitespace).unwrap_or((rest, ""));
            let mut anchor = Self { id: Some(id).filter(|id| is_entity_id(id))?.to_owned(), keys: None };
            rest = after.trim_start();
            if rest.starts_with('{') {
                let mut values = Deserializer::from_str(rest).into_iter::<Value>();
                anchor.keys = Some(KeySet::parse(&values.next()?.ok()?.to_string()).ok()?);
                rest = rest.get(values.byte_offset()..)?.trim_start();
            }
            anchors.push(anchor);
        }
        Some(anchors)
    }
}
