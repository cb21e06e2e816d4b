//! Deletes a group that has members: one write deletes the group, and a job removes the memberships.

use raft_store_core::{AbortError, Read, Table, TableId, Tx, TxDecision, View};

use super::delete::{DeleteGroupError, remove};
use super::lookup::get;
use super::record::{MembersByGroup, MembersOfGroup, Memberships, Subgroups};
use crate::access::{self, Caller, Permission, PrivilegeHolder};
use crate::ids::{GroupId, RealmId, UserId};
use crate::references::cascade::remove_access_group;
use crate::users::user::PurgeProgress;
use crate::{RecordKey as _, TxResult, fail, tables};

/// The number of memberships that one step removes. Each takes four of the 1024 mutations that a transaction may hold.
const BATCH_SIZE: usize = 100;

/// Deleted groups that still have membership rows, or that clients still list. Neither has any effect, because the
/// group is gone.
pub struct DeletedGroups;

/// The record of a deleted group whose memberships are still being removed.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct DeletedGroup {
    /// When the group was deleted, as cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub deleted_ms: u64,
}

impl Table for DeletedGroups {
    type Key = (RealmId, GroupId);
    type Row = DeletedGroup;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::GROUP_REMAINS;
    const NAME: &'static str = "group remains";
}

/// Deletes a group that has no subgroups, even if it has members. Once this commits, the group has no members and its
/// name is free. [`purge_step`] removes the membership rows later.
///
/// # Errors
/// Returns [`DeleteGroupError`] as the inner error, in which case nothing is written.
pub fn delete_with_members(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: GroupId,
    caller: &Caller,
) -> TxResult<(), DeleteGroupError> {
    let write_access = access::authorize(tx, realm, caller, Permission::ManageGroup(id))?;
    let Some(stored) = get(tx, realm, id)? else { return fail(DeleteGroupError::NotFound) };
    access::require_rank(tx, realm, caller, PrivilegeHolder::Groups(&[id]))?;
    let key = (realm.clone(), id);
    if !tx.first::<Subgroups>(&key, 1)?.is_empty() {
        return fail(DeleteGroupError::NotEmpty);
    }
    if let Err(error) = remove(tx, &stored, caller, &write_access)?.into_inner() {
        return fail(error);
    }
    if !tx.first::<MembersOfGroup>(&key, 1)?.is_empty() {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<DeletedGroups>(key, DeletedGroup { deleted_ms: tx.now().0 })?;
    }
    Ok(TxDecision::Commit(Ok(())))
}

/// The position of a group's purge. It keeps a step from reading the tombstones of the memberships that earlier steps
/// removed. It only saves reads: a purge may start again at any time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct GroupPurgeCursor {
    last_member: Option<UserId>,
    /// Whether an earlier step found no more clients that list the group.
    are_clients_done: bool,
}

/// Removes a batch of a deleted group's membership rows, and of its entries in clients' access groups. Returns the
/// cursor for the next step, or `None` if nothing is left. It is safe to run twice, or on two nodes.
///
/// # Errors
/// When storage fails.
pub fn purge_step(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: GroupId,
    cursor: GroupPurgeCursor,
) -> Result<TxDecision<Option<GroupPurgeCursor>>, AbortError> {
    let key = (realm.clone(), id);
    if tx.get::<DeletedGroups>(&key)?.is_none() {
        return Ok(TxDecision::NoWrite(None));
    }
    let last_keys = cursor.last_member.map(|user| ((realm.clone(), id, user), (realm.clone(), user, id)));
    let after = last_keys.as_ref().map(|(index_key, record_key)| (index_key, record_key));
    let mut remaining = tx.unguarded().page_index::<MembersByGroup>(&key, after, BATCH_SIZE + 1)?;
    // Only guarded reads of both whole sets can show that this step is the last.
    let may_be_last = remaining.len() <= BATCH_SIZE;
    let has_more_clients = (may_be_last || !cursor.are_clients_done)
        && remove_access_group(tx, realm, id, &Caller::job("group_deletion"))? == PurgeProgress::More;
    if may_be_last && !has_more_clients {
        remaining = tx.first::<MembersOfGroup>(&key, BATCH_SIZE + 1)?;
    }
    let mut next = GroupPurgeCursor { are_clients_done: !has_more_clients, ..cursor };
    for stored in remaining.iter().take(BATCH_SIZE) {
        tx.delete::<Memberships>(&stored.key)?;
        next.last_member = Some(stored.user_id());
    }
    if remaining.len() > BATCH_SIZE || has_more_clients {
        return Ok(TxDecision::Commit(Some(next)));
    }
    tx.delete::<DeletedGroups>(&key)?;
    Ok(TxDecision::Commit(None))
}

/// Lists the deleted groups of a realm that are not yet fully purged, ordered by ID.
///
/// # Errors
/// When storage fails.
pub fn list_being_removed(view: &View<'_>, realm: &RealmId) -> Result<Vec<GroupId>, AbortError> {
    Ok(view.scan::<DeletedGroups>(realm, None, usize::MAX)?.into_iter().map(|stored| stored.key.1).collect())
}

#[cfg(test)]
mod tests {
    use super::super::{
        MAX_MANAGERS, Membership, NewGroup, add_manager, add_member, create, effective_groups, list_memberships,
    };
    use super::*;
    use crate::testing::{TestRealm, root, vo};
    use crate::users::user::{self, NewUser, Provenance, UserPatch};

