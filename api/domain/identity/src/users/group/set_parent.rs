//! Moves a group, with all its descendants, to another parent.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::lookup::{get, join_names, load_ancestry};
use super::member::{JoinPlan, MembershipError, MembershipPeriod, plan_join};
use super::name::{MAX_DEPTH, MAX_FULL_NAME};
use super::record::{Groups, MembersOfGroup, Membership, Memberships, Subgroups};
use crate::access::{self, Caller, Permission, PrivilegeHolder};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{GroupId, RealmId, UserId};
use crate::references::{self, GroupNameError};
use crate::users::user::{self, Provenance};
use crate::{RecordKey, TxResult, fail, restore};

/// The maximum number of members of a group that is moved. Reading each member's groups takes two of the 1024 guards
/// that a transaction may hold.
pub const MAX_MOVED_MEMBERS: usize = 20;
/// The maximum number of memberships that a move may write, in ancestor and descendant groups. Each takes at most four
/// of the 1024 mutations that a transaction may hold: the record, its index entry, the epoch of its group and a held
/// end time.
pub const MAX_MOVED_MEMBERSHIPS: usize = 160;
/// The maximum number of descendants of a group that is moved. All must fit under the new parent, and checking each
/// takes a guard.
const MAX_DESCENDANTS: usize = 100;

/// An error from moving a group.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MoveGroupError {
    /// The group does not exist.
    #[error("no such group")]
    NotFound,
    /// The parent group does not exist.
    #[error("no such parent group")]
    ParentNotFound,
    /// The group would become its own descendant.
    #[error("a group cannot be moved under itself or one of its subgroups")]
    Cycle,
    /// The new parent already has a subgroup with this name.
    #[error("a group with this name already exists under the new parent")]
    NameTaken,
    /// References to groups by name prevent the change.
    #[error(transparent)]
    NameConflict(GroupNameError),
    /// A group would be more than [`MAX_DEPTH`] levels deep.
    #[error("groups can be nested at most {MAX_DEPTH} levels deep")]
    TooDeep,
    /// A full name would have more than [`MAX_FULL_NAME`] characters.
    #[error("a full name would have more than {MAX_FULL_NAME} characters")]
    NameTooLong,
    /// The group has more descendants than one transaction can check.
    #[error("a group with more than {MAX_DESCENDANTS} subgroups in total cannot be moved")]
    TooManyDescendants,
    /// The group has more members than one transaction can add to the new ancestors.
    #[error("a group with more than {MAX_MOVED_MEMBERS} members cannot be moved")]
    TooManyMembers,
    /// The move would write more memberships than one transaction may hold.
    #[error("the move would change more than {MAX_MOVED_MEMBERSHIPS} memberships, which is the limit")]
    TooManyMemberships,
    /// A member cannot join the new ancestors.
    #[error("a member cannot be added to the new parent groups: {0}")]
    Membership(MembershipError),
}

impl ClassifiedError for MoveGroupError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-group"),
            Self::ParentNotFound => (ErrorClass::Unprocessable, "no-such-parent"),
            Self::Cycle => (ErrorClass::Unprocessable, "cycle"),
            Self::NameTaken => (ErrorClass::AlreadyExists, "exists"),
            Self::NameConflict(error) => error.kind(),
            Self::TooDeep | Self::NameTooLong => (ErrorClass::Invalid, "invalid-group"),
            Self::TooManyDescendants => (ErrorClass::Unprocessable, "too-many-groups"),
            Self::TooManyMembers | Self::TooManyMemberships => (ErrorClass::Unprocessable, "too-many-members"),
            Self::Membership(error) => error.kind(),
        }
    }
}

