//! The cluster's health, formatted for its page and for the overview.

use fluent_bundle::FluentArgs;
use raft_store_core::cluster::DiskSpace;
use raft_store_core::health::ClusterCondition;
use raft_store_core::{AbortError, Read as _, View};
use woad_http::{ClusterHealthSummary, NodeRole, NodeSummary};
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::i18n::Lang;
use woad_ui::time_format::{self, FormattedTime};

/// The cluster's health as the responding node sees it.
pub(crate) struct ClusterView {
    pub(crate) tone: &'static str,
    pub(crate) condition: String,
    /// The meaning of the condition, and its remedy.
    pub(crate) explanation: String,
    pub(crate) nodes: Vec<NodeView>,
    /// The number of responding nodes, such as "3 of 3".
    pub(crate) online: String,
    /// The number of further voters that can fail without the loss of the quorum.
    pub(crate) spare_voters: usize,
    pub(crate) last_backup: Option<FormattedTime>,
    pub(crate) version: String,
}

pub(crate) struct NodeView {
    pub(crate) name: String,
    pub(crate) tone: &'static str,
    pub(crate) status: String,
    pub(crate) role: String,
    pub(crate) is_leader: bool,
    pub(crate) version: String,
}

impl ClusterView {
    /// Returns `None` unless the operator allows it, the user may read the realm, and the node knows the health.
    pub(crate) fn load(view: &View<'_>, request: &AuthenticatedRequest) -> Result<Option<Self>, AbortError> {
        if !request.page.call.realm.row.cluster_health || !request.has_permission(view, Permission::ReadRealm)? {
            return Ok(None);
        }
        let summary = request.page.services.cluster.as_ref().and_then(|cluster| cluster.health_summary());
        Ok(summary.map(|summary| Self::new(request.lang(), view.now().0, &summary)))
    }

    fn new(lang: Lang, now_ms: u64, summary: &ClusterHealthSummary) -> Self {
        let (tone, condition, explanation) = match summary.condition {
            ClusterCondition::Healthy => ("good", "cluster-healthy", "cluster-healthy-detail"),
            ClusterCondition::Degraded => ("warn", "cluster-degraded", "cluster-degraded-detail"),
            ClusterCondition::NoQuorum => ("bad", "cluster-no-quorum", "cluster-no-quorum-detail"),
        };
        let online = summary.nodes.iter().filter(|node| node.is_reachable).count();
        let voters = || summary.nodes.iter().filter(|node| matches!(node.role, NodeRole::Leader | NodeRole::Follower));
        Self {
            tone,
            condition: lang.text(condition),
            explanation: lang.text(explanation),
            nodes: summary.nodes.iter().map(|node| NodeView::new(lang, node)).collect(),
            online: lang.format(
                "cluster-online-count",
                &FluentArgs::from_iter([("online", online), ("total", summary.nodes.len())]),
            ),
            spare_voters: voters().filter(|node| node.is_reachable).count().saturating_sub(voters().count() / 2 + 1),
            last_backup: summary.last_backup_ms.map(|at_ms| time_format::format_age(lang, now_ms, at_ms)),
            version: summary.version.clone(),
        }
    }
}

impl NodeView {
    fn new(lang: Lang, node: &NodeSummary) -> Self {
        let (tone, status) = match node.disk {
            _ if !node.is_reachable => ("bad", "cluster-unreachable"),
            Some(DiskSpace::Exhausted) => ("bad", "cluster-disk-full"),
            Some(DiskSpace::Low) => ("warn", "cluster-disk-low"),
            Some(DiskSpace::Ample) | None => ("good", "cluster-reachable"),
        };
        let role = match node.role {
            NodeRole::Leader => "cluster-leader",
            NodeRole::Follower => "cluster-follower",
            NodeRole::Learner => "cluster-learner",
            NodeRole::ReadReplica => "cluster-read-replica",
        };
        Self {
            name: lang.with("cluster-node", "id", node.id.to_string()),
            tone,
            status: lang.text(status),
            role: lang.text(role),
            is_leader: node.role == NodeRole::Leader,
            version: node.version.clone().unwrap_or_else(|| "–".to_owned()),
        }
    }
}
