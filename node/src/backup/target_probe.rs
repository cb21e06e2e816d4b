//! Checks that all nodes see the same backup target, because any of them may have to run the schedule.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use data_encoding::HEXLOWER;
use parking_lot::Mutex;
use raft_store_core::cluster::ClusterControl;
use serde::{Deserialize, Serialize};
use woad_identity::cluster_settings::BackupSchedule;

use super::{pack, target};

/// How long to wait for the other nodes.
const PROBE_TIMEOUT: Duration = Duration::from_secs(20);
/// The interval at which the other nodes are polled.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// A request to another node to probe a backup target.
#[derive(Serialize, Deserialize)]
struct ProbeRequest {
    to: String,
    credentials_file: String,
    /// Makes each attempt a distinct request, because the operator may have fixed the problem that the last one found.
    attempt: String,
}

/// The outcome of a node's probe of a backup target: the marker, or the reason why it cannot be read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum ProbeOutcome {
    /// The probe is still running.
    Looking,
    /// The target's marker, if there is one.
    Mark(Option<String>),
    /// The reason why the target cannot be used.
    Fault(String),
}

/// This node's recent probe outcomes.
#[derive(Clone, Debug, Default)]
pub(super) struct ProbeCache(Arc<Mutex<HashMap<String, (Instant, ProbeOutcome)>>>);

impl ProbeCache {
    /// Responds to a probe request. The first call only starts the probe.
    pub(super) fn respond(&self, query: &str) -> Option<String> {
        let request: ProbeRequest = serde_json::from_str(query).ok()?;
        let runtime = tokio::runtime::Handle::try_current().ok()?;
        let mut entries = self.0.lock();
        entries.retain(|_, (since, _)| since.elapsed() < 2 * PROBE_TIMEOUT);
        if let Some((_, outcome)) = entries.get(query) {
            return serde_json::to_string(outcome).ok();
        }
        entries.insert(query.to_owned(), (Instant::now(), ProbeOutcome::Looking));
        let outcomes = self.clone();
        let query = query.to_owned();
        runtime.spawn(async move {
            let schedule =
                BackupSchedule { to: request.to, credentials_file: request.credentials_file, ..Default::default() };
            let outcome = match target::read_marker(&schedule).await {
                Ok(marker) => ProbeOutcome::Mark(marker),
                Err(error) => ProbeOutcome::Fault(error.to_string()),
            };
            outcomes.0.lock().insert(query, (Instant::now(), outcome));
        });
        serde_json::to_string(&ProbeOutcome::Looking).ok()
    }
}

/// Writes a marker to the target if it is new, and checks that all responding nodes see the same marker.
pub(super) async fn ensure_shared(control: &dyn ClusterControl, schedule: &BackupSchedule) -> Result<(), String> {
    let marker = target::ensure_marker(schedule).await.map_err(|error| error.to_string())?;
    let attempt = pack::random_suffix().map_err(|_| "the system's random number generator is unavailable")?;
    let query = ProbeRequest {
        to: schedule.to.clone(),
        credentials_file: schedule.credentials_file.clone(),
        attempt: HEXLOWER.encode(&attempt),
    };
    let query = serde_json::to_string(&query).map_err(|error| error.to_string())?;
    let started = Instant::now();
    loop {
        let responses = woad_admin::NodeQuery::BackupTarget(&query).broadcast(control).await;
        let outcomes: Vec<(u64, ProbeOutcome)> =
            responses.iter().filter_map(|(node, text)| Some((node.0, serde_json::from_str(text).ok()?))).collect();
        let is_pending = outcomes.iter().any(|(_, outcome)| *outcome == ProbeOutcome::Looking);
        if !is_pending || started.elapsed() >= PROBE_TIMEOUT {
            return outcomes
                .iter()
                .try_for_each(|(node, outcome)| check_same_target(&marker, &schedule.to, *node, outcome));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

fn check_same_target(marker: &str, target: &str, node: u64, outcome: &ProbeOutcome) -> Result<(), String> {
    match outcome {
        ProbeOutcome::Mark(Some(found)) if found == marker => Ok(()),
        ProbeOutcome::Mark(_) => Err(format!(
            "{target} is a different directory on node {node}. All nodes must share the same directory over the \
             network, because any of them may have to create the backups"
        )),
        ProbeOutcome::Fault(reason) => Err(format!("node {node} cannot use the backup target: {reason}")),
        ProbeOutcome::Looking => Err(format!("node {node} gets no response from {target}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn different_directory_at_the_same_path_is_rejected() {
        let check = |outcome: &ProbeOutcome| check_same_target("a", "/backups", 3, outcome);
        assert_eq!(check(&ProbeOutcome::Mark(Some("a".to_owned()))), Ok(()));
        for other in [Some("b".to_owned()), None] {
            assert!(check(&ProbeOutcome::Mark(other)).unwrap_err().contains("a different directory on node 3"));
        }
        assert!(check(&ProbeOutcome::Fault("no such file".to_owned())).unwrap_err().contains("no such file"));
        assert!(check(&ProbeOutcome::Looking).is_err());
    }
}
