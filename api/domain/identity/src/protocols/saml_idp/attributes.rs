//! Maps claims to the name ID and the attributes that an application gets.

use aws_lc_rs::digest::{SHA256, digest};
use serde_json::{Map, Value};
use woad_saml::{NameId, attribute};

use crate::clients::client::SamlSettings;
use crate::clients::client::saml::NAME_ID_FORMATS;
use crate::text::hex;

/// The attributes for an application that has none configured, as far as its scopes release the claims.
const DEFAULT_ATTRIBUTES: [(&str, &str); 8] = [
    ("uid", "preferred_username"),
    ("mail", "email"),
    ("displayName", "name"),
    ("givenName", "given_name"),
    ("sn", "family_name"),
    ("isMemberOf", "groups"),
    ("eduPersonEntitlement", "eduperson_entitlement"),
    ("eduPersonAssurance", "eduperson_assurance"),
];

/// Returns the values of a claim. `attr.x` is the member `x` of the claim `attr`.
fn claim_values(claims: &Map<String, Value>, claim: &str) -> Vec<String> {
    // Applications identify accounts by email address, and SAML has no way to mark an address as unverified.
    if claim == "email" && claims.get("email_verified") != Some(&Value::Bool(true)) {
        return Vec::new();
    }
    let to_text = |value: &Value| match value {
        Value::String(text) => Some(text.clone()),
        Value::Bool(_) | Value::Number(_) => Some(value.to_string()),
        _ => None,
    };
    match claims
        .get(claim)
        .or_else(|| claim.split_once('.').and_then(|(parent, member)| claims.get(parent)?.get(member)))
    {
        Some(Value::Array(values)) => values.iter().filter_map(to_text).collect(),
        value => value.and_then(to_text).into_iter().collect(),
    }
}

/// Builds the application's attributes, omitting those without a value.
pub(crate) fn build_attributes(settings: &SamlSettings, claims: &Map<String, Value>) -> Vec<(String, Vec<String>)> {
    let defaults = DEFAULT_ATTRIBUTES
        .into_iter()
        .filter(|_| settings.attributes.is_empty())
        .map(|(name, claim)| (attribute::canonical_uri(name), claim));
    let mappings = defaults.chain(settings.attributes.iter().filter_map(|line| line.rsplit_once('=')));
    mappings
        .map(|(name, claim)| (name.trim().to_owned(), claim_values(claims, claim.trim())))
        .filter(|(_, values)| !values.is_empty())
        .collect()
}

/// Builds the name ID in the configured format, or else in the requested one. Returns `None` if there is no name in
/// that format.
pub(super) fn build_name_id(
    settings: &SamlSettings,
    requested_format: &str,
    claims: &Map<String, Value>,
    session_index: &str,
) -> Option<NameId> {
    let format = match NAME_ID_FORMATS.into_iter().find(|(name, _)| *name == settings.name_id) {
        Some((_, format)) => format,
        None if ["", NameId::UNSPECIFIED].contains(&requested_format) => NameId::PERSISTENT,
        None => requested_format,
    };
    let value = match format {
        NameId::PERSISTENT => claim_values(claims, "sub").pop()?,
        NameId::TRANSIENT => format!("_{}", hex(digest(&SHA256, session_index.as_bytes()))),
        NameId::EMAIL => claim_values(claims, "email").pop()?,
        NameId::UNSPECIFIED => claim_values(claims, "preferred_username").pop()?,
        _ => return None,
    };
    Some(NameId { value, format: format.to_owned(), ..NameId::default() })
}
