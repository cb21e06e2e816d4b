//! The configuration of openraft, including the heartbeat interval and the election timeout.

use std::sync::Arc;

use openraft::{Config, SnapshotPolicy};

use super::options::StartError;
use crate::agreement::Quarantine;

/// The heartbeat interval in milliseconds; reads trigger additional heartbeats. It exceeds a round trip between distant
/// sites, because openraft logs a heartbeat as failed if it gets no response within this time.
const HEARTBEAT_INTERVAL_MS: u64 = 250;
/// Minimum and maximum election timeout, in milliseconds.
const ELECTION_TIMEOUT_MS: (u64, u64) = (400, 800);

pub(super) fn build_raft_config(cluster: &str, quarantine: &Quarantine) -> Result<Arc<Config>, StartError> {
    let config = Config {
        cluster_name: cluster.to_owned(),
        heartbeat_interval: HEARTBEAT_INTERVAL_MS,
        election_timeout_min: ELECTION_TIMEOUT_MS.0,
        election_timeout_max: ELECTION_TIMEOUT_MS.1,
        quorum_loss_probe_interval: Some(2 * ELECTION_TIMEOUT_MS.1),
        enable_elect: !quarantine.is_active(),
        enable_pre_vote: Some(true),
        enable_leader_restore: Some(false),
        allow_log_reversion: Some(false),
        snapshot_policy: SnapshotPolicy::Never,
        max_in_snapshot_log_to_keep: u64::MAX,
        replication_lag_threshold: u64::MAX,
        purge_batch_size: 4096,
        max_payload_entries: 1024,
        install_snapshot_timeout: 600_000,
        ..Config::default()
    };
    config.validate().map(Arc::new).map_err(|error| StartError::Raft(error.to_string()))
}
