//! One run of a scenario from the fault matrix: the workload runs, a fault is injected and removed, and all data is
//! read back.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use futures::future::try_join_all;
use http::Method;
use serde_json::Value;
use woad_tests::{Node, eventually};

use crate::fixture::ClusterFixture;
use crate::invariant;
use crate::oracle::{linearizable, single_use, unavailability, uniqueness};
use crate::readback::{self, AcknowledgedWrites};
use crate::testbed::Testbed;
use crate::traffic::{Participants, Recorder, Traffic};
use crate::verdict::{OrViolation as _, Violation};

/// Number of writes that must be acknowledged before a fault is meaningful.
const WARM_UP_WRITES: usize = 25;
/// The timeout for those writes. A healthy cluster acknowledges them far sooner.
const WRITE_TIMEOUT: Duration = Duration::from_secs(20);
/// The cluster recovers within this time after the last fault, on a machine that is not overloaded.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(10);
/// Number of runnable tasks per core above which the machine counts as overloaded by other work. Timings then say
/// little about Woad.
const OVERLOAD_THRESHOLD: f64 = 2.5;

/// Returns how long a cluster may take to recover: 10 s, or twice that if the machine is overloaded.
pub(crate) fn recovery_timeout() -> Duration {
    let load = std::fs::read_to_string("/proc/loadavg").unwrap_or_default();
    let load = load.split(' ').next().and_then(|load| load.parse::<f64>().ok()).unwrap_or_default();
    let cores = std::thread::available_parallelism().map_or(1, std::num::NonZero::get);
    if load > OVERLOAD_THRESHOLD * f64::from(u32::try_from(cores).unwrap_or(1)) {
        RECOVERY_TIMEOUT * 2
    } else {
        RECOVERY_TIMEOUT
    }
}

/// The measurements of one scenario.
#[derive(Clone, Debug, Default)]
pub(crate) struct ScenarioStats {
    /// How many times the fault was active.
    pub(crate) fault_activations: usize,
    /// The number of acknowledged writes.
    pub(crate) acknowledged_writes: usize,
    /// The number of acknowledged writes that were missing on some node at the end.
    pub(crate) lost_writes: usize,
    /// The number of operations of all kinds.
    pub(crate) operations: usize,
    /// The number of operations with an unknown outcome.
    pub(crate) unknown_outcomes: usize,
    /// The number of histories of contended keys that were checked.
    pub(crate) checked_histories: usize,
    /// The kind of each single-use credential that was presented several times and accepted.
    pub(crate) accepted_kinds: Vec<single_use::CredentialKind>,
    /// The longest time without an acknowledged write.
    pub(crate) longest_outage: Duration,
    /// The time from the end of the last fault until the cluster had recovered.
    pub(crate) recovery_time: Duration,
    /// Further measurements, as text.
    pub(crate) notes: Vec<String>,
}

/// A running scenario: its cluster, its workload and its results.
pub(crate) struct ScenarioRun {
    pub(crate) testbed: Arc<Testbed>,
    pub(crate) fixture: ClusterFixture,
    pub(crate) stats: ScenarioStats,
    pub(crate) violations: Vec<Violation>,
    /// The nodes that are expected to be out of the cluster at the end.
    pub(crate) removed_nodes: BTreeSet<usize>,
    /// When the fault ended, if the scenario continues after that. The recovery time is measured from here.
    pub(crate) fault_ended_at: Option<Instant>,
    traffic: Traffic,
    started_at: Instant,
}

impl ScenarioRun {
    /// Starts the workload, and waits until writes are being acknowledged.
    pub(crate) async fn begin(testbed: Arc<Testbed>, mut fixture: ClusterFixture) -> Result<Self> {
        let traffic = Traffic::start(fixture.participants()?);
        let stats = ScenarioStats::default();
        let violations = Vec::new();
        let removed_nodes = BTreeSet::new();
        let mut run = Self {
            testbed,
            fixture,
            stats,
            violations,
            removed_nodes,
            fault_ended_at: None,
            traffic,
            started_at: Instant::now(),
        };
        run.wait_for_writes().await.context("before the fault")?;
        run.started_at = Instant::now();
        Ok(run)
    }

