//! Identifies the subject of an assertion. An IdP may send several persistent identifiers, and different ones later.
//! Any of them matches the account, and the others are then linked to it. An identifier is valid only in combination
//! with the IdP that sent it.

use std::collections::BTreeSet;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{AbortError, Read, Tx};
use serde_json::{Map, Value, json};
use woad_identity::authentication::session::SamlIdpSession;
use woad_identity::users::user::{LinkedIdentity, limits};
use woad_identity::{Caller, RecordKey as _, UserId, text, unchecked};
use woad_saml::{NameId, SamlIdp, VerifiedAssertion, attribute};
use woad_settings::source_setting;

use super::feeds::hash;
use crate::claims::Claims;
use crate::mapping::{MappingError, SourceAttributes};
use crate::oidc_upstream::{UpstreamAuthentication, UpstreamIdentity};
use crate::source::SourceConfig;

/// The format under which a `NameID` without a format is stored.
const UNSPECIFIED_NAME_ID_FORMAT: &str = "urn:oasis:names:tc:SAML:1.1:nameid-format:unspecified";

/// Returns the attribute name and value for an entry of `id_from`, in the form in which INDIGO IAM stores them.
fn find_identifier<'a>(assertion: &'a VerifiedAssertion, word: &'a str) -> Option<(&'a str, &'a str)> {
    let name = assertion.name_id.as_ref().filter(|name| name.format != NameId::TRANSIENT);
    let name = name.map(|name| {
        (if name.format.is_empty() { UNSPECIFIED_NAME_ID_FORMAT } else { &name.format }, name.value.as_str())
    });
    match word.to_ascii_lowercase().as_str() {
        "nameid" => name,
        "persistentnameid" => name.filter(|(format, _)| *format == NameId::PERSISTENT),
        _ => Some((attribute::canonical_uri(word), assertion.attributes.get(attribute::canonical_uri(word))?.first()?)),
    }
}

/// Converts an assertion's attributes to claims, each under its URI and its friendly name. Values in a scope for which
/// the IdP is not authoritative are dropped.
fn build_claims(source: &SourceConfig, idp: &SamlIdp, assertion: &VerifiedAssertion) -> Map<String, Value> {
    let checks_scopes = source.is_on(source_setting::FEDERATION) || !idp.scopes.is_empty();
    let mut claims = Map::new();
    for (uri, values) in &assertion.attributes {
        let known_attribute = attribute::find_known(uri);
        let is_unscoped = !checks_scopes || known_attribute.is_none_or(|candidate| !candidate.is_scoped);
        let values: Value = values.iter().filter(|value| is_unscoped || idp.is_in_scope(value)).cloned().collect();
        claims.extend(known_attribute.map(|candidate| (candidate.name.to_owned(), values.clone())));
        claims.insert(uri.clone(), values);
    }
    // Only the settings decide whether email addresses are considered verified.
    claims.remove("email_verified");
    let name = find_identifier(assertion, "nameID").map(|(_, value)| value);
    let extra_claims = [
        ("idpEntityId", json!(assertion.issuer)),
        ("authnContextClassRef", json!(assertion.authn_context_class)),
        ("nameID", json!(name)),
    ];
    claims.extend(extra_claims.map(|(name, value)| (name.to_owned(), value)));
    claims
}

