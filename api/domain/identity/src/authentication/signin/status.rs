//! Predicts whether a user can sign in, with the checks that a sign-in performs.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::certificate::accepts_certificates;
use super::counters::{AttemptTarget, ThrottleCounter};
use super::password_complete::can_use_local_password;
use super::throttle::CounterKind;
use crate::RecordKey as _;
use crate::authentication::{factor, password};
use crate::realms::realm;
use crate::users::access_blocker::{self, AccessBlocker, AccessMethod};
use crate::users::identity_source;
use crate::users::user::Users;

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
    /// The end of the account's delay after wrong passwords or codes, cluster time in ms. Delays of a single network or
    /// browser are not included.
    pub delayed_until_ms: Option<u64>,
}

pub(crate) fn status(read: &impl Read, user: &StoredRecord<Users>) -> Result<SignInStatus, AbortError> {
    let id = user.id();
    let Some(realm) = realm::get(read, user.realm_id())? else { return Ok(SignInStatus::default()) };
    let is_password_allowed = can_use_local_password(read, &realm, user)?;
    let has_password = identity_source::password_source(read, user)?.is_some()
        || (is_password_allowed && password::load_hash(read, &realm.key, id)?.is_some());
    let has_passkey = factor::get(read, &realm.key, id)?.passkeys.iter().any(|passkey| passkey.signs_in_alone);
    // A provisioned user is linked to their provider's account only at their first sign-in.
    let has_provider =
        !user.row.linked.is_empty() || (!has_password && password::find_forbidding_source(read, user)?.is_some());
    let methods = [
        (AccessMethod::Passkey, has_passkey),
        (AccessMethod::Provider, has_provider),
        (AccessMethod::Password, has_password),
        (AccessMethod::Certificate, accepts_certificates(read) && !user.row.certificates.is_empty()),
    ];
    let mut blockers = access_blocker::find_all(read, &realm.row, user)?;
    blockers.retain(|blocker| *blocker != AccessBlocker::FactorNotVerified);
    let mut delay_end_ms = 0;
    for kind in [CounterKind::Account, CounterKind::FactorCodes] {
        let counter = ThrottleCounter::load(read, &realm.key, kind, Some(&AttemptTarget::User(id)), &[])?;
        delay_end_ms = counter.row.blocked_until_ms.max(delay_end_ms);
    }
    Ok(SignInStatus {
        blockers,
        methods: methods.into_iter().filter_map(|(method, is_usable)| is_usable.then_some(method)).collect(),
        is_password_allowed,
        delayed_until_ms: (delay_end_ms > read.now().0).then_some(delay_end_ms),
    })
}
