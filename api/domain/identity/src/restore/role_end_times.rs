//! End times of roles that are held after a restore.
//!
//! A role that was extended after the restore point keeps the extension, and its earlier end time waits for an
//! operator. A role never lasts longer than the last state allowed: a restore must not make a temporary administrator
//! permanent. With `--exclude-author` no extension is kept, since it may be an intruder's.

use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord, Table, TableId, Tx, TxDecision, View};
use serde_json::json;

use super::end_times::{HeldEndTimeError, HeldEndTimeStatus};
use super::hold_deadlines::HoldPlan;
use super::paged_scan::PagedScan;
use super::restriction::StateComparison;
use crate::access::{self, Caller, Permission, WriteAccess};
use crate::ids::{RealmId, UserId};
use crate::users::admin_role::{self, AnyRole, Role, RoleGrant, RoleGrants, RoleHolder};
use crate::users::app_role::{RoleAssignment, RoleAssignments, RoleName};
use crate::users::user;
use crate::{TxResult, fail, tables};

/// The held end time of a role. Times are cluster time in ms.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct HeldRoleEnd {
    /// The end time at the restore point.
    #[prost(uint64, tag = "1")]
    pub end_ms: u64,
    /// When the restore was performed.
    #[prost(uint64, tag = "2")]
    pub held_ms: u64,
    /// The end time in the last state, which applies until an operator decides; zero if there is none.
    #[prost(uint64, tag = "3")]
    pub extended_ms: u64,
}

/// The realm, the holder and the role.
pub type HeldRoleKey = (RealmId, RoleHolder, AnyRole);

/// Held end times of roles.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HeldRoleEnds;

impl Table for HeldRoleEnds {
    type Key = HeldRoleKey;
    type Row = HeldRoleEnd;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::HELD_ROLE_ENDS;
    const NAME: &'static str = "held end dates of roles";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
}

/// The record of a granted role, from either of the two role tables.
#[derive(Clone)]
enum AnyRoleGrant {
    Administrative(Role, RoleGrant),
    Application(RoleName, RoleAssignment),
}

impl AnyRoleGrant {
    fn get(read: &dyn Read, (realm, holder, role): &HeldRoleKey) -> Result<Option<Self>, AbortError> {
        Ok(match role {
            AnyRole::Administrative(role) => read
                .get::<RoleGrants>(&(realm.clone(), *holder, *role))?
                .map(|stored| Self::Administrative(*role, stored.row)),
            AnyRole::Application(role) => read
                .get::<RoleAssignments>(&(realm.clone(), *holder, role.clone()))?
                .map(|stored| Self::Application(role.clone(), stored.row)),
        })
    }

    const fn expires_ms(&self) -> u64 {
        match self {
            Self::Administrative(_, row) => row.expires_ms,
            Self::Application(_, row) => row.expires_ms,
        }
    }

    /// Writes the record with another end time, and records the audit event of a grant.
    fn put(
        &self,
        tx: &mut Tx<'_>,
        (realm, holder, any_role): &HeldRoleKey,
        expires_ms: u64,
        write_access: &WriteAccess<'_>,
    ) -> Result<(), AbortError> {
        let is_user = matches!(holder, RoleHolder::User(_));
        // Neither can fail with `DuplicateKeyError`: the tables have no unique index.
        let (event_name, starts_ms) = match self {
            Self::Administrative(role, row) => {
                let _ = tx.put::<RoleGrants>((realm.clone(), *holder, *role), RoleGrant { expires_ms, ..*row })?;
                (if is_user { "user.grant_role" } else { "group.grant_role" }, 0)
            }
            Self::Application(role, row) => {
                let _ = tx.put::<RoleAssignments>(
                    (realm.clone(), *holder, role.clone()),
                    RoleAssignment { expires_ms, ..*row },
                )?;
                (if is_user { "user.grant_app_role" } else { "group.grant_app_role" }, row.starts_ms)
            }
        };
        let changes = json!({ "role": any_role.to_string(), "starts_ms": starts_ms, "ends_ms": expires_ms });
        write_access.record_event(tx, event_name, &holder.to_string(), changes)
    }

