//! Retention and erasure of audit events. Operators decide both, and the chain itself records their decisions.

use raft_store_core::audit::StoredEvent;
use raft_store_core::{AbortError, AuditChain, DAY_MS, Read, Timestamp, Tx, TxDecision};
use serde_json::json;

use super::record::{Retention, Retentions};
use super::{archive, redaction};
use crate::access::Caller;
use crate::events::event;

/// The longest retention that can be set: a century. Larger values are clamped; only `None` means forever.
pub const MAX_KEEP_DAYS: u32 = 36_500;

/// Sets the number of days for which a chain's events are kept; `None` keeps them forever.
///
/// # Errors
/// Only an [`AbortError`], which the caller should propagate.
pub fn set_retention(
    tx: &mut Tx<'_>,
    chain: &AuditChain,
    days: Option<u32>,
    caller: &Caller,
) -> Result<TxDecision<()>, AbortError> {
    caller.require_operator()?;
    let name = chain.name().to_owned();
    let days = days.map(|days| days.clamp(1, MAX_KEEP_DAYS));
    if tx.get::<Retentions>(&name)?.map(|stored| stored.row.keep_days) == days {
        return Ok(TxDecision::NoWrite(()));
    }
    match days {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        Some(keep_days) => drop(tx.put::<Retentions>(name, Retention { keep_days })?),
        None => drop(tx.delete::<Retentions>(&name)?),
    }
    event::record(tx, chain, "audit.retain", chain.name(), json!({ "keep_days": days }), caller)?;
    Ok(TxDecision::Commit(()))
}

/// Returns the time before which a chain's events are pruned; `None` if they are kept forever.
pub(super) fn retention_cutoff(read: &dyn Read, chain: &AuditChain) -> Result<Option<Timestamp>, AbortError> {
    let retention = read.get::<Retentions>(&chain.name().to_owned())?;
    Ok(retention.map(|stored| Timestamp(read.now().0.saturating_sub(u64::from(stored.row.keep_days) * DAY_MS))))
}

/// The events that may be pruned from the store.
#[derive(Clone, Copy, Debug)]
pub(super) enum PruneLimit {
    /// The events up to this number, which are archived. Later events stay until the retention has removed all parts,
    /// so that the chain has no gap.
    Archived(u64),
    /// The events before this time, which are past the retention.
    Before(Timestamp),
}

impl PruneLimit {
    /// Returns the limit of a chain, or `None` if all its events stay in the store.
    pub(super) fn load(read: &dyn Read, chain: &AuditChain) -> Result<Option<Self>, AbortError> {
        match archive::last_archived(read, chain)? {
            Some(last) => Ok(Some(Self::Archived(last))),
            None => Ok(retention_cutoff(read, chain)?.map(Self::Before)),
        }
    }

    pub(super) fn includes(self, event: &StoredEvent) -> bool {
        match self {
            Self::Archived(last) => event.number <= last,
            Self::Before(cutoff) => event.timestamp < cutoff,
        }
    }
}

/// Returns whether the event with this number exists and is due to be pruned.
pub(super) fn is_prunable(read: &dyn Read, chain: &AuditChain, number: u64) -> Result<bool, AbortError> {
    let Some(limit) = PruneLimit::load(read, chain)? else { return Ok(false) };
    Ok(read.unguarded().audit_events(chain.name(), number, 1)?.first().is_some_and(|event| limit.includes(event)))
}

/// Erases the body of an event. Its position in the chain, its time and its digest remain. If it is archived, the
/// body is hidden immediately, and the leader then rewrites its part.
///
/// # Errors
/// Only an [`AbortError`], which the caller should propagate.
pub fn erase_event(
    tx: &mut Tx<'_>,
    chain: &AuditChain,
    number: u64,
    caller: &Caller,
) -> Result<TxDecision<()>, AbortError> {
    caller.require_operator()?;
    redaction::erase_completely(tx, chain, number)?;
    event::record(tx, chain, "audit.erase", &number.to_string(), serde_json::Value::Null, caller)?;
    Ok(TxDecision::Commit(()))
}
