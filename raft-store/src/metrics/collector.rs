//! Gauges that are read on each scrape from Raft, the sync thread, the state machine and RocksDB.

use openraft::Instant as _;
use openraft::async_runtime::WatchReceiver;
use std::sync::Arc;

use openraft::ServerState;
use prometheus::core::{Collector, Desc};
use prometheus::proto::MetricFamily;
use prometheus::{Gauge, GaugeVec, IntGauge, IntGaugeVec, Opts};

use crate::cluster::{Cluster, NodeState};
use crate::origin::FreshnessTracker;

/// The components that a collector reads from.
#[derive(Clone)]
pub(crate) struct CollectorSource {
    pub(crate) cluster: Arc<Cluster>,
    pub(crate) freshness: Arc<FreshnessTracker>,
}

/// A Prometheus collector that reads the state of Raft, the state machine and storage on each scrape.
pub struct StoreCollector {
    source: Option<CollectorSource>,
    disk_free: IntGaugeVec,
    int_gauges: Vec<(&'static str, IntGauge)>,
    duration_gauges: Vec<(&'static str, Gauge)>,
    state: IntGaugeVec,
    replication_lag: IntGaugeVec,
    last_ack_seconds: GaugeVec,
    rocksdb: IntGaugeVec,
}

/// The name and help text of each integer gauge.
const INT_GAUGES: [(&str, &str); 20] = [
    ("woad_raft_term", "Current Raft term."),
    ("woad_raft_leader_id", "ID of the leader known to this node; 0 if there is none."),
    ("woad_raft_has_leader", "Whether this node knows a leader."),
    ("woad_raft_voters", "Number of voting members."),
    (
        "woad_raft_learners",
        "Number of non-voting members (Raft learners): read replicas, and nodes that wait to be promoted.",
    ),
    ("woad_raft_readers", "Number of read replicas: non-voting members that are not promoted automatically."),
    ("woad_raft_last_log_index", "Last index in the log."),
    ("woad_raft_committed_index", "Last index known to be committed."),
    ("woad_raft_applied_index", "Last index applied."),
    ("woad_raft_snapshot_index", "Index of the last snapshot."),
    ("woad_raft_purged_index", "Index up to which the log was purged."),
    ("woad_raft_apply_lag_entries", "Committed entries not yet applied on this node."),
    ("woad_freshness_cut_off", "Whether this node's last request to confirm a read with the leader got no response."),
    ("woad_outcomes_remembered", "Transaction outcomes retained so that a resent transaction is not applied twice."),
    ("woad_cluster_level", "The replicated cluster level."),
    ("woad_sealed", "Whether this node lacks the cluster key."),
    (
        "woad_cluster_condition",
        "Cluster condition as seen by this node: 0 healthy, 1 degraded, 2 no quorum (writes are impossible).",
    ),
    (
        "woad_disk_space",
        "State of the data directory's disk: 0 enough free space, 1 nearly full (soft watermark), 2 full (hard \
         watermark).",
    ),
    ("woad_disk_reserved", "Whether the emergency disk space reserve is allocated; 0 when the disk is full."),
    ("woad_fault", "Whether a fatal error has taken this node out of service."),
];

/// The name and help text of each gauge that measures a duration in seconds.
const DURATION_GAUGES: [(&str, &str); 5] = [
    (
        "woad_raft_quorum_ack_age_seconds",
        "Time since a quorum last acknowledged this leader; -1 if this node is not the leader.",
    ),
    ("woad_freshness_seconds", "Age of this replica's last confirmed read; -1 if there has been none since startup."),
    ("woad_clock_offset_seconds", "Offset of this node's clock from the median of the voters' clocks."),
    (
        "woad_cluster_time_held_seconds",
        "How far the median of the voters' clocks is behind cluster time. Cluster time stands still until the clocks \
         catch up.",
    ),
    (
        "woad_peer_certificate_expiry_seconds",
        "Time until this node's peer certificate expires; negative if it has expired.",
    ),
];

/// The RocksDB integer properties that are exported.
const ROCKSDB_PROPERTIES: [(&str, &str); 8] = [
    ("rocksdb.estimate-num-keys", "estimate_num_keys"),
    ("rocksdb.total-sst-files-size", "total_sst_files_bytes"),
    ("rocksdb.cur-size-all-mem-tables", "memtables_bytes"),
    ("rocksdb.actual-delayed-write-rate", "delayed_write_rate"),
    ("rocksdb.is-write-stopped", "write_stopped"),
    ("rocksdb.background-errors", "background_errors"),
    ("rocksdb.num-running-compactions", "running_compactions"),
    ("rocksdb.estimate-pending-compaction-bytes", "pending_compaction_bytes"),
];

impl StoreCollector {
    fn build(source: Option<CollectorSource>) -> prometheus::Result<Self> {
        let int_gauges = INT_GAUGES
            .iter()
            .map(|(name, help)| IntGauge::new(*name, *help).map(|gauge| (*name, gauge)))
            .collect::<prometheus::Result<_>>()?;
        let seconds = DURATION_GAUGES
            .iter()
            .map(|(name, help)| Gauge::new(*name, *help).map(|gauge| (*name, gauge)))
            .collect::<prometheus::Result<_>>()?;
        let gauge_vec = |name: &str, help: &str, label: &str| IntGaugeVec::new(Opts::new(name, help), &[label]);
        Ok(Self {
            source,
            int_gauges,
            duration_gauges: seconds,
            disk_free: gauge_vec(
                "woad_disk_free_bytes",
                "Free bytes on the disk of the data directory, excluding the emergency reserve.",
                "folder",
            )?,
            state: gauge_vec("woad_raft_state", "This node's Raft state: 1 for the current state.", "state")?,
            replication_lag: gauge_vec(
                "woad_replication_lag_entries",
                "Number of log entries by which a member lags behind the leader; reported only by the leader.",
                "peer",
            )?,
            last_ack_seconds: GaugeVec::new(
                Opts::new(
                    "woad_peer_last_ack_seconds",
                    "Time since a member last responded; reported only by the leader.",
                ),
                &["peer"],
            )?,
            rocksdb: gauge_vec("woad_rocksdb", "RocksDB's internal statistics.", "property")?,
        })
    }

    pub(crate) fn new(source: CollectorSource) -> prometheus::Result<Self> {
        Self::build(Some(source))
    }

    /// Creates a collector without a source, which is used only to describe its metrics.
    pub(crate) fn detached() -> prometheus::Result<Self> {
        Self::build(None)
    }

    fn set(&self, name: &str, value: impl TryInto<i64>) {
        let gauge = self.int_gauges.iter().find(|(gauge_name, _)| *gauge_name == name);
        debug_assert!(gauge.is_some(), "unknown metric {name}");
        if let Some((_, gauge)) = gauge {
            gauge.set(value.try_into().unwrap_or(i64::MAX));
        }
    }

    fn set_seconds(&self, name: &str, seconds: f64) {
        let gauge = self.duration_gauges.iter().find(|(gauge_name, _)| *gauge_name == name);
        debug_assert!(gauge.is_some(), "unknown metric {name}");
        if let Some((_, gauge)) = gauge {
            gauge.set(seconds);
        }
    }

    fn refresh(&self, source: &CollectorSource) {
        let cluster = &source.cluster;
        let metrics = cluster.raft.metrics();
        let metrics = metrics.borrow_watched().clone();
        let to_index = |id: Option<crate::types::LogId>| id.map_or(0, |id| id.index);
        let voters = cluster.voters();
        self.set("woad_raft_term", metrics.current_term);
        self.set("woad_cluster_condition", cluster.cluster_health().condition as i64);
        self.set("woad_raft_leader_id", metrics.current_leader.unwrap_or_default());
        self.set("woad_raft_has_leader", i64::from(metrics.current_leader.is_some()));
        self.set("woad_raft_voters", voters.len() as u64);
        self.set("woad_raft_learners", metrics.membership_config.nodes().count().saturating_sub(voters.len()) as u64);
        let records = cluster.node_records();
        let read_replicas = records.iter().filter(|record| record.state == NodeState::ReadReplica);
        self.set("woad_raft_readers", read_replicas.count() as u64);
        let last = metrics.last_log_index.unwrap_or_default();
        let applied = to_index(metrics.last_applied);
        let committed = to_index(metrics.local_committed);
        self.set("woad_raft_last_log_index", last);
        self.set("woad_raft_committed_index", committed);
        self.set("woad_raft_applied_index", applied);
        self.set("woad_raft_snapshot_index", to_index(metrics.snapshot));
        self.set("woad_raft_purged_index", to_index(metrics.purged));
        self.set("woad_raft_apply_lag_entries", committed.saturating_sub(applied));
        let ack = metrics.last_quorum_acked.map_or(-1.0, |acknowledged_at| acknowledged_at.elapsed().as_secs_f64());
        self.set_seconds("woad_raft_quorum_ack_age_seconds", ack);
        let age = source.freshness.age().map_or(-1.0, |age| age.as_secs_f64());
        self.set_seconds("woad_freshness_seconds", age);
        self.set("woad_freshness_cut_off", i64::from(source.freshness.is_cut_off()));
        for state in ["leader", "follower", "candidate", "learner"] {
            let is_current = matches!(
                (state, metrics.state),
                ("leader", ServerState::Leader)
                    | ("follower", ServerState::Follower)
                    | ("candidate", ServerState::Candidate)
                    | ("learner", ServerState::Learner)
            );
            self.state.with_label_values(&[state]).set(i64::from(is_current));
        }
        self.replication_lag.reset();
        for (peer, matched) in metrics.replication.iter().flatten() {
            let lag_entries = last.saturating_sub(matched.as_ref().map_or(0, |id| id.index));
            self.replication_lag
                .with_label_values(&[&peer.to_string()])
                .set(i64::try_from(lag_entries).unwrap_or(i64::MAX));
        }
        self.last_ack_seconds.reset();
        for (peer, last_heartbeat) in metrics.heartbeat.iter().flatten() {
            let silent_seconds = match last_heartbeat {
                Some(acknowledged_at) => acknowledged_at.elapsed().as_secs_f64(),
                // The peer has not responded since this node became the leader. It misses one call per second.
                None if *peer != cluster.node => cluster.reachability.silent_seconds(*peer).into(),
                None => continue,
            };
            self.last_ack_seconds.with_label_values(&[&peer.to_string()]).set(silent_seconds);
        }
        self.refresh_storage(source);
    }

    fn refresh_storage(&self, source: &CollectorSource) {
        let cluster = &source.cluster;
        let (remembered, level) = {
            let progress = cluster.shared.progress.lock();
            (progress.outcomes.len() as u64, progress.position.level.0)
        };
        self.set("woad_outcomes_remembered", remembered);
        self.set("woad_cluster_level", level);
        self.set("woad_sealed", i64::from(cluster.sealer.is_sealed()));
        let skew = cluster.clock_offsets.skew_ms(cluster.node, &cluster.voters()).unwrap_or_default();
        let skew = i32::try_from(skew).unwrap_or(i32::MAX);
        self.set_seconds("woad_clock_offset_seconds", f64::from(skew) / 1000.0);
        let floor = cluster.shared.clock.floor();
        let held_ms = cluster.clock_offsets.behind_ms(cluster.node, &cluster.voters(), floor).unwrap_or_default();
        self.set_seconds("woad_cluster_time_held_seconds", std::time::Duration::from_millis(held_ms).as_secs_f64());
        let now = u64::try_from(cluster.env.wall_ms()).unwrap_or_default();
        let until = cluster.credentials.as_ref().map_or(now, |credentials| credentials.tls.certificate_expiry().0);
        let remaining = std::time::Duration::from_millis(until.abs_diff(now)).as_secs_f64();
        self.set_seconds("woad_peer_certificate_expiry_seconds", if until < now { -remaining } else { remaining });
        for (property, label) in ROCKSDB_PROPERTIES {
            let value = cluster.shared.database.property(property);
            self.rocksdb.with_label_values(&[label]).set(i64::try_from(value).unwrap_or(i64::MAX));
        }
        let usage = cluster.disk_monitor.usage();
        self.disk_free.with_label_values(&["data"]).set(i64::try_from(usage.free_bytes).unwrap_or(i64::MAX));
        self.set("woad_disk_space", usage.space as u64);
        self.set("woad_disk_reserved", i64::from(usage.has_ballast));
        self.set("woad_fault", i64::from(cluster.shared.database.fatal_errors.first().is_some()));
    }

    fn collectors(&self) -> Vec<&dyn Collector> {
        let mut collectors: Vec<&dyn Collector> =
            self.int_gauges.iter().map(|(_, gauge)| gauge as &dyn Collector).collect();
        collectors.extend(self.duration_gauges.iter().map(|(_, gauge)| gauge as &dyn Collector));
        collectors.extend([
            &self.disk_free as &dyn Collector,
            &self.state,
            &self.replication_lag,
            &self.last_ack_seconds,
            &self.rocksdb,
        ]);
        collectors
    }
}

impl Collector for StoreCollector {
    fn desc(&self) -> Vec<&Desc> {
        self.collectors().into_iter().flat_map(Collector::desc).collect()
    }

    fn collect(&self) -> Vec<MetricFamily> {
        if let Some(source) = &self.source {
            self.refresh(source);
        }
        self.collectors().into_iter().flat_map(Collector::collect).collect()
    }
}
