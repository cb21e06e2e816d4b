//! Verifies the audit chains of a state by recomputing each event. This is a thousand times faster than doing so
//! through the admin API.

use std::iter;

use raft_store_core::{AbortError, View};
use serde::Serialize;
use woad_identity::realms::realm;

/// The number of events that are read at a time.
const BATCH_SIZE: usize = 1000;

/// The result of verifying the audit chains.
#[derive(Clone, Debug, Default, Serialize)]
pub(super) struct AuditChainCheck {
    /// The number of events in all chains, excluding pruned ones.
    audit_events: u64,
    /// A description of each broken chain.
    pub(super) broken_chains: Vec<String>,
}

impl AuditChainCheck {
    pub(super) fn verify(view: &View<'_>) -> Result<Self, AbortError> {
        let mut check = Self::default();
        let realms = realm::list_recoverable(view)?.into_iter().map(|realm| realm.key.to_string());
        for chain in iter::once(String::new()).chain(realms) {
            if let Some(number) = check.find_break(view, &chain)? {
                let label =
                    if chain.is_empty() { "the cluster's chain".to_owned() } else { format!("the chain of {chain}") };
                check.broken_chains.push(format!("{label} is broken at event {number}"));
            }
        }
        Ok(check)
    }

    /// Returns the number of the first event that does not follow from its predecessor.
    fn find_break(&mut self, view: &View<'_>, chain: &str) -> Result<Option<u64>, AbortError> {
        let mut head = view.audit_base(chain)?.head;
        let end = view.audit_head(chain)?;
        while head.count < end.count {
            let next = head.count + 1;
            let events = view.audit_events(chain, next, BATCH_SIZE)?;
            if events.is_empty() {
                return Ok(Some(next));
            }
            for event in events {
                let Some(next_head) = event.verify_after(head) else { return Ok(Some(event.number)) };
                head = next_head;
                self.audit_events += 1;
            }
        }
        Ok((head != end).then_some(head.count))
    }
}
