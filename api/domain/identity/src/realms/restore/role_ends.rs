//! End dates of roles that are held after a restore.
//!
//! A role that was extended after the restore point keeps the extension, and its earlier end date waits for an operator. A
//! role never lasts longer than the last state allowed: a restore must not make a temporary administrator permanent.
//! With `--leave-out` no extension is kept, since it may be an intruder's.

use raft_store_core::{Abort, Level, Read, Stored, Table, TableId, Tx, TxDecision, View};
use serde_json::json;

use super::end_dates::{HeldError, HeldStatus};
use super::hold::Holds;
use super::restriction::Comparison;
use super::walk::Walk;
use crate::access::{self, Allowed, Caller, Right};
use crate::app_role::{Assignment, Assignments, RoleName};
use crate::ids::{RealmId, UserId};
use crate::role::{self, AnyRole, GivenRole, GivenRoles, Holder, Role};
use crate::{Decided, refuse, tables, user};

/// The held end date of a role. Times are cluster time in ms.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct HeldRoleEnd {
    /// The end date at the restore point.
    #[prost(uint64, tag = "1")]
    pub end_ms: u64,
    /// When the restore was performed.
    #[prost(uint64, tag = "2")]
    pub held_ms: u64,
    /// The end date in the last state, which applies meanwhile; zero if there is none.
    #[prost(uint64, tag = "3")]
    pub extended_ms: u64,
}

/// The realm, the holder and the role.
pub type HeldRoleKey = (RealmId, Holder, AnyRole);

/// Held end dates of roles.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HeldRoleEnds;

impl Table for HeldRoleEnds {
    type Key = HeldRoleKey;
    type Row = HeldRoleEnd;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::HELD_ROLE_ENDS;
    const NAME: &'static str = "held end dates of roles";
    const SINCE: Level = Level::RELEASE_0_4;
}

/// The record of a granted role, from either of the two role tables.
#[derive(Clone)]
enum Grant {
    Administrative(Role, GivenRole),
    Application(RoleName, Assignment),
}

impl Grant {
    fn get(read: &impl Read, (realm, holder, role): &HeldRoleKey) -> Result<Option<Self>, Abort> {
        Ok(match role {
            AnyRole::Administrative(role) => read
                .get::<GivenRoles>(&(realm.clone(), *holder, *role))?
                .map(|stored| Self::Administrative(*role, stored.row)),
            AnyRole::Application(role) => read
                .get::<Assignments>(&(realm.clone(), *holder, role.clone()))?
                .map(|stored| Self::Application(role.clone(), stored.row)),
        })
    }

    const fn ends_ms(&self) -> u64 {
        match self {
            Self::Administrative(_, row) => row.ends_ms,
            Self::Application(_, row) => row.ends_ms,
        }
    }

    /// Writes the record with another end date, and records the audit event of a grant.
    fn put(
        &self,
        tx: &mut Tx<'_>,
        (realm, holder, any): &HeldRoleKey,
        ends_ms: u64,
        allowed: &Allowed<'_>,
    ) -> Result<(), Abort> {
        let is_user = matches!(holder, Holder::Person(_));
        // Neither can fail with `Taken`: the tables have no unique index.
        let (what, starts_ms) = match self {
            Self::Administrative(role, row) => {
                let _ = tx.put::<GivenRoles>((realm.clone(), *holder, *role), GivenRole { ends_ms, ..*row })?;
                (if is_user { "user.grant_role" } else { "group.grant_role" }, 0)
            }
            Self::Application(role, row) => {
                let _ =
                    tx.put::<Assignments>((realm.clone(), *holder, role.clone()), Assignment { ends_ms, ..*row })?;
                (if is_user { "user.grant_app_role" } else { "group.grant_app_role" }, row.starts_ms)
            }
        };
        let changes = json!({ "role": any.to_string(), "starts_ms": starts_ms, "ends_ms": ends_ms });
        allowed.record(tx, what, &holder.to_string(), changes)
    }

    fn revoke(&self, tx: &mut Tx<'_>, (realm, holder, _): &HeldRoleKey, allowed: &Allowed<'_>) -> Result<(), Abort> {
        match self {
            Self::Administrative(role, _) => role::drop_given(tx, realm, *role, *holder, allowed).map(drop),
            Self::Application(role, _) => {
                tx.delete::<Assignments>(&(realm.clone(), *holder, role.clone()))?;
                let what = match holder {
                    Holder::Person(_) => "user.withdraw_app_role",
                    Holder::Group(_) => "group.withdraw_app_role",
                };
                allowed.record(tx, what, &holder.to_string(), json!({ "role": role.to_string() }))
            }
        }
    }
}

/// Plans to hold the end date of `grant` if `newest_ms`, its end date in the last state, is later.
fn hold_if_extended(
    states: &Comparison<'_>,
    holds: &mut Holds,
    key: HeldRoleKey,
    grant: Grant,
    newest_ms: Option<u64>,
) -> Result<(), Abort> {
    let end_ms = grant.ends_ms();
    let Some(extended_ms) = newest_ms.filter(|newest| *newest == 0 || *newest > end_ms) else { return Ok(()) };
    if states.has_excluded_author {
        return holds.list_lost_extension(states, &key.0, key.1, &format!("role {}", key.2));
    }
    holds.count += 1;
    holds.steps.push(Box::new(move |tx| {
        if let Holder::Person(id) = key.1
            && user::get(tx, &key.0, id)?.is_none()
        {
            return Ok(());
        }
        grant.put(tx, &key, extended_ms, &Allowed::proven(&key.0, &Caller::system()))?;
        let held_ms = tx.now().0;
        // Cannot fail with `Taken`: the table has no unique index.
        tx.put::<HeldRoleEnds>(key.clone(), HeldRoleEnd { end_ms, held_ms, extended_ms }).map(drop)
    }));
    Ok(())
}

