//! Deletes a group that has members: one write deletes the group, and a job removes the memberships (store.md 4).

use raft_store_core::{Abort, Read, Table, TableId, Tx, TxDecision, View};

use super::delete::{DeleteGroupError, remove};
use super::lookup::get;
use super::record::{MembersOfGroup, Memberships, Subgroups};
use crate::access::{self, Caller, Right, Whose};
use crate::ids::{GroupId, RealmId};
use crate::user::Purge;
use crate::{Decided, refuse, tables};

/// The number of memberships that one step removes. Each takes four of the 1024 mutations that a transaction may hold.
const STEP: usize = 100;

/// Deleted groups that still have membership rows. These rows have no effect, because their group is gone.
pub struct GroupRemains;

/// The record of a deleted group whose memberships are still being removed.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Remains {
    /// When the group was deleted, as cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub deleted_ms: u64,
}

impl Table for GroupRemains {
    type Key = (RealmId, GroupId);
    type Row = Remains;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::GROUP_REMAINS;
    const NAME: &'static str = "group remains";
}

/// Deletes a group that has no subgroups, even if it has members. Once this commits, the group has no members and its
/// name is free. [`remove_step`] removes the membership rows later.
///
/// # Errors
/// Returns [`DeleteGroupError`] as the inner error, in which case nothing is written.
pub fn delete_with_members(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: GroupId,
    caller: &Caller,
) -> Decided<(), DeleteGroupError> {
    let allowed = access::may(tx, realm, caller, Right::ManageGroup(id))?;
    let Some(stored) = get(tx, realm, id)? else { return refuse(DeleteGroupError::NotFound) };
    access::at_least(tx, realm, caller, Whose::Groups(&[id]))?;
    let at = (realm.clone(), id);
    if !tx.all::<Subgroups>(&at)?.is_empty() {
        return refuse(DeleteGroupError::NotEmpty);
    }
    if let Err(error) = remove(tx, &stored, caller, &allowed)?.into_inner() {
        return refuse(error);
    }
    if !tx.all::<MembersOfGroup>(&at)?.is_empty() {
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<GroupRemains>(at, Remains { deleted_ms: tx.now().0 })?;
    }
    Ok(TxDecision::Commit(Ok(())))
}

/// Removes a batch of a deleted group's membership rows. It is safe to run twice, or on two nodes.
///
/// # Errors
/// When storage fails.
pub fn remove_step(tx: &mut Tx<'_>, realm: &RealmId, id: GroupId) -> Result<TxDecision<Purge>, Abort> {
    let at = (realm.clone(), id);
    if tx.get::<GroupRemains>(&at)?.is_none() {
        return Ok(TxDecision::NoWrite(Purge::Done));
    }
    let left = tx.all::<MembersOfGroup>(&at)?;
    for stored in left.iter().take(STEP) {
        tx.delete::<Memberships>(&stored.key)?;
    }
    if left.len() > STEP {
        return Ok(TxDecision::Commit(Purge::More));
    }
    tx.delete::<GroupRemains>(&at)?;
    Ok(TxDecision::Commit(Purge::Done))
}

/// Lists at most `limit` deleted groups, across all realms, that still have membership rows.
///
/// # Errors
/// When storage fails.
pub fn being_removed(view: &View<'_>, limit: usize) -> Result<Vec<(RealmId, GroupId)>, Abort> {
    let mut out = Vec::new();
    for realm in crate::realm::list(view)? {
        let left = limit.saturating_sub(out.len());
        out.extend(view.scan::<GroupRemains>(&realm.key, None, left)?.into_iter().map(|stored| stored.key));
    }
    Ok(out)
}

#[cfg(test)]
mod tests {
    use super::super::{MAX_MANAGERS, NewGroup, add_manager, add_member, create, groups_of, memberships_of};
    use super::*;
    use crate::ids::UserId;
    use crate::testing::{World, root, vo};
    use crate::user::{self, NewUser, Provenance, UserPatch};

    const GROUP: GroupId = GroupId([7; 16]);

    fn group(world: &World, id: GroupId) -> Result<(), super::super::CreateGroupError> {
        let new = NewGroup { id, name: "physics".to_owned(), parent: None, ..NewGroup::default() };
        world.decided(|tx| create(tx, &vo(), &new, &root())).map(drop)
    }

    #[test]
    fn a_group_of_many_is_gone_at_once_and_its_remains_go_in_steps_wherever_they_are_taken() {
        let world = World::new();
        group(&world, GROUP).unwrap();
        let people: Vec<UserId> = (0..250_u8).map(|n| UserId([n; 16])).collect();
        for (n, id) in people.iter().enumerate() {
            let fields = UserPatch { user_name: Some(format!("person{n}")), ..UserPatch::default() };
            let new = NewUser { id: *id, fields, provenance: Provenance::Administrator };
            let realm = world.realm();
            world.decided(|tx| user::create(tx, &realm, &new, None, &root())).unwrap();
            let by = Provenance::Administrator;
            world.decided(|tx| add_member(tx, &vo(), *id, GROUP, None, by, &root())).unwrap();
            if n < MAX_MANAGERS {
                world.decided(|tx| add_manager(tx, &vo(), GROUP, *id, &root())).unwrap();
            }
        }
        world.decided(|tx| delete_with_members(tx, &vo(), GROUP, &root())).unwrap();
        let of =
            |id: UserId| world.store.look(|view| Ok((groups_of(view, &vo(), id)?, memberships_of(view, &vo(), id)?)));
        let (counted, rows) = of(people[0]).unwrap();
        assert_eq!((counted.len(), rows.len()), (0, 1), "the row is there, the membership is not");
        group(&world, GroupId([8; 16])).expect("its name is free");
        assert!(group(&world, GROUP).is_err(), "its id is not");

        // The leader runs one step and fails. The next leader finds the rest in the replicated state and continues.
        let pending = || world.store.look(|view| being_removed(view, 10)).unwrap();
        let step = || world.store.run(|tx| remove_step(tx, &vo(), GROUP)).unwrap();
        assert_eq!((pending(), step()), (vec![(vo(), GROUP)], Purge::More));
        assert_eq!((pending(), step(), step()), (vec![(vo(), GROUP)], Purge::More, Purge::Done));
        assert_eq!((pending(), step()), (Vec::new(), Purge::Done), "once more does no harm");
        assert!(people.iter().all(|id| of(*id).unwrap().1.is_empty()));
    }
}
