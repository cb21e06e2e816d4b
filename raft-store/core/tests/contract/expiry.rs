//! Tests of record expiry.

use raft_store_core::apply::ApplyVerdict;
use raft_store_core::limits::{MAX_ENTRY_BYTES, SWEEP_STEP};
use raft_store_core::{AbortError, Timestamp, Tx, wire};
use raft_store_core::{TableDescriptor, sweep};

use crate::consistency::assert_consistent;
use crate::replica::{Replica, attempt, with_timestamp};
use crate::tables::{Account, Accounts, ByEmail, InRealm, NewerAccount, NewerAccounts, REALM, account, key};

fn account_expiring_at(email: &str, expiry_ms: u64) -> Account {
    Account { expires_ms: Some(expiry_ms), ..account(email) }
}

fn replica_with_account(number: u8, row: Account) -> Replica {
    let mut replica = Replica::new();
    replica.commit(1, 1_000, |tx| tx.insert::<Accounts>(key(number), row)).0.unwrap();
    replica
}

fn sweep(replica: &Replica, number: u64, now_ms: u64) -> Result<Option<wire::TxEntry>, AbortError> {
    let tables = [TableDescriptor::for_table::<Accounts>()];
    sweep::build_next_entry(
        &replica.snapshot(),
        &tables,
        1,
        Timestamp(now_ms),
        attempt(number),
        Timestamp(now_ms + 1_000),
    )
}

#[test]
fn record_is_live_until_the_millisecond_of_its_expiry() {
    let replica = replica_with_account(1, account_expiring_at("a", 2_000));
    assert!(replica.with_view(1_999, |view| view.get::<Accounts>(&key(1))).is_some());
    for now_ms in [2_000, 2_001] {
        assert!(replica.with_view(now_ms, |view| view.get::<Accounts>(&key(1))).is_none());
        assert!(replica.with_view(now_ms, |view| view.find::<ByEmail>(&(REALM.to_owned(), "a".to_owned()))).is_none());
        assert!(replica.with_view(now_ms, |view| view.all::<InRealm>(&(REALM.to_owned(),))).is_empty());
    }
}

