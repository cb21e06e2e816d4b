//! Signing rules of use, for oneself or for somebody else.

use raft_store_core::{Abort, Read as _, Stored, Tx, TxDecision};
use serde_json::{Value, json};

use super::{ASKED_AGAIN, get};
use crate::access::{self, Allowed, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::{RealmId, UserId};
use crate::realm::Realms;
use crate::user::{self, User, Users};
use crate::{Decided, refuse};

/// How far the clock of a program that names a signature's time may be ahead, in ms.
const CLOCK_MS: u64 = 5 * 60 * 1000;

/// Why nothing was signed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SignError {
    /// The realm has no rules.
    #[error("this realm has no rules of use")]
    NoRules,
    /// There is no such user.
    #[error("no such user")]
    NoSuchUser,
    /// They read another version than there is now.
    #[error("the rules of use were changed meanwhile")]
    Changed,
    /// The signature would be from the future.
    #[error("nobody can have signed at a time that is still to come")]
    Future,
}

impl Refusal for SignError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoRules => (Class::NotFound, "no-rules"),
            Self::NoSuchUser => (Class::NotFound, "no-such-user"),
            Self::Changed => (Class::Changed, "changed"),
            Self::Future => (Class::Invalid, "invalid-signature"),
        }
    }
}

/// Somebody signs for themselves, early or late. `shown` is [`Terms::since_ms`](super::Terms::since_ms) of the version that they
/// have read; `None`: whatever there is.
///
/// # Errors
/// Inner: see [`SignError`]; nothing is written then.
pub fn sign(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    person: UserId,
    shown: Option<u64>,
    caller: &Caller,
) -> Decided<Stored<Users>, SignError> {
    let allowed = access::may(tx, realm, caller, Right::ActFor(person))?;
    let Some(person) = user::get(tx, realm, person)? else { return refuse(SignError::NoSuchUser) };
    Ok(match accept(tx, person, shown, &allowed)? {
        Ok(signed) => TxDecision::Commit(Ok(signed)),
        Err(error) => TxDecision::NoWrite(Err(error)),
    })
}

/// The same, once it is checked that the person does this.
pub(crate) fn accept(
    tx: &mut Tx<'_>,
    person: Stored<Users>,
    shown: Option<u64>,
    allowed: &Allowed<'_>,
) -> Result<Result<Stored<Users>, SignError>, Abort> {
    let Some(rules) = get(tx, &person.key.0)? else { return Ok(Err(SignError::NoRules)) };
    if shown.is_some_and(|shown| shown != rules.terms.since_ms) {
        return Ok(Err(SignError::Changed));
    }
    let (at, id) = (tx.now().0, person.key.1);
    allowed.record(tx, "rules.sign", &id.to_string(), Value::Null)?;
    write(tx, person, at).map(Ok)
}

/// Notes that somebody signed, on their behalf: on paper, or at another server. Without a time, now.
///
/// # Errors
/// Inner: see [`SignError`]; nothing is written then.
pub fn sign_for(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    person: UserId,
    at_ms: Option<u64>,
    caller: &Caller,
) -> Decided<Stored<Users>, SignError> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    let Some(person) = user::get(tx, realm, person)? else { return refuse(SignError::NoSuchUser) };
    if get(tx, realm)?.is_none() {
        return refuse(SignError::NoRules);
    }
    let now = tx.now().0;
    let at_ms = at_ms.unwrap_or(now);
    if at_ms > now.saturating_add(CLOCK_MS) {
        return refuse(SignError::Future);
    }
    let at_ms = at_ms.clamp(ASKED_AGAIN + 1, now);
    allowed.record(tx, "rules.sign_for", &person.key.1.to_string(), json!({ "signed_ms": at_ms }))?;
    write(tx, person, at_ms).map(|signed| TxDecision::Commit(Ok(signed)))
}

/// Makes somebody sign again: they are stopped until then. Service accounts need no signature, and go on.
///
/// # Errors
/// Inner: see [`SignError`]; nothing is written then.
pub fn ask_again(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    person: UserId,
    caller: &Caller,
) -> Decided<Stored<Users>, SignError> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    let Some(person) = user::get(tx, realm, person)? else { return refuse(SignError::NoSuchUser) };
    if get(tx, realm)?.is_none() {
        return refuse(SignError::NoRules);
    }
    if person.row.aup_signed_ms == ASKED_AGAIN {
        return Ok(TxDecision::NoWrite(Ok(person)));
    }
    allowed.record(tx, "rules.ask_again", &person.key.1.to_string(), Value::Null)?;
    write(tx, person, ASKED_AGAIN).map(|asked| TxDecision::Commit(Ok(asked)))
}

/// Notes for a new member that they signed the rules with their application, which they sent at `sent_ms`. If the rules have
/// changed since, they sign the new ones as everybody does. Without rules nothing happens.
///
/// # Errors
/// When storage fails.
pub fn sign_at_joining(tx: &mut Tx<'_>, realm: &Stored<Realms>, person: UserId, sent_ms: u64) -> Result<(), Abort> {
    let Some(person) = user::get(tx, &realm.key, person)?.filter(|_| realm.row.rules.is_some()) else { return Ok(()) };
    write(tx, person, sent_ms.max(ASKED_AGAIN + 1)).map(drop)
}

fn write(tx: &mut Tx<'_>, person: Stored<Users>, signed_ms: u64) -> Result<Stored<Users>, Abort> {
    let row = User { aup_signed_ms: signed_ms, modified_ms: tx.now().0, ..person.row };
    // No name and no identity changes, so that none can be taken.
    tx.put::<Users>(person.key.clone(), row.clone())?.map_err(|_| Abort::corrupt("user index"))?;
    Ok(Stored::uncommitted(person.key, row))
}
