//! Moves a group, with all its descendants, to another parent.

use std::collections::BTreeSet;

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::json;

use super::lookup::{chain, get, joined};
use super::member::{Joining, MemberError, Span, joining};
use super::name::{MAX_DEPTH, MAX_FULL_NAME};
use super::record::{Groups, MembersOfGroup, Membership, Memberships, Subgroups};
use crate::access::{self, Caller, Right, Whose};
use crate::domain_error::{Class, Refusal};
use crate::ids::{GroupId, RealmId, UserId};
use crate::references::{self, GroupNameError};
use crate::user::{self, Provenance};
use crate::{Decided, refuse, restore};

/// The maximum number of members of a group that is moved. Reading each member's groups takes two of the 1024 guards
/// that a transaction may hold.
pub const MAX_MOVED_MEMBERS: usize = 20;
/// The maximum number of memberships that a move may write, in ancestor and descendant groups. Each takes at most four
/// of the 1024 mutations that a transaction may hold: the record, its index entry, the epoch of its group and a held
/// end date.
pub const MAX_MOVED_MEMBERSHIPS: usize = 160;
/// The maximum number of descendants of a group that is moved. All must fit under the new parent, and checking each
/// takes a guard.
const MAX_TRIED: usize = 100;

/// An error from moving a group.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MoveGroupError {
    /// The group does not exist.
    #[error("no such group")]
    NotFound,
    /// The parent group does not exist.
    #[error("no such parent group")]
    NoSuchParent,
    /// The group would become its own descendant.
    #[error("a group cannot be moved under itself or one of its subgroups")]
    Cycle,
    /// The new parent already has a subgroup with this name.
    #[error("a group with this name already exists under the new parent")]
    NameTaken,
    /// References to groups by name prevent the change.
    #[error(transparent)]
    Name(GroupNameError),
    /// A group would be more than [`MAX_DEPTH`] levels deep.
    #[error("groups can be nested at most {MAX_DEPTH} levels deep")]
    TooDeep,
    /// A full name would have more than [`MAX_FULL_NAME`] characters.
    #[error("a full name would have more than {MAX_FULL_NAME} characters")]
    NameTooLong,
    /// The group has more descendants than one transaction can check.
    #[error("a group with more than {MAX_TRIED} subgroups in total cannot be moved")]
    TooManyBelow,
    /// The group has more members than one transaction can add to the new ancestors.
    #[error("a group with more than {MAX_MOVED_MEMBERS} members cannot be moved")]
    TooManyMembers,
    /// The move would write more memberships than one transaction may hold.
    #[error("the move would change more than {MAX_MOVED_MEMBERSHIPS} memberships, which is the limit")]
    TooManyMemberships,
    /// A member cannot join the new ancestors.
    #[error("a member cannot be added to the new parent groups: {0}")]
    Member(MemberError),
}

