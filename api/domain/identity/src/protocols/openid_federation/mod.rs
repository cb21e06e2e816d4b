//! A realm's data for OpenID Federation 1.0: its trust anchors and its own key. Trust chains are handled by
//! `woad_identity_sources`.

mod anchor;
mod key;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde::de::DeserializeOwned;
use serde_json::Value;

pub use anchor::{TRUST_ANCHORS_FORMAT, TrustAnchor, is_entity_id};
pub use key::{EntityKey, load_keys};

/// The path of an entity's configuration, relative to its entity ID.
pub const CONFIGURATION_PATH: &str = "/.well-known/openid-federation";
/// The explicit client registration endpoint, at the same path as in INDIGO IAM.
pub const REGISTRATION_PATH: &str = "/iam/api/oid-fed/client-registration";

/// Decodes the claims of a JWT without verifying its signature.
#[must_use]
pub fn decode_unverified<T: DeserializeOwned>(jwt: &str) -> Option<T> {
    serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(jwt.split('.').nth(1)?).ok()?).ok()
}

/// Returns the type that a trust mark claims to have, without verifying it.
#[must_use]
pub fn trust_mark_type(trust_mark: &str) -> Option<String> {
    decode_unverified::<Value>(trust_mark)?.get("trust_mark_type")?.as_str().map(str::to_owned)
}
