//! Helpers that build the states of a restore, for this crate's tests.

use raft_store_core::{Chain, Read as _, Revision, TxDecision, View};

use super::{
    IncarnationTag, Kind, RestorePlan, Restored, ShippedEvent, Withdrawal, Withdrawals, begin_life, repeat, summary,
    withdrawals,
};
use crate::client::ClientPatch;
use crate::ids::UserId;
use crate::keys::KeyCache;
use crate::password::{self, HashParams, PasswordHash};
use crate::testing::{World, root, vo};
use crate::{Caller, audit, user};

/// Forks the fixture's current state. The fork stays unchanged while the fixture continues to change.
pub(crate) fn point(world: &World) -> World {
    World { store: world.store.fork(Revision(world.revision().0 + 1)), keys: KeyCache::new() }
}

pub(crate) fn tag(byte: u8) -> IncarnationTag {
    IncarnationTag::generate(|bytes| bytes.fill(byte))
}

/// Returns the parameters for restoring the state at a restore point.
pub(crate) fn restored(point: &World, life: u64) -> Restored {
    let point_time = point.store.look(|view| Ok(view.position().clock)).unwrap();
    Restored {
        life,
        tag: tag(1),
        point: point.revision(),
        point_time,
        backup: "backup-1".into(),
        sessions_go_on: false,
        left_out: Vec::new(),
        by: root(),
    }
}

/// Begins a new incarnation from the state at a restore point.
pub(crate) fn begin(point: &World, life: u64) -> World {
    begin_with(point, &restored(point, life))
}

pub(crate) fn begin_with(point: &World, restored: &Restored) -> World {
    let world = World { store: point.store.fork(Revision(restored.life << 44)), keys: KeyCache::new() };
    world.commit(|tx| begin_life(tx, restored).unwrap());
    world
}

/// Returns the revocations after the restore point that are still in effect.
pub(crate) fn found(past: &World, last: &World) -> Withdrawals {
    let chains = [("", Chain::Cluster), ("vo", Chain::Realm("vo".to_owned()))].map(|(name, chain)| {
        let events = last.store.look(|view| {
            let mut events = view.audit_events(name, 1, usize::MAX)?;
            audit::complete(view, &chain, &mut events)?;
            Ok(events)
        });
        (name, events.unwrap())
    });
    let shipped = chains.iter().flat_map(|(chain, events)| {
        events.iter().map(|event| ShippedEvent { chain, body: &event.body, revision: event.index, stamp: event.stamp })
    });
    past.store.look(|past| Ok(last.store.look(|last| withdrawals(past, last, shipped)).unwrap())).unwrap()
}

/// Returns the plan for restoring the state `past`.
pub(crate) fn plan(past: &World, last: &World, withdrawals: Withdrawals) -> RestorePlan {
    past.store.look(|past| Ok(last.store.look(|last| RestorePlan::new(past, last, withdrawals)))).unwrap().unwrap()
}

/// Restores the state `past` with all steps of its plan.
pub(crate) fn restore(past: &World, last: &World, withdrawals: Withdrawals) -> World {
    let (plan, life) = (plan(past, last, withdrawals), super::life_of(last.revision()) + 1);
    let restored = restored(past, life);
    let new = World { store: past.store.fork(Revision(life << 44)), keys: KeyCache::new() };
    let run = |past: &View<'_>, last: &View<'_>| {
        for step in plan.steps(past, last, &restored)? {
            new.commit(|tx| step(tx).unwrap());
        }
        Ok(())
    };
    past.store.look(|past| Ok(last.store.look(|last| run(past, last)))).unwrap().unwrap();
    new
}

/// Repeating one revocation must be a small transaction.
const MOST_MUTATIONS: usize = 16;

/// Repeats revocations in a new incarnation, and returns how many of them changed anything.
pub(crate) fn repeat_all(new: &World, last: &World, withdrawals: &[Withdrawal]) -> usize {
    let changes = |withdrawal: &&Withdrawal| {
        let decide = |changed| if changed { TxDecision::Commit(true) } else { TxDecision::NoWrite(false) };
        let done = last.store.look(|last| Ok(new.store.run(|tx| repeat(tx, last, withdrawal).map(decide)).unwrap()));
        assert!(new.store.written().mutations <= MOST_MUTATIONS, "{withdrawal:?}");
        done.unwrap()
    };
    withdrawals.iter().filter(changes).count()
}

/// Returns the operator identity of a synchronisation script.
pub(crate) fn sync() -> Caller {
    Caller::operator("Sync", None, "r9")
}

/// Creates a realm with the client `robot`.
pub(crate) fn world() -> World {
    let world = World::new();
    world.client("robot", "openid", ClientPatch::default());
    world
}

pub(crate) fn hashed(password: &str) -> PasswordHash {
    password::hash(HashParams { memory_kib: 8, passes: 1, lanes: 1 }, [7; 16], password).unwrap()
}

pub(crate) fn is_password(world: &World, user: UserId, text: &str) -> bool {
    let stored = world.store.look(|view| password::stored(view, &vo(), user)).unwrap();
    stored.is_some_and(|(hash, _)| password::verify(&hash, text).ok)
}

pub(crate) fn person_of(world: &World, user: UserId) -> user::User {
    world.store.look(|view| user::get(view, &vo(), user)).unwrap().unwrap().row
}

pub(crate) fn is_active(world: &World, user: UserId) -> bool {
    world.store.look(|view| Ok(user::is_active(&person_of(world, user), view.now()))).unwrap()
}

pub(crate) fn end_at(world: &World, user: UserId, end: Option<u64>, caller: &Caller) {
    world.decided(|tx| user::set_end_time(tx, &vo(), user, end, caller)).unwrap();
}

/// Returns the number of revocations of each kind.
pub(crate) fn kinds(withdrawals: &[Withdrawal]) -> Vec<(Kind, usize)> {
    summary(withdrawals).0.iter().map(|line| (line.kind, line.count)).collect()
}
