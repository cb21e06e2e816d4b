//! Adds and removes group members. Joining a group also joins its ancestors; leaving a group also leaves its
//! descendants.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Read, Stored, Timestamp, Tx, TxDecision};
use serde_json::json;

use super::lookup::{chain, memberships_of};
use super::name::MAX_DEPTH;
use super::record::{Groups, Membership, Memberships};
use crate::access::{self, Allowed, Caller, Right, Whose};
use crate::domain_error::{Class, Refusal};
use crate::ids::{GroupId, RealmId, UserId};
use crate::restore::{self, InheritedEnd};
use crate::user::{self, Provenance};
use crate::{Decided, refuse};

/// The maximum number of groups that a user can be in. Leaving a group also leaves all its descendants in one
/// transaction, which may hold 1024 mutations and needs three for each group. Tokens also list the groups.
pub const MAX_MEMBERSHIPS: usize = 300;

/// The period during which a membership is in effect, in cluster time in ms.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Span {
    /// The start; zero means immediately.
    pub starts_ms: u64,
    /// The expiry; zero means never.
    pub ends_ms: u64,
}

impl Span {
    /// A period that starts immediately and never expires.
    pub const ALWAYS: Self = Self { starts_ms: 0, ends_ms: 0 };

    fn of(row: &Membership) -> Self {
        Self { starts_ms: row.starts_ms, ends_ms: row.ends_ms }
    }

    /// Returns the intersection of two periods.
    fn within(self, other: Self) -> Self {
        let ends_ms = match (self.ends_ms, other.ends_ms) {
            (0, end) | (end, 0) => end,
            (one, other) => one.min(other),
        };
        Self { starts_ms: self.starts_ms.max(other.starts_ms), ends_ms }
    }

    /// Returns whether the period includes any time after `now`.
    fn is_possible(self, now: Timestamp) -> bool {
        self.ends_ms == 0 || (self.ends_ms > now.0 && self.ends_ms > self.starts_ms)
    }
}

/// An error from adding or removing a group member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MemberError {
    /// The group does not exist.
    #[error("no such group")]
    NoSuchGroup,
    /// The user does not exist.
    #[error("no such user")]
    NoSuchUser,
    /// The user would be in more than [`MAX_MEMBERSHIPS`] groups.
    #[error("a user can be in at most {MAX_MEMBERSHIPS} groups")]
    TooMany,
    /// The membership would expire before it starts, has already expired, or would start after the membership in the
    /// parent group has expired.
    #[error("the membership would never be in effect")]
    Span,
    /// The user's identity source manages the membership.
    #[error("the membership is managed by the user's identity source: remove it there")]
    Owned,
}

impl Refusal for MemberError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchGroup => (Class::NotFound, "no-such-group"),
            Self::NoSuchUser => (Class::Unfit, "no-such-user"),
            Self::TooMany => (Class::Unfit, "too-many-groups"),
            Self::Span => (Class::Invalid, "invalid-membership"),
            Self::Owned => (Class::Conflict, "owned"),
        }
    }
}

/// The writes that a new membership needs.
pub(super) struct Joining {
    /// The memberships that change. Those that would never be in effect again are deleted.
    changes: Vec<(GroupId, Membership)>,
    /// The period of the membership in the group being joined.
    span: Span,
    /// The changes that only propagate the expiry of a membership in a parent group.
    inherited_ends: Vec<InheritedEnd>,
    /// The groups that the user was not in before.
    pub(super) new_groups: Vec<GroupId>,
}

impl Joining {
    /// Returns the topmost group in which the user gets a new membership or a different period.
    fn topmost(&self) -> Option<GroupId> {
        self.changes.first().map(|(group, _)| *group)
    }

    /// Iterates over the groups whose memberships change, each with the new expiry.
    pub(super) fn ends(&self) -> impl Iterator<Item = (GroupId, u64)> {
        self.changes.iter().map(|(id, row)| (*id, row.ends_ms))
    }