    fn revoke(
        &self,
        tx: &mut Tx<'_>,
        (realm, holder, _): &HeldRoleKey,
        write_access: &WriteAccess<'_>,
    ) -> Result<(), AbortError> {
        match self {
            Self::Administrative(role, _) => {
                admin_role::delete_grant(tx, realm, *role, *holder, write_access).map(drop)
            }
            Self::Application(role, _) => {
                tx.delete::<RoleAssignments>(&(realm.clone(), *holder, role.clone()))?;
                let event_name = match holder {
                    RoleHolder::User(_) => "user.withdraw_app_role",
                    RoleHolder::Group(_) => "group.withdraw_app_role",
                };
                write_access.record_event(tx, event_name, &holder.to_string(), json!({ "role": role.to_string() }))
            }
        }
    }
}

/// Plans to hold the end time of `grant` if `newest_ms`, its end time in the last state, is later.
fn hold_if_extended(
    states: &StateComparison<'_>,
    hold_plan: &mut HoldPlan,
    key: HeldRoleKey,
    grant: AnyRoleGrant,
    newest_ms: Option<u64>,
) -> Result<(), AbortError> {
    let end_ms = grant.expires_ms();
    let Some(extended_ms) = newest_ms.filter(|newest| *newest == 0 || *newest > end_ms) else { return Ok(()) };
    if states.has_excluded_author {
        return hold_plan.list_lost_extension(states, &key.0, key.1, &format!("role {}", key.2));
    }
    hold_plan.count += 1;
    hold_plan.steps.push(Box::new(move |tx| {
        if let RoleHolder::User(id) = key.1
            && user::get(tx, &key.0, id)?.is_none()
        {
            return Ok(());
        }
        grant.put(tx, &key, extended_ms, &WriteAccess::from_verified_secret(&key.0, &Caller::system()))?;
        let held_ms = tx.now().0;
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        tx.put::<HeldRoleEnds>(key.clone(), HeldRoleEnd { end_ms, held_ms, extended_ms }).map(drop)
    }));
    Ok(())
}

/// Finds the administrative roles that were extended after the restore point.
pub(super) fn plan_extended_roles(states: &StateComparison<'_>) -> Result<HoldPlan, AbortError> {
    let mut hold_plan = HoldPlan::default();
    let mut roles = PagedScan::<RoleGrants>::new();
    while let Some(page) = roles.next_page(states.restore_point)? {
        let expiring = page.into_iter().filter(|grant| grant.row.expires_ms != 0);
        for StoredRecord { key, row, .. } in expiring.filter(|grant| states.is_intact(&grant.key.0)) {
            let newest_ms = match key.1 {
                RoleHolder::User(id) if admin_role::has_permanently(states.last_state, &key.0, key.2, id)? => Some(0),
                _ => states.last_state.get::<RoleGrants>(&key)?.map(|newest| newest.row.expires_ms),
            };
            let (realm, holder, role) = key;
            let key = (realm, holder, AnyRole::Administrative(role));
            hold_if_extended(states, &mut hold_plan, key, AnyRoleGrant::Administrative(role, row), newest_ms)?;
        }
    }
    Ok(hold_plan)
}

/// Finds the application roles that were extended after the restore point.
pub(super) fn plan_extended_app_roles(states: &StateComparison<'_>) -> Result<HoldPlan, AbortError> {
    let mut hold_plan = HoldPlan::default();
    let mut roles = PagedScan::<RoleAssignments>::new();
    while let Some(page) = roles.next_page(states.restore_point)? {
        let expiring = page.into_iter().filter(|assignment| assignment.row.expires_ms != 0);
        for StoredRecord { key, row, .. } in expiring.filter(|assignment| states.is_intact(&assignment.key.0)) {
            // A role that was deleted and defined again, or granted again for a later period, was not extended.
            let starts_ms = row.starts_ms.max(states.last_state.now().0);
            let newest = states.last_state.get::<RoleAssignments>(&key)?;
            let newest = newest.filter(|newest| {
                newest.row.created_revision == row.created_revision && newest.row.starts_ms <= starts_ms
            });
            let (realm, holder, role) = key;
            let key = (realm, holder, AnyRole::Application(role.clone()));
            hold_if_extended(
                states,
                &mut hold_plan,
                key,
                AnyRoleGrant::Application(role, row),
                newest.map(|newest| newest.row.expires_ms),
            )?;
        }
    }
    Ok(hold_plan)
}

