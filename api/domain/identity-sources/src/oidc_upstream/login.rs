//! Creates a session for a user whom a provider has authenticated.

use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord, Timestamp, Tx, TxDecision};
use serde_json::json;
use woad_identity::authentication::hook::{self, HookAnswers, HookQuery};
use woad_identity::authentication::session::{self, UpstreamEvidence};
use woad_identity::authentication::signin::{self, NewSession, ProviderSignIn, SignInProgress};
use woad_identity::realms::realm::{Realm, Realms, RegistrationMode};
use woad_identity::users::access_blocker::AccessBlocker;
use woad_identity::users::identity_source::{SyncState, SyncStates};
use woad_identity::users::user::{self, LinkedIdentity, Provenance};
use woad_identity::{Caller, RecordKey as _, TxResult, unchecked};
use woad_settings::source_setting;

use super::id_token::{UpstreamAuthentication, UpstreamIdentity};
use super::logout::seal_hint;
use crate::account_matching::{AccountMatch, match_account};
use crate::mapping::MappedUser;
use crate::saml_sp::idps;
use crate::source::SourceConfig;
use crate::sync_runs;
use crate::upsert::record_sign_in;

/// The length of the longest authentication context class that is copied into tokens, in bytes.
const MAX_ACR_BYTES: usize = 128;
/// The minimum time between two records of an email conflict, so that repeated sign-ins cause few writes.
const CONFLICT_INTERVAL_MS: u64 = 60_000;

/// The action to take for a user whom a provider has authenticated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LoginDecision {
    /// The upstream account is linked to a user who does not belong to this source. None of its attributes are
    /// imported.
    LinkedAccount,
    /// The attributes are imported, and an account is created if the user has none.
    Upsert,
    /// No account is created automatically.
    NoAccount,
}

/// Decides how to handle an authenticated user, so that no groups are created for a user who gets no account. If the
/// realm accepts registration requests, a user without a verified email address must register, which confirms the
/// address.
///
/// # Errors
/// When storage fails.
pub fn decide_login(
    read: &dyn Read,
    realm: &Realm,
    source: &SourceConfig,
    user: &MappedUser,
    account: &LinkedIdentity,
) -> Result<LoginDecision, AbortError> {
    let must_register = user.verified_email().is_none() && realm.registration()? != RegistrationMode::Off;
    let can_create =
        source.text(source_setting::JIT) == "create" && !source.is_on(source_setting::SCIM) && !must_register;
    Ok(match match_account(read, source, user, Some(account))? {
        Ok(AccountMatch::Linked(_)) => LoginDecision::LinkedAccount,
        Ok(AccountMatch::Managed(_) | AccountMatch::Movable(_)) => LoginDecision::Upsert,
        Ok(AccountMatch::NotFound) if can_create => LoginDecision::Upsert,
        Ok(AccountMatch::NotFound) | Err(_) => LoginDecision::NoAccount,
    })
}

/// Returns whether an authenticated user already has an account.
///
/// # Errors
/// When storage fails.
pub fn has_account(
    read: &dyn Read,
    source: &SourceConfig,
    user: &MappedUser,
    account: &LinkedIdentity,
) -> Result<bool, AbortError> {
    Ok(matches!(
        match_account(read, source, user, Some(account))?,
        Ok(AccountMatch::Managed(_) | AccountMatch::Linked(_))
    ))
}

/// Finds the registration hooks to ask, if storing an authenticated user would create an account.
///
/// # Errors
/// When storage fails.
pub fn find_registration_hooks(
    read: &dyn Read,
    source: &SourceConfig,
    user: &MappedUser,
    account: &LinkedIdentity,
) -> Result<Option<Box<HookQuery>>, AbortError> {
    let realm = woad_identity::realms::realm::get(read, &source.realm)?;
    let Some(realm) = realm.filter(|realm| realm.row.extension_use().registration_hooks) else { return Ok(None) };
    if !matches!(match_account(read, source, user, Some(account))?, Ok(AccountMatch::NotFound)) {
        return Ok(None);
    }
    hook::find_for_registration(read, &realm, &account.subject, &HookAnswers::default(), || {
        let (name, email) = user.name_and_email();
        serde_json::json!({
            "method": "provider",
            "user": { "username": user.login, "name": name, "email": email },
            "email_verified": user.verified_email().is_some(),
            "provider": { "issuer": account.issuer, "subject": account.subject },
        })
    })
}

/// Records for the source's warnings that a user got no account, because another user has their email address.
///
/// # Errors
/// When storage fails.
pub fn record_email_conflict(tx: &mut Tx<'_>, source: &SourceConfig) -> Result<TxDecision<()>, AbortError> {
    let state = sync_runs::load_state(tx, source)?;
    let email_conflict_ms = tx.now().0;
    if tx.level() < ClusterLevel::RELEASE_0_4 || email_conflict_ms < state.email_conflict_ms + CONFLICT_INTERVAL_MS {
        return Ok(TxDecision::NoWrite(()));
    }
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ =
        tx.put::<SyncStates>((source.realm.clone(), source.id.clone()), SyncState { email_conflict_ms, ..state })?;
    Ok(TxDecision::Commit(()))
}

