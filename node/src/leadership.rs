//! Decides whether this node may act as the leader towards other systems.
//!
//! A leader that is cut off from its peers considers itself the leader for as long as the partition lasts. Its writes
//! fail, but nothing in the store can stop its requests to other servers. So the leader's work runs only while a quorum
//! has responded recently ([`Leadership::is_held`]), and each external effect is preceded by a quorum's confirmation
//! ([`Leadership::confirm`]).

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::cluster::NodeHealth;
use raft_store_core::{AbortError, Freshness, Store, StoreError, StoreRequest, View};

use crate::store::ClusterMember;

/// The leader's work stops when no quorum has responded for this long. It is longer than an election, so that a busy
/// machine does not restart long-running jobs; [`Leadership::confirm`] covers the time in between.
const MAX_QUORUM_AGE: Duration = Duration::from_secs(3);

/// The reason why this node must not act as the leader now.
#[derive(Debug, thiserror::Error)]
pub(crate) enum FenceError {
    /// No quorum responded, or the read failed.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// A quorum responded, but another node is its leader.
    #[error("this node is no longer the leader")]
    NotLeader,
}

/// This node's claim to be the leader.
#[derive(Clone)]
pub(crate) struct Leadership {
    store: Store,
    is_held: Arc<dyn Fn() -> bool + Send + Sync>,
}

impl Leadership {
    /// Creates a claim that follows the health of a cluster member.
    pub(crate) fn from_member(member: Arc<dyn ClusterMember>) -> Self {
        let node = member.control().status().node.0;
        Self::new(member.store(), move || leads_with_quorum(&member.health(), node))
    }

    pub(crate) fn new(store: Store, is_held: impl Fn() -> bool + Send + Sync + 'static) -> Self {
        Self { store, is_held: Arc::new(is_held) }
    }

    /// Returns whether this node is the leader and a quorum has responded to it recently. Never blocks.
    pub(crate) fn is_held(&self) -> bool {
        (self.is_held)()
    }

    /// Reads from a linearizable view, and checks that this node is still the leader afterwards.
    pub(crate) async fn confirm<A: Send>(
        &self,
        request: &StoreRequest,
        read: impl FnMut(&View<'_>) -> Result<A, AbortError> + Send,
    ) -> Result<A, FenceError> {
        let result = self.store.view(request, Freshness::Linearizable, read).await?;
        if self.is_held() { Ok(result.value) } else { Err(FenceError::NotLeader) }
    }
}

fn leads_with_quorum(health: &NodeHealth, node: u64) -> bool {
    health.leader == Some(node) && health.quorum_age.is_some_and(|age| age <= MAX_QUORUM_AGE)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leader_without_a_recent_quorum_does_not_lead() {
        let is_leading =
            |leader, quorum_age| leads_with_quorum(&NodeHealth { leader, quorum_age, ..NodeHealth::default() }, 1);
        assert!(is_leading(Some(1), Some(MAX_QUORUM_AGE)));
        assert!(!is_leading(Some(1), Some(MAX_QUORUM_AGE + Duration::from_millis(1))));
        assert!(!is_leading(Some(1), None));
        assert!(!is_leading(Some(2), Some(Duration::ZERO)));
    }
}
