//! Adds and removes group members. Joining a group also joins its ancestors; leaving a group also leaves its
//! descendants.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read, StoredRecord, Timestamp, Tx, TxDecision};
use serde_json::json;

use super::lookup::{list_memberships, load_ancestry};
use super::name::MAX_DEPTH;
use super::record::{Groups, Membership, Memberships};
use crate::access::{self, Caller, Permission, PrivilegeHolder, WriteAccess};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{GroupId, RealmId, UserId};
use crate::restore::{self, InheritedEnd};
use crate::users::user::{self, Provenance};
use crate::{RecordKey, TxResult, fail};

/// The maximum number of groups that a user can be in. Leaving a group also leaves all its descendants in one
/// transaction, which may hold 1024 mutations and needs three for each group. Tokens also list the groups.
pub const MAX_MEMBERSHIPS: usize = 300;

/// The period during which a membership is in effect, in cluster time in ms.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MembershipPeriod {
    /// The start; zero means immediately.
    pub starts_ms: u64,
    /// The expiry; zero means never.
    pub expires_ms: u64,
}

impl MembershipPeriod {
    /// A period that starts immediately and never expires.
    pub const PERMANENT: Self = Self { starts_ms: 0, expires_ms: 0 };

    fn from_membership(row: &Membership) -> Self {
        Self { starts_ms: row.starts_ms, expires_ms: row.expires_ms }
    }

    /// Returns the intersection of two periods.
    fn intersect(self, other: Self) -> Self {
        let expires_ms = match (self.expires_ms, other.expires_ms) {
            (0, end) | (end, 0) => end,
            (left, right) => left.min(right),
        };
        Self { starts_ms: self.starts_ms.max(other.starts_ms), expires_ms }
    }

    /// Returns whether the period includes any time after `now`.
    fn has_time_left(self, now: Timestamp) -> bool {
        self.expires_ms == 0 || (self.expires_ms > now.0 && self.expires_ms > self.starts_ms)
    }
}

/// An error from adding or removing a group member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MembershipError {
    /// The group does not exist.
    #[error("no such group")]
    GroupNotFound,
    /// The user does not exist.
    #[error("no such user")]
    UserNotFound,
    /// The user would be in more than [`MAX_MEMBERSHIPS`] groups.
    #[error("a user can be in at most {MAX_MEMBERSHIPS} groups")]
    TooMany,
    /// The membership would expire before it starts, has already expired, or would start after the membership in the
    /// parent group has expired.
    #[error("the membership would never be in effect")]
    EmptyPeriod,
    /// The user's identity source manages the membership.
    #[error("the membership is managed by the user's identity source: remove it there")]
    ManagedBySource,
}

impl ClassifiedError for MembershipError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::GroupNotFound => (ErrorClass::NotFound, "no-such-group"),
            Self::UserNotFound => (ErrorClass::Unprocessable, "no-such-user"),
            Self::TooMany => (ErrorClass::Unprocessable, "too-many-groups"),
            Self::EmptyPeriod => (ErrorClass::Invalid, "invalid-membership"),
            Self::ManagedBySource => (ErrorClass::Conflict, "owned"),
        }
    }
}

/// The writes that a new membership needs.
pub(super) struct JoinPlan {
    /// The memberships that change. Those that would never be in effect again are deleted.
    changes: Vec<(GroupId, Membership)>,
    /// The period of the membership in the group being joined.
    period: MembershipPeriod,
    /// The changes that only propagate the expiry of a membership in a parent group.
    inherited_expiries: Vec<InheritedEnd>,
    /// The groups that the user was not in before.
    pub(super) new_groups: Vec<GroupId>,
}

impl JoinPlan {
    /// Returns the topmost group in which the user gets a new membership or a different period.
    fn topmost(&self) -> Option<GroupId> {
        self.changes.first().map(|(group, _)| *group)
    }

    /// Iterates over the groups whose memberships change, each with the new expiry.
    pub(super) fn expiries(&self) -> impl Iterator<Item = (GroupId, u64)> {
        self.changes.iter().map(|(id, row)| (*id, row.expires_ms))
    }

