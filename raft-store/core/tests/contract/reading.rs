//! Tests of reads: a transaction's own writes, entries within one batch, and listings.

use raft_store_core::apply::Overlay;
use raft_store_core::memory::{MemoryKv, PlainSealer};
use raft_store_core::{AbortError, Batch, Keyspace, Kv, Read, ReadKv, Revision, Sealer, Tx, kv::WriteOp};

use crate::replica::Replica;
use crate::tables::{
    Account, Accounts, AccountsWithAlias, ByAlias, ByEmail, ByGroup, InGroup, InRealm, NotBefore, REALM, account, key,
};

fn emails(read: &dyn Read) -> Result<Vec<String>, AbortError> {
    Ok(read.all::<InRealm>(&(REALM.to_owned(),))?.into_iter().map(|record| record.row.email).collect())
}

#[test]
fn an_overlay_reads_its_batch() {
    let kv = MemoryKv::default();
    let set = |key: &[u8], value: &[u8]| WriteOp::Set(Keyspace::State, key.to_vec(), Some(value.to_vec()));
    kv.write(Batch { writes: vec![set(b"a", b"1"), set(b"b", b"2")] }).unwrap();
    let snapshot = kv.snapshot();
    let mut overlay = Overlay::new(&snapshot);
    overlay.set(Keyspace::State, b"a".to_vec(), None);
    overlay.set(Keyspace::State, b"c".to_vec(), Some(b"3".to_vec()));
    overlay.set(Keyspace::Outcomes, b"b".to_vec(), Some(b"9".to_vec()));
    let get = |key: &[u8]| overlay.get(Keyspace::State, key).unwrap();
    assert_eq!((get(b"a"), get(b"b"), get(b"c")), (None, Some(b"2".to_vec()), Some(b"3".to_vec())));
    let batch = overlay.into_batch();
    drop(snapshot);
    kv.write(batch).unwrap();
    assert_eq!(kv.dump().len(), 3);
    assert_eq!(kv.after_power_cut().dump(), [], "nothing was synced");
    kv.sync().unwrap();
    assert_eq!(kv.after_power_cut().dump(), kv.dump());
}

#[test]
fn a_transaction_reads_its_own_writes_in_the_order_they_will_have() {
    let mut replica = Replica::new();
    replica.commit(1, 1_000, |tx| {
        for (number, email) in [(2, "b"), (4, "d"), (6, "f")] {
            tx.insert::<Accounts>(key(number), account(email))?.unwrap();
        }
        Ok(())
    });
    let (emails_in_tx, _) = replica.commit(2, 1_000, |tx| {
        tx.insert::<Accounts>(key(5), account("e"))?.unwrap();
        tx.insert::<Accounts>(key(1), account("a"))?.unwrap();
        tx.put::<Accounts>(key(4), account("D"))?.unwrap();
        assert!(tx.delete::<Accounts>(&key(2))?);
        assert!(tx.get::<Accounts>(&key(2))?.is_none());
        assert!(tx.find::<ByEmail>(&(REALM.to_owned(), "d".to_owned()))?.is_none());
        assert_eq!(tx.get::<Accounts>(&key(4))?.map(|record| record.revision), Some(Revision::UNCOMMITTED));
        let in_group: Vec<u8> = tx.all::<InGroup>(&(REALM.to_owned(), 0))?.iter().map(|record| record.key.1).collect();
        assert_eq!(in_group, [1, 4, 5, 6]);
        assert!((4..=5).contains(&tx.count_bound::<InGroup>(&(REALM.to_owned(), 0))?));
        emails(tx)
    });
    assert_eq!(emails_in_tx, ["a", "D", "e", "f"]);
    assert_eq!(replica.with_view(0, |view| emails(view)), emails_in_tx);
}

/// Compares every pair among these revisions: an old and a new row, an old and a new marker, and the epoch of the rows'
/// set.
fn revision_order(read: &dyn Read) -> Result<Vec<std::cmp::Ordering>, AbortError> {
    let mut revisions = vec![read.epoch::<InRealm>(&(REALM.to_owned(),))?];
    for number in [1, 2] {
        revisions.push(read.get::<Accounts>(&key(number))?.map(|stored| stored.revision));
        revisions.push(read.marker::<NotBefore>(&number)?);
    }
    assert!(revisions.iter().all(Option::is_some));
    Ok(revisions.iter().flat_map(|left| revisions.iter().map(|right| left.cmp(right))).collect())
}

