//! Trust anchors, as settings name them.

use serde_json::{Deserializer, Value};
use url::Url;

use crate::client::KeySet;

/// What a setting with anchors has to be.
pub const ANCHORS_ARE: &str = "at most 8 KiB of https URLs, each alone or followed by its JSON Web Key Set";
/// Bytes of it: that of a realm is read with every request.
const MAX_BYTES: usize = 8 * 1024;

/// One of them.
#[derive(Clone, Debug)]
pub struct Anchor {
    /// Its entity id.
    pub id: String,
    /// Keys of which one has to sign what it tells of itself; `None`: https alone vouches for that.
    pub keys: Option<KeySet>,
}

/// Whether a text is an https URL without credentials, query or fragment.
#[must_use]
pub fn is_entity_id(text: &str) -> bool {
    let is_plain = text.len() <= 1024 && text.bytes().all(|byte| byte.is_ascii_graphic() && !b"?#\\@".contains(&byte));
    is_plain && text.starts_with("https://") && Url::parse(text).is_ok()
}

impl Anchor {
    /// All in a text; `None`: it is not what [`ANCHORS_ARE`].
    #[must_use]
    pub fn parse_all(text: &str) -> Option<Vec<Self>> {
        let (mut rest, mut all) = (Some(text.trim()).filter(|text| text.len() <= MAX_BYTES)?, Vec::new());
        while !rest.is_empty() {
            let (id, after) = rest.split_once(char::is_whitespace).unwrap_or((rest, ""));
            let mut anchor = Self { id: Some(id).filter(|id| is_entity_id(id))?.to_owned(), keys: None };
            rest = after.trim_start();
            if rest.starts_with('{') {
                let mut values = Deserializer::from_str(rest).into_iter::<Value>();
                anchor.keys = Some(KeySet::parse(&values.next()?.ok()?.to_string()).ok()?);
                rest = rest.get(values.byte_offset()..)?.trim_start();
            }
            all.push(anchor);
        }
        Some(all)
    }
}
