//! Counts a sign-in attempt before its password is verified.

use std::time::Duration;

use raft_store_core::{AbortError, Read, Revision, Tx, TxDecision};
use serde_json::json;

use super::counters::{AttemptTarget, ThrottleCounter, network_prefix};
use super::device_cookie::{DeviceId, DeviceToken};
use super::password_complete::PasswordSignInError;
use super::throttle::{CounterKind, EXEMPT_ATTEMPTS_PER_ACCOUNT, FREE_ATTEMPTS_PER_NAME_AND_NETWORK};
use crate::access::{Caller, WriteAccess};
use crate::authentication::password::{self, PasswordHash};
use crate::ids::{RealmId, SourceId, UserId};
use crate::users::access_blocker::{self, AccessMethod};
use crate::users::{identity_source, user};
use crate::{RecordKey as _, TxResult, fail};

/// There were too many attempts. This one was not counted, and its password must not be verified. The response is the
/// same whether or not the account exists and the password is correct.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("too many sign-in attempts")]
pub struct ThrottledError {
    /// How long to wait before the next attempt.
    pub retry_after: Duration,
}

/// A sign-in attempt that has been counted. Only [`begin()`] creates one.
#[derive(Clone, Debug)]
pub struct SignInAttempt {
    pub(super) realm: RealmId,
    pub(super) account: AttemptTarget,
    pub(super) name: AttemptTarget,
    pub(super) network: Vec<u8>,
    pub(super) device: Option<DeviceId>,
    /// Whether the account's delay did not apply, because this was one of the first
    /// [`FREE_ATTEMPTS_PER_NAME_AND_NETWORK`] attempts from its network.
    pub(super) exempt_from_account_delay: bool,
    pub(super) candidate: Result<SignInCandidate, PasswordSignInError>,
    /// Whether a directory reported that the password is correct but has expired.
    pub(super) is_expired_at_source: bool,
}

/// The user whom the correct password would sign in.
#[derive(Clone, Debug)]
pub(super) struct SignInCandidate {
    pub(super) user: UserId,
    pub(super) password: PasswordLocation,
}

/// The location of a candidate's password.
#[derive(Clone, Debug)]
pub(super) enum PasswordLocation {
    Local { hash: PasswordHash, revision: Revision, temporary: bool },
    External(SourceId),
}

/// The party that can verify the password of an attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PasswordChecker<'a> {
    /// The password is verified against [`SignInAttempt::hash`].
    LocalHash,
    /// This user's identity source verifies the password.
    Source(&'a SourceId, UserId),
    /// No local user has this name, but a directory may know it.
    AnySource,
}

impl SignInAttempt {
    /// Returns the party that can verify this attempt's password.
    #[must_use]
    pub const fn checker(&self) -> PasswordChecker<'_> {
        match &self.candidate {
            Ok(SignInCandidate { user, password: PasswordLocation::External(source) }) => {
                PasswordChecker::Source(source, *user)
            }
            Err(PasswordSignInError::UserNotFound) => PasswordChecker::AnySource,
            _ => PasswordChecker::LocalHash,
        }
    }

    /// Records the user whom an identity source has found under this attempt's name. The attempt succeeds only if the
    /// user belongs to that source.
    pub fn set_source_user(&mut self, source: &SourceId, user: UserId) {
        self.candidate = Ok(SignInCandidate { user, password: PasswordLocation::External(source.clone()) });
    }

    /// Makes the attempt fail with [`PasswordSignInError::ExpiredAtSource`].
    pub const fn set_expired_at_source(&mut self) {
        self.is_expired_at_source = true;
    }

    /// Returns the identity source that verifies the password, if any.
    pub(super) const fn source(&self) -> Option<&SourceId> {
        if let PasswordChecker::Source(source, _) = self.checker() { Some(source) } else { None }
    }

    /// Returns the user whom the login identifies, if they can sign in with a password.
    #[must_use]
    pub fn user(&self) -> Option<UserId> {
        self.candidate.as_ref().ok().map(|candidate| candidate.user)
    }

    /// Returns the user whom the login identifies, even if they cannot sign in. Rejected attempts are counted under
    /// this ID.
    #[must_use]
    pub fn target_user(&self) -> Option<UserId> {
        if let AttemptTarget::User(user) = self.account { Some(user) } else { self.user() }
    }

    /// Returns whether the new password may replace the current one, once that has been verified. A temporary password
    /// must not be reused.
    #[must_use]
    pub fn can_replace_password(&self, current: &str, new: &str) -> bool {
        let temporary = matches!(
            self.candidate,
            Ok(SignInCandidate { password: PasswordLocation::Local { temporary: true, .. }, .. })
        );
        !temporary || !password::is_same(current, new)
    }

    /// Returns the hash to verify the password against. If none is stored for this login, it is a dummy of the same
    /// cost.
    #[must_use]
    pub fn hash(&self) -> PasswordHash {
        match &self.candidate {
            Ok(SignInCandidate { password: PasswordLocation::Local { hash, .. }, .. }) => hash.clone(),
            _ => password::dummy_hash(),
        }
    }
}