impl Refusal for MoveGroupError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NotFound => (Class::NotFound, "no-such-group"),
            Self::NoSuchParent => (Class::Unfit, "no-such-parent"),
            Self::Cycle => (Class::Unfit, "cycle"),
            Self::NameTaken => (Class::Taken, "exists"),
            Self::Name(error) => error.kind(),
            Self::TooDeep | Self::NameTooLong => (Class::Invalid, "invalid-group"),
            Self::TooManyBelow => (Class::Unfit, "too-many-groups"),
            Self::TooManyMembers | Self::TooManyMemberships => (Class::Unfit, "too-many-members"),
            Self::Member(error) => error.kind(),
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
) -> Decided<Stored<Groups>, MoveGroupError> {
    let allowed = access::may(tx, realm, caller, Right::Provision)?;
    let Some(stored) = get(tx, realm, id)? else { return refuse(MoveGroupError::NotFound) };
    if stored.row.parent() == parent {
        return Ok(TxDecision::NoWrite(Ok(stored)));
    }
    let mut above = match parent {
        None => Vec::new(),
        Some(parent) => match chain(tx, realm, parent)? {
            Some(above) => above,
            None => return refuse(MoveGroupError::NoSuchParent),
        },
    };
    if above.iter().any(|group| group.key.1 == id) {
        return refuse(MoveGroupError::Cycle);
    }
    let length = if above.is_empty() { 0 } else { joined(&above).chars().count() + 1 };
    let below = match fits(tx, realm, &stored, above.len(), length)? {
        Ok(below) => below,
        Err(error) => return refuse(error),
    };
    // Members join the new ancestors, and memberships in a group that has a role may take effect only under the new
    // parent.
    let concerned: Vec<GroupId> =
        above.iter().map(|group| group.key.1).chain([id]).chain(below.iter().copied()).collect();
    access::at_least(tx, realm, caller, Whose::Groups(&concerned))?;
    let Some(members) = members(tx, realm, id)? else { return refuse(MoveGroupError::TooManyMembers) };
    let own_roles = access::CurrentRoles::of_caller_among(tx, realm, caller, members.iter().map(|(user, _)| *user))?;
    let mut row = stored.row.clone();
    row.parent = parent.map(|parent| parent.0.to_vec()).unwrap_or_default();
    row.modified_ms = tx.now().0;
    if let Err(error) = references::prepare_rename(tx, &stored, &row, caller)? {
        return refuse(MoveGroupError::Name(error));
    }
    // The only unique index is the one on names.
    if tx.put::<Groups>(stored.key.clone(), row.clone())?.is_err() {
        return refuse(MoveGroupError::NameTaken);
    }
    let changes = json!({
        "parent": parent.map(|parent| parent.to_string()),
        "before": stored.row.parent().map(|parent| parent.to_string()),
    });
    allowed.record(tx, "group.move", &id.to_string(), changes)?;
    let moved = Stored::uncommitted(stored.key, row);
    above.insert(0, moved.clone());
    match joinings(tx, realm, &above, &below, members)? {
        Ok(joinings) => {
            for (user, joining) in joinings {
                if let Some(roles) = own_roles.as_ref().filter(|_| caller.person() == Some(user)) {
                    roles.check_memberships(tx, realm, joining.ends())?;
                }
                joining.write(tx, realm, user, id, &allowed)?;
                restore::copy_held_date(tx, &(realm.clone(), user, id), &joining.new_groups, caller)?;
            }
            Ok(TxDecision::Commit(Ok(moved)))
        }
        Err(error) => refuse(error),
    }
}

/// Plans the writes for the members of the first group of `chain`, in its ancestors and descendants.
fn joinings(
    tx: &Tx<'_>,
    realm: &RealmId,
    chain: &[Stored<Groups>],
    below: &BTreeSet<GroupId>,
    members: Vec<(UserId, Membership)>,
) -> Result<Result<Vec<(UserId, Joining)>, MoveGroupError>, Abort> {
    let mut out = Vec::new();
    let mut writes = 0;
    for (user, row) in members {
        let span = Span { starts_ms: row.starts_ms, ends_ms: row.ends_ms };
        let provenance = Provenance::from_stored(row.provenance)?;
        match joining(tx, realm, user, chain, span, provenance, |id| Ok(below.contains(&id)))? {
            Ok(joining) if joining.len() == 0 => {}
            Ok(joining) => {
                writes += joining.len();
                out.push((user, joining));
            }
            Err(error) => return Ok(Err(MoveGroupError::Member(error))),
        }
    }
    Ok(if writes > MAX_MOVED_MEMBERSHIPS { Err(MoveGroupError::TooManyMemberships) } else { Ok(out) })
}

/// Returns a group's members, excluding users who are being deleted, or `None` if there are too many.
fn members(tx: &Tx<'_>, realm: &RealmId, id: GroupId) -> Result<Option<Vec<(UserId, Membership)>>, Abort> {
    let all: Vec<Stored<Memberships>> = tx.all::<MembersOfGroup>(&(realm.clone(), id))?;
    if all.len() > MAX_MOVED_MEMBERS {
        return Ok(None);
    }
    let mut out = Vec::new();
    for member in all {
        if user::get(tx, realm, member.key.1)?.is_some() {
            out.push((member.key.1, member.row));
        }
    }
    Ok(Some(out))
}

