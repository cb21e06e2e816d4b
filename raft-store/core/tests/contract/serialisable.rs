//! Tests that the committed history is serialisable: a single thread could have produced it.

use proptest::prelude::*;
use raft_store_core::apply::ApplyVerdict;
use raft_store_core::{AbortError, Tx};

use crate::replica::{Replica, with_timestamp};
use crate::script::{AccountDraft, Command};
use crate::simulation::{SimulatedCluster, SimulationStep, steps};
use crate::tables::{Account, Accounts, ByEmail, InGroup, REALM, account, key};

/// The number of cases, unless `PROPTEST_CASES` requests more.
const CASES: u32 = 400;

fn config() -> ProptestConfig {
    let defaults = ProptestConfig::default();
    ProptestConfig { cases: defaults.cases.max(CASES), failure_persistence: None, ..defaults }
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn any_interleaving_at_three_origins_is_serialisable(steps in steps()) {
        let mut cluster = SimulatedCluster::new();
        for step in steps {
            cluster.step(step);
        }
        let (model, events) = cluster.finish();
        prop_assert_eq!(model.events, events);
    }

    #[test]
    fn concurrent_creates_leave_one_holder_of_a_unique_key(
        creates in prop::collection::vec((0usize..3, 0u8..4, 1u8..3, prop::collection::vec(1u8..4, 0..3)), 2..20),
        order in prop::collection::vec(any::<prop::sample::Index>(), 0..20),
    ) {
        let mut cluster = SimulatedCluster::new();
        let count = creates.len();
        for (origin, number, email, aliases) in creates {
            let draft = AccountDraft { email, group: 0, aliases, balance: 0, ttl: None };
            let script = vec![Command::Insert(number, draft)];
            cluster.step(SimulationStep::Evaluate { origin, skew: 0, timeout_ms: 100, script });
        }
        for which in order {
            cluster.step(SimulationStep::Deliver(which));
        }
        for which in 0..count {
            cluster.deliver(which);
        }
        prop_assert!(cluster.commits >= 1);
        cluster.finish();
    }
}

/// Shows that the property above is not vacuous: its runs contain both commits and conflicts.
#[test]
fn simulated_runs_both_commit_and_conflict() {
    use proptest::strategy::ValueTree;
    use proptest::test_runner::TestRunner;
    let mut runner = TestRunner::deterministic();
    let mut commits = 0;
    let mut conflicts = 0;
    for _ in 0..50 {
        let mut cluster = SimulatedCluster::new();
        for step in steps().new_tree(&mut runner).unwrap().current() {
            cluster.step(step);
        }
        commits += cluster.commits;
        conflicts += cluster.conflicts;
    }
    assert!(commits > 200, "{commits}");
    assert!(conflicts > 50, "{conflicts}");
}

#[test]
fn a_member_inserted_after_the_scan_is_no_phantom() {
    assert_no_phantom(|tx| tx.all::<InGroup>(&(REALM.to_owned(), 7)).map(|records| records.len()));
}

#[test]
fn a_member_inserted_after_the_count_is_no_phantom() {
    assert_no_phantom(|tx| tx.count_bound::<InGroup>(&(REALM.to_owned(), 7)));
}

fn assert_no_phantom(count: fn(&mut Tx<'_>) -> Result<usize, AbortError>) {
    let mut replica = Replica::new();
    let insert_if_empty = |number: u8| {
        move |tx: &mut Tx<'_>| {
            let empty = count(tx)? == 0;
            if empty {
                let row = Account { group: 7, ..Account::default() };
                assert!(tx.insert::<Accounts>(key(number), row)?.is_ok());
            }
            Ok(empty)
        }
    };
    let first_entry = replica.build_entry(1, 1_000, 2_000, insert_if_empty(1));
    let second_entry = replica.build_entry(2, 1_000, 2_000, insert_if_empty(2));
    assert_eq!(replica.apply_one(&with_timestamp(&first_entry, 1_000)).verdict, ApplyVerdict::Committed);
    assert!(matches!(replica.apply_one(&with_timestamp(&second_entry, 1_000)).verdict, ApplyVerdict::Conflict(_)));
    assert!(!replica.commit(3, 1_000, insert_if_empty(2)).0);
}

#[test]
fn moving_a_member_in_or_out_changes_the_set() {
    let mut replica = Replica::new();
    replica.commit(1, 1_000, |tx| tx.insert::<Accounts>(key(1), Account { group: 7, ..Account::default() })).0.unwrap();
    let count_members = |tx: &mut Tx<'_>| Ok(tx.all::<InGroup>(&(REALM.to_owned(), 7))?.len());
    let changes: [fn(&mut Tx<'_>) -> bool; 3] = [
        |tx| tx.put::<Accounts>(key(1), Account { group: 8, ..Account::default() }).unwrap().is_ok(),
        |tx| tx.put::<Accounts>(key(1), Account { group: 7, ..Account::default() }).unwrap().is_ok(),
        |tx| tx.delete::<Accounts>(&key(1)).unwrap(),
    ];
    for (number, change) in (10..).step_by(2).zip(changes) {
        let scanned = replica.build_entry(number, 1_000, 2_000, count_members);
        assert!(replica.commit(number + 1, 1_000, |tx| Ok(change(tx))).0);
        assert!(
            matches!(replica.apply_one(&with_timestamp(&scanned, 1_000)).verdict, ApplyVerdict::Conflict(_)),
            "{number}"
        );
    }
}

#[test]
fn a_miss_in_a_unique_index_is_guarded() {
    let mut replica = Replica::new();
    let find = |tx: &mut Tx<'_>| tx.find::<ByEmail>(&(REALM.to_owned(), "a".to_owned()));
    let (found, missed) = replica.evaluate(1, 1_000, 2_000, find).unwrap();
    assert_eq!(found.map(|account| account.key), None);
    replica.commit(2, 1_000, |tx| tx.insert::<Accounts>(key(1), account("a"))).0.unwrap();
    assert!(matches!(replica.apply_one(&with_timestamp(&missed, 1_000)).verdict, ApplyVerdict::Conflict(_)));
}

#[test]
fn writers_of_one_set_do_not_conflict() {
    let mut replica = Replica::new();
    let create = |number: u8| move |tx: &mut Tx<'_>| tx.insert::<Accounts>(key(number), Account::default());
    let first_entry = replica.build_entry(1, 1_000, 2_000, create(1));
    let second_entry = replica.build_entry(2, 1_000, 2_000, create(2));
    assert_eq!(replica.apply_one(&with_timestamp(&first_entry, 1_000)).verdict, ApplyVerdict::Committed);
    assert_eq!(replica.apply_one(&with_timestamp(&second_entry, 1_000)).verdict, ApplyVerdict::Committed);
}