/// Moves a group under `parent`, or to the top level for `None`. Its members join the new ancestors, and their
/// memberships are clamped to those they already have there. They also remain members of the former ancestors.
///
/// # Errors
/// Returns [`MoveGroupError`] as the inner error. The transaction may then hold part of the move, and must not be
/// committed.
pub fn set_parent(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: GroupId,
    parent: Option<GroupId>,
    caller: &Caller,
) -> TxResult<StoredRecord<Groups>, MoveGroupError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Provision)?;
    let Some(stored) = get(tx, realm, id)? else { return fail(MoveGroupError::NotFound) };
    if stored.row.parent() == parent {
        return Ok(TxDecision::NoWrite(Ok(stored)));
    }
    let mut ancestors = match parent {
        None => Vec::new(),
        Some(parent) => match load_ancestry(tx, realm, parent)? {
            Some(ancestors) => ancestors,
            None => return fail(MoveGroupError::ParentNotFound),
        },
    };
    if ancestors.iter().any(|group| group.id() == id) {
        return fail(MoveGroupError::Cycle);
    }
    let length = if ancestors.is_empty() { 0 } else { join_names(&ancestors).chars().count() + 1 };
    let descendant_ids = match check_subtree_fits(tx, realm, &stored, ancestors.len(), length)? {
        Ok(below) => below,
        Err(error) => return fail(error),
    };
    // Members join the new ancestors, and memberships in a group that has a role may take effect only under the new
    // parent.
    let affected: Vec<GroupId> =
        ancestors.iter().map(RecordKey::id).chain([id]).chain(descendant_ids.iter().copied()).collect();
    access::require_rank(tx, realm, caller, PrivilegeHolder::Groups(&affected))?;
    let Some(members) = load_members(tx, realm, id)? else { return fail(MoveGroupError::TooManyMembers) };
    let own_roles =
        access::CurrentRoles::load_if_caller_among(tx, realm, caller, members.iter().map(|(user, _)| *user))?;
    let mut row = stored.row.clone();
    row.parent = parent.map_or_default(|parent| parent.0.to_vec());
    row.modified_ms = tx.now().0;
    if let Err(error) = references::prepare_rename(tx, &stored, &row, caller)? {
        return fail(MoveGroupError::NameConflict(error));
    }
    // The only unique index is the one on names.
    if tx.put::<Groups>(stored.key.clone(), row.clone())?.is_err() {
        return fail(MoveGroupError::NameTaken);
    }
    let changes = json!({
        "parent": parent.map(|parent| parent.to_string()),
        "before": stored.row.parent().map(|parent| parent.to_string()),
    });
    write_access.record_event(tx, "group.move", &id.to_string(), changes)?;
    let moved = StoredRecord::uncommitted(stored.key, row);
    ancestors.insert(0, moved.clone());
    match plan_joins(tx, realm, &ancestors, &descendant_ids, members)? {
        Ok(plans) => {
            for (user, plan) in plans {
                if let Some(roles) = own_roles.as_ref().filter(|_| caller.user_id() == Some(user)) {
                    roles.check_memberships(tx, realm, plan.expiries())?;
                }
                plan.write(tx, realm, user, id, &write_access)?;
                restore::copy_held_date(tx, &(realm.clone(), user, id), &plan.new_groups, caller)?;
            }
            Ok(TxDecision::Commit(Ok(moved)))
        }
        Err(error) => fail(error),
    }
}

/// Plans the writes for the members of the first group of `ancestry`, in its ancestors and descendants.
fn plan_joins(
    tx: &Tx<'_>,
    realm: &RealmId,
    ancestry: &[StoredRecord<Groups>],
    descendant_ids: &BTreeSet<GroupId>,
    members: Vec<(UserId, Membership)>,
) -> Result<Result<Vec<(UserId, JoinPlan)>, MoveGroupError>, AbortError> {
    let mut out = Vec::new();
    let mut writes = 0;
    for (user, row) in members {
        let period = MembershipPeriod { starts_ms: row.starts_ms, expires_ms: row.expires_ms };
        let provenance = Provenance::from_stored(row.provenance)?;
        match plan_join(tx, realm, user, ancestry, period, provenance, |id| Ok(descendant_ids.contains(&id)))? {
            Ok(plan) if plan.len() == 0 => {}
            Ok(plan) => {
                writes += plan.len();
                out.push((user, plan));
            }
            Err(error) => return Ok(Err(MoveGroupError::Membership(error))),
        }
    }
    Ok(if writes > MAX_MOVED_MEMBERSHIPS { Err(MoveGroupError::TooManyMemberships) } else { Ok(out) })
}

/// Returns a group's members, excluding users who are being deleted, or `None` if there are too many.
fn load_members(tx: &Tx<'_>, realm: &RealmId, id: GroupId) -> Result<Option<Vec<(UserId, Membership)>>, AbortError> {
    let memberships: Vec<StoredRecord<Memberships>> =
        tx.first::<MembersOfGroup>(&(realm.clone(), id), MAX_MOVED_MEMBERS + 1)?;
    if memberships.len() > MAX_MOVED_MEMBERS {
        return Ok(None);
    }
    let mut out = Vec::new();
    for member in memberships {
        if user::get(tx, realm, member.user_id())?.is_some() {
            out.push((member.user_id(), member.row));
        }
    }
    Ok(Some(out))
}