/// Checks that a group and its descendants fit under `depth` ancestors, whose names take `length` characters of each
/// full name. Returns the descendants.
fn fits(
    tx: &Tx<'_>,
    realm: &RealmId,
    group: &Stored<Groups>,
    depth: usize,
    length: usize,
) -> Result<Result<BTreeSet<GroupId>, MoveGroupError>, Abort> {
    let mut found = BTreeSet::new();
    let mut rest = vec![(group.key.1, depth + 1, length + group.row.name.chars().count())];
    while let Some((id, depth, length)) = rest.pop() {
        if depth > MAX_DEPTH {
            return Ok(Err(MoveGroupError::TooDeep));
        }
        if length > MAX_FULL_NAME {
            return Ok(Err(MoveGroupError::NameTooLong));
        }
        for below in tx.all::<Subgroups>(&(realm.clone(), id))? {
            found.insert(below.key.1);
            if found.len() > MAX_TRIED {
                return Ok(Err(MoveGroupError::TooManyBelow));
            }
            rest.push((below.key.1, depth + 1, length + 1 + below.row.name.chars().count()));
        }
    }
    Ok(Ok(found))
}

#[cfg(test)]
mod tests {
    use super::super::{NewGroup, add_member, create, memberships_of};
    use super::*;
    use crate::testing::{START, World, root, vo};
    use crate::user::{NewUser, UserPatch};

    fn group(world: &World, n: u8, name: &str, parent: Option<u8>) {
        let new = NewGroup {
            id: GroupId([n; 16]),
            name: name.into(),
            parent: parent.map(|n| GroupId([n; 16])),
            ..NewGroup::default()
        };
        world.decided(|tx| create(tx, &vo(), &new, &root())).unwrap();
    }

    fn moved(world: &World, n: u8, parent: Option<u8>) -> Result<(), MoveGroupError> {
        let parent = parent.map(|n| GroupId([n; 16]));
        world.decided(|tx| set_parent(tx, &vo(), GroupId([n; 16]), parent, &root())).map(|_| ())
    }

    fn person(world: &World, n: u8) -> UserId {
        let fields = UserPatch { user_name: Some(format!("person{n}")), ..UserPatch::default() };
        let new = NewUser { id: UserId([n; 16]), fields, provenance: Provenance::Administrator };
        let realm = world.realm();
        world.decided(|tx| user::create(tx, &realm, &new, None, &root())).unwrap();
        new.id
    }

    fn member(world: &World, user: UserId, n: u8, span: Span) {
        let (group, by) = (GroupId([n; 16]), Provenance::Administrator);
        world.decided(|tx| add_member(tx, &vo(), user, group, Some(span), by, &root())).unwrap();
    }

    #[test]
    fn a_group_moves_to_where_it_fits() {
        let world = World::new();
        group(&world, 1, "a", None);
        group(&world, 2, "b", Some(1));
        group(&world, 3, "b", None);
        assert_eq!(moved(&world, 1, Some(2)), Err(MoveGroupError::Cycle));
        assert_eq!(moved(&world, 1, Some(1)), Err(MoveGroupError::Cycle));
        assert_eq!(moved(&world, 1, Some(9)), Err(MoveGroupError::NoSuchParent));
        assert_eq!(moved(&world, 9, None), Err(MoveGroupError::NotFound));
        assert_eq!(moved(&world, 2, None), Err(MoveGroupError::NameTaken));
        assert_eq!(moved(&world, 2, Some(3)), Ok(()));
        assert_eq!(moved(&world, 2, Some(3)), Ok(()), "it is there already");
        let long = "x".repeat(200);
        for (n, parent) in [(10, None), (11, Some(10)), (12, Some(1))] {
            group(&world, n, &long, parent);
        }
        assert_eq!(moved(&world, 12, Some(11)), Err(MoveGroupError::NameTooLong));
        for n in 20..36 {
            group(&world, n, "d", (n > 20).then(|| n - 1));
        }
        assert_eq!(moved(&world, 3, Some(34)), Err(MoveGroupError::TooDeep));
    }

