//! Counts a sign-in attempt before its password is verified.

use std::time::Duration;

use raft_store_core::{Abort, Read, Revision, Tx, TxDecision};
use serde_json::json;

use super::complete::SignInRefused;
use super::counter::{ACCOUNT_FRESH, Kind, PAIR_FREE};
use super::counters::{Account, Counter, network};
use super::device::{DeviceId, DeviceToken};
use crate::access::{Allowed, Caller};
use crate::ids::{ManagerId, RealmId, UserId};
use crate::obstacle::{self, Way};
use crate::password::{self, PasswordHash};
use crate::{Decided, idm, refuse, user};

/// There were too many attempts. This one was not counted, and its password must not be verified. The response is the
/// same whether or not the account exists and the password is correct.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("too many sign-in attempts")]
pub struct Throttled {
    /// How long to wait before the next attempt.
    pub retry_after: Duration,
}

/// A sign-in attempt that has been counted. Only [`begin()`] creates one.
#[derive(Clone, Debug)]
pub struct Attempt {
    pub(super) realm: RealmId,
    pub(super) account: Account,
    pub(super) name: Account,
    pub(super) network: Vec<u8>,
    pub(super) device: Option<DeviceId>,
    /// Whether the account's delay did not apply, because this was one of the first [`PAIR_FREE`] attempts from its
    /// network.
    pub(super) fresh: bool,
    pub(super) candidate: Result<Candidate, SignInRefused>,
}

/// The user whom the correct password would sign in.
#[derive(Clone, Debug)]
pub(super) struct Candidate {
    pub(super) user: UserId,
    pub(super) password: Password,
}

/// The location of a candidate's password.
#[derive(Clone, Debug)]
pub(super) enum Password {
    Here { hash: PasswordHash, revision: Revision, temporary: bool },
    Elsewhere(ManagerId),
}

/// The party that can verify the password of an attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Checker<'a> {
    /// The password is verified against [`Attempt::hash`].
    Hash,
    /// This user's identity source verifies the password.
    Manager(&'a ManagerId, UserId),
    /// No local user has this name, but a directory may know it.
    AnyManager,
}

impl Attempt {
    /// Returns the party that can verify this attempt's password.
    #[must_use]
    pub const fn checker(&self) -> Checker<'_> {
        match &self.candidate {
            Ok(Candidate { user, password: Password::Elsewhere(manager) }) => Checker::Manager(manager, *user),
            Err(SignInRefused::UnknownUser) => Checker::AnyManager,
            _ => Checker::Hash,
        }
    }

    /// Records the user whom an identity source has found under this attempt's name. The attempt succeeds only if the
    /// user belongs to that source.
    pub fn is_of(&mut self, manager: &ManagerId, user: UserId) {
        self.candidate = Ok(Candidate { user, password: Password::Elsewhere(manager.clone()) });
    }

    /// Returns the identity source that verifies the password, if any.
    pub(super) const fn manager(&self) -> Option<&ManagerId> {
        if let Checker::Manager(manager, _) = self.checker() { Some(manager) } else { None }
    }

    /// Returns the user whom the login identifies, if they can sign in with a password. Rejected attempts are counted
    /// under this id.
    #[must_use]
    pub fn user(&self) -> Option<UserId> {
        self.candidate.as_ref().ok().map(|candidate| candidate.user)
    }

    /// Returns whether the new password may replace the current one, once that has been verified. A temporary password
    /// must not be reused.
    #[must_use]
    pub fn may_become(&self, present: &str, new: &str) -> bool {
        let temporary =
            matches!(self.candidate, Ok(Candidate { password: Password::Here { temporary: true, .. }, .. }));
        !temporary || !password::is_same(present, new)
    }

    /// Returns the hash to verify the password against. If none is stored for this login, it is a dummy of the same
    /// cost.
    #[must_use]
    pub fn hash(&self) -> PasswordHash {
        match &self.candidate {
            Ok(Candidate { password: Password::Here { hash, .. }, .. }) => hash.clone(),
            _ => password::dummy(),
        }
    }
}