    /// Checks that a caller who manages `group` may make the changes.
    fn authorize(
        &self,
        read: &dyn Read,
        realm: &RealmId,
        user: UserId,
        group: GroupId,
        caller: &Caller,
    ) -> Result<(), AbortError> {
        // A manager of a subgroup may not add users to its ancestors.
        if let Some(topmost) = self.topmost().filter(|topmost| *topmost != group) {
            access::authorize(read, realm, caller, Permission::ManageGroup(topmost))?;
        }
        let groups: Vec<GroupId> = self.changes.iter().map(|(group, _)| *group).chain([group]).collect();
        access::require_rank(read, realm, caller, PrivilegeHolder::Groups(&groups))?;
        let own_roles = access::CurrentRoles::load_if_caller_among(read, realm, caller, [user])?;
        own_roles.map_or(Ok(()), |roles| roles.check_memberships(read, realm, self.expiries()))
    }

    /// Returns the number of memberships that change.
    pub(super) const fn len(&self) -> usize {
        self.changes.len()
    }

    /// Writes the changes. `group` is the group being joined.
    pub(super) fn write(
        &self,
        tx: &mut Tx<'_>,
        realm: &RealmId,
        user: UserId,
        group: GroupId,
        write_access: &WriteAccess<'_>,
    ) -> Result<(), AbortError> {
        let now = tx.now();
        for (id, row) in &self.changes {
            write(tx, realm, user, *id, row, now)?;
        }
        restore::keep_held_dates(tx, realm, user, &self.inherited_expiries)?;
        let changes = json!({
            "user": user.to_string(),
            "joined": self.new_groups.iter().map(ToString::to_string).collect::<Vec<_>>(),
            "starts_ms": self.period.starts_ms,
            "ends_ms": self.period.expires_ms,
        });
        write_access.record_event(tx, "group.add_member", &group.to_string(), changes)
    }
}

/// Adds a user to a group and to all its ancestors.
///
/// With `period`, an existing membership is changed to that period. A membership never extends beyond the one in the
/// parent group: `period` is clamped to that membership, and memberships in descendant groups are clamped to `period`,
/// so that a member of a group is always in all its ancestors. Without `period`, a new membership starts immediately
/// and lasts as long as the one in the parent group, and an existing membership is unchanged.
///
/// # Errors
/// Returns [`MembershipError`] as the inner error, in which case nothing is written.
pub fn add_member(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    group: GroupId,
    period: Option<MembershipPeriod>,
    provenance: Provenance,
    caller: &Caller,
) -> TxResult<StoredRecord<Memberships>, MembershipError> {
    let write_access = access::authorize(tx, realm, caller, Permission::ManageGroup(group))?;
    if user::get(tx, realm, user)?.is_none() {
        return fail(MembershipError::UserNotFound);
    }
    let Some(ancestry) = load_ancestry(tx, realm, group)? else { return fail(MembershipError::GroupNotFound) };
    let key = (realm.clone(), user, group);
    if period.is_none()
        && let Some(stored) = tx.get::<Memberships>(&key)?
    {
        return Ok(TxDecision::NoWrite(Ok(stored)));
    }
    let mut descendants = DescendantCache::new(group);
    let is_descendant = |id| descendants.contains(tx, realm, id);
    let plan = match plan_join(tx, realm, user, &ancestry, period.unwrap_or_default(), provenance, is_descendant)? {
        Ok(plan) => plan,
        Err(error) => return fail(error),
    };
    // Specifying the expiry that a membership has already inherited changes no row, but it replaces a date that a
    // restore has put on hold.
    let expires_ms = plan.period.expires_ms;
    let confirms_end = period.is_some_and(|period| period.expires_ms != 0)
        && tx.get::<Memberships>(&key)?.is_some_and(|stored| stored.row.expires_ms == expires_ms);
    let replaced = if confirms_end { restore::pending_held_date(tx, &key, expires_ms)? } else { None };
    let replaced =
        replaced.filter(|held_date| period.is_some_and(|period| period.expires_ms != held_date.row.extended_ms));
    let changed = plan.len() > 0 || replaced.is_some();
    if changed {
        plan.authorize(tx, realm, user, group, caller)?;
        plan.write(tx, realm, user, group, &write_access)?;
    }
    if let Some(held_date) = replaced {
        restore::delete_held_date(tx, &held_date, caller)?;
    }
    let stored = tx.get::<Memberships>(&key)?.ok_or_else(|| AbortError::corrupt("membership"))?;
    Ok(if changed { TxDecision::Commit(Ok(stored)) } else { TxDecision::NoWrite(Ok(stored)) })
}

