//! Helpers that build the states of a restore, for this crate's tests.

use raft_store_core::{AuditChain, Read as _, Revision, TxDecision, View};

use super::{
    IncarnationTag, RawAuditEvent, RestoreInfo, RestorePlan, Revocation, RevocationKind, Revocations,
    begin_incarnation, collect_revocations, reapply_revocation, summarise_revocations,
};
use crate::Caller;
use crate::authentication::password::{self, HashParams, PasswordHash};
use crate::clients::client::ClientPatch;
use crate::events::audit;
use crate::ids::UserId;
use crate::testing::{TestRealm, root, vo};
use crate::tokens::keys::KeyCache;
use crate::users::user;

/// Forks the fixture's current state. The fork stays unchanged while the fixture continues to change.
pub(crate) fn fork_restore_point(fixture: &TestRealm) -> TestRealm {
    TestRealm { store: fixture.store.fork(Revision(fixture.revision().0 + 1)), keys: KeyCache::new() }
}

pub(crate) fn tag(byte: u8) -> IncarnationTag {
    IncarnationTag::generate(|bytes| bytes.fill(byte))
}

/// Returns the parameters for restoring the state at a restore point.
pub(crate) fn restore_params(point: &TestRealm, incarnation: u64) -> RestoreInfo {
    let point_time = point.store.with_view(|view| Ok(view.position().clock)).unwrap();
    RestoreInfo {
        incarnation,
        tag: tag(1),
        restored_revision: point.revision(),
        restore_point_time: point_time,
        backup: "backup-1".into(),
        keeps_sessions: false,
        excluded_authors: Vec::new(),
        operator: root(),
    }
}

/// Begins a new incarnation from the state at a restore point.
pub(crate) fn begin_restore(point: &TestRealm, incarnation: u64) -> TestRealm {
    begin_restore_with(point, &restore_params(point, incarnation))
}

pub(crate) fn begin_restore_with(point: &TestRealm, restored: &RestoreInfo) -> TestRealm {
    let fixture = TestRealm { store: point.store.fork(Revision(restored.incarnation << 44)), keys: KeyCache::new() };
    fixture.commit(|tx| begin_incarnation(tx, restored).unwrap());
    fixture
}

/// Returns the revocations after the restore point that are still in effect.
pub(crate) fn find_revocations(restore_point: &TestRealm, last: &TestRealm) -> Revocations {
    let chains = [("", AuditChain::Cluster), ("vo", AuditChain::Realm("vo".to_owned()))].map(|(name, chain)| {
        let events = last.store.with_view(|view| {
            let mut events = view.audit_events(name, 1, usize::MAX)?;
            audit::fill_redacted_bodies(view, &chain, &mut events)?;
            Ok(events)
        });
        (name, events.unwrap())
    });
    let shipped = chains.iter().flat_map(|(chain, events)| {
        events.iter().map(|event| RawAuditEvent {
            chain,
            body: &event.body,
            revision: event.index,
            timestamp: event.timestamp,
        })
    });
    restore_point
        .store
        .with_view(|past| Ok(last.store.with_view(|last| collect_revocations(past, last, shipped)).unwrap()))
        .unwrap()
}

/// Like [`find_revocations`], after the audit events have been pruned.
pub(crate) fn find_revocations_without_events(restore_point: &TestRealm, last: &TestRealm) -> Revocations {
    let pruned_event = |view: &View<'_>| RawAuditEvent::pruned("vo", view);
    restore_point
        .store
        .with_view(|past| {
            Ok(last.store.with_view(|last| collect_revocations(past, last, [pruned_event(last)])).unwrap())
        })
        .unwrap()
}

/// Returns the plan for restoring the state `restore_point`.
pub(crate) fn plan_restore(restore_point: &TestRealm, last: &TestRealm, revocations: Revocations) -> RestorePlan {
    restore_point
        .store
        .with_view(|past| Ok(last.store.with_view(|last| RestorePlan::new(past, last, revocations))))
        .unwrap()
        .unwrap()
}

/// Restores the state `restore_point` with all steps of its plan.
pub(crate) fn restore(restore_point: &TestRealm, last: &TestRealm, revocations: Revocations) -> TestRealm {
    let plan = plan_restore(restore_point, last, revocations);
    let incarnation = super::incarnation_of(last.revision()) + 1;
    let restored = restore_params(restore_point, incarnation);
    let new = TestRealm { store: restore_point.store.fork(Revision(incarnation << 44)), keys: KeyCache::new() };
    let run = |restore_point: &View<'_>, last: &View<'_>| {
        for step in plan.steps(restore_point, last, &restored)? {
            new.commit(|tx| step(tx).unwrap());
        }
        Ok(())
    };
    restore_point.store.with_view(|past| Ok(last.store.with_view(|last| run(past, last)))).unwrap().unwrap();
    new
}

/// Reapplying one revocation must be a small transaction.
const MAX_MUTATIONS: usize = 16;

/// Reapplies revocations in a new incarnation, and returns how many of them changed anything.
pub(crate) fn reapply_all(new: &TestRealm, last: &TestRealm, revocations: &[Revocation]) -> usize {
    let reapply_changes_state = |revocation: &&Revocation| {
        let to_decision = |changed| if changed { TxDecision::Commit(true) } else { TxDecision::NoWrite(false) };
        let result = last.store.with_view(|last| {
            Ok(new.store.run(|tx| reapply_revocation(tx, last, revocation).map(to_decision)).unwrap())
        });
        assert!(new.store.last_entry_size().mutations <= MAX_MUTATIONS, "{revocation:?}");
        result.unwrap()
    };
    revocations.iter().filter(reapply_changes_state).count()
}

/// Returns the operator identity of a synchronisation script.
pub(crate) fn sync_operator() -> Caller {
    Caller::operator("Sync", None, "r9")
}

/// Creates a realm with the client `robot`.
pub(crate) fn setup() -> TestRealm {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch::default());
    fixture
}

pub(crate) fn hash_password(password: &str) -> PasswordHash {
    password::hash(HashParams { memory_kib: 8, passes: 1, lanes: 1 }, [7; 16], password).unwrap()
}

pub(crate) fn has_password(fixture: &TestRealm, user: UserId, text: &str) -> bool {
    let stored = fixture.store.with_view(|view| password::load_hash(view, &vo(), user)).unwrap();
    stored.is_some_and(|(hash, _)| password::verify(&hash, text).matches)
}

pub(crate) fn load_user(fixture: &TestRealm, user: UserId) -> user::User {
    fixture.store.with_view(|view| user::get(view, &vo(), user)).unwrap().unwrap().row
}

pub(crate) fn is_active(fixture: &TestRealm, user: UserId) -> bool {
    fixture.store.with_view(|view| Ok(user::is_active(&load_user(fixture, user), view.now()))).unwrap()
}

pub(crate) fn set_account_end(fixture: &TestRealm, user: UserId, end: Option<u64>, caller: &Caller) {
    fixture.transact(|tx| user::set_end_time(tx, &vo(), user, end, caller)).unwrap();
}

/// Returns the number of revocations of each kind.
pub(crate) fn count_by_kind(revocations: &[Revocation]) -> Vec<(RevocationKind, usize)> {
    summarise_revocations(revocations).0.iter().map(|line| (line.kind, line.count)).collect()
}