/// Checks that a group and its descendants fit under `depth` ancestors, whose names take `length` characters of each
/// full name. Returns the descendants.
fn check_subtree_fits(
    tx: &Tx<'_>,
    realm: &RealmId,
    group: &StoredRecord<Groups>,
    depth: usize,
    length: usize,
) -> Result<Result<BTreeSet<GroupId>, MoveGroupError>, AbortError> {
    let mut descendant_ids = BTreeSet::new();
    let mut pending = vec![(group.id(), depth + 1, length + group.row.name.chars().count())];
    while let Some((id, depth, length)) = pending.pop() {
        if depth > MAX_DEPTH {
            return Ok(Err(MoveGroupError::TooDeep));
        }
        if length > MAX_FULL_NAME {
            return Ok(Err(MoveGroupError::NameTooLong));
        }
        for subgroup in tx.first::<Subgroups>(&(realm.clone(), id), MAX_DESCENDANTS + 1)? {
            descendant_ids.insert(subgroup.id());
            if descendant_ids.len() > MAX_DESCENDANTS {
                return Ok(Err(MoveGroupError::TooManyDescendants));
            }
            pending.push((subgroup.id(), depth + 1, length + 1 + subgroup.row.name.chars().count()));
        }
    }
    Ok(Ok(descendant_ids))
}

#[cfg(test)]
mod tests {
    use super::super::{NewGroup, add_member, create, list_memberships};
    use super::*;
    use crate::testing::{START, TestRealm, root, vo};
    use crate::users::user::{NewUser, UserPatch};

    fn create_group(fixture: &TestRealm, n: u8, name: &str, parent: Option<u8>) {
        let new = NewGroup {
            id: GroupId([n; 16]),
            name: name.into(),
            parent: parent.map(|n| GroupId([n; 16])),
            ..NewGroup::default()
        };
        fixture.transact(|tx| create(tx, &vo(), &new, &root())).unwrap();
    }

    fn move_group(fixture: &TestRealm, n: u8, parent: Option<u8>) -> Result<(), MoveGroupError> {
        let parent = parent.map(|n| GroupId([n; 16]));
        fixture.transact(|tx| set_parent(tx, &vo(), GroupId([n; 16]), parent, &root())).map(|_| ())
    }

    fn create_user(fixture: &TestRealm, n: u8) -> UserId {
        let fields = UserPatch { user_name: Some(format!("user{n}")), ..UserPatch::default() };
        let new = NewUser { id: UserId([n; 16]), fields, provenance: Provenance::Administrator };
        let realm = fixture.realm();
        fixture.transact(|tx| user::create(tx, &realm, &new, None, &root())).unwrap();
        new.id
    }

    fn join_group(fixture: &TestRealm, user: UserId, n: u8, period: MembershipPeriod) {
        let group = GroupId([n; 16]);
        let provenance = Provenance::Administrator;
        fixture.transact(|tx| add_member(tx, &vo(), user, group, Some(period), provenance, &root())).unwrap();
    }

    #[test]
    fn group_moves_only_to_a_valid_parent() {
        let fixture = TestRealm::new();
        create_group(&fixture, 1, "a", None);
        create_group(&fixture, 2, "b", Some(1));
        create_group(&fixture, 3, "b", None);
        assert_eq!(move_group(&fixture, 1, Some(2)), Err(MoveGroupError::Cycle));
        assert_eq!(move_group(&fixture, 1, Some(1)), Err(MoveGroupError::Cycle));
        assert_eq!(move_group(&fixture, 1, Some(9)), Err(MoveGroupError::ParentNotFound));
        assert_eq!(move_group(&fixture, 9, None), Err(MoveGroupError::NotFound));
        assert_eq!(move_group(&fixture, 2, None), Err(MoveGroupError::NameTaken));
        assert_eq!(move_group(&fixture, 2, Some(3)), Ok(()));
        assert_eq!(move_group(&fixture, 2, Some(3)), Ok(()), "a move to the current parent succeeds");
        let long = "x".repeat(200);
        for (n, parent) in [(10, None), (11, Some(10)), (12, Some(1))] {
            create_group(&fixture, n, &long, parent);
        }
        assert_eq!(move_group(&fixture, 12, Some(11)), Err(MoveGroupError::NameTooLong));
        for n in 20..36 {
            create_group(&fixture, n, "d", (n > 20).then(|| n - 1));
        }
        assert_eq!(move_group(&fixture, 3, Some(34)), Err(MoveGroupError::TooDeep));
    }

