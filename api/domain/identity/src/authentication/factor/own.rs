//! What people do with their own factors once they are signed in. In a browser they add one by
//! [`pending::step_up`](crate::pending::step_up); the functions for apps here are those of INDIGO IAM's API.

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

/// One of a person's factors.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Which {
    /// Their app.
    App,
    /// The passkey with this credential id.
    Passkey(Vec<u8>),
}

/// Why nothing was changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotChanged {
    /// Nodes of the release before would not ask for it.
    #[error("second factors can be added once the cluster's upgrade is finalised")]
    TooEarly,
    /// It takes a session that began a short time ago, with every factor that the person needs.
    #[error("sign in again first")]
    SignInAgain,
    /// This way of adding a factor proves too little: they have one already, or the first takes a link by mail.
    #[error("add this factor on the account page")]
    OnlyInBrowser,
    /// They have an app.
    #[error("there is an authenticator app already")]
    HasApp,
    /// They have no such factor.
    #[error("there is no such factor")]
    NoSuchFactor,
    /// It is their last one, and the realm requires one.
    #[error("a second factor is required: add another one first")]
    Required,
    /// The first code of an app.
    #[error(transparent)]
    NotAdded(#[from] NotAdded),
    /// The code that was to prove the app.
    #[error(transparent)]
    NotProved(#[from] NotProved),
}

/// The caller, who acts for themselves.
struct Own<'a> {
    allowed: Allowed<'a>,
    person: Stored<Users>,
    factors: Factors,
    /// `None`: they show a token.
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

    /// Whether they showed a second factor in this browser a short time ago.
    fn has_proved_all(&self) -> bool {
        self.has_recent_login && self.session.as_ref().is_some_and(LiveSession::has_second_factor)
    }

    /// Why they may not add an app by the API. It adds only a first factor: nothing shows that the caller holds one.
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

    /// Under what a seed waits for them. All their tokens share one place, where each new seed replaces the last.
    fn holder(&self) -> TokenHash {
        self.session.as_ref().map_or_else(|| TokenHash::of(&self.person.key.1.0), |session| *session.hash())
    }

    /// Their factors without one, and its kind in the audit log.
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
/// Inner: see [`NotChanged`].
pub fn remove(tx: &mut Tx<'_>, realm: &Stored<Realms>, which: &Which, caller: &Caller) -> Decided<(), NotChanged> {
    let own = Own::of(tx, realm, caller)?;
    match own.without(tx, realm, which)? {
        Ok(_) if !own.has_proved_all() => refuse(NotChanged::SignInAgain),
        Ok(rest) => own.keep(tx, rest),
        Err(reason) => refuse(reason),
    }
}

/// Gives the caller these recovery codes in place of all that they had.
///
/// # Errors
/// Inner: see [`NotChanged`].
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

/// Keeps a fresh seed for the caller's first factor, until [`enable_app`] brings its code. Returns their user name.
///
/// # Errors
/// Inner: see [`NotChanged`].
pub fn offer_app(tx: &mut Tx<'_>, realm: &Stored<Realms>, seed: &Seed, caller: &Caller) -> Decided<String, NotChanged> {
    let own = Own::of(tx, realm, caller)?;
    if let Some(reason) = own.bars_app(tx, realm)? {
        return refuse(reason);
    }
    begin_app(tx, (realm.key.clone(), own.person.key.1, own.holder()), seed)?;
    Ok(TxDecision::Commit(Ok(own.person.row.user_name)))
}

/// Adds the app that [`offer_app`] was asked for. It comes without recovery codes: the API has no place for them.
///
/// # Errors
/// Inner: see [`NotChanged`].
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

/// Removes the caller's app, for one of its codes or a recovery code.
///
/// # Errors
/// Inner: see [`NotChanged`]; a wrong code is counted.
pub fn disable_app(tx: &mut Tx<'_>, realm: &Stored<Realms>, code: &str, caller: &Caller) -> Decided<(), NotChanged> {
    let own = Own::of(tx, realm, caller)?;
    let (rest, kind) = match own.without(tx, realm, &Which::App)? {
        Ok(rest) => rest,
        Err(reason) => return refuse(reason),
    };
    let id = own.person.key.1;
    match check_code(tx, &realm.key, id, code, &own.allowed)? {
        Ok(()) => {
            // The code may have been a recovery code, which is used up now.
            let recovery_codes = get(tx, &realm.key, id)?.recovery_codes;
            own.keep(tx, (Factors { recovery_codes, ..rest }, kind))
        }
        Err(reason) if tx.has_written() => Ok(TxDecision::Commit(Err(reason.into()))),
        Err(reason) => refuse(reason.into()),
    }
}
