//! The summary of the cluster's health that pages may show.

use std::sync::{Arc, Weak};

use raft_store_core::health::MISSED_CALLS;
use woad_admin::Backups as _;
use woad_http::{ClusterNews, Fares};

use crate::backup::Backups;
use crate::status::Status;

/// Provides the cluster's health summary from the node's status and backups.
pub(super) struct News {
    /// A weak reference, because the status owns the member, whose services own this provider.
    pub(super) status: Weak<Status>,
    pub(super) backups: Option<Arc<Backups>>,
}

impl ClusterNews for News {
    fn fares(&self) -> Option<Fares> {
        let cluster = self.status.upgrade()?.member()?.control().status();
        let backup = self.backups.as_ref().and_then(|backups| backups.status());
        Some(Fares {
            nodes: cluster.members.len(),
            answering: cluster.members.iter().filter(|member| member.missed_calls < MISSED_CALLS).count(),
            saved_ms: backup.and_then(|backup| backup.newest_ms.max(backup.saved_ms)),
        })
    }
}