    #[test]
    fn members_join_the_groups_above_for_as_long_as_they_are_in() {
        let world = World::new();
        group(&world, 1, "a", None);
        group(&world, 2, "b", None);
        let user = person(&world, 7);
        member(&world, user, 2, Span { starts_ms: 0, ends_ms: START.0 + 5_000 });
        moved(&world, 2, Some(1)).unwrap();
        let theirs = world.store.look(|view| memberships_of(view, &vo(), user)).unwrap();
        let ends: Vec<(GroupId, u64)> = theirs.iter().map(|one| (one.key.2, one.row.ends_ms)).collect();
        assert_eq!(ends, [(GroupId([1; 16]), START.0 + 5_000), (GroupId([2; 16]), START.0 + 5_000)]);
    }

    /// A move that is too large for a transaction is rejected with a specific error, and every other move succeeds.
    #[test]
    fn a_move_that_would_not_fit_into_a_transaction_is_refused() {
        let members = MAX_MOVED_MEMBERS;
        let depth = MAX_MOVED_MEMBERSHIPS / members;
        for below in [0, MAX_TRIED] {
            let world = World::new();
            for n in 1..=15 {
                group(&world, n, &format!("g{n}"), (n > 1).then(|| n - 1));
            }
            group(&world, 100, "moved", None);
            for n in 0..below {
                group(&world, u8::try_from(101 + n).unwrap(), &format!("g{n}"), Some(100));
            }
            for n in 0..members {
                let n = u8::try_from(n).unwrap();
                member(&world, person(&world, n), 100, Span { starts_ms: u64::from(n), ends_ms: 0 });
            }
            let before = world.revision();
            for deep in [depth + 1, MAX_DEPTH - 2] {
                let parent = Some(u8::try_from(deep).unwrap());
                assert_eq!(moved(&world, 100, parent), Err(MoveGroupError::TooManyMemberships), "{deep}");
            }
            assert_eq!(world.revision(), before);
            assert_eq!(moved(&world, 100, Some(u8::try_from(depth).unwrap())), Ok(()));
            let theirs = world.store.look(|view| memberships_of(view, &vo(), UserId([1; 16]))).unwrap();
            assert_eq!(theirs.len(), depth + 1);
            member(&world, person(&world, 99), 100, Span::ALWAYS);
            assert_eq!(moved(&world, 100, None), Err(MoveGroupError::TooManyMembers));
        }
    }

    /// Each shortened membership is in a different group, which takes the most mutations.
    #[test]
    fn what_a_move_cuts_below_counts_as_well() {
        let ends = Span { starts_ms: 0, ends_ms: START.0 + 9_000 };
        for (groups, outcome) in [(79, Ok(())), (80, Err(MoveGroupError::TooManyMemberships))] {
            let world = World::new();
            group(&world, 1, "above", None);
            group(&world, 100, "moved", None);
            for n in 1..=groups {
                group(&world, 100 + n, &format!("g{n}"), Some(100));
            }
            for user in [person(&world, 1), person(&world, 2)] {
                member(&world, user, 1, ends);
                for n in 1..=groups {
                    member(&world, user, 100 + n, Span::ALWAYS);
                }
            }
            assert_eq!(moved(&world, 100, Some(1)), outcome, "{groups}");
            let theirs = world.store.look(|view| memberships_of(view, &vo(), UserId([2; 16]))).unwrap();
            let cut = theirs.iter().filter(|one| one.row.ends_ms == ends.ends_ms).count();
            assert_eq!(cut, if outcome.is_ok() { usize::from(groups) + 2 } else { 1 });
        }
    }
}
