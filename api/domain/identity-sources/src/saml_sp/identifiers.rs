//! Identifies the subject of an assertion. An IdP may send several persistent identifiers, and different ones later.
//! Any of them matches the account, and the others are then linked to it. An identifier is valid only in combination
//! with the IdP that sent it.

use std::collections::BTreeSet;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{AbortError, ClusterLevel, Read, Tx, View};
use serde_json::json;
use woad_identity::authentication::session::SamlIdpSession;
use woad_identity::users::identity_source::{SyncState, SyncStates};
use woad_identity::users::user::{LinkedIdentity, limits};
use woad_identity::{Caller, RecordKey as _, UserId, text, unchecked};
use woad_saml::{NameId, SamlIdp, VerifiedAssertion, attribute};
use woad_settings::source_setting;

use super::assertion_claims::{build_claims, is_in_scope};
use super::feeds::hash;
use crate::claims::Claims;
use crate::mapping::{MappingError, SourceAttributes};
use crate::oidc_upstream::{UpstreamAuthentication, UpstreamIdentity};
use crate::source::SourceConfig;
use crate::sync_runs;

/// The format under which a `NameID` without a format is stored.
const UNSPECIFIED_NAME_ID_FORMAT: &str = "urn:oasis:names:tc:SAML:1.1:nameid-format:unspecified";
/// The maximum number of characters of an IdP's scopes that an error lists.
const MAX_LOGGED_SCOPE_CHARS: usize = 256;
/// The minimum time between two records of a duplicate identifier, so that repeated sign-ins cause few writes.
const DUPLICATE_INTERVAL_MS: u64 = 3_600_000;

/// Returns the attribute name and value for an entry of `id_from`, in the form in which INDIGO IAM stores them.
fn find_identifier<'a>(assertion: &'a VerifiedAssertion, word: &'a str) -> Option<(&'a str, &'a str)> {
    let name = assertion.name_id.as_ref().filter(|name| name.format != NameId::TRANSIENT);
    let name = name.map(|name| {
        (if name.format.is_empty() { UNSPECIFIED_NAME_ID_FORMAT } else { &name.format }, name.value.as_str())
    });
    match word.to_ascii_lowercase().as_str() {
        "nameid" => name,
        "persistentnameid" => name.filter(|(format, _)| *format == NameId::PERSISTENT),
        _ => {
            let uri = attribute::canonical_uri(attribute::resolve_indigo_alias(word).unwrap_or(word));
            Some((uri, assertion.attributes.get(uri)?.first()?))
        }
    }
}

/// Returns whether an identifier's attribute name stands for a name ID in a format that does not promise persistence.
fn is_unstable_name_id(assertion: &VerifiedAssertion, name: &str) -> bool {
    name != NameId::PERSISTENT && find_identifier(assertion, "nameID").is_some_and(|(format, _)| format == name)
}

/// A persistent identifier that an IdP sent for a user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReceivedIdentifier {
    identity: LinkedIdentity,
    value: String,
    /// Whether the identifier can match or be linked to an account. Any identifier can show that a match is ambiguous.
    is_accepted: bool,
    /// The users who have this identifier in any spelling.
    holders: BTreeSet<UserId>,
    /// Whether several users have other spellings of it, and nothing shows which of them is signing in.
    is_contested: bool,
}

fn build_identity(issuer: &str, subject: String) -> LinkedIdentity {
    LinkedIdentity { kind: LinkedIdentity::SAML, issuer: issuer.to_owned(), subject, ..LinkedIdentity::default() }
}

/// Returns the assertion's identifiers that `id_from` lists, in that order. An identifier outside the IdP's scopes is
/// accepted only if it is already linked to an account, because INDIGO IAM and release 0.3 did not check scopes. The
/// same applies to a name ID that is not persistent, if an earlier identifier is accepted: it may be an email address
/// that several users have, or change with every sign-in. It is omitted if an earlier identifier is linked.
///
/// An identifier that is linked only in an equivalent spelling is returned in that spelling. An exact match takes
/// precedence, so two accounts that differ only in the spelling both keep working.
///
/// # Errors
/// When storage fails.
pub fn list_received(
    view: &View<'_>,
    source: &SourceConfig,
    idp: &SamlIdp,
    assertion: &VerifiedAssertion,
) -> Result<Vec<ReceivedIdentifier>, AbortError> {
    let mut sent = Vec::new();
    let mut exact_users = BTreeSet::new();
    for (name, value) in source.items(source_setting::ID_FROM).filter_map(|word| find_identifier(assertion, word)) {
        let identity = build_identity(&assertion.issuer, format!("{name}:{value}"));
        if text::validate(&identity.subject, 1, limits::IDENTITY).is_ok() {
            let exact =
                unchecked::user::find_by_identity(view, &source.realm, identity.identity_key())?.map(|user| user.id());
            exact_users.extend(exact.filter(|_| !is_unstable_name_id(assertion, name)));
            sent.push((name, value, identity, exact.is_some()));
        }
    }
    let mut received: Vec<ReceivedIdentifier> = Vec::new();
    let mut has_linked = false;
    for (name, value, identity, is_exact) in sent {
        let is_unstable = is_unstable_name_id(assertion, name);
        if is_unstable && has_linked {
            continue;
        }
        let equivalents = unchecked::user::find_by_equivalent_identity(view, &source.realm, &identity)?;
        let is_in_scope = is_in_scope(source, idp, name, value);
        let own = equivalents.iter().find(|(user, _)| exact_users.contains(&user.id()));
        let is_undecided = !is_exact && !has_linked && own.is_none();
        let equivalent = own.or(equivalents.first().filter(|_| is_undecided && equivalents.len() == 1));
        let stored_subject = equivalent.filter(|_| !is_exact).map(|(_, stored)| stored.subject.clone());
        let is_linked = is_exact || stored_subject.is_some();
        has_linked |= is_linked;
        let identity = stored_subject.map_or(identity, |subject| build_identity(&assertion.issuer, subject));
        let is_redundant = is_unstable && received.iter().any(|earlier| earlier.is_accepted);
        let identifier = ReceivedIdentifier {
            // Equivalent values have the same length.
            value: identity.subject.get(identity.subject.len() - value.len()..).unwrap_or(value).to_owned(),
            identity,
            is_accepted: is_linked || (!is_redundant && is_in_scope),
            holders: equivalents.iter().map(|(user, _)| user.id()).collect(),
            is_contested: is_undecided && equivalents.len() > 1,
        };
        if !received.contains(&identifier) {
            received.push(identifier);
        }
    }
    Ok(received)
}

