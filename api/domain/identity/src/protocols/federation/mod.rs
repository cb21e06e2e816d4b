//! What a realm keeps for OpenID Federation 1.0: whom it trusts, and its own key. Trust chains are `woad_identity_sources`'s.

mod anchor;
mod key;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde::de::DeserializeOwned;
use serde_json::Value;

pub use anchor::{ANCHORS_ARE, Anchor, is_entity_id};
pub use key::{EntityKey, keep_key, key};

pub(crate) use key::FederationKeys;

/// Where an entity tells of itself, below its id.
pub const CONFIGURATION_PATH: &str = "/.well-known/openid-federation";
/// Where clients register explicitly. It is INDIGO IAM's address.
pub const REGISTRATION_PATH: &str = "/iam/api/oid-fed/client-registration";

/// The claims of a JWT, which nothing vouches for yet.
#[must_use]
pub fn unverified<T: DeserializeOwned>(jwt: &str) -> Option<T> {
    serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(jwt.split('.').nth(1)?).ok()?).ok()
}

/// The type that a trust mark says it has.
#[must_use]
pub fn mark_type(mark: &str) -> Option<String> {
    unverified::<Value>(mark)?.get("trust_mark_type")?.as_str().map(str::to_owned)
}
