//! Maps claims to the name ID and the attributes that an application gets.

use aws_lc_rs::digest::{SHA256, digest};
use serde_json::{Map, Value};
use woad_saml::{NameId, attribute};

use crate::client::SamlSettings;
use crate::client::saml::NAME_IDS;
use crate::text::hex;

/// The attributes for an application that has none configured, as far as its scopes release the claims.
const USUAL: [(&str, &str); 8] = [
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
fn values(claims: &Map<String, Value>, claim: &str) -> Vec<String> {
    // Applications identify accounts by email address, and SAML has no way to mark an address as unverified.
    if claim == "email" && claims.get("email_verified") != Some(&Value::Bool(true)) {
        return Vec::new();
    }
    let text = |value: &Value| match value {
        Value::String(text) => Some(text.clone()),
        Value::Bool(_) | Value::Number(_) => Some(value.to_string()),
        _ => None,
    };
    match claims.get(claim).or_else(|| claim.split_once('.').and_then(|(whole, member)| claims.get(whole)?.get(member)))
    {
        Some(Value::Array(all)) => all.iter().filter_map(text).collect(),
        one => one.and_then(text).into_iter().collect(),
    }
}

/// Builds the application's attributes, omitting those without a value.
pub(super) fn attributes(settings: &SamlSettings, claims: &Map<String, Value>) -> Vec<(String, Vec<String>)> {
    let usual =
        USUAL.into_iter().filter(|_| settings.attributes.is_empty()).map(|(name, claim)| (attribute::uri(name), claim));
    let all = usual.chain(settings.attributes.iter().filter_map(|line| line.rsplit_once('=')));
    all.map(|(name, claim)| (name.trim().to_owned(), values(claims, claim.trim())))
        .filter(|(_, all)| !all.is_empty())
        .collect()
}

/// Builds the name ID in the configured format, or else in the requested one. Returns `None` if there is no name in
/// that format.
pub(super) fn name_id(
    settings: &SamlSettings,
    asked: &str,
    claims: &Map<String, Value>,
    session_index: &str,
) -> Option<NameId> {
    let format = match NAME_IDS.into_iter().find(|(name, _)| *name == settings.name_id) {
        Some((_, format)) => format,
        None if ["", NameId::UNSPECIFIED].contains(&asked) => NameId::PERSISTENT,
        None => asked,
    };
    let value = match format {
        NameId::PERSISTENT => values(claims, "sub").pop()?,
        NameId::TRANSIENT => format!("_{}", hex(digest(&SHA256, session_index.as_bytes()))),
        NameId::EMAIL => values(claims, "email").pop()?,
        NameId::UNSPECIFIED => values(claims, "preferred_username").pop()?,
        _ => return None,
    };
    Some(NameId { value, format: format.to_owned(), ..NameId::default() })
}
