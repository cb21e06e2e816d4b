//! Self-service management of second factors by a signed-in user. In a browser, users add a factor through
//! [`pending::step_up`](crate::pending::step_up). The functions for authenticator apps here serve INDIGO IAM's API.

use raft_store_core::{Abort, Denied, Read, Stored, Tx, TxDecision};
use serde_json::json;

use super::add::{NotAdded, WithFirst, add_app};
use super::check::{NotProved, check_code};
use super::new_app::begin_app;
use super::record::{Factors, are_available, get, put};
use super::recovery::RecoveryCodes;
use super::rule::{first_takes_mail, is_required};
use super::totp::Seed;
use crate::access::{self, Allowed, Caller, Right};
use crate::opaque::TokenHash;
use crate::realm::Realms;
use crate::session::{self, LiveSession};
use crate::user::{self, Users};
use crate::{Decided, refuse};

/// A selector for one of a user's factors.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Which {
    /// The user's authenticator app.
    App,
    /// The passkey with this credential id.
    Passkey(Vec<u8>),
}

/// An error from changing one's own factors.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotChanged {
    /// The upgrade is not finalised, and nodes of the previous release would not ask for the factor.
    #[error("second factors can be added once the cluster's upgrade is finalised")]
    TooEarly,
    /// The change requires a recent sign-in with every factor that the user needs.
    #[error("sign in again first")]
    SignInAgain,
    /// The API proves too little to add this factor: the user already has one, or the first one requires an emailed
    /// link.
    #[error("add this factor on the account page")]
    OnlyInBrowser,
    /// The user already has an authenticator app.
    #[error("an authenticator app is already set up")]
    HasApp,
    /// The user has no such factor.
    #[error("there is no such factor")]
    NoSuchFactor,
    /// This is the user's last factor, and the realm requires one.
    #[error("a second factor is required: add another one first")]
    Required,
    /// The new app could not be added with its first code.
    #[error(transparent)]
    NotAdded(#[from] NotAdded),
    /// The code that should confirm the change was rejected.
    #[error(transparent)]
    NotProved(#[from] NotProved),
}

/// The caller, acting on their own account.
struct Own<'a> {
    allowed: Allowed<'a>,
    person: Stored<Users>,
    factors: Factors,
    /// The caller's session; `None` if they present a token.
    session: Option<LiveSession>,
    has_recent_login: bool,
}

impl<'a> Own<'a> {
    fn of(read: &impl Read, realm: &'a Stored<Realms>, caller: &'a Caller) -> Result<Self, Abort> {
        let id = caller.person().ok_or_else(|| Abort::denied(Denied::Needs("a person's session or token")))?;
        let allowed = access::may(read, &realm.key, caller, Right::ActFor(id))?;
        let person = user::get(read, &realm.key, id)?.ok_or_else(|| Abort::denied(Denied::Ended))?;
        let session = caller.browser().map(|hash| session::live(read, &realm.key, hash)).transpose()?;
        Ok(Self {
            allowed,
            person,
            factors: get(read, &realm.key, id)?,
            session: session.and_then(Result::ok),
            has_recent_login: access::has_recent_login(read, &realm.key, caller)?,
        })
    }

    /// Returns whether the user recently signed in with a second factor in this browser.
    fn has_proved_all(&self) -> bool {
        self.has_recent_login && self.session.as_ref().is_some_and(LiveSession::has_second_factor)
    }

    /// Returns the reason why the user may not add an app through the API, if any. The API adds only a first factor,
    /// because nothing shows that the caller holds an existing one.
    fn bars_app(&self, read: &impl Read, realm: &Stored<Realms>) -> Result<Option<NotChanged>, Abort> {
        let takes_mail = first_takes_mail(&realm.row, &self.person) && is_required(read, &realm.row, &self.person)?;
        let reasons = [
            (!are_available(read), NotChanged::TooEarly),
            (self.factors.app.is_some(), NotChanged::HasApp),
            (!self.factors.is_empty() || takes_mail, NotChanged::OnlyInBrowser),
            (!self.has_recent_login, NotChanged::SignInAgain),
        ];
        Ok(reasons.into_iter().find_map(|(holds, reason)| holds.then_some(reason)))
    }

    /// Returns the hash under which the caller's pending secret is stored. All of a user's tokens share one slot, in
    /// which each new secret replaces the last.
    fn holder(&self) -> TokenHash {
        self.session.as_ref().map_or_else(|| TokenHash::of(&self.person.key.1.0), |session| *session.hash())
    }

