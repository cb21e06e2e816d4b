//! Verifies the audit chains of a state by recomputing each event. This is a thousand times faster than doing so
//! through the admin API.

use std::iter;

use raft_store_core::{Abort, View};
use serde::Serialize;
use woad_identity::realm;

/// The number of events that are read at a time.
const EVENTS: usize = 1000;

/// The result of verifying the audit chains.
#[derive(Clone, Debug, Default, Serialize)]
pub(super) struct Chains {
    /// The number of events in all chains, excluding pruned ones.
    audit_events: u64,
    /// A description of each broken chain.
    pub(super) broken_chains: Vec<String>,
}

impl Chains {
    pub(super) fn verify(view: &View<'_>) -> Result<Self, Abort> {
        let mut found = Self::default();
        let realms = realm::list(view)?.into_iter().map(|realm| realm.key.to_string());
        for chain in iter::once(String::new()).chain(realms) {
            if let Some(number) = found.broken_at(view, &chain)? {
                let whose =
                    if chain.is_empty() { "the cluster's chain".to_owned() } else { format!("the chain of {chain}") };
                found.broken_chains.push(format!("{whose} is broken at event {number}"));
            }
        }
        Ok(found)
    }

    /// Returns the number of the first event that does not follow from its predecessor.
    fn broken_at(&mut self, view: &View<'_>, chain: &str) -> Result<Option<u64>, Abort> {
        let (mut head, end) = (view.audit_base(chain)?.head, view.audit_head(chain)?);
        while head.count < end.count {
            let next = head.count + 1;
            let events = view.audit_events(chain, next, EVENTS)?;
            if events.is_empty() {
                return Ok(Some(next));
            }
            for event in events {
                let Some(follows) = event.follows(head) else { return Ok(Some(event.number)) };
                head = follows;
                self.audit_events += 1;
            }
        }
        Ok((head != end).then_some(head.count))
    }
}