/// Returns the authenticated identity and the user attributes in an IdP's assertion, which has these
/// [identifiers](list_received).
///
/// # Errors
/// When none of the identifiers is accepted.
pub fn map_assertion(
    source: &SourceConfig,
    idp: &SamlIdp,
    assertion: &VerifiedAssertion,
    received: &[ReceivedIdentifier],
    mfa_requested: bool,
) -> Result<(UpstreamIdentity, SourceAttributes), MappingError> {
    let accepted = || received.iter().filter(|identifier| identifier.is_accepted);
    let first = accepted().next().ok_or_else(|| match received.first() {
        Some(rejected) => MappingError::IdOutOfScope {
            domain: rejected.value.rsplit_once('@').map_or("", |(_, domain)| domain).to_owned(),
            scopes: text::to_single_line(&idp.scopes.join(" "), MAX_LOGGED_SCOPE_CHARS),
        },
        None => MappingError::MissingId(source.items(source_setting::ID_FROM).collect::<Vec<_>>().join(" or ")),
    })?;
    let id = if source.is_on(source_setting::FEDERATION) || first.value.chars().count() > limits::TEXT {
        BASE64_URL_SAFE_NO_PAD.encode(hash(&format!("{}\n{}", assertion.issuer, first.identity.subject)))
    } else {
        first.value.clone()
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
            account: first.identity.clone(),
            identifiers: accepted().map(|identifier| identifier.identity.clone()).collect(),
            session,
            claims,
            used_mfa,
            authentication: UpstreamAuthentication {
                time_secs: Some(assertion.authn_instant),
                acr: assertion.authn_context_class.clone(),
                mfa_requested,
                session_expires_at: assertion.session_expires_at,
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
    read: &dyn Read,
    source: &SourceConfig,
    identity: &UpstreamIdentity,
    received: &[ReceivedIdentifier],
) -> Result<Result<LinkedIdentity, BTreeSet<UserId>>, AbortError> {
    if let Some(contested) = received.iter().find(|sent| sent.is_contested) {
        return Ok(Err(contested.holders.clone()));
    }
    let mut users = BTreeSet::new();
    let mut chosen = None;
    for identifier in &identity.identifiers {
        if let Some(user) = unchecked::user::find_by_identity(read, &source.realm, identifier.identity_key())? {
            users.insert(user.id());
            chosen = chosen.or(Some((identifier, user)));
        }
    }
    let Some((identifier, user)) = chosen else {
        for identifier in &identity.identifiers {
            if unchecked::user::is_identity_of_erased_user(read, &source.realm, identifier)? {
                return Ok(Ok(identifier.clone()));
            }
        }
        return Ok(Ok(identity.account.clone()));
    };
    let has_other = |sent: &LinkedIdentity| {
        let is_same_attribute =
            |existing: &LinkedIdentity| existing.attribute_and_value().0 == sent.attribute_and_value().0;
        user.row.linked.iter().any(|existing| {
            (existing.kind, &existing.issuer) == (sent.kind, &sent.issuer) && is_same_attribute(existing)
        })
    };
    let mut more_persistent = received.iter().map(|sent| &sent.identity).take_while(|sent| *sent != identifier);
    let is_ambiguous = users.len() > 1 || more_persistent.any(has_other);
    Ok(if is_ambiguous { Err(users) } else { Ok(identifier.clone()) })
}

/// Returns whether another account has one of these identifiers in another spelling.
#[must_use]
pub fn has_duplicate(received: &[ReceivedIdentifier]) -> bool {
    received.iter().any(|identifier| identifier.holders.len() > 1)
}

/// Records for the source's warnings that [`has_duplicate`] was true at a sign-in.
///
/// # Errors
/// When storage fails.
pub fn record_duplicate(tx: &mut Tx<'_>, source: &SourceConfig) -> Result<(), AbortError> {
    let state = sync_runs::load_state(tx, source)?;
    let now_ms = tx.now().0;
    if tx.level() >= ClusterLevel::RELEASE_0_4 && state.duplicate_identifier_ms + DUPLICATE_INTERVAL_MS <= now_ms {
        let state = SyncState { duplicate_identifier_ms: now_ms, ..state };
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<SyncStates>((source.realm.clone(), source.id.clone()), state)?;
    }
    Ok(())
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
