//! The phase and health of the whole process.

use std::sync::Arc;

use tokio::sync::watch;

use crate::health::HealthAssessment;
use crate::phase::PhaseTracker;
use crate::store::ClusterMember;

/// The phase and store of this process, shared by its listeners.
#[derive(Default)]
pub struct ProcessStatus {
    /// The node's lifecycle phase.
    pub phase_tracker: PhaseTracker,
    member: watch::Sender<Option<Arc<dyn ClusterMember>>>,
}

impl ProcessStatus {
    /// Returns the cluster member, once the store is open.
    #[must_use]
    pub fn member(&self) -> Option<Arc<dyn ClusterMember>> {
        self.member.borrow().clone()
    }

    /// Publishes the cluster member. A process has only one during its lifetime.
    pub fn set_member(&self, member: Arc<dyn ClusterMember>) {
        self.member.send_replace(Some(member));
    }

    /// Waits until the store is open, and returns the cluster member.
    pub async fn wait_for_member(&self) -> Arc<dyn ClusterMember> {
        let mut receiver = self.member.subscribe();
        loop {
            if let Some(member) = receiver.borrow_and_update().clone() {
                return member;
            }
            // Cannot fail: the sender is in `self`, which outlives this call.
            let _ = receiver.changed().await;
        }
    }

    /// Assesses the node's current health. Never blocks and never touches the disk.
    #[must_use]
    pub fn assess(&self) -> HealthAssessment {
        let health = self.member().map(|member| member.health());
        HealthAssessment::new(self.phase_tracker.current(), health.as_ref())
    }
}
