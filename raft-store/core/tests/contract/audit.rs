//! Tests that each audit chain can be recomputed from its events, and that only commits extend it.

use raft_store_core::audit::{self, ChainBase, ChainHead, StoredEvent};
use raft_store_core::{AuditChain, EncodedEvent, Revision, Timestamp, Tx};

use crate::replica::{Replica, with_timestamp};
use crate::tables::{Accounts, REALM, account, key};

/// Recomputes the realm's chain from its events, and appends each event's log index and first body byte to `out`.
pub(crate) fn assert_chain_valid(replica: &Replica, out: &mut Vec<(u64, u8)>) {
    let (events, head) =
        replica.with_view(0, |view| Ok((view.audit_events(REALM, 1, usize::MAX)?, view.audit_head(REALM)?)));
    let mut recomputed = ChainHead::EMPTY;
    for event in events {
        recomputed = event.verify_after(recomputed).unwrap();
        out.push((event.index.0, event.body[0]));
    }
    assert_eq!(recomputed, head);
}

fn add_event(tx: &mut Tx<'_>, chain: &AuditChain, body: &[u8]) {
    tx.audit(chain, EncodedEvent(body.to_vec()));
}

#[test]
fn each_chain_counts_its_own_events_and_a_conflicted_attempt_writes_none() {
    let realm = AuditChain::Realm(REALM.to_owned());
    let mut replica = Replica::new();
    let create = |tx: &mut Tx<'_>| {
        add_event(tx, &realm, b"created");
        add_event(tx, &AuditChain::Cluster, b"seen");
        tx.insert::<Accounts>(key(1), account("a"))
    };
    let first = replica.build_entry(1, 1_000, 2_000, create);
    let second = replica.build_entry(2, 1_000, 2_000, create);
    replica.apply_one(&with_timestamp(&first, 1_000));
    let before = replica.kv.dump();
    replica.apply_one(&with_timestamp(&second, 1_000));
    let audit_rows = |dump: Vec<(raft_store_core::Keyspace, Vec<u8>, Vec<u8>)>| {
        dump.into_iter().filter(|(_, key, _)| key.first() == Some(&6)).collect::<Vec<_>>()
    };
    assert_eq!(audit_rows(replica.kv.dump()), audit_rows(before));
    let (events, other) =
        replica.with_view(0, |view| Ok((view.audit_events(REALM, 1, 9)?, view.audit_events("other", 1, 9)?)));
    assert_eq!(events.iter().map(|event| (event.number, event.index)).collect::<Vec<_>>(), [(1, Revision(1))]);
    assert_eq!(other, []);
    assert_eq!(replica.with_view(0, |view| view.audit_head("")).count, 1);
}

#[test]
fn chain_still_verifies_after_a_body_is_erased() {
    let mut replica = Replica::new();
    for number in 1..=3 {
        replica.commit(number, 1_000, |tx| {
            add_event(tx, &AuditChain::Realm(REALM.to_owned()), &[7]);
            Ok(())
        });
    }
    let (events, head) = replica.with_view(0, |view| Ok((view.audit_events(REALM, 1, 9)?, view.audit_head(REALM)?)));
    replica.commit(4, 1_000, |tx| {
        tx.erase_audit(&AuditChain::Realm(REALM.to_owned()), 2);
        tx.erase_audit(&AuditChain::Realm(REALM.to_owned()), 9);
        Ok(())
    });
    let erased = replica.with_view(0, |view| view.audit_events(REALM, 1, 9));
    assert_eq!(erased.iter().map(|event| event.body.len()).collect::<Vec<_>>(), [1, 0, 1]);
    assert_eq!(verify_chain(ChainHead::EMPTY, &erased), Ok(head));
    assert_eq!(head.count, 3);
    let last_two = replica.with_view(0, |view| view.audit_events(REALM, 2, 9));
    assert_eq!(last_two, erased[1..]);
    assert_eq!(events[0], erased[0]);
}

/// Returns the head after the events, or the log index of the first event that breaks the chain.
fn verify_chain(base: ChainHead, events: &[StoredEvent]) -> Result<ChainHead, u64> {
    events.iter().try_fold(base, |head, event| event.verify_after(head).ok_or(event.index.0))
}

