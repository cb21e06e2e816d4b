//! The phase and health of the whole process.

use std::sync::Arc;

use tokio::sync::watch;

use crate::health::Assessment;
use crate::phase::Phases;
use crate::store::Member;

/// The phase and store of this process, shared by its listeners.
#[derive(Default)]
pub struct Status {
    /// The node's lifecycle phase.
    pub phases: Phases,
    member: watch::Sender<Option<Arc<dyn Member>>>,
}

impl Status {
    /// Returns the cluster member, once the store is open.
    #[must_use]
    pub fn member(&self) -> Option<Arc<dyn Member>> {
        self.member.borrow().clone()
    }

    /// Publishes the cluster member. A process has only one during its lifetime.
    pub fn set_member(&self, member: Arc<dyn Member>) {
        self.member.send_replace(Some(member));
    }

    /// Waits until the store is open, and returns the cluster member.
    pub async fn opened(&self) -> Arc<dyn Member> {
        let mut seen = self.member.subscribe();
        loop {
            if let Some(member) = seen.borrow_and_update().clone() {
                return member;
            }
            // Cannot fail: the sender is in `self`, which outlives this call.
            let _ = seen.changed().await;
        }
    }

    /// Assesses the node's current health. Never blocks and never touches the disk.
    #[must_use]
    pub fn assess(&self) -> Assessment {
        let health = self.member().map(|member| member.health());
        Assessment::new(self.phases.now(), health.as_ref())
    }
}