    /// Returns the user's factors without the selected one, and that factor's kind for the audit log.
    fn without(
        &self,
        read: &impl Read,
        realm: &Stored<Realms>,
        which: &Which,
    ) -> Result<Result<(Factors, &'static str), NotChanged>, Abort> {
        let mut rest = self.factors.clone();
        let kind = match which {
            Which::App => {
                rest.app = None;
                "app"
            }
            Which::Passkey(id) => {
                rest.passkeys.retain(|one| one.id != *id);
                "passkey"
            }
        };
        Ok(if rest == self.factors {
            Err(NotChanged::NoSuchFactor)
        } else if rest.is_empty() && is_required(read, &realm.row, &self.person)? {
            Err(NotChanged::Required)
        } else {
            Ok((rest, kind))
        })
    }

    fn keep(&self, tx: &mut Tx<'_>, (rest, kind): (Factors, &str)) -> Decided<(), NotChanged> {
        let (realm, id) = &self.person.key;
        put(tx, realm, *id, rest)?;
        self.allowed.record(tx, "user.remove_factor", &id.to_string(), json!({ "kind": kind }))?;
        Ok(TxDecision::Commit(Ok(())))
    }
}

/// Removes one of the caller's factors.
///
/// # Errors
/// Inner error: see [`NotChanged`].
pub fn remove(tx: &mut Tx<'_>, realm: &Stored<Realms>, which: &Which, caller: &Caller) -> Decided<(), NotChanged> {
    let own = Own::of(tx, realm, caller)?;
    match own.without(tx, realm, which)? {
        Ok(_) if !own.has_proved_all() => refuse(NotChanged::SignInAgain),
        Ok(rest) => own.keep(tx, rest),
        Err(reason) => refuse(reason),
    }
}

/// Replaces all of the caller's recovery codes with these.
///
/// # Errors
/// Inner error: see [`NotChanged`].
pub fn renew_recovery_codes(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    codes: &RecoveryCodes,
    caller: &Caller,
) -> Decided<(), NotChanged> {
    let own = Own::of(tx, realm, caller)?;
    if own.factors.is_empty() {
        return refuse(NotChanged::NoSuchFactor);
    }
    if !own.has_proved_all() {
        return refuse(NotChanged::SignInAgain);
    }
    let id = own.person.key.1;
    let recovery_codes = codes.hashes(tx, &realm.key, id)?;
    put(tx, &realm.key, id, Factors { recovery_codes, ..own.factors })?;
    own.allowed.record(tx, "user.add_factor", &id.to_string(), json!({ "kind": "recovery_codes" }))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Stores a fresh secret for the caller's first factor until [`enable_app`] confirms it with a code. Returns the
/// caller's user name.
///
/// # Errors
/// Inner error: see [`NotChanged`].
pub fn offer_app(tx: &mut Tx<'_>, realm: &Stored<Realms>, seed: &Seed, caller: &Caller) -> Decided<String, NotChanged> {
    let own = Own::of(tx, realm, caller)?;
    if let Some(reason) = own.bars_app(tx, realm)? {
        return refuse(reason);
    }
    begin_app(tx, (realm.key.clone(), own.person.key.1, own.holder()), seed)?;
    Ok(TxDecision::Commit(Ok(own.person.row.user_name)))
}

/// Adds the app that [`offer_app`] began to set up. It comes without recovery codes, because the API cannot return
/// them.
///
/// # Errors
/// Inner error: see [`NotChanged`].
pub fn enable_app(tx: &mut Tx<'_>, realm: &Stored<Realms>, code: &str, caller: &Caller) -> Decided<(), NotChanged> {
    let own = Own::of(tx, realm, caller)?;
    if let Some(reason) = own.bars_app(tx, realm)? {
        return refuse(reason);
    }
    let at = (realm.key.clone(), own.person.key.1, own.holder());
    match add_app(tx, &at, code, WithFirst { codes: None, session: caller.browser() }, &own.allowed)? {
        Ok(_) => Ok(TxDecision::Commit(Ok(()))),
        Err(reason) => refuse(reason.into()),
    }
}

/// Removes the caller's app after verifying one of its codes or a recovery code.
///
/// # Errors
/// Inner error: see [`NotChanged`]. A wrong code is counted.
pub fn disable_app(tx: &mut Tx<'_>, realm: &Stored<Realms>, code: &str, caller: &Caller) -> Decided<(), NotChanged> {
    let own = Own::of(tx, realm, caller)?;
    let (rest, kind) = match own.without(tx, realm, &Which::App)? {
        Ok(rest) => rest,
        Err(reason) => return refuse(reason),
    };
    let id = own.person.key.1;
    match check_code(tx, &realm.key, id, code, &own.allowed)? {
        Ok(()) => {
            // The code may have been a recovery code, which is now consumed.
            let recovery_codes = get(tx, &realm.key, id)?.recovery_codes;
            own.keep(tx, (Factors { recovery_codes, ..rest }, kind))
        }
        Err(reason) if tx.has_written() => Ok(TxDecision::Commit(Err(reason.into()))),
        Err(reason) => refuse(reason.into()),
    }
}