/// Counts an attempt to sign in with a user name or email address, from the IP address of `caller`, in a browser with
/// this device cookie. During a delay, the attempt is rejected and nothing is written.
///
/// # Errors
/// Inner error: [`Throttled`].
pub fn begin(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    login: &str,
    device: Option<&str>,
    caller: &Caller,
) -> Decided<Attempt, Throttled> {
    let user = who(tx, realm, login)?;
    let name = Account::named(login);
    let account = user.map_or_else(|| name.clone(), Account::Person);
    let device = match (user, device) {
        (Some(user), Some(text)) => DeviceToken::open(tx, realm, user, text)?,
        _ => None,
    };
    let network = network(caller.address);
    let load =
        |tx: &Tx<'_>, kind, account: Option<&Account>, rest: &[u8]| Counter::load(tx, realm, kind, account, rest);
    let (mut counters, fresh) = if let Some(device) = &device {
        (vec![load(tx, Kind::Device, Some(&account), device)?], false)
    } else {
        let pair = load(tx, Kind::Pair, Some(&name), &network)?;
        let mut all = load(tx, Kind::Account, Some(&account), &[])?;
        let fresh = pair.row.count < PAIR_FREE && all.row.fresh < ACCOUNT_FRESH;
        all.row.fresh += u32::from(fresh);
        (vec![pair, all, load(tx, Kind::Source, None, &network)?], fresh)
    };

    let now = tx.now().0;
    let waits = counters.iter().filter(|counter| !(fresh && counter.kind == Kind::Account));
    let wait = waits.map(|counter| counter.row.next_ms.saturating_sub(now)).max().unwrap_or_default();
    if wait > 0 {
        return refuse(Throttled { retry_after: Duration::from_millis(wait) });
    }
    for counter in &mut counters {
        if counter.kind.count(&mut counter.row, now) {
            let object = user.map_or_else(|| "unknown".to_owned(), |user| user.to_string());
            Allowed::proven(realm, caller).record(
                tx,
                "sign_in.delayed",
                &object,
                json!({"counts": counter.kind.name()}),
            )?;
        }
        counter.save(tx)?;
    }
    let candidate = candidate(tx, realm, user)?;
    Ok(TxDecision::Commit(Ok(Attempt { realm: realm.clone(), account, name, network, device, fresh, candidate })))
}

/// Returns the user whom a login identifies. User names are tried before email addresses; an address that several users
/// share identifies none of them.
fn who(read: &impl Read, realm: &RealmId, login: &str) -> Result<Option<UserId>, Abort> {
    if let Some(user) = user::by_name(read, realm, login)? {
        return Ok(Some(user.key.1));
    }
    Ok(match user::by_email(read, realm, login)?.as_slice() {
        [user] => Some(user.key.1),
        _ => None,
    })
}

fn candidate(
    read: &impl Read,
    realm: &RealmId,
    user: Option<UserId>,
) -> Result<Result<Candidate, SignInRefused>, Abort> {
    let Some(stored) = user.map(|id| user::get(read, realm, id)).transpose()?.flatten() else {
        return Ok(Err(SignInRefused::UnknownUser));
    };
    let user = stored.key.1;
    // The source is queried even for a user whom it has suspended, because it may have resumed them since.
    if let Some(manager) = idm::checker_of(read, &stored)? {
        return Ok(Ok(Candidate { user, password: Password::Elsewhere(manager) }));
    }
    if let Some(obstacle) = obstacle::between(read, &stored, Way::PendingSignIn)? {
        return Ok(Err(SignInRefused::Stopped(obstacle)));
    }
    Ok(match password::stored(read, realm, user)? {
        Some((hash, revision)) => {
            let temporary = password::is_temporary(read, realm, user)?;
            Ok(Candidate { user, password: Password::Here { hash, revision, temporary } })
        }
        None => Err(SignInRefused::NoPassword),
    })
}