/// Returns the authenticated identity and the user attributes in an IdP's assertion.
///
/// # Errors
/// When the assertion contains none of the identifiers listed in `id_from`.
pub fn map_assertion(
    source: &SourceConfig,
    idp: &SamlIdp,
    assertion: &VerifiedAssertion,
) -> Result<(UpstreamIdentity, SourceAttributes), MappingError> {
    let format_subject = |(name, value): (&str, &str)| format!("{name}:{value}");
    let received = source.items(source_setting::ID_FROM).filter_map(|word| find_identifier(assertion, word));
    let received: Vec<_> = received
        .filter(|identifier| text::validate(&format_subject(*identifier), 1, limits::IDENTITY).is_ok())
        .collect();
    let to_identity = |identifier: &(&str, &str)| LinkedIdentity {
        kind: LinkedIdentity::SAML,
        issuer: assertion.issuer.clone(),
        subject: format_subject(*identifier),
        ..LinkedIdentity::default()
    };
    let first = received.first().ok_or_else(|| {
        MappingError::MissingId(source.items(source_setting::ID_FROM).collect::<Vec<_>>().join(" or "))
    })?;
    let id = if source.is_on(source_setting::FEDERATION) || first.1.chars().count() > limits::TEXT {
        BASE64_URL_SAFE_NO_PAD.encode(hash(&format!("{}\n{}", assertion.issuer, format_subject(*first))))
    } else {
        first.1.to_owned()
    };
    let session = assertion.name_id.clone().map(|name| SamlIdpSession {
        source: source.id.to_string(),
        idp_entity_id: assertion.issuer.clone(),
        name_id: name.value,
        format: name.format,
        name_qualifier: name.name_qualifier,
        sp_name_qualifier: name.sp_name_qualifier,
        session_index: assertion.session_index.clone(),
    });
    let claims = build_claims(source, idp, assertion);
    let attributes =
        SourceAttributes { id: Some(id), claims: Claims::from_json(&claims), ..SourceAttributes::default() };
    let used_mfa = source.items(source_setting::SECOND_FACTOR).any(|class| class == assertion.authn_context_class);
    Ok((
        UpstreamIdentity {
            account: to_identity(first),
            identifiers: received.iter().map(to_identity).collect(),
            session,
            claims,
            used_mfa,
            authentication: UpstreamAuthentication {
                time_secs: Some(assertion.authn_instant),
                acr: assertion.authn_context_class.clone(),
                ..UpstreamAuthentication::default()
            },
            has_partial_profile: false,
        },
        attributes,
    ))
}

/// Selects the identifier to continue with: one that is linked to an account or that belonged to an erased user, or
/// else the first. `Err` holds the ambiguous accounts. The match is ambiguous if the identifiers lead to several
/// accounts, or if the account has a different value for a more persistent identifier than any that matches, as when a
/// principal name has been reassigned.
///
/// # Errors
/// Outer error: when storage fails.
pub fn select(
    read: &impl Read,
    source: &SourceConfig,
    identity: &UpstreamIdentity,
) -> Result<Result<LinkedIdentity, BTreeSet<UserId>>, AbortError> {
    let mut users = BTreeSet::new();
    let mut chosen = None;
    for (position, identifier) in identity.identifiers.iter().enumerate() {
        if let Some(user) = unchecked::user::find_by_identity(read, &source.realm, identifier.identity_key())? {
            users.insert(user.id());
            chosen = chosen.or(Some((position, identifier, user)));
        }
    }
    let Some((position, identifier, user)) = chosen else {
        for identifier in &identity.identifiers {
            if unchecked::user::is_identity_of_erased_user(read, &source.realm, identifier)? {
                return Ok(Ok(identifier.clone()));
            }
        }
        return Ok(Ok(identity.account.clone()));
    };
    let has_other = |received: &LinkedIdentity| {
        let is_same_attribute =
            |existing: &LinkedIdentity| existing.attribute_and_value().0 == received.attribute_and_value().0;
        user.row.linked.iter().any(|existing| {
            (existing.kind, &existing.issuer) == (received.kind, &received.issuer) && is_same_attribute(existing)
        })
    };
    let is_ambiguous = users.len() > 1 || identity.identifiers.iter().take(position).any(has_other);
    Ok(if is_ambiguous { Err(users) } else { Ok(identifier.clone()) })
}

/// Records the ambiguous accounts in the audit log.
///
/// # Errors
/// When storage fails.
pub fn record_ambiguous(
    tx: &mut Tx<'_>,
    source: &SourceConfig,
    users: &BTreeSet<UserId>,
    caller: &Caller,
) -> Result<(), AbortError> {
    let actor = source.as_caller(caller);
    users.iter().try_for_each(|user| {
        let changes = json!({ "user": user.to_string() });
        unchecked::record_event(
            tx,
            &unchecked::unchecked_access(&source.realm, &actor),
            "idm.ambiguous",
            source.id.as_str(),
            changes,
        )
    })
}
