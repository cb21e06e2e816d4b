//! Predicts whether a user can sign in, with the checks that a sign-in performs.

use raft_store_core::{AbortError, Read, StoredRecord};
use woad_settings::source_setting::SourceKind;

use super::certificate::accepts_certificates;
use super::counters::{AttemptTarget, ThrottleCounter};
use super::password_complete::can_use_local_password;
use super::throttle::CounterKind;
use crate::RecordKey as _;
use crate::authentication::{factor, password};
use crate::realms::realm;
use crate::users::access_blocker::{self, AccessBlocker, AccessMethod};
use crate::users::identity_source;
use crate::users::user::{IdentityKind, Users};

/// The conditions that decide a user's next sign-in.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SignInStatus {
    /// The blockers that apply, in the order in which a sign-in checks them. Having to present an existing second
    /// factor is not listed.
    pub blockers: Vec<AccessBlocker>,
    /// The methods for which the user has a credential.
    pub methods: Vec<AccessMethod>,
    /// Whether the realm lets the user sign in with a local password.
    pub is_password_allowed: bool,
    /// Whether the user last signed in at their identity source too long ago, and so can sign in only there.
    pub is_source_required: bool,
    /// The end of the account's delay after wrong passwords or codes, cluster time in ms. Delays of a single network or
    /// browser are not included.
    pub delayed_until_ms: Option<u64>,
}

pub(crate) fn status(read: &dyn Read, user: &StoredRecord<Users>) -> Result<SignInStatus, AbortError> {
    let id = user.id();
    let Some(realm) = realm::get(read, user.realm_id())? else { return Ok(SignInStatus::default()) };
    let is_password_allowed = can_use_local_password(read, &realm, user)?;
    let has_source_password = identity_source::password_source(read, user)?.is_some();
    let has_local_password =
        !has_source_password && is_password_allowed && password::load_hash(read, &realm.key, id)?.is_some();
    let has_passkey = factor::get(read, &realm.key, id)?.passkeys.iter().any(|passkey| passkey.signs_in_alone);
    let has_certificate = accepts_certificates(read) && !user.row.certificates.is_empty();
    // A provisioned user is linked to their provider's account only at their first sign-in.
    let has_provider = has_usable_link(read, user)? || password::find_forbidding_source(read, user)?.is_some();
    // A sign-in at the identity source renews an expired confirmation. No other method works until then.
    let is_source_required = (has_source_password || has_provider)
        && user.row.managed.as_ref().is_some_and(|managed| !managed.missing)
        && identity_source::login_expiry_ms(read, user)?.is_some_and(|expiry_ms| expiry_ms <= read.now().0);
    let methods = if is_source_required {
        vec![(AccessMethod::Provider, !has_source_password), (AccessMethod::Password, has_source_password)]
    } else {
        vec![
            (AccessMethod::Passkey, has_passkey),
            (AccessMethod::Provider, has_provider),
            (AccessMethod::Password, has_source_password || has_local_password),
            (AccessMethod::Certificate, has_certificate),
        ]
    };
    let mut blockers = access_blocker::find_all(read, &realm.row, user)?;
    blockers.retain(|blocker| match blocker {
        AccessBlocker::FactorNotVerified => false,
        AccessBlocker::Unconfirmed => !is_source_required,
        AccessBlocker::TemporaryPassword => methods.contains(&(AccessMethod::Password, true)),
        _ => true,
    });
    let mut delay_end_ms = 0;
    for kind in [CounterKind::Account, CounterKind::FactorCodes] {
        let counter = ThrottleCounter::load(read, &realm.key, kind, Some(&AttemptTarget::User(id)), &[])?;
        delay_end_ms = counter.row.blocked_until_ms.max(delay_end_ms);
    }
    Ok(SignInStatus {
        blockers,
        methods: methods.into_iter().filter_map(|(method, is_usable)| is_usable.then_some(method)).collect(),
        is_password_allowed,
        is_source_required,
        delayed_until_ms: (delay_end_ms > read.now().0).then_some(delay_end_ms),
    })
}

/// Returns whether the realm has an identity source for the protocol of one of the user's linked accounts.
fn has_usable_link(read: &dyn Read, user: &StoredRecord<Users>) -> Result<bool, AbortError> {
    if user.row.linked.is_empty() {
        return Ok(false);
    }
    let sources = identity_source::list(read, user.realm_id())?;
    let has_source = |kind: SourceKind| sources.iter().any(|source| source.row.kind == kind.name());
    Ok(user.row.linked.iter().any(|link| match IdentityKind::from_linked_kind(link.kind) {
        Some(IdentityKind::Saml) => has_source(SourceKind::Saml),
        _ => has_source(SourceKind::Oidc) || has_source(SourceKind::OAuth2),
    }))
}