    const GROUP: GroupId = GroupId([7; 16]);

    fn create_group(fixture: &TestRealm, id: GroupId) -> Result<(), super::super::CreateGroupError> {
        let new = NewGroup { id, name: "physics".to_owned(), parent: None, ..NewGroup::default() };
        fixture.transact(|tx| create(tx, &vo(), &new, &root())).map(drop)
    }

    fn create_group_with_members(member_count: u128) -> TestRealm {
        let fixture = TestRealm::new();
        create_group(&fixture, GROUP).unwrap();
        for number in 0..member_count {
            let key = (vo(), UserId(number.to_be_bytes()), GROUP);
            fixture.commit(|tx| tx.put::<Memberships>(key.clone(), Membership::default()).unwrap().unwrap());
        }
        fixture
    }

    fn run_step(fixture: &TestRealm, cursor: GroupPurgeCursor) -> Option<GroupPurgeCursor> {
        fixture.store.run(|tx| purge_step(tx, &vo(), GROUP, cursor)).unwrap()
    }

    #[test]
    fn deleting_a_group_and_each_purge_step_cost_the_same_for_any_number_of_members() {
        let measure = |member_count: u128| {
            let fixture = create_group_with_members(member_count);
            let before = fixture.store.pairs_read();
            fixture.transact(|tx| delete_with_members(tx, &vo(), GROUP, &root())).unwrap();
            assert!(run_step(&fixture, GroupPurgeCursor::default()).is_some());
            fixture.store.pairs_read() - before
        };
        assert_eq!(measure(120), measure(360));
    }

    #[test]
    fn purge_step_does_not_read_the_tombstones_of_earlier_steps() {
        let fixture = create_group_with_members(350);
        fixture.transact(|tx| delete_with_members(tx, &vo(), GROUP, &root())).unwrap();
        fixture.store.count_tombstones();
        let mut cursor = GroupPurgeCursor::default();
        let costs = [(); 3].map(|()| {
            let before = fixture.store.pairs_read();
            cursor = run_step(&fixture, cursor).unwrap();
            fixture.store.pairs_read() - before
        });
        assert!(costs[1] < costs[0] && costs[2] == costs[1], "only the first step reads the clients: {costs:?}");
    }

    #[test]
    fn purge_removes_the_members_before_its_cursor() {
        let fixture = create_group_with_members(150);
        fixture.transact(|tx| delete_with_members(tx, &vo(), GROUP, &root())).unwrap();
        let past_the_end = GroupPurgeCursor { last_member: Some(UserId([255; 16])), are_clients_done: true };
        let next = run_step(&fixture, past_the_end).unwrap();
        assert_eq!(run_step(&fixture, next), None);
        assert_eq!(fixture.store.with_view(|view| view.count(Memberships::ID)).unwrap(), 0);
    }

    #[test]
    fn large_group_is_deleted_immediately_and_purged_in_steps_on_any_node() {
        let fixture = TestRealm::new();
        create_group(&fixture, GROUP).unwrap();
        let users: Vec<UserId> = (0..250_u8).map(|n| UserId([n; 16])).collect();
        for (n, id) in users.iter().enumerate() {
            let fields = UserPatch { user_name: Some(format!("user{n}")), ..UserPatch::default() };
            let new = NewUser { id: *id, fields, provenance: Provenance::Administrator };
            let realm = fixture.realm();
            fixture.transact(|tx| user::create(tx, &realm, &new, None, &root())).unwrap();
            let member_provenance = Provenance::Administrator;
            fixture.transact(|tx| add_member(tx, &vo(), *id, GROUP, None, member_provenance, &root())).unwrap();
            if n < MAX_MANAGERS {
                fixture.transact(|tx| add_manager(tx, &vo(), GROUP, *id, &root())).unwrap();
            }
        }
        fixture.transact(|tx| delete_with_members(tx, &vo(), GROUP, &root())).unwrap();
        let load_memberships = |id: UserId| {
            fixture.store.with_view(|view| Ok((effective_groups(view, &vo(), id)?, list_memberships(view, &vo(), id)?)))
        };
        let (effective, rows) = load_memberships(users[0]).unwrap();
        assert_eq!((effective.len(), rows.len()), (0, 1), "the row remains, but the membership has no effect");
        create_group(&fixture, GroupId([8; 16])).expect("the deleted group's name can be reused");
        assert!(create_group(&fixture, GROUP).is_err(), "the deleted group's ID cannot be reused yet");

        // The leader runs one step and fails. The next leader finds the rest in the replicated state and continues.
        let pending_groups = || fixture.store.with_view(|view| list_being_removed(view, &vo())).unwrap();
        let run_purge_step =
            || run_step(&fixture, GroupPurgeCursor::default()).map_or(PurgeProgress::Done, |_| PurgeProgress::More);
        assert_eq!((pending_groups(), run_purge_step()), (vec![GROUP], PurgeProgress::More));
        assert_eq!(
            (pending_groups(), run_purge_step(), run_purge_step()),
            (vec![GROUP], PurgeProgress::More, PurgeProgress::Done)
        );
        assert_eq!(
            (pending_groups(), run_purge_step()),
            (Vec::new(), PurgeProgress::Done),
            "a further step has no effect"
        );
        assert!(users.iter().all(|id| load_memberships(*id).unwrap().1.is_empty()));
    }
}