    /// Returns the operations recorded so far.
    pub(crate) fn recorder(&self) -> &Recorder {
        &self.traffic.recorder
    }

    /// Returns the participants of the workload.
    pub(crate) fn participants(&self) -> Arc<Participants> {
        Arc::clone(&self.traffic.participants)
    }

    /// Returns a node.
    pub(crate) fn node(&self, node_index: usize) -> Result<&Node> {
        self.fixture.node(node_index)
    }

    /// Returns a node mutably, to start or stop it.
    pub(crate) fn node_mut(&mut self, node_index: usize) -> Result<&mut Node> {
        self.fixture.cluster.node_mut(node_index)
    }

    /// Records that the fault was active.
    pub(crate) fn record_activations(&mut self, times: usize) {
        self.stats.fault_activations += times;
    }

    /// Adds a note that is printed with the scenario's result.
    pub(crate) fn add_note(&mut self, text: String) {
        self.stats.notes.push(text);
    }

    /// Waits until more writes have been acknowledged.
    pub(crate) async fn wait_for_writes(&self) -> Result<Duration> {
        let goal = self.traffic.acknowledged_writes() + WARM_UP_WRITES;
        let check = async || (self.traffic.acknowledged_writes() >= goal).then_some(());
        Ok(eventually("writes are acknowledged", WRITE_TIMEOUT, check).await?.1)
    }

    /// Lets the workload run for the given time.
    pub(crate) async fn run_for(&self, duration: Duration) {
        tokio::time::sleep(duration).await;
    }

    /// Returns the longest time without an acknowledged write on these nodes since the given instant.
    pub(crate) fn longest_write_gap(&self, node_indexes: &[usize], since: Instant) -> Duration {
        let records = self.traffic.recorder.lock();
        let timestamps: Vec<Instant> = records
            .acknowledged_by_node
            .iter()
            .filter(|(node_index, _)| node_indexes.contains(node_index))
            .flat_map(|(_, times)| times.iter().copied())
            .collect();
        unavailability::longest_gap(&timestamps, since, Instant::now())
    }

    /// Returns the results of the token requests on these nodes that started since the given instant: the number that
    /// succeeded, and the statuses of the others.
    pub(crate) fn token_request_results(&self, node_indexes: &[usize], since: Instant) -> (usize, Vec<u16>) {
        let records = self.traffic.recorder.lock();
        let request = records
            .token_requests
            .iter()
            .filter(|request| node_indexes.contains(&request.node) && request.interval.start >= since);
        let (succeeded, failed): (Vec<u16>, Vec<u16>) =
            request.map(|request| request.status).partition(|status| *status == 200);
        (succeeded.len(), failed)
    }

    /// Ends all faults, and verifies that the cluster recovers and that all acknowledged data is present.
    pub(crate) async fn finish_and_verify(&mut self) -> Result<()> {
        self.testbed.heal()?;
        let fault_ended = self.fault_ended_at.unwrap_or_else(Instant::now);
        let recovered = self.wait_until_recovered(fault_ended + recovery_timeout()).await;
        self.stats.recovery_time = fault_ended.elapsed();
        self.traffic.stop().await;
        recovered.or_violation(invariant::RECOVERY_IN_TIME, "after the fault")?;
        self.run_oracles();
        let expected = AcknowledgedWrites::from_records(&mut self.recorder().lock());
        self.stats.lost_writes = readback::verify(&self.traffic.participants, &expected, &mut self.violations)
            .await
            .or_violation(invariant::RECOVERY_IN_TIME, "reading back")?;
        let names: Vec<String> = self.recorder().lock().creations_by_name.keys().cloned().collect();
        self.fixture.user_names.extend(names);
        Ok(())
    }

