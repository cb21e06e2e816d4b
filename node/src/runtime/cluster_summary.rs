//! The summary of the cluster's health that pages may show.

use std::sync::{Arc, Weak};

use raft_store_core::cluster::MemberStatus;
use raft_store_core::health::MISSED_CALLS_THRESHOLD;
use woad_admin::BackupService as _;
use woad_http::{ClusterHealthProvider, ClusterHealthSummary, NodeRole, NodeSummary};

use crate::backup::BackupService;
use crate::status::ProcessStatus;

/// Provides the cluster's health summary from the node's status and backups.
pub(super) struct ClusterSummaryProvider {
    /// A weak reference, because the status owns the member, whose services own this provider.
    pub(super) status: Weak<ProcessStatus>,
    pub(super) backups: Option<Arc<BackupService>>,
}

impl ClusterHealthProvider for ClusterSummaryProvider {
    fn health_summary(&self) -> Option<ClusterHealthSummary> {
        let cluster = self.status.upgrade()?.member()?.control().status();
        let backup = self.backups.as_ref().and_then(|backups| backups.status());
        Some(ClusterHealthSummary {
            condition: cluster.health.condition,
            nodes: cluster.members.into_iter().map(summarise_member).collect(),
            version: cluster.version,
            last_backup_ms: backup.and_then(|backup| backup.newest_ms.max(backup.saved_ms)),
        })
    }
}

fn summarise_member(member: MemberStatus) -> NodeSummary {
    let role = match member {
        MemberStatus { leader: true, .. } => NodeRole::Leader,
        MemberStatus { voter: true, .. } => NodeRole::Follower,
        MemberStatus { read_replica: true, .. } => NodeRole::ReadReplica,
        _ => NodeRole::Learner,
    };
    let is_reachable = member.missed_calls < MISSED_CALLS_THRESHOLD;
    NodeSummary { id: member.id.0, role, is_reachable, disk: member.disk, version: member.version }
}