#[test]
fn revisions_compare_the_same_inside_a_transaction_as_after_its_commit() {
    let mut replica = Replica::new();
    let write = |tx: &mut Tx<'_>, number: u8| {
        tx.touch::<NotBefore>(&number);
        tx.insert::<Accounts>(key(number), account("")).map(Result::unwrap)
    };
    replica.commit(1, 1_000, |tx| write(tx, 1));
    let (order_in_tx, _) = replica.commit(2, 1_000, |tx| {
        write(tx, 2)?;
        revision_order(tx)
    });
    assert_eq!(replica.with_view(0, |view| revision_order(view)), order_in_tx);
}

#[test]
fn marker_touched_in_this_transaction_is_newer_than_anything_issued() {
    let mut replica = Replica::new();
    replica.commit(1, 1_000, |tx| {
        tx.touch::<NotBefore>(&1);
        Ok(())
    });
    let (marker, applied) = replica.commit(2, 1_000, |tx| {
        assert_eq!(tx.marker::<NotBefore>(&1)?, Some(Revision(1)));
        tx.touch::<NotBefore>(&1);
        tx.marker::<NotBefore>(&1)
    });
    assert_eq!(marker, Some(Revision::UNCOMMITTED));
    assert_eq!(replica.with_view(0, |view| view.marker::<NotBefore>(&1)), Some(applied.index));
}

#[test]
fn a_record_under_several_keys_of_an_index_is_listed_once() {
    let mut replica = Replica::new();
    let row = Account { aliases: vec!["x".to_owned(), "z".to_owned(), "x".to_owned()], ..account("a") };
    let realm = (REALM.to_owned(),);
    let (count_in_tx, _) = replica.commit(1, 1_000, |tx| {
        tx.insert::<Accounts>(key(1), row)?.unwrap();
        Ok(tx.all::<AccountsWithAlias>(&realm)?.len())
    });
    let (count_after_commit, _) = replica.commit(2, 1_000, |tx| Ok(tx.all::<AccountsWithAlias>(&realm)?.len()));
    assert_eq!((count_in_tx, count_after_commit), (1, 1));
    assert_eq!(replica.with_view(0, |view| view.all::<AccountsWithAlias>(&realm)).len(), 1);
    assert_eq!(replica.with_view(0, |view| view.count_bound::<AccountsWithAlias>(&realm)), 1);
    assert_eq!(replica.with_view(0, |view| view.scan_index::<ByAlias>(&realm)).len(), 1);
    assert_eq!(replica.with_view(0, |view| view.scan_index::<ByGroup>(&(REALM.to_owned(), 1u32))).len(), 0);
}

#[test]
fn listing_continues_after_its_cursor_and_stays_in_its_realm() {
    let mut replica = Replica::new();
    replica.commit(1, 1_000, |tx| {
        for (realm, number) in [("q", 1), ("r", 1), ("r", 2), ("r", 3), ("s", 1)] {
            tx.insert::<Accounts>((realm.to_owned(), number), Account::default())?.unwrap();
        }
        Ok(())
    });
    let read_page = |after: Option<(&str, u8)>, limit: usize| {
        let after = after.map(|(realm, number)| (realm.to_owned(), number));
        let rows = replica.with_view(0, |view| view.scan::<Accounts>(&(REALM.to_owned(),), after.as_ref(), limit));
        rows.into_iter().map(|record| format!("{}{}", record.key.0, record.key.1)).collect::<Vec<_>>()
    };
    assert_eq!(read_page(None, 2), ["r1", "r2"]);
    assert_eq!(read_page(Some(("r", 2)), 2), ["r3"]);
    assert_eq!(read_page(Some(("r", 3)), 2), [""; 0]);
    assert_eq!(read_page(Some(("q", 0)), 9), ["r1", "r2", "r3"], "a cursor of an earlier realm");
    assert_eq!(read_page(Some(("s", 0)), 9), [""; 0], "a cursor of a later realm");
    assert_eq!(read_page(None, 0), [""; 0]);
}