    /// Waits until every node is ready, accepts a write and reads the other nodes' writes.
    async fn wait_until_recovered(&mut self, deadline: Instant) -> Result<()> {
        let node_indexes: Vec<usize> = self
            .fixture
            .running_nodes()
            .into_iter()
            .filter(|node_index| !self.removed_nodes.contains(node_index))
            .collect();
        for node_index in &node_indexes {
            let node = self.fixture.node(*node_index)?;
            let check =
                async || node.admin.get("/readyz").await.ok().filter(|response| response.status == 200).map(drop);
            eventually(
                &format!("node {} is ready", node_index + 1),
                deadline.saturating_duration_since(Instant::now()),
                check,
            )
            .await?;
        }
        let checks = node_indexes
            .iter()
            .map(|node_index| check_write_visibility(&self.traffic, *node_index, &node_indexes, deadline));
        try_join_all(checks).await?;
        Ok(())
    }

    /// Stops the workload. Its records are checked later.
    pub(crate) async fn stop_traffic(&mut self) {
        self.traffic.stop().await;
    }

    /// Stops the workload, and returns the cluster.
    pub(crate) async fn into_fixture(mut self) -> ClusterFixture {
        self.traffic.stop().await;
        self.fixture
    }

    /// Runs the oracles on the recorded operations.
    fn run_oracles(&mut self) {
        self.violations.extend(self.fixture.monitor.take_violations());
        let records = Arc::clone(&self.traffic.recorder);
        let mut records = records.lock();
        self.violations.append(&mut records.violations);
        self.violations
            .extend(records.token_histories.iter().enumerate().filter_map(|(name, lifecycle)| lifecycle.check(name)));
        self.violations.extend(records.presentations.values().filter_map(single_use::CredentialHistory::check));
        self.violations.extend(records.suspensions.iter().filter_map(super::oracle::suspension::Suspension::check));
        self.violations.extend(uniqueness::check(&records.creations_by_name));
        self.violations
            .extend(records.registers.iter().filter_map(|(name, accesses)| linearizable::check(name, accesses)));
        let contended = records.presentations.values().filter(|presented| presented.is_contended()).count();
        self.stats.checked_histories = records.registers.len() + contended + records.suspensions.len();
        let accepted =
            records.presentations.values().filter(|presented| presented.is_contended() && presented.was_accepted());
        self.stats.accepted_kinds = accepted.map(|presented| presented.kind).collect();
        self.stats.operations = records.operations;
        self.stats.unknown_outcomes = records.unknown_outcomes;
        self.stats.acknowledged_writes = records.acknowledged_at.len();
        self.stats.longest_outage =
            unavailability::longest_gap(&records.acknowledged_at, self.started_at, Instant::now());
    }
}

/// Writes on one node, and checks that every node reads the write.
async fn check_write_visibility(
    traffic: &Traffic,
    node_index: usize,
    node_indexes: &[usize],
    deadline: Instant,
) -> Result<()> {
    let participants = &traffic.participants;
    let records = &traffic.recorder;
    let writer =
        participants.nodes.iter().find(|participant| participant.index == node_index).context("unknown node")?;
    let mut number = 0;
    let write = async || {
        number += 1;
        let name = format!("fresh{}-{node_index}-{number}", participants.run_number);
        records.lock().creations_by_name.entry(name.clone()).or_default();
        let body = crate::traffic::build_scim_user(&name, "fresh");
        let response = writer.scim.send(Method::POST, "/Users", Some(&body)).await.ok()?.expect_status(201).ok()?;
        response.json().ok()?.get("id").and_then(Value::as_str).map(str::to_owned)
    };
    let limit = deadline.saturating_duration_since(Instant::now());
    let (id, _) = eventually(&format!("node {} accepts a write", node_index + 1), limit, write).await?;
    for reader in participants.nodes.iter().filter(|participant| node_indexes.contains(&participant.index)) {
        let read = async || {
            let response = reader.scim.send(Method::GET, &format!("/Users/{id}"), None).await.ok()?;
            (response.status < 500).then_some(response.status)
        };
        let limit = deadline.saturating_duration_since(Instant::now());
        let (status, _) = eventually(&format!("node {} reads", reader.index + 1), limit, read).await?;
        ensure!(status == 200, "node {} responds with {status} for a user that was just created", reader.index + 1);
    }
    Ok(())
}
