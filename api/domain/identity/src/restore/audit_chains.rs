//! Reads the audit chains between the restore point and the last state.

use raft_store_core::audit::StoredEvent;
use raft_store_core::{AbortError, AuditChain, View};

use super::collect_revocations::{RawAuditEvent, collect_revocations};
use super::deleted_realms::list_intact;
use super::revocation::Revocations;
use super::single_realm::{is_event_undone, list_reapplied_events};
use crate::events::audit::{self, AuditEventBody};
use crate::ids::RealmId;

/// The number of audit events read at a time.
const PAGE_SIZE: usize = 1000;

/// Returns the events of one chain after the restore point, and whether they fail to explain the last state: some have
/// been pruned, or the realm has since been restored to an earlier point.
pub(super) fn load_events(
    restore_point: &View<'_>,
    last: &View<'_>,
    chain: &AuditChain,
) -> Result<(Vec<StoredEvent>, bool), AbortError> {
    let name = chain.name();
    let from = restore_point.audit_head(name)?.count;
    let end = last.audit_head(name)?.count;
    let mut events = Vec::new();
    let kept_after = last.audit_base(name)?.head.count;
    let mut next = from.max(kept_after) + 1;
    while next <= end {
        let mut page = last.audit_events(name, next, PAGE_SIZE)?;
        audit::fill_redacted_bodies(last, chain, &mut page)?;
        let Some(newest) = page.last() else { break };
        next = newest.number + 1;
        events.extend(page);
    }
    let mut is_incomplete = kept_after > from;
    if let Ok(realm) = RealmId::parse(name) {
        let reapplied = list_reapplied_events(last, &realm)?;
        // The revocation of all tokens is the restore's own, and has no original event.
        let revokes_all = |event: &StoredEvent| {
            serde_json::from_slice::<AuditEventBody<'_>>(&event.body)
                .is_ok_and(|body| body.event_name == "realm.end_tokens")
        };
        events.retain(|event| !reapplied.iter().any(|numbers| numbers.contains(&event.number)) || revokes_all(event));
        is_incomplete |= is_event_undone(last, &realm, from)?;
    }
    Ok((events, is_incomplete))
}

/// Runs [`collect_revocations`] on the audit chains of the cluster and of each realm that exists at the restore
/// point and has not been purged since.
///
/// # Errors
/// When storage fails, or an event is malformed.
pub fn revocations_since(restore_point: &View<'_>, last: &View<'_>) -> Result<Revocations, AbortError> {
    let realms = list_intact(restore_point, last)?.into_iter().map(|realm| AuditChain::Realm(realm.key.to_string()));
    let chains: Vec<AuditChain> = [AuditChain::Cluster].into_iter().chain(realms).collect();
    let mut all_events = Vec::new();
    let mut incomplete = Vec::new();
    for chain in &chains {
        let (events, is_pruned) = load_events(restore_point, last, chain)?;
        all_events.extend(events.into_iter().map(|event| (chain.name(), event)));
        incomplete.extend(is_pruned.then_some(chain.name()));
    }
    all_events.sort_by_key(|(_, event)| event.index);
    let events = all_events.iter().map(|(chain, event)| RawAuditEvent {
        chain,
        body: &event.body,
        revision: event.index,
        timestamp: event.timestamp,
    });
    let pruned = incomplete.iter().map(|chain| RawAuditEvent::pruned(chain, last));
    collect_revocations(restore_point, last, pruned.chain(events))
}