    /// Checks that a caller who manages `group` may make the changes.
    fn authorize(
        &self,
        read: &impl Read,
        realm: &RealmId,
        (user, group): (UserId, GroupId),
        caller: &Caller,
    ) -> Result<(), Abort> {
        // A manager of a subgroup may not add users to its ancestors.
        if let Some(topmost) = self.topmost().filter(|topmost| *topmost != group) {
            access::may(read, realm, caller, Right::ManageGroup(topmost))?;
        }
        let groups: Vec<GroupId> = self.changes.iter().map(|(group, _)| *group).chain([group]).collect();
        access::at_least(read, realm, caller, Whose::Groups(&groups))?;
        let own_roles = access::CurrentRoles::of_caller_among(read, realm, caller, [user])?;
        own_roles.map_or(Ok(()), |roles| roles.check_memberships(read, realm, self.ends()))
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
        allowed: &Allowed<'_>,
    ) -> Result<(), Abort> {
        let now = tx.now();
        for (id, row) in &self.changes {
            write(tx, realm, user, *id, row, now)?;
        }
        restore::keep_held_dates(tx, realm, user, &self.inherited_ends)?;
        let changes = json!({
            "user": user.to_string(),
            "joined": self.new_groups.iter().map(ToString::to_string).collect::<Vec<_>>(),
            "starts_ms": self.span.starts_ms,
            "ends_ms": self.span.ends_ms,
        });
        allowed.record(tx, "group.add_member", &group.to_string(), changes)
    }
}

/// Adds a user to a group and to all its ancestors.
///
/// With `span`, an existing membership is changed to that period. A membership never extends beyond the one in the
/// parent group: `span` is clamped to that membership, and memberships in descendant groups are clamped to `span`, so
/// that a member of a group is always in all its ancestors. Without `span`, a new membership starts immediately and
/// lasts as long as the one in the parent group, and an existing membership is unchanged.
///
/// # Errors
/// Returns [`MemberError`] as the inner error, in which case nothing is written.
pub fn add_member(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    group: GroupId,
    span: Option<Span>,
    provenance: Provenance,
    caller: &Caller,
) -> Decided<Stored<Memberships>, MemberError> {
    let allowed = access::may(tx, realm, caller, Right::ManageGroup(group))?;
    if user::get(tx, realm, user)?.is_none() {
        return refuse(MemberError::NoSuchUser);
    }
    let Some(chain) = chain(tx, realm, group)? else { return refuse(MemberError::NoSuchGroup) };
    let at = (realm.clone(), user, group);
    if span.is_none()
        && let Some(stored) = tx.get::<Memberships>(&at)?
    {
        return Ok(TxDecision::NoWrite(Ok(stored)));
    }
    let mut below = Below::new(group);
    let is_below = |id| below.has(tx, realm, id);
    let joining = match joining(tx, realm, user, &chain, span.unwrap_or_default(), provenance, is_below)? {
        Ok(joining) => joining,
        Err(error) => return refuse(error),
    };
    // Specifying the expiry that a membership has already inherited changes no row, but it replaces a date that a
    // restore has put on hold.
    let ends_ms = joining.span.ends_ms;
    let confirms_end = span.is_some_and(|span| span.ends_ms != 0)
        && tx.get::<Memberships>(&at)?.is_some_and(|stored| stored.row.ends_ms == ends_ms);
    let replaced = if confirms_end { restore::pending_held_date(tx, &at, ends_ms)? } else { None };
    let replaced = replaced.filter(|held| span.is_some_and(|span| span.ends_ms != held.row.extended_ms));
    let changed = joining.len() > 0 || replaced.is_some();
    if changed {
        joining.authorize(tx, realm, (user, group), caller)?;
        joining.write(tx, realm, user, group, &allowed)?;
    }
    if let Some(held) = replaced {
        restore::delete_held_date(tx, &held, caller)?;
    }
    let stored = tx.get::<Memberships>(&at)?.ok_or_else(|| Abort::corrupt("membership"))?;
    Ok(if changed { TxDecision::Commit(Ok(stored)) } else { TxDecision::NoWrite(Ok(stored)) })
}