#[test]
fn index_listing_continues_after_its_cursor_and_skips_expired_records() {
    let mut replica = Replica::new();
    replica.commit(1, 1_000, |tx| {
        for (realm, number, group) in [("q", 1, 1), ("r", 1, 3), ("r", 2, 2), ("r", 3, 2), ("r", 4, 1), ("s", 1, 1)] {
            let expires_ms = (number == 4).then_some(1_500);
            let row = Account { group, expires_ms, ..Account::default() };
            tx.insert::<Accounts>((realm.to_owned(), number), row)?.unwrap();
        }
        Ok(())
    });
    let read_page = |after: Option<(&str, u32, u8)>, limit: usize| {
        let after = after.map(|(realm, group, number)| ((realm.to_owned(), group), (realm.to_owned(), number)));
        let after = after.as_ref().map(|(found_by, record)| (found_by, record));
        let realm = (REALM.to_owned(),);
        let rows = replica.with_view(2_000, |view| view.page_index::<ByGroup>(&realm, after, limit));
        rows.into_iter().map(|account| account.key.1).collect::<Vec<_>>()
    };
    assert_eq!(read_page(None, 9), [2, 3, 1], "in the order of the index");
    assert_eq!(read_page(None, 1), [2]);
    assert_eq!(read_page(Some(("r", 2, 2)), 9), [3, 1], "the page continues within the same index key");
    assert_eq!(read_page(Some(("r", 2, 3)), 9), [1]);
    assert!(read_page(Some(("r", 3, 1)), 9).is_empty());
    assert_eq!(read_page(Some(("q", 9, 9)), 9), [2, 3, 1], "a cursor of an earlier realm");
    assert!(read_page(Some(("s", 0, 0)), 9).is_empty(), "a cursor of a later realm");
    assert!(read_page(None, 0).is_empty());
}

#[test]
fn listing_skips_expired_records() {
    let mut replica = Replica::new();
    replica.commit(1, 1_000, |tx| {
        for number in 0..100 {
            let expires_ms = (number != 99).then_some(1_500);
            tx.insert::<Accounts>(key(number), Account { expires_ms, ..Account::default() })?.unwrap();
        }
        Ok(())
    });
    let rows = replica.with_view(2_000, |view| view.scan::<Accounts>(&(REALM.to_owned(),), None, 5));
    assert_eq!(rows.iter().map(|record| record.key.1).collect::<Vec<_>>(), [99]);
}

#[test]
fn a_sealed_value_opens_for_its_record_only() {
    let sealed = PlainSealer.seal(b"one", b"secret").unwrap();
    assert_eq!(PlainSealer.open(b"one", &sealed).unwrap().as_slice(), b"secret");
    assert!(PlainSealer.open(b"two", &sealed).is_err());
}

#[test]
fn first_records_of_a_set_skip_expired_and_deleted_ones_and_include_new_ones() {
    let mut replica = Replica::new();
    replica.commit(1, 1_000, |tx| {
        for number in (0..60).step_by(2) {
            let expires_ms = (number < 20).then_some(1_500);
            tx.insert::<Accounts>(key(number), Account { expires_ms, ..account(&number.to_string()) })?.unwrap();
        }
        Ok(())
    });
    replica.commit(2, 2_000, |tx| {
        assert!(tx.delete::<Accounts>(&key(22))?);
        for number in [21, 57, 99] {
            tx.insert::<Accounts>(key(number), account(&number.to_string()))?.unwrap();
        }
        let numbers = |records: Vec<raft_store_core::StoredRecord<Accounts>>| -> Vec<u8> {
            records.into_iter().map(|record| record.key.1).collect()
        };
        let (realm, group) = ((REALM.to_owned(),), (REALM.to_owned(), 0));
        let all = numbers(tx.all::<InRealm>(&realm)?);
        assert_eq!((&all[..3], all.len()), (&[20, 21, 24][..], 22));
        for limit in 0..25 {
            let expected = &all[..limit.min(all.len())];
            assert_eq!(numbers(tx.first::<InRealm>(&realm, limit)?), expected);
            assert_eq!(numbers(tx.first::<InGroup>(&group, limit)?), expected);
        }
        assert_eq!(numbers(tx.unguarded().first::<InGroup>(&group, 3)?), [20, 22, 24]);
        Ok(())
    });
}