    #[test]
    fn members_join_the_new_ancestors_for_their_membership_period() {
        let fixture = TestRealm::new();
        create_group(&fixture, 1, "a", None);
        create_group(&fixture, 2, "b", None);
        let user = create_user(&fixture, 7);
        join_group(&fixture, user, 2, MembershipPeriod { starts_ms: 0, expires_ms: START.0 + 5_000 });
        move_group(&fixture, 2, Some(1)).unwrap();
        let memberships = fixture.store.with_view(|view| list_memberships(view, &vo(), user)).unwrap();
        let ends: Vec<(GroupId, u64)> =
            memberships.iter().map(|membership| (membership.group_id(), membership.row.expires_ms)).collect();
        assert_eq!(ends, [(GroupId([1; 16]), START.0 + 5_000), (GroupId([2; 16]), START.0 + 5_000)]);
    }

    /// A move that is too large for a transaction is rejected with a specific error, and every other move succeeds.
    #[test]
    fn move_too_large_for_one_transaction_is_rejected() {
        let members = MAX_MOVED_MEMBERS;
        let depth = MAX_MOVED_MEMBERSHIPS / members;
        for descendant_count in [0, MAX_DESCENDANTS] {
            let fixture = TestRealm::new();
            for n in 1..=15 {
                create_group(&fixture, n, &format!("g{n}"), (n > 1).then(|| n - 1));
            }
            create_group(&fixture, 100, "moved", None);
            for n in 0..descendant_count {
                create_group(&fixture, u8::try_from(101 + n).unwrap(), &format!("g{n}"), Some(100));
            }
            for n in 0..members {
                let n = u8::try_from(n).unwrap();
                join_group(
                    &fixture,
                    create_user(&fixture, n),
                    100,
                    MembershipPeriod { starts_ms: u64::from(n), expires_ms: 0 },
                );
            }
            let before = fixture.revision();
            for deep in [depth + 1, MAX_DEPTH - 2] {
                let parent = Some(u8::try_from(deep).unwrap());
                assert_eq!(move_group(&fixture, 100, parent), Err(MoveGroupError::TooManyMemberships), "{deep}");
            }
            assert_eq!(fixture.revision(), before);
            assert_eq!(move_group(&fixture, 100, Some(u8::try_from(depth).unwrap())), Ok(()));
            let memberships = fixture.store.with_view(|view| list_memberships(view, &vo(), UserId([1; 16]))).unwrap();
            assert_eq!(memberships.len(), depth + 1);
            join_group(&fixture, create_user(&fixture, 99), 100, MembershipPeriod::PERMANENT);
            assert_eq!(move_group(&fixture, 100, None), Err(MoveGroupError::TooManyMembers));
        }
    }

    /// Each shortened membership is in a different group, which takes the most mutations.
    #[test]
    fn shortened_subgroup_memberships_count_towards_the_limit() {
        let ends = MembershipPeriod { starts_ms: 0, expires_ms: START.0 + 9_000 };
        for (groups, outcome) in [(79, Ok(())), (80, Err(MoveGroupError::TooManyMemberships))] {
            let fixture = TestRealm::new();
            create_group(&fixture, 1, "above", None);
            create_group(&fixture, 100, "moved", None);
            for n in 1..=groups {
                create_group(&fixture, 100 + n, &format!("g{n}"), Some(100));
            }
            for user in [create_user(&fixture, 1), create_user(&fixture, 2)] {
                join_group(&fixture, user, 1, ends);
                for n in 1..=groups {
                    join_group(&fixture, user, 100 + n, MembershipPeriod::PERMANENT);
                }
            }
            assert_eq!(move_group(&fixture, 100, Some(1)), outcome, "{groups}");
            let memberships = fixture.store.with_view(|view| list_memberships(view, &vo(), UserId([2; 16]))).unwrap();
            let shortened_count =
                memberships.iter().filter(|membership| membership.row.expires_ms == ends.expires_ms).count();
            assert_eq!(shortened_count, if outcome.is_ok() { usize::from(groups) + 2 } else { 1 });
        }
    }
}