/// Checks that a caller may add an existing user to these groups, as [`add_member`] does, but without writing. Use it
/// for decisions that take effect later or in the user's own request. Groups that the user is already in or cannot join
/// are ignored.
///
/// # Errors
/// When the caller lacks permission, or storage fails.
pub fn may_add_member(
    read: &impl Read,
    realm: &RealmId,
    user: UserId,
    groups: &[GroupId],
    caller: &Caller,
) -> Result<(), Abort> {
    for group in groups.iter().copied() {
        if read.get::<Memberships>(&(realm.clone(), user, group))?.is_none()
            && let Some(chain) = chain(read, realm, group)?
            && let Ok(joining) =
                joining(read, realm, user, &chain, Span::ALWAYS, Provenance::Administrator, |_| Ok(false))?
        {
            access::may(read, realm, caller, Right::ManageGroup(group))?;
            joining.authorize(read, realm, (user, group), caller)?;
        }
    }
    Ok(())
}

/// Plans the writes needed for a user to join the first group of `chain` for the period `span`. `is_below` tells
/// whether another of the user's groups is a descendant of that group.
pub(super) fn joining(
    read: &impl Read,
    realm: &RealmId,
    user: UserId,
    chain: &[Stored<Groups>],
    span: Span,
    provenance: Provenance,
    mut is_below: impl FnMut(GroupId) -> Result<bool, Abort>,
) -> Result<Result<Joining, MemberError>, Abort> {
    let theirs: BTreeMap<GroupId, Membership> =
        memberships_of(read, realm, user)?.into_iter().map(|stored| (stored.key.2, stored.row)).collect();
    let now = read.now();
    let new_groups: Vec<GroupId> =
        chain.iter().map(|group| group.key.1).filter(|id| !theirs.contains_key(id)).collect();
    if theirs.len() + new_groups.len() > MAX_MEMBERSHIPS {
        return Ok(Err(MemberError::TooMany));
    }
    // Go from the top down, because each membership must lie within the one in the parent group.
    let mut allowed = Span::ALWAYS;
    let mut changes: Vec<(GroupId, Membership)> = Vec::new();
    for (height, one) in chain.iter().enumerate().rev() {
        let id = one.key.1;
        let known = theirs.get(&id);
        let wanted = match known {
            Some(row) if height > 0 => Span::of(row),
            _ => span.within(allowed),
        };
        if !wanted.is_possible(now) {
            return Ok(Err(MemberError::Span));
        }
        allowed = wanted;
        let row = spanned(known, wanted, now, provenance);
        if known != Some(&row) {
            changes.push((id, row));
        }
    }
    if !changes.is_empty() {
        // Clamp memberships in descendant groups to the period of this one.
        for (id, row) in theirs.iter().filter(|(id, _)| chain.iter().all(|one| one.key.1 != **id)) {
            let cut = Span::of(row).within(allowed);
            if cut != Span::of(row) && is_below(*id)? {
                changes.push((*id, Membership { starts_ms: cut.starts_ms, ends_ms: cut.ends_ms, ..row.clone() }));
            }
        }
    }
    let joined = chain.first().map(|group| group.key.1);
    let inherited_end = |(group, row): &(GroupId, Membership)| {
        let old_ms = theirs.get(group)?.ends_ms;
        // A period without an expiry inherits the parent's. A group move passes the old period.
        let is_requested = Some(*group) == joined && span.ends_ms != 0 && span.ends_ms != old_ms;
        (row.ends_ms != old_ms && !is_requested).then_some(InheritedEnd { group: *group, old_ms, new_ms: row.ends_ms })
    };
    let inherited_ends = changes.iter().filter_map(inherited_end).collect();
    Ok(Ok(Joining { changes, span: allowed, inherited_ends, new_groups }))
}