/// Reapplies a role's held end time, which revokes the role if that end time has passed. Returns `false`, and drops the
/// held end time, if the role was revoked or given another end time since the restore.
///
/// # Errors
/// Inner error: [`HeldEndTimeError::NotHeld`].
pub fn apply_held_role_end(tx: &mut Tx<'_>, key: &HeldRoleKey, caller: &Caller) -> TxResult<bool, HeldEndTimeError> {
    let write_access = access::authorize(tx, &key.0, caller, Permission::Administer)?;
    let Some(held_role_end) = tx.get::<HeldRoleEnds>(key)? else { return fail(HeldEndTimeError::NotHeld) };
    let grant = find_unchanged_grant(tx, &held_role_end)?;
    match &grant {
        Some(grant) if held_role_end.row.end_ms <= tx.now().0 => grant.revoke(tx, key, &write_access)?,
        Some(grant) => grant.put(tx, key, held_role_end.row.end_ms, &write_access)?,
        None => record_drop(tx, &held_role_end, &write_access)?,
    }
    tx.delete::<HeldRoleEnds>(key)?;
    Ok(TxDecision::Commit(Ok(grant.is_some())))
}

/// Returns the role grant of a held end time, unless it was revoked or given another end time since the restore.
fn find_unchanged_grant(
    read: &dyn Read,
    held_role_end: &StoredRecord<HeldRoleEnds>,
) -> Result<Option<AnyRoleGrant>, AbortError> {
    Ok(AnyRoleGrant::get(read, &held_role_end.key)?.filter(|grant| grant.expires_ms() == held_role_end.row.extended_ms))
}

/// Returns the current status of the role of a held end time.
pub(crate) fn held_role_end_status(
    read: &dyn Read,
    held_role_end: &StoredRecord<HeldRoleEnds>,
) -> Result<HeldEndTimeStatus, AbortError> {
    let current_end_ms = AnyRoleGrant::get(read, &held_role_end.key)?.map(|grant| grant.expires_ms());
    Ok(HeldEndTimeStatus { current_end_ms, is_superseded: find_unchanged_grant(read, held_role_end)?.is_none() })
}

/// Drops the held end time of a role. The role keeps its extension.
///
/// # Errors
/// Inner error: [`HeldEndTimeError::NotHeld`].
pub fn drop_held_role_end(tx: &mut Tx<'_>, key: &HeldRoleKey, caller: &Caller) -> TxResult<(), HeldEndTimeError> {
    let write_access = access::authorize(tx, &key.0, caller, Permission::Administer)?;
    let Some(held_role_end) = tx.get::<HeldRoleEnds>(key)? else { return fail(HeldEndTimeError::NotHeld) };
    record_drop(tx, &held_role_end, &write_access)?;
    tx.delete::<HeldRoleEnds>(key)?;
    Ok(TxDecision::Commit(Ok(())))
}

fn record_drop(
    tx: &mut Tx<'_>,
    held_role_end: &StoredRecord<HeldRoleEnds>,
    write_access: &WriteAccess<'_>,
) -> Result<(), AbortError> {
    let (_, holder, role) = &held_role_end.key;
    let changes = json!({ "role": role.to_string(), "end_ms": held_role_end.row.end_ms });
    write_access.record_event(tx, "held_end_date.drop_role", &holder.to_string(), changes)
}

/// Lists at most `limit` held end times of roles in a realm, or of one user's roles, starting after the key `after`.
pub(crate) fn list_held_role_ends(
    view: &View<'_>,
    realm: &RealmId,
    user_filter: Option<UserId>,
    after: Option<&HeldRoleKey>,
    limit: usize,
) -> Result<Vec<StoredRecord<HeldRoleEnds>>, AbortError> {
    match user_filter {
        Some(user) => view.scan::<HeldRoleEnds>(&(realm.clone(), RoleHolder::User(user)), after, limit),
        None => view.scan::<HeldRoleEnds>(realm, after, limit),
    }
}