fn to_sign_in<'a>(
    source: &'a SourceConfig,
    authentication: &UpstreamAuthentication,
    now: Timestamp,
) -> ProviderSignIn<'a> {
    let asserted = authentication.time_secs.map(|seconds| Timestamp(seconds.saturating_mul(1000)));
    let is_valid_class = |acr: &String| acr.len() <= MAX_ACR_BYTES && acr.bytes().all(|byte| byte.is_ascii_graphic());
    ProviderSignIn {
        source: &source.id,
        authenticated_at: asserted.or((source.text(source_setting::AUTH_TIME_ABSENT) == "now").then_some(now)),
        details: UpstreamEvidence {
            acr: Some(authentication.acr.clone()).filter(is_valid_class).unwrap_or_default(),
            is_presumed_recent: authentication.is_presumed_recent(source),
            mfa_requested: authentication.mfa_requested,
            session_expires_ms: authentication.session_expires_at.map(|seconds| seconds.saturating_mul(1000)),
            ..UpstreamEvidence::default()
        },
    }
}

/// Starts a session, or a pending sign-in, for the user linked to this upstream account. Returns `None` if no user is
/// linked, the source's settings have changed, or the IdP is blocked.
///
/// # Errors
/// Inner error: an access blocker that the user cannot resolve themselves; nothing is written in that case.
pub fn complete_login(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    source: &SourceConfig,
    identity: &UpstreamIdentity,
    new: &NewSession,
    device: Option<&str>,
    caller: &Caller,
) -> TxResult<Option<SignInProgress>, AccessBlocker> {
    let account = &identity.account;
    // Another source may have blocked the IdP since the response was verified.
    let is_blocked = account.kind == LinkedIdentity::SAML && idps::is_blocked(tx, &realm.key, &account.issuer)?;
    let mut user = match unchecked::user::find_by_identity(tx, &realm.key, account.identity_key())? {
        Some(user) if !is_blocked && source.is_current(tx)? => record_sign_in(tx, source, user)?,
        _ => return Ok(TxDecision::NoWrite(Ok(None))),
    };
    let provenance =
        if user.row.is_from_source(&source.id) { Provenance::IdentitySource } else { Provenance::SelfService };
    for other in &identity.identifiers {
        // An identifier that cannot be linked, for example because of the limit, does not block the sign-in.
        if let Ok(updated) =
            user::link_identity(tx, &realm.key, user.id(), other, provenance, &source.as_caller(caller))?.into_inner()
        {
            user = updated;
        }
    }
    let mut sign_in = to_sign_in(source, &identity.authentication, tx.now());
    sign_in.details.sealed_id_token = seal_hint(tx, source, &user, &identity.authentication.id_token)?;
    let decision = signin::with_provider(tx, realm, user, &sign_in, new, device, caller)?;
    if let (TxDecision::Commit(_), Some(idp_session)) = (&decision, &identity.session) {
        session::set_idp_session(tx, &realm.key, &new.params.hash, idp_session)?;
    }
    Ok(decision.map(|result| result.map(Some)))
}

/// The reason that a provider sent no groups at a sign-in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MissingGroupsCause {
    /// The user has more groups than the provider puts into a token.
    TooManyGroups,
    /// The groups claim is absent, and the provider gave no reason.
    ClaimAbsent,
}

/// Records in the audit log that a provider sent no groups at a sign-in.
///
/// # Errors
/// When storage fails.
pub fn record_missing_groups(
    tx: &mut Tx<'_>,
    source: &SourceConfig,
    account: &LinkedIdentity,
    cause: MissingGroupsCause,
    caller: &Caller,
) -> Result<TxDecision<()>, AbortError> {
    // Skip unknown users, who could otherwise flood the audit log.
    let Some(user) = unchecked::user::find_by_identity(tx, &source.realm, account.identity_key())? else {
        return Ok(TxDecision::NoWrite(()));
    };
    let result = match cause {
        MissingGroupsCause::TooManyGroups => "refused",
        MissingGroupsCause::ClaimAbsent => source.text(source_setting::GROUPS_ABSENT),
    };
    let actor = source.as_caller(caller);
    let changes = json!({ "user": user.id().to_string(), "result": result });
    unchecked::record_event(
        tx,
        &unchecked::unchecked_access(&source.realm, &actor),
        "idm.groups_missing",
        source.id.as_str(),
        changes,
    )?;
    Ok(TxDecision::Commit(()))
}
