//! Changes a user's status, end time and authorities.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::{Value, json};

use super::end_access::end_access;
use super::managed::{self, Owned};
use super::record::{Status, User, Users};
use super::{administrators, lookup, update};
use crate::access::{self, Allowed, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::{RealmId, UserId};
use crate::role::{self, Holder, Role};
use crate::{Decided, ending, refuse};

/// An error from changing a user's status, end time or authority.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StatusError {
    /// The user does not exist.
    #[error("no such user")]
    NotFound,
    /// The realm would be left without an administrator.
    #[error("the realm would be left without an active administrator: add another one first")]
    LastAdministrator,
    /// The user's identity source has suspended them.
    #[error(transparent)]
    Owned(#[from] Owned),
}

impl Refusal for StatusError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NotFound => (Class::NotFound, "no-such-user"),
            Self::LastAdministrator => (Class::Conflict, "last-administrator"),
            Self::Owned(_) => (Class::Conflict, "owned"),
        }
    }
}

/// An INDIGO IAM authority: a role that gives a user permissions over the whole realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Authority {
    /// INDIGO's `ROLE_ADMIN`.
    Administrator,
    /// INDIGO's `ROLE_READER`.
    Reader,
}

/// Suspends or resumes a user. Suspension revokes all their sessions, refresh token families and tokens, on every
/// replica once this commits. Resuming does not revive any of them.
///
/// # Errors
/// Returns [`StatusError`] as the inner error, in which case nothing is written.
pub fn set_status(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    active: bool,
    caller: &Caller,
) -> Decided<Stored<Users>, StatusError> {
    let allowed = access::may(tx, realm, caller, Right::ChangePerson(id))?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return refuse(StatusError::NotFound) };
    let mut row = stored.row.clone();
    let wanted = match managed::status_for(&mut row, active, caller) {
        Ok(wanted) => wanted,
        Err(owned) => return refuse(owned.into()),
    };
    if row == stored.row && row.status()? == wanted {
        return Ok(TxDecision::NoWrite(Ok(stored)));
    }
    if row.status()? == wanted {
        // The user stays suspended; only the record of who suspended them changes.
        if !active {
            allowed.record(tx, "user.suspend", &id.to_string(), Value::Null)?;
        }
        return written(tx, stored.key, row);
    }
    if !active && administrators::is_last(tx, realm, &stored)? {
        return refuse(StatusError::LastAdministrator);
    }
    change(tx, realm, id, &mut row, wanted, &allowed)?;
    written(tx, stored.key, row)
}

/// Changes the status in `row`, which the caller writes afterwards.
pub(super) fn change(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    row: &mut User,
    wanted: Status,
    allowed: &Allowed<'_>,
) -> Result<(), Abort> {
    row.status = wanted.stored();
    row.status_changed_ms = tx.now().0;
    if wanted == Status::Active {
        ending::begin_anew(tx, &(realm.clone(), id), row)?;
    } else {
        end_access(tx, &(realm.clone(), id))?;
    }
    let what = match wanted {
        Status::Active => "user.restore",
        Status::Suspended => "user.suspend",
        Status::Deleting => "user.delete",
    };
    allowed.record(tx, what, &id.to_string(), Value::Null)
}

/// Sets the account's end time, as cluster time in ms; `None` means never. An end time in the past acts as a
/// suspension, unless the realm grants a grace period. Postponing it does not revive anything that was issued before.
///
/// # Errors
/// Returns [`StatusError`] as the inner error, in which case nothing is written.
pub fn set_end_time(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    end_ms: Option<u64>,
    caller: &Caller,
) -> Decided<Stored<Users>, StatusError> {
    let allowed = access::may(tx, realm, caller, Right::SetEnd(id))?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return refuse(StatusError::NotFound) };
    // In the record, zero means "never". So an end time of zero is stored as 1, which has passed as well.
    let end_time_ms = end_ms.map_or(0, |end| end.max(1));
    // Provisioning services send the same value every night, which must not restart a grace period.
    if end_time_ms == stored.row.end_time_ms {
        return Ok(TxDecision::NoWrite(Ok(stored)));
    }
    let mut row = User { end_time_ms, ..stored.row.clone() };
    let earlier = end_time_ms != 0 && (stored.row.end_time_ms == 0 || end_time_ms < stored.row.end_time_ms);
    if earlier && administrators::is_last(tx, realm, &stored)? {
        return refuse(StatusError::LastAdministrator);
    }
    let was_out = lookup::has_ended(&stored.row, tx.now()) && !ending::works_on(tx, &stored)?;
    let works_on = ending::begin_anew(tx, &stored.key, &mut row)?;
    if was_out || (lookup::has_ended(&row, tx.now()) && !works_on) {
        end_access(tx, &stored.key)?;
    }
    allowed.record(tx, "user.set_end_time", &id.to_string(), json!({ "end_time_ms": end_ms }))?;
    written(tx, stored.key, row)
}

/// Grants or revokes an authority. Revoking it also revokes all of the user's sessions, refresh token families and
/// tokens, so that nothing issued under an authority outlives it.
///
/// # Errors
/// Returns [`StatusError`] as the inner error, in which case nothing is written.
pub fn set_authority(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    authority: Authority,
    granted: bool,
    caller: &Caller,
) -> Decided<Stored<Users>, StatusError> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return refuse(StatusError::NotFound) };
    let mut row = stored.row.clone();
    let (held, name, role) = match authority {
        Authority::Administrator => (&mut row.administrator, "ROLE_ADMIN", Role::Administrator),
        Authority::Reader => (&mut row.reader, "ROLE_READER", Role::Reader),
    };
    // Also revoke a temporary grant of the role.
    let dropped = !granted && role::drop_given(tx, realm, role, Holder::Person(id), &allowed)?;
    if *held == granted {
        return Ok(if dropped { TxDecision::Commit(Ok(stored)) } else { TxDecision::NoWrite(Ok(stored)) });
    }
    *held = granted;
    if granted {
        access::may_grant_permanently(tx, realm, caller, (role, id))?;
    } else {
        if authority == Authority::Administrator && administrators::is_last(tx, realm, &stored)? {
            return refuse(StatusError::LastAdministrator);
        }
        end_access(tx, &stored.key)?;
    }
    let what = if granted { "user.grant_authority" } else { "user.withdraw_authority" };
    allowed.record(tx, what, &id.to_string(), json!({ "authority": name }))?;
    written(tx, stored.key, row)
}

fn written(tx: &mut Tx<'_>, key: (RealmId, UserId), row: User) -> Decided<Stored<Users>, StatusError> {
    match update::write(tx, key, row)? {
        Some(stored) => Ok(TxDecision::Commit(Ok(stored))),
        // Cannot happen: neither the name nor an identity changed, so no unique index can conflict.
        None => Err(Abort::corrupt("user index")),
    }
}
