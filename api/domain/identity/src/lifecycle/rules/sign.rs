//! Signing the acceptable use policy (AUP), for oneself or on behalf of another user.

use raft_store_core::{Abort, Read as _, Stored, Tx, TxDecision};
use serde_json::{Value, json};

use super::{ASKED_AGAIN, get};
use crate::access::{self, Allowed, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::{RealmId, UserId};
use crate::realm::Realms;
use crate::user::{self, User, Users};
use crate::{Decided, refuse};

/// The maximum time, in ms, by which the clock of a client that supplies a signature time may be ahead.
const CLOCK_MS: u64 = 5 * 60 * 1000;

/// An error from signing the AUP.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SignError {
    /// The realm has no AUP.
    #[error("this realm has no acceptable use policy")]
    NoRules,
    /// The user does not exist.
    #[error("no such user")]
    NoSuchUser,
    /// The user read a version other than the current one.
    #[error("the acceptable use policy has changed since it was shown")]
    Changed,
    /// The signature time is in the future.
    #[error("the signature time must not be in the future")]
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

/// Records a user's own signature, whether or not one is due yet. `shown` is the
/// [`Terms::since_ms`](super::Terms::since_ms) of the version that the user read; `None` accepts the current version.
///
/// # Errors
/// Returns [`SignError`] as the inner error, in which case nothing is written.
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

/// Records a user's own signature, after the caller has been authorized to act as that user.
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

/// Records a signature that a user gave elsewhere: on paper, or at another server. The signature time defaults to now.
///
/// # Errors
/// Returns [`SignError`] as the inner error, in which case nothing is written.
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

/// Requires a user to sign again, and blocks them until they do. Service accounts need no signature and are not
/// blocked.
///
/// # Errors
/// Returns [`SignError`] as the inner error, in which case nothing is written.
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

/// Records that a new user signed the AUP with their registration request, which they sent at `sent_ms`. If the AUP has
/// changed since then, they must sign the new version like any other user. Does nothing if the realm has no AUP.
///
/// # Errors
/// When storage fails.
pub fn sign_at_joining(tx: &mut Tx<'_>, realm: &Stored<Realms>, person: UserId, sent_ms: u64) -> Result<(), Abort> {
    let Some(person) = user::get(tx, &realm.key, person)?.filter(|_| realm.row.rules.is_some()) else { return Ok(()) };
    write(tx, person, sent_ms.max(ASKED_AGAIN + 1)).map(drop)
}

fn write(tx: &mut Tx<'_>, person: Stored<Users>, signed_ms: u64) -> Result<Stored<Users>, Abort> {
    let row = User { aup_signed_ms: signed_ms, modified_ms: tx.now().0, ..person.row };
    // No name or identity changes, so no unique index can conflict.
    tx.put::<Users>(person.key.clone(), row.clone())?.map_err(|_| Abort::corrupt("user index"))?;
    Ok(Stored::uncommitted(person.key, row))
}