#[test]
fn record_read_as_live_must_be_live_at_commit() {
    let reads: [fn(&mut Tx<'_>) -> usize; 3] = [
        |tx| tx.get::<Accounts>(&key(1)).unwrap().iter().count(),
        |tx| tx.find::<ByEmail>(&(REALM.to_owned(), "a".to_owned())).unwrap().iter().count(),
        |tx| tx.all::<InRealm>(&(REALM.to_owned(),)).unwrap().len(),
    ];
    for read in reads {
        let mut replica = replica_with_account(1, account_expiring_at("a", 2_000));
        let (observed, entry) = replica.evaluate(2, 1_500, 9_000, |tx| Ok(read(tx))).unwrap();
        assert_eq!(observed, 1);
        assert_eq!(replica.apply_one(&with_timestamp(&entry, 2_000)).verdict, ApplyVerdict::TimeGuard);
        let (observed, entry) = replica.evaluate(3, 1_500, 9_000, |tx| Ok(read(tx))).unwrap();
        assert_eq!(observed, 0, "a view is never older than the last stamp");
        assert_eq!(replica.apply_one(&with_timestamp(&entry, 2_000)).verdict, ApplyVerdict::Committed);
    }
}

#[test]
fn record_read_as_expired_must_be_expired_at_commit() {
    let mut replica = replica_with_account(1, account_expiring_at("a", 2_000));
    for (number, timestamp, verdict) in [(2, 1_999, ApplyVerdict::TimeGuard), (3, 2_000, ApplyVerdict::Committed)] {
        let (observed, entry) = replica.evaluate(number, 2_500, 9_000, |tx| tx.get::<Accounts>(&key(1))).unwrap();
        assert!(observed.is_none());
        assert_eq!(replica.apply_one(&with_timestamp(&entry, timestamp)).verdict, verdict);
    }
}

#[test]
fn an_expired_record_is_replaced_and_its_unique_key_claimed() {
    let mut replica = replica_with_account(1, account_expiring_at("a", 2_000));
    assert_eq!(
        replica.commit(2, 1_999, |tx| tx.insert::<Accounts>(key(2), account("a"))).0.map_err(|taken| taken.index),
        Err("accounts.email")
    );
    replica.commit(3, 2_000, |tx| tx.insert::<Accounts>(key(2), account("a"))).0.unwrap();
    assert_consistent(&replica);
    let account_by_email = replica.with_view(2_000, |view| view.find::<ByEmail>(&(REALM.to_owned(), "a".to_owned())));
    assert_eq!(account_by_email.map(|account| account.key), Some(key(2)));
    replica.commit(4, 2_000, |tx| tx.insert::<Accounts>(key(1), account_expiring_at("c", 3_000))).0.unwrap();
    replica.commit(5, 3_000, |tx| tx.insert::<Accounts>(key(1), account("d"))).0.unwrap();
    assert_consistent(&replica);
}

#[test]
fn replacement_of_an_expired_record_inherits_no_fields() {
    let mut replica = Replica::new();
    let newer = NewerAccount { expires_ms: Some(2_000), suspended: true, ..NewerAccount::default() };
    replica.commit(1, 1_000, |tx| tx.put::<NewerAccounts>(key(1), newer)).0.unwrap();
    replica.commit(2, 2_000, |tx| tx.insert::<Accounts>(key(1), account("a"))).0.unwrap();
    let reloaded = replica.with_view(2_000, |view| view.get::<NewerAccounts>(&key(1))).unwrap();
    assert!(!reloaded.row.suspended);
}

#[test]
fn expiry_at_time_zero_does_not_mean_never() {
    let replica = replica_with_account(1, account_expiring_at("a", 0));
    assert!(replica.with_view(1_000, |view| view.get::<Accounts>(&key(1))).is_none());
    assert_consistent(&replica);
}

#[test]
fn sweep_removes_expired_records_completely_and_nothing_else() {
    let mut replica = replica_with_account(1, account_expiring_at("a", 2_000));
    replica.commit(2, 1_000, |tx| tx.insert::<Accounts>(key(2), account_expiring_at("b", 2_001))).0.unwrap();
    assert!(sweep(&replica, 10, 1_999).unwrap().is_none());
    assert_eq!(sweep::lag_ms(&replica.snapshot(), Timestamp(2_100)).unwrap(), 100);
    let step = sweep(&replica, 11, 2_000).unwrap().unwrap();
    assert_eq!(step.mutations.len(), 1);
    replica.apply_one(&with_timestamp(&step, 2_000));
    assert_consistent(&replica);
    let remaining_count = replica.with_view(1_000, |view| view.count(raft_store_core::TableId(900)));
    assert_eq!(remaining_count, 1);
    assert!(sweep(&replica, 12, 2_000).unwrap().is_none());
}

#[test]
fn sweep_skips_records_that_were_rewritten_or_are_live_at_commit() {
    let mut replica = replica_with_account(1, account_expiring_at("a", 2_000));
    let early_sweep = sweep(&replica, 10, 2_000).unwrap().unwrap();
    let stale = sweep(&replica, 11, 2_000).unwrap().unwrap();
    replica.apply_one(&with_timestamp(&early_sweep, 1_999));
    assert!(
        replica.with_view(1_999, |view| view.get::<Accounts>(&key(1))).is_some(),
        "the record has not expired at that timestamp"
    );
    replica.commit(2, 1_999, |tx| tx.put::<Accounts>(key(1), account_expiring_at("b", 3_000))).0.unwrap();
    let before = replica.with_view(0, |view| view.get::<Accounts>(&key(1)));
    replica.apply_one(&with_timestamp(&stale, 2_000));
    assert_eq!(
        replica.with_view(0, |view| view.get::<Accounts>(&key(1))).map(|account| account.revision),
        before.map(|account| account.revision)
    );
    assert_consistent(&replica);
}

#[test]
fn sweep_runs_in_bounded_steps() {
    let mut replica = Replica::new();
    for number in 0..=255u8 {
        let long = "x".repeat(9_000);
        replica
            .commit(u64::from(number), 1_000, |tx| {
                tx.insert::<Accounts>(key(number), account_expiring_at(&format!("{number}{long}"), 2_000))
            })
            .0
            .unwrap();
    }
    let mut steps = 0;
    let mut swept = 0;
    while let Some(step) = sweep(&replica, 1_000 + steps, 3_000).unwrap() {
        assert!(prost::Message::encoded_len(&step) <= MAX_ENTRY_BYTES && step.mutations.len() <= SWEEP_STEP);
        swept += step.mutations.len();
        steps += 1;
        replica.apply_one(&with_timestamp(&step, 3_000));
    }
    assert_eq!(swept, 256);
    assert!(steps > 1, "keys of 9 kB do not fit into one entry");
    assert_consistent(&replica);
}