fn replica_with_events(count: u64) -> Replica {
    let mut replica = Replica::new();
    for number in 1..=count {
        replica.commit(number, 1_000 + number, |tx| {
            add_event(tx, &AuditChain::Realm(REALM.to_owned()), &[7, u8::try_from(number).unwrap()]);
            Ok(())
        });
    }
    replica
}

#[test]
fn first_deleted_altered_or_moved_event_is_identified() {
    type Change = fn(&mut Vec<StoredEvent>);
    let replica = replica_with_events(6);
    let (events, head) = replica.with_view(0, |view| Ok((view.audit_events(REALM, 1, 9)?, view.audit_head(REALM)?)));
    assert_eq!(verify_chain(ChainHead::EMPTY, &events), Ok(head));
    let changes: [(&str, Change, u64); 9] = [
        ("deleted", |events| drop(events.remove(2)), 4),
        ("body", |events| events[2].body[1] ^= 1, 3),
        (
            "body and its digest",
            |events| {
                events[2].body[1] ^= 1;
                events[2].body_digest = audit::body_digest(&events[2].body);
            },
            3,
        ),
        ("stamp", |events| events[2].timestamp = Timestamp(9), 3),
        ("index", |events| events[2].index = Revision(99), 99),
        ("head", |events| events[2].head[0] ^= 1, 3),
        ("swapped", |events| events.swap(2, 3), 4),
        (
            "numbers kept",
            |events| {
                events.swap(2, 3);
                let third_number = events[2].number;
                let fourth_number = events[3].number;
                events[2].number = fourth_number;
                events[3].number = third_number;
            },
            4,
        ),
        ("doubled", |events| events.insert(3, events[2].clone()), 3),
    ];
    for (body, change, index) in changes {
        let mut tampered = events.clone();
        change(&mut tampered);
        assert_eq!(verify_chain(ChainHead::EMPTY, &tampered), Err(index), "{body}");
    }
}

#[test]
fn pruned_chain_continues_from_its_base() {
    let chain = AuditChain::Realm(REALM.to_owned());
    let mut replica = replica_with_events(6);
    let (events, head) = replica.with_view(0, |view| Ok((view.audit_events(REALM, 1, 9)?, view.audit_head(REALM)?)));
    let prune = |replica: &mut Replica, attempt: u64, from: u64, last_number: u64| {
        replica.commit(attempt, 2_000, |tx| {
            tx.prune_audit(&chain, from, last_number, b"checkpoint".to_vec());
            Ok(())
        });
        replica.with_view(0, |view| Ok((view.audit_base(REALM)?, view.audit_events(REALM, 1, 9)?)))
    };
    for (attempt, from, last_number) in [(20, 2, 3), (21, 1, 7), (22, 0, 3)] {
        let (base, remaining_events) = prune(&mut replica, attempt, from, last_number);
        assert_eq!(
            (base, remaining_events),
            (ChainBase::UNPRUNED, events.clone()),
            "a range that skips the oldest remaining event or goes past the last must not be pruned"
        );
    }
    let (base, remaining_events) = prune(&mut replica, 23, 1, 4);
    assert_eq!(base.head, ChainHead { count: 4, digest: events[3].head });
    assert_eq!(base.checkpoint, b"checkpoint");
    assert_eq!(remaining_events, events[4..]);
    assert_eq!(verify_chain(base.head, &remaining_events), Ok(head));
    let (recomputed, _) = prune(&mut replica, 24, 1, 4);
    assert_eq!(recomputed, base, "pruning the same range again changes nothing");
    let (base, remaining_events) = prune(&mut replica, 25, 5, 6);
    assert_eq!((base.head, remaining_events.len()), (head, 0), "the whole chain can be pruned");
    replica.commit(26, 3_000, |tx| {
        add_event(tx, &chain, &[9]);
        Ok(())
    });
    let (remaining_events, head) =
        replica.with_view(0, |view| Ok((view.audit_events(REALM, 1, 9)?, view.audit_head(REALM)?)));
    assert_eq!(verify_chain(base.head, &remaining_events), Ok(head));
    assert_eq!(head.count, 7);
}
