//! Converts the attributes in a SAML assertion to claims.

use serde_json::{Map, Value, json};
use woad_saml::{NameId, SamlIdp, VerifiedAssertion, attribute};
use woad_settings::source_setting;

use crate::claims::Claims;
use crate::source::SourceConfig;

const EMAIL_VERIFIED: &str = "email_verified";

/// Returns whether an IdP may assert this value of an attribute. Outside a federation, an IdP that declares no scopes
/// may assert any domain.
pub(super) fn is_in_scope(source: &SourceConfig, idp: &SamlIdp, attribute: &str, value: &str) -> bool {
    let checks_scopes = source.is_on(source_setting::FEDERATION) || !idp.scopes.is_empty();
    !checks_scopes || idp.may_assert(attribute, value)
}

/// Returns the values that stand in for missing well-known attributes, by the attributes' friendly names.
fn list_substitutes(assertion: &VerifiedAssertion) -> impl Iterator<Item = (&'static str, Vec<String>)> {
    let microsoft = attribute::MICROSOFT_CLAIM_TYPES
        .into_iter()
        .filter_map(|(name, claim_type)| Some((name, assertion.attributes.get(claim_type)?.clone())));
    let email_name_id = assertion.name_id.iter().filter(|name| name.format == NameId::EMAIL);
    microsoft.chain(email_name_id.map(|name| ("mail", vec![name.value.clone()])))
}

/// Returns the email address that the `profile` setting selects.
fn find_email(source: &SourceConfig, claims: &Map<String, Value>) -> Option<String> {
    let mut mappings = source.text(source_setting::PROFILE).lines().filter_map(|line| line.split_once('='));
    let (_, claim) = mappings.find(|(field, _)| field.trim() == "email")?;
    Claims::from_json(claims).first(claim.trim()).map(str::to_owned)
}

/// Converts an assertion's attributes to claims, each under its URI and its friendly name. Values in a scope for which
/// the IdP is not authoritative are dropped.
pub(super) fn build_claims(source: &SourceConfig, idp: &SamlIdp, assertion: &VerifiedAssertion) -> Map<String, Value> {
    let mut claims = Map::new();
    for (uri, values) in &assertion.attributes {
        let values: Value = values.iter().filter(|value| is_in_scope(source, idp, uri, value)).cloned().collect();
        claims.extend(attribute::find_known(uri).map(|known| (known.name.to_owned(), values.clone())));
        claims.insert(uri.clone(), values);
    }
    for (name, values) in list_substitutes(assertion) {
        claims.entry(name).or_insert_with(|| values.into());
    }
    let name = assertion.name_id.as_ref().filter(|name| name.format != NameId::TRANSIENT).map(|name| &name.value);
    let extra_claims = [
        ("idpEntityId", json!(assertion.issuer)),
        ("authnContextClassRef", json!(assertion.authn_context_class)),
        ("nameID", json!(name)),
    ];
    claims.extend(extra_claims.map(|(name, value)| (name.to_owned(), value)));
    // Only the settings can make an email address verified, and in a federation only within the IdP's scopes.
    claims.remove(EMAIL_VERIFIED);
    let is_in_listed_domain = |email: &str| {
        let domain = email.rsplit_once('@').map_or("", |(_, domain)| domain);
        source
            .items(source_setting::EMAIL_DOMAINS)
            .any(|listed| listed.trim_start_matches('@').eq_ignore_ascii_case(domain))
    };
    if source.is_on(source_setting::FEDERATION)
        && find_email(source, &claims)
            .is_some_and(|email| !idp.is_email_in_scope(&email) && !is_in_listed_domain(&email))
    {
        claims.insert(EMAIL_VERIFIED.to_owned(), false.into());
    }
    claims
}