/// Finds the administrative roles that were extended after the restore point.
pub(super) fn extended_roles(states: &Comparison<'_>) -> Result<Holds, Abort> {
    let (mut holds, mut roles) = (Holds::default(), Walk::<GivenRoles>::new());
    while let Some(page) = roles.next(states.past)? {
        for Stored { key, row, .. } in page.into_iter().filter(|given| given.row.ends_ms != 0) {
            let newest_ms = match key.1 {
                Holder::Person(id) if role::has_for_ever(states.last, &key.0, key.2, id)? => Some(0),
                _ => states.last.get::<GivenRoles>(&key)?.map(|newest| newest.row.ends_ms),
            };
            let (realm, holder, role) = key;
            let key = (realm, holder, AnyRole::Administrative(role));
            hold_if_extended(states, &mut holds, key, Grant::Administrative(role, row), newest_ms)?;
        }
    }
    Ok(holds)
}

/// Finds the application roles that were extended after the restore point.
pub(super) fn extended_app_roles(states: &Comparison<'_>) -> Result<Holds, Abort> {
    let (mut holds, mut roles) = (Holds::default(), Walk::<Assignments>::new());
    while let Some(page) = roles.next(states.past)? {
        for Stored { key, row, .. } in page.into_iter().filter(|given| given.row.ends_ms != 0) {
            // A role that was deleted and defined again, or granted again for a later period, was not extended.
            let starts_ms = row.starts_ms.max(states.last.now().0);
            let newest = states.last.get::<Assignments>(&key)?;
            let newest = newest.filter(|newest| newest.row.born == row.born && newest.row.starts_ms <= starts_ms);
            let (realm, holder, role) = key;
            let key = (realm, holder, AnyRole::Application(role.clone()));
            hold_if_extended(
                states,
                &mut holds,
                key,
                Grant::Application(role, row),
                newest.map(|newest| newest.row.ends_ms),
            )?;
        }
    }
    Ok(holds)
}

/// Reapplies a role's held end date, which revokes the role if that date has passed. Returns `false`, and drops the
/// held date, if the role was revoked or given another end date since the restore.
///
/// # Errors
/// Inner error: [`HeldError::NotHeld`].
pub fn apply_held_role_end(tx: &mut Tx<'_>, key: &HeldRoleKey, caller: &Caller) -> Decided<bool, HeldError> {
    let allowed = access::may(tx, &key.0, caller, Right::Administer)?;
    let Some(held) = tx.get::<HeldRoleEnds>(key)? else { return refuse(HeldError::NotHeld) };
    let grant = unchanged_grant(tx, &held)?;
    match &grant {
        Some(grant) if held.row.end_ms <= tx.now().0 => grant.revoke(tx, key, &allowed)?,
        Some(grant) => grant.put(tx, key, held.row.end_ms, &allowed)?,
        None => record_drop(tx, &held, &allowed)?,
    }
    tx.delete::<HeldRoleEnds>(key)?;
    Ok(TxDecision::Commit(Ok(grant.is_some())))
}

/// Returns the role grant of a held date, unless it was revoked or given another end date since the restore.
fn unchanged_grant(read: &impl Read, held: &Stored<HeldRoleEnds>) -> Result<Option<Grant>, Abort> {
    Ok(Grant::get(read, &held.key)?.filter(|grant| grant.ends_ms() == held.row.extended_ms))
}

/// Returns the current status of the role of a held date.
pub(crate) fn held_role_end_status(read: &impl Read, held: &Stored<HeldRoleEnds>) -> Result<HeldStatus, Abort> {
    let current_end_ms = Grant::get(read, &held.key)?.map(|grant| grant.ends_ms());
    Ok(HeldStatus { current_end_ms, is_superseded: unchanged_grant(read, held)?.is_none() })
}

/// Drops the held end date of a role, which keeps its extension.
///
/// # Errors
/// Inner error: [`HeldError::NotHeld`].
pub fn drop_held_role_end(tx: &mut Tx<'_>, key: &HeldRoleKey, caller: &Caller) -> Decided<(), HeldError> {
    let allowed = access::may(tx, &key.0, caller, Right::Administer)?;
    let Some(held) = tx.get::<HeldRoleEnds>(key)? else { return refuse(HeldError::NotHeld) };
    record_drop(tx, &held, &allowed)?;
    tx.delete::<HeldRoleEnds>(key)?;
    Ok(TxDecision::Commit(Ok(())))
}

fn record_drop(tx: &mut Tx<'_>, held: &Stored<HeldRoleEnds>, allowed: &Allowed<'_>) -> Result<(), Abort> {
    let changes = json!({ "role": held.key.2.to_string(), "end_ms": held.row.end_ms });
    allowed.record(tx, "held_end_date.drop_role", &held.key.1.to_string(), changes)
}

/// Lists at most `limit` held end dates of roles in a realm, or of one user's roles, starting after the key `after`.
pub(crate) fn held_role_ends(
    view: &View<'_>,
    (realm, of): (&RealmId, Option<UserId>),
    after: Option<&HeldRoleKey>,
    limit: usize,
) -> Result<Vec<Stored<HeldRoleEnds>>, Abort> {
    match of {
        Some(user) => view.scan::<HeldRoleEnds>(&(realm.clone(), Holder::Person(user)), after, limit),
        None => view.scan::<HeldRoleEnds>(realm, after, limit),
    }
}
