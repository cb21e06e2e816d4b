//! Responds to queries from other nodes.

use std::sync::{Arc, Weak};

use woad_admin::NodeQuery;
use woad_http::Services;

use crate::backup::BackupService;
use crate::foreign_peers::ForeignPeers;
use crate::metrics::NodeMetrics;
use crate::node_binary::{NodeBinary, NodeSnapshot};
use crate::status::ProcessStatus;
use crate::support_bundle::{self, SupportReporter};
use crate::{log, rate_limit_sync, stats};

/// The components that provide the responses to other nodes' queries.
pub(super) struct PeerQueryHandler {
    pub(super) node: u64,
    /// A weak reference, because the status owns the member, which owns this handler.
    pub(super) status: Weak<ProcessStatus>,
    pub(super) services: Services,
    pub(super) metrics: Arc<NodeMetrics>,
    pub(super) binary: Option<Arc<NodeBinary>>,
    pub(super) support_reporter: Arc<SupportReporter>,
    pub(super) backups: Option<Arc<BackupService>>,
    pub(super) foreign_peers: Arc<ForeignPeers>,
}

impl PeerQueryHandler {
    /// Responds to a query. Returns `None` if this node has nothing to report, or runs an older version that does not
    /// know the query.
    pub(super) fn respond(&self, query: &str) -> Option<String> {
        match NodeQuery::parse(query)? {
            NodeQuery::FailedRequest(reference) => Some(log::explain(reference)?.to_string()),
            NodeQuery::Stats => stats::to_json(&self.metrics),
            NodeQuery::LogLevel => log::current_level(),
            NodeQuery::SetLogLevel(request) => log::set_level(request),
            NodeQuery::Binary => Some(self.binary.as_ref()?.status_json(self.node_snapshot()?)),
            NodeQuery::Restart(node) if node == self.node => {
                Some(self.binary.as_ref()?.restart(self.node_snapshot()?.level))
            }
            NodeQuery::Restart(_) => None,
            NodeQuery::SupportReport => self.support_reporter.report(),
            NodeQuery::SupportMetrics(chunk) => support_bundle::metrics_chunk(&self.metrics, chunk),
            NodeQuery::Rates => rate_limit_sync::local_counts(&self.services),
            NodeQuery::ForeignCallers => self.foreign_peers.to_json(),
            NodeQuery::BackupStatus => self.backups.as_ref()?.status_for_peers(),
            NodeQuery::BackupTarget(probe) => self.backups.as_ref()?.probe_target(probe),
        }
    }

    fn node_snapshot(&self) -> Option<NodeSnapshot> {
        let status = self.status.upgrade()?;
        let level = status.member()?.control().status().level;
        Some(NodeSnapshot { ready: status.assess().is_ready(), level })
    }
}