/// Checks that a caller may add an existing user to these groups, as [`add_member`] does, but without writing. Use it
/// for decisions that take effect later or in the user's own request. Groups that the user is already in or cannot join
/// are ignored.
///
/// # Errors
/// When the caller lacks permission, or storage fails.
pub fn authorize_add_member(
    read: &dyn Read,
    realm: &RealmId,
    user: UserId,
    groups: &[GroupId],
    caller: &Caller,
) -> Result<(), AbortError> {
    for group in groups.iter().copied() {
        if read.get::<Memberships>(&(realm.clone(), user, group))?.is_none()
            && let Some(ancestry) = load_ancestry(read, realm, group)?
            && let Ok(plan) =
                plan_join(read, realm, user, &ancestry, MembershipPeriod::PERMANENT, Provenance::Administrator, |_| {
                    Ok(false)
                })?
        {
            access::authorize(read, realm, caller, Permission::ManageGroup(group))?;
            plan.authorize(read, realm, user, group, caller)?;
        }
    }
    Ok(())
}

/// Plans the writes needed for a user to join the first group of `ancestry` for `period`. `is_descendant` tells
/// whether another of the user's groups is a descendant of that group.
pub(super) fn plan_join(
    read: &dyn Read,
    realm: &RealmId,
    user: UserId,
    ancestry: &[StoredRecord<Groups>],
    period: MembershipPeriod,
    provenance: Provenance,
    mut is_descendant: impl FnMut(GroupId) -> Result<bool, AbortError>,
) -> Result<Result<JoinPlan, MembershipError>, AbortError> {
    let memberships: BTreeMap<GroupId, Membership> =
        list_memberships(read, realm, user)?.into_iter().map(|stored| (stored.group_id(), stored.row)).collect();
    let now = read.now();
    let new_groups: Vec<GroupId> =
        ancestry.iter().map(RecordKey::id).filter(|id| !memberships.contains_key(id)).collect();
    if memberships.len() + new_groups.len() > MAX_MEMBERSHIPS {
        return Ok(Err(MembershipError::TooMany));
    }
    // Go from the top down, because each membership must lie within the one in the parent group.
    let mut allowed = MembershipPeriod::PERMANENT;
    let mut changes: Vec<(GroupId, Membership)> = Vec::new();
    for (height, ancestor) in ancestry.iter().enumerate().rev() {
        let id = ancestor.id();
        let existing = memberships.get(&id);
        let target = match existing {
            Some(row) if height > 0 => MembershipPeriod::from_membership(row),
            _ => period.intersect(allowed),
        };
        if !target.has_time_left(now) {
            return Ok(Err(MembershipError::EmptyPeriod));
        }
        allowed = target;
        let row = membership_for_period(existing, target, now, provenance);
        if existing != Some(&row) {
            changes.push((id, row));
        }
    }
    if !changes.is_empty() {
        // Clamp memberships in descendant groups to the period of this one.
        for (id, row) in memberships.iter().filter(|(id, _)| ancestry.iter().all(|ancestor| ancestor.id() != **id)) {
            let clamped = MembershipPeriod::from_membership(row).intersect(allowed);
            if clamped != MembershipPeriod::from_membership(row) && is_descendant(*id)? {
                changes.push((
                    *id,
                    Membership { starts_ms: clamped.starts_ms, expires_ms: clamped.expires_ms, ..row.clone() },
                ));
            }
        }
    }
    let joined = ancestry.first().map(RecordKey::id);
    let inherited_end = |(group, row): &(GroupId, Membership)| {
        let old_ms = memberships.get(group)?.expires_ms;
        // A period without an expiry inherits the parent's. A group move passes the old period.
        let is_requested = Some(*group) == joined && period.expires_ms != 0 && period.expires_ms != old_ms;
        (row.expires_ms != old_ms && !is_requested).then_some(InheritedEnd {
            group: *group,
            old_ms,
            new_ms: row.expires_ms,
        })
    };
    let inherited_expiries = changes.iter().filter_map(inherited_end).collect();
    Ok(Ok(JoinPlan { changes, period: allowed, inherited_expiries, new_groups }))
}

