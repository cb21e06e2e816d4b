//! Writes a batch of rejected attempts as one audit event, and adds failed sign-ins to their users' recent ones.

use std::collections::BTreeMap;

use prost::Message;
use raft_store_core::{AbortError, AuditChain, Read, Table, TableId, Tx, TxDecision};
use serde_json::{Value, json};

use super::counter::{ProcessRun, RejectionBatch, RejectionOrigin};
use crate::access::Caller;
use crate::authentication::signin::recent;
use crate::events::event;
use crate::ids::{ClientId, RealmId, UserId};
use crate::lifecycle::erasure;
use crate::tables;
use crate::users::identity_source::saml_rejection;
use crate::users::user;

/// The last batch written for each chain and node, so that no batch is written twice.
pub struct RejectionBatches;

/// The last batch that a node wrote to a chain.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct LastBatch {
    /// The ID of the node's run, 8 bytes.
    #[prost(bytes = "vec", tag = "1")]
    pub run_id: Vec<u8>,
    /// The batch's number in that run.
    #[prost(uint64, tag = "2")]
    pub number: u64,
}

impl Table for RejectionBatches {
    type Key = (String, u64);
    type Row = LastBatch;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::REJECTION_BATCHES;
    const NAME: &'static str = "refusal_batches";
}

/// Writes a batch to its audit chain. Repeating the call with the same batch writes nothing.
///
/// # Errors
/// When storage fails; the caller should propagate the error.
pub fn write_batch(
    tx: &mut Tx<'_>,
    run: &ProcessRun,
    chain: &AuditChain,
    batch: &RejectionBatch,
) -> Result<TxDecision<()>, AbortError> {
    let key = (chain.name().to_owned(), run.node);
    let last = tx.get::<RejectionBatches>(&key)?.map(|stored| stored.row);
    if last.is_some_and(|last| last.run_id == run.id && last.number >= batch.number) {
        return Ok(TxDecision::NoWrite(()));
    }
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<RejectionBatches>(key, LastBatch { run_id: run.id.to_vec(), number: batch.number })?;
    let node = run.node.to_string();
    let batch = without_erased(tx, chain, batch)?;
    event::record(tx, chain, "refused", &node, to_changes(run, &batch), &Caller::system())?;
    for (origin, count) in &batch.by_origin {
        if let (Some(reason), Ok(realm), Ok(id)) =
            (origin.reason, RealmId::parse(chain.name()), UserId::parse(&origin.subject))
            && user::get(tx, &realm, id)?.is_some()
        {
            let client_id = origin.client.as_ref().map_or("", ClientId::as_str);
            recent::record_failures(tx, &realm, id, reason, client_id, *count)?;
        }
    }
    if let Ok(realm) = RealmId::parse(chain.name()) {
        saml_rejection::record(tx, &realm, &batch.saml)?;
    }
    Ok(TxDecision::Commit(()))
}

/// Returns the batch without the users who were erased while it was being counted. No later erasure would look for them
/// in this event.
fn without_erased(read: &dyn Read, chain: &AuditChain, batch: &RejectionBatch) -> Result<RejectionBatch, AbortError> {
    let mut anonymised = RejectionBatch { by_origin: BTreeMap::new(), ..batch.clone() };
    for (origin, count) in &batch.by_origin {
        let origin = match (RealmId::parse(chain.name()), UserId::parse(&origin.subject)) {
            (Ok(realm), Ok(id)) if erasure::is_erased(read, &realm, id)? => {
                RejectionOrigin::new(origin.kind, String::new(), None)
            }
            _ => origin.clone(),
        };
        *anonymised.by_origin.entry(origin).or_default() += count;
    }
    Ok(anonymised)
}

fn to_changes(run: &ProcessRun, batch: &RejectionBatch) -> Value {
    let counted = batch.by_origin.iter().map(|(origin, count)| {
        let mut entry = json!({ "kind": origin.kind.name(), "count": count });
        if let Some(fields) = entry.as_object_mut() {
            if !origin.subject.is_empty() {
                fields.insert("subject".to_owned(), json!(origin.subject));
            }
            if let Some(reason) = origin.reason {
                fields.insert("reason".to_owned(), json!(reason.name()));
            }
            if let Some(source) = &origin.source {
                source.add_to(fields);
                fields.extend(origin.client.as_ref().map(|client| ("client".to_owned(), json!(client.as_str()))));
            }
            if let Some(network) = origin.network {
                fields.insert("network".to_owned(), json!(network));
            }
        }
        entry
    });
    let others = batch.overflow.iter().map(|(kind, count)| (kind.name().to_owned(), json!(count)));
    json!({
        "run": u64::from_be_bytes(run.id).to_string(),
        "number": batch.number,
        "last": batch.is_last,
        "refused": counted.collect::<Vec<_>>(),
        "others": others.collect::<serde_json::Map<_, _>>(),
    })
}

#[cfg(test)]
mod tests {
    use raft_store_core::Timestamp;
    use raft_store_core::memory::MemoryStore;

    use super::super::{FlushKind, MAX_ORIGINS, RejectionCounter, RejectionKind};
    use super::*;
    use crate::RealmId;

    const RUN: ProcessRun = ProcessRun { node: 2, id: [7; 8] };

    fn put(store: &MemoryStore, chain: &AuditChain, batch: &RejectionBatch) {
        store.run(|tx| write_batch(tx, &RUN, chain, batch)).unwrap();
    }

    #[test]
    fn writing_a_batch_is_idempotent() {
        let store = MemoryStore::new(Timestamp(1_000), crate::tables());
        let rejections = RejectionCounter::default();
        let realm = RealmId::parse("vo").unwrap();
        let address = Some("192.0.2.7".parse().unwrap());
        for _ in 0..3 {
            rejections.record(Some(&realm), RejectionKind::Client, "robot", address);
        }
        for (chain, batch) in rejections.pending_batches(FlushKind::Periodic) {
            put(&store, &chain, &batch);
            put(&store, &chain, &batch);
        }
        let events = store.with_view(|view| view.audit_events("vo", 1, 10)).unwrap();
        assert_eq!(events.len(), 1);
        let body: Value = serde_json::from_slice(&events[0].body).unwrap();
        let expected = json!({
            "what": "refused", "actor": {"kind": "system"}, "realm": "vo", "object": "2",
            "changes": {
                "run": "506381209866536711", "number": 1, "last": false, "others": {},
                "refused": [{"kind": "client", "count": 3, "subject": "robot", "network": "192.0.2.7"}],
            },
        });
        assert_eq!(body, expected);
    }

    #[test]
    fn the_largest_batch_is_small() {
        let rejections = RejectionCounter::default();
        for index in 0..1_000_u16 {
            let network = Some(std::net::IpAddr::from([0x2001, 0xdb8, 0x1111, 0xff00, 0, 0, 0, index]));
            for kind in RejectionKind::ALL {
                rejections.record(None, kind, &format!("{index:064}"), network);
            }
        }
        let [(chain, batch)] = &rejections.pending_batches(FlushKind::Periodic)[..] else { panic!() };
        assert_eq!(batch.by_origin.len(), MAX_ORIGINS);
        let store = MemoryStore::new(Timestamp(1_000), crate::tables());
        put(&store, chain, batch);
        let events = store.with_view(|view| view.audit_events("", 1, 10)).unwrap();
        assert!(events[0].body.len() < 16 * 1024, "{}", events[0].body.len());
    }
}