/// Builds the membership row for this period.
fn spanned(known: Option<&Membership>, span: Span, now: Timestamp, provenance: Provenance) -> Membership {
    let fresh = || Membership { created_ms: now.0, provenance: provenance.stored(), ..Membership::default() };
    Membership { starts_ms: span.starts_ms, ends_ms: span.ends_ms, ..known.cloned().unwrap_or_else(fresh) }
}

/// Writes a membership, or deletes it if it would never be in effect.
fn write(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    group: GroupId,
    row: &Membership,
    now: Timestamp,
) -> Result<(), Abort> {
    let at = (realm.clone(), user, group);
    if Span::of(row).is_possible(now) {
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<Memberships>(at, row.clone())?;
    } else {
        tx.delete::<Memberships>(&at)?;
    }
    Ok(())
}

/// A cache of which groups are descendants of one group. It reads each group only once, however many are checked.
struct Below {
    group: GroupId,
    known: BTreeMap<GroupId, bool>,
}

impl Below {
    const fn new(group: GroupId) -> Self {
        Self { group, known: BTreeMap::new() }
    }

    fn has(&mut self, tx: &Tx<'_>, realm: &RealmId, id: GroupId) -> Result<bool, Abort> {
        let (mut passed, mut next) = (Vec::new(), Some(id));
        let is_below = loop {
            let Some(id) = next else { break false };
            if let Some(known) = self.known.get(&id) {
                break *known;
            }
            if passed.len() == MAX_DEPTH {
                return Err(Abort::corrupt("group nested too deeply"));
            }
            passed.push(id);
            next = super::get(tx, realm, id)?.and_then(|group| group.row.parent());
            if next == Some(self.group) {
                break true;
            }
        };
        self.known.extend(passed.into_iter().map(|id| (id, is_below)));
        Ok(is_below)
    }
}

/// Returns the user's groups among `group` and its descendants, including memberships that start later.
///
/// # Errors
/// When storage fails.
pub fn memberships_within(tx: &Tx<'_>, realm: &RealmId, user: UserId, group: GroupId) -> Result<Vec<GroupId>, Abort> {
    let (mut groups, mut below) = (Vec::new(), Below::new(group));
    for Stored { key: (.., id), .. } in memberships_of(tx, realm, user)? {
        if id == group || below.has(tx, realm, id)? {
            groups.push(id);
        }
    }
    Ok(groups)
}

/// Removes a user from a group and from all its descendants. Does nothing if the user is in none of them.
///
/// # Errors
/// Returns [`MemberError`] as the inner error, in which case nothing is written.
pub fn remove_member(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    group: GroupId,
    caller: &Caller,
) -> Decided<(), MemberError> {
    let allowed = access::may(tx, realm, caller, Right::ManageGroup(group))?;
    let Some(person) = user::get(tx, realm, user)? else { return refuse(MemberError::NoSuchUser) };
    if super::get(tx, realm, group)?.is_none() {
        return refuse(MemberError::NoSuchGroup);
    }
    if user::managed::is_of_another(&person.row, caller) {
        let membership = tx.get::<Memberships>(&(realm.clone(), user, group))?;
        if membership.is_some_and(|one| one.row.provenance == Provenance::Upstream.stored()) {
            return refuse(MemberError::Owned);
        }
    }
    let left = memberships_within(tx, realm, user, group)?;
    for id in &left {
        tx.delete::<Memberships>(&(realm.clone(), user, *id))?;
    }
    if left.is_empty() {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    access::at_least(tx, realm, caller, Whose::Groups(&left))?;
    let left: Vec<String> = left.iter().map(GroupId::to_string).collect();
    let changes = json!({ "user": user.to_string(), "left": left });
    allowed.record(tx, "group.remove_member", &group.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(())))
}
