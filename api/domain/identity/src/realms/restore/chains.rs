//! Reads the audit chains between the restore point and the last state.

use raft_store_core::audit::StoredEvent;
use raft_store_core::{Abort, Chain, Read as _, View};

use super::collect::{ShippedEvent, withdrawals};
use super::withdrawal::Withdrawals;
use crate::{audit, realm};

/// The number of audit events read at a time.
const EVENTS: usize = 1000;

/// Returns the events of one chain after the restore point, and whether some of them have been pruned.
fn events(past: &View<'_>, last: &View<'_>, chain: &Chain) -> Result<(Vec<StoredEvent>, bool), Abort> {
    let name = chain.name();
    let (from, end) = (past.audit_head(name)?.count, last.audit_head(name)?.count);
    let mut all = Vec::new();
    let kept_after = last.audit_base(name)?.head.count;
    let mut next = from.max(kept_after) + 1;
    while next <= end {
        let mut page = last.audit_events(name, next, EVENTS)?;
        audit::complete(last, chain, &mut page)?;
        let Some(newest) = page.last() else { break };
        next = newest.number + 1;
        all.extend(page);
    }
    Ok((all, kept_after > from))
}

/// Returns the [`withdrawals`] in the audit chains of the cluster and of each realm that exists at the restore point.
///
/// # Errors
/// When storage fails, or an event is malformed.
pub fn withdrawals_since(past: &View<'_>, last: &View<'_>) -> Result<Withdrawals, Abort> {
    let realms = realm::list(past)?.into_iter().map(|realm| Chain::Realm(realm.key.to_string()));
    let chains: Vec<Chain> = [Chain::Cluster].into_iter().chain(realms).collect();
    let (mut all, mut incomplete) = (Vec::new(), Vec::new());
    for chain in &chains {
        let (events, is_pruned) = events(past, last, chain)?;
        all.extend(events.into_iter().map(|event| (chain.name(), event)));
        incomplete.extend(is_pruned.then_some(chain.name()));
    }
    all.sort_by_key(|(_, event)| event.index);
    let events = all.iter().map(|(chain, event)| ShippedEvent {
        chain,
        body: &event.body,
        revision: event.index,
        stamp: event.stamp,
    });
    let pruned =
        incomplete.iter().map(|chain| ShippedEvent { chain, body: b"", revision: last.revision(), stamp: last.now() });
    withdrawals(past, last, pruned.chain(events))
}