/// Counts an attempt to sign in with a user name or email address, from the IP address of `caller`, in a browser with
/// this device cookie. During a delay, the attempt is rejected and nothing is written.
///
/// # Errors
/// Inner error: [`ThrottledError`].
pub fn begin(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    login: &str,
    device: Option<&str>,
    caller: &Caller,
) -> TxResult<SignInAttempt, ThrottledError> {
    let user = find_user_by_login(tx, realm, login)?;
    let name = AttemptTarget::from_login(login);
    let account = user.map_or_else(|| name.clone(), AttemptTarget::User);
    let device = match (user, device) {
        (Some(user), Some(text)) => DeviceToken::verify(tx, realm, user, text)?,
        _ => None,
    };
    let network = network_prefix(caller.ip);
    let load = |tx: &Tx<'_>, kind, account: Option<&AttemptTarget>, rest: &[u8]| {
        ThrottleCounter::load(tx, realm, kind, account, rest)
    };
    let (mut counters, exempt_from_account_delay) = if let Some(device) = &device {
        (vec![load(tx, CounterKind::Device, Some(&account), device)?], false)
    } else {
        let pair = load(tx, CounterKind::NameAndNetwork, Some(&name), &network)?;
        let mut account_counter = load(tx, CounterKind::Account, Some(&account), &[])?;
        let exempt_from_account_delay = pair.row.count < FREE_ATTEMPTS_PER_NAME_AND_NETWORK
            && account_counter.row.exempt_count < EXEMPT_ATTEMPTS_PER_ACCOUNT;
        account_counter.row.exempt_count += u32::from(exempt_from_account_delay);
        (vec![pair, account_counter, load(tx, CounterKind::Network, None, &network)?], exempt_from_account_delay)
    };

    let now = tx.now().0;
    let delaying =
        counters.iter().filter(|counter| !(exempt_from_account_delay && counter.kind == CounterKind::Account));
    let wait = delaying.map(|counter| counter.row.blocked_until_ms.saturating_sub(now)).max().unwrap_or_default();
    if wait > 0 {
        return fail(ThrottledError { retry_after: Duration::from_millis(wait) });
    }
    for counter in &mut counters {
        if counter.kind.count_attempt(&mut counter.row, now) {
            let object = user.map_or_else(|| "unknown".to_owned(), |user| user.to_string());
            WriteAccess::from_verified_secret(realm, caller).record_event(
                tx,
                "sign_in.delayed",
                &object,
                json!({"counts": counter.kind.name()}),
            )?;
        }
        counter.save(tx)?;
    }
    let candidate = load_candidate(tx, realm, user)?;
    Ok(TxDecision::Commit(Ok(SignInAttempt {
        realm: realm.clone(),
        account,
        name,
        network,
        device,
        exempt_from_account_delay,
        candidate,
        is_expired_at_source: false,
    })))
}

/// Returns the user whom a login identifies. User names are tried before email addresses; an address that several users
/// share identifies none of them. The result must not be revealed to an unauthenticated caller.
///
/// # Errors
/// When storage fails.
pub fn find_user_by_login(read: &dyn Read, realm: &RealmId, login: &str) -> Result<Option<UserId>, AbortError> {
    if let Some(user) = user::find_by_name(read, realm, login)? {
        return Ok(Some(user.id()));
    }
    Ok(match user::find_by_email(read, realm, login)?.as_slice() {
        [user] => Some(user.id()),
        _ => None,
    })
}

fn load_candidate(
    read: &dyn Read,
    realm: &RealmId,
    user: Option<UserId>,
) -> Result<Result<SignInCandidate, PasswordSignInError>, AbortError> {
    let Some(stored) = user.map(|id| user::get(read, realm, id)).transpose()?.flatten() else {
        return Ok(Err(PasswordSignInError::UserNotFound));
    };
    let user = stored.id();
    // The source is queried even for a user whom it has suspended, because it may have resumed them since.
    if let Some(source) = identity_source::password_source(read, &stored)? {
        return Ok(Ok(SignInCandidate { user, password: PasswordLocation::External(source) }));
    }
    if let Some(blocker) = access_blocker::find(read, &stored, AccessMethod::PendingSignIn)? {
        return Ok(Err(PasswordSignInError::UserBlocked(blocker)));
    }
    Ok(match password::load_hash(read, realm, user)? {
        Some((hash, revision)) => {
            let temporary = password::is_temporary(read, realm, user)?;
            Ok(SignInCandidate { user, password: PasswordLocation::Local { hash, revision, temporary } })
        }
        None => Err(PasswordSignInError::PasswordNotSet),
    })
}