/// Builds the membership row for this period.
fn membership_for_period(
    existing: Option<&Membership>,
    period: MembershipPeriod,
    now: Timestamp,
    provenance: Provenance,
) -> Membership {
    let new_membership =
        || Membership { created_ms: now.0, provenance: provenance.to_stored(), ..Membership::default() };
    Membership {
        starts_ms: period.starts_ms,
        expires_ms: period.expires_ms,
        ..existing.cloned().unwrap_or_else(new_membership)
    }
}

/// Writes a membership, or deletes it if it would never be in effect.
fn write(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    group: GroupId,
    row: &Membership,
    now: Timestamp,
) -> Result<(), AbortError> {
    let key = (realm.clone(), user, group);
    if MembershipPeriod::from_membership(row).has_time_left(now) {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<Memberships>(key, row.clone())?;
    } else {
        tx.delete::<Memberships>(&key)?;
    }
    Ok(())
}

/// A cache of which groups are descendants of one group. It reads each group only once, however many are checked.
struct DescendantCache {
    group: GroupId,
    cached: BTreeMap<GroupId, bool>,
}

impl DescendantCache {
    const fn new(group: GroupId) -> Self {
        Self { group, cached: BTreeMap::new() }
    }

    fn contains(&mut self, tx: &Tx<'_>, realm: &RealmId, id: GroupId) -> Result<bool, AbortError> {
        let mut visited = Vec::new();
        let mut next = Some(id);
        let is_descendant = loop {
            let Some(id) = next else { break false };
            if let Some(existing) = self.cached.get(&id) {
                break *existing;
            }
            if visited.len() == MAX_DEPTH {
                return Err(AbortError::corrupt("group nested too deeply"));
            }
            visited.push(id);
            next = super::get(tx, realm, id)?.and_then(|group| group.row.parent());
            if next == Some(self.group) {
                break true;
            }
        };
        self.cached.extend(visited.into_iter().map(|id| (id, is_descendant)));
        Ok(is_descendant)
    }
}

/// Returns the user's groups among `group` and its descendants, including memberships that start later.
///
/// # Errors
/// When storage fails.
pub fn memberships_within(
    tx: &Tx<'_>,
    realm: &RealmId,
    user: UserId,
    group: GroupId,
) -> Result<Vec<GroupId>, AbortError> {
    let mut groups = Vec::new();
    let mut descendants = DescendantCache::new(group);
    for StoredRecord { key: (.., id), .. } in list_memberships(tx, realm, user)? {
        if id == group || descendants.contains(tx, realm, id)? {
            groups.push(id);
        }
    }
    Ok(groups)
}

/// Removes a user from a group and from all its descendants. Does nothing if the user is in none of them.
///
/// # Errors
/// Returns [`MembershipError`] as the inner error, in which case nothing is written.
pub fn remove_member(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    group: GroupId,
    caller: &Caller,
) -> TxResult<(), MembershipError> {
    let write_access = access::authorize(tx, realm, caller, Permission::ManageGroup(group))?;
    let Some(user_id) = user::get(tx, realm, user)? else { return fail(MembershipError::UserNotFound) };
    if super::get(tx, realm, group)?.is_none() {
        return fail(MembershipError::GroupNotFound);
    }
    if user::managed_fields::is_managed_by_other(&user_id.row, caller) {
        let membership = tx.get::<Memberships>(&(realm.clone(), user, group))?;
        if membership.is_some_and(|membership| membership.row.provenance == Provenance::IdentitySource.to_stored()) {
            return fail(MembershipError::ManagedBySource);
        }
    }
    let left_groups = memberships_within(tx, realm, user, group)?;
    for id in &left_groups {
        tx.delete::<Memberships>(&(realm.clone(), user, *id))?;
    }
    if left_groups.is_empty() {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    access::require_rank(tx, realm, caller, PrivilegeHolder::Groups(&left_groups))?;
    let left_group_ids: Vec<String> = left_groups.iter().map(GroupId::to_string).collect();
    let changes = json!({ "user": user.to_string(), "left": left_group_ids });
    write_access.record_event(tx, "group.remove_member", &group.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(())))
}
