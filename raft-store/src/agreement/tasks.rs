//! A node's background tasks for agreement: they start rounds, report this node's hashes, and quarantine the node when
//! necessary.

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::agreement::{
    AgreementOutcome, AgreementStatus, ROUND_INTERVAL_MS, ReplicaVerdict, StateHash, evaluate_replica,
};
use raft_store_core::cluster::ClusterError;
use raft_store_core::{Revision, Store, StoreRequest, TxDecision, View};
use tokio_util::sync::CancellationToken;

use super::{AgreementMetrics, HashReport, begin_round, load_status, rows};
use crate::cluster::Cluster;

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "raft_store::agreement::duty";

/// Interval between checks of the latest round.
const CHECK_INTERVAL: Duration = Duration::from_millis(250);
/// Interval between attempts to report a hash or to start a round.
const RETRY_INTERVAL: Duration = Duration::from_secs(2);

/// The background tasks that start agreement rounds, report hashes and quarantine this node.
pub(crate) struct AgreementTasks {
    pub(crate) cluster: Arc<Cluster>,
    /// The store handle for the node's own tasks, which works even when the node is quarantined.
    pub(crate) internal_store: Store,
    pub(crate) metrics: AgreementMetrics,
    pub(crate) stop: CancellationToken,
}

/// Asks every member to hash its state, and returns the log index at which they do so. `missed` is a pending round that
/// must not be joined; see [`AgreementTasks::find_missed_round`].
pub(crate) async fn request_round(
    cluster: &Cluster,
    store: &Store,
    cx: &StoreRequest,
    reason: &str,
    missed: Option<Revision>,
) -> Result<Revision, ClusterError> {
    let voters = cluster.voters();
    let mut learners: Vec<u64> = cluster.members().into_iter().map(|(node, _)| node).collect();
    learners.retain(|node| !voters.contains(node));
    let requested = store.transact(cx, |tx| {
        Ok(match begin_round(tx, reason, &voters, &learners, missed)? {
            None => TxDecision::Commit(None),
            joined => TxDecision::NoWrite(joined),
        })
    });
    let response = requested.await?;
    Ok(response.value.unwrap_or(response.revision))
}

impl AgreementTasks {
    /// Starts the tasks; they end when `stop` is cancelled.
    pub(crate) fn start(self) {
        let this = Arc::new(self);
        let reporter = Arc::clone(&this);
        let scheduler = Arc::clone(&this);
        tokio::spawn(async move { reporter.report_hashes().await });
        tokio::spawn(async move { scheduler.schedule_rounds().await });
        tokio::spawn(async move {
            let mut ticks = tokio::time::interval(CHECK_INTERVAL);
            ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
            loop {
                tokio::select! {
                    () = this.stop.cancelled() => return,
                    _ = ticks.tick() => this.check_latest_round().await,
                }
            }
        });
    }

    /// Starts rounds: hourly if this node is the leader, after this node has installed a snapshot, and to replace a
    /// round that this node has missed.
    async fn schedule_rounds(&self) {
        let started = self.cluster.env.boot_time();
        let mut installed = self.cluster.shared.stats.snapshots_installed.get();
        let mut missed_before = None;
        while tokio::time::timeout(RETRY_INTERVAL, self.stop.cancelled()).await.is_err() {
            let installs = self.cluster.shared.stats.snapshots_installed.get();
            let missed = self.find_missed_round();
            // The state shows a new round shortly before the hasher is notified of it, so only two consecutive checks
            // prove a miss.
            let surely_missed = missed.is_some() && missed == missed_before;
            missed_before = missed;
            let reason = if installs > installed {
                format!("node {} installed a snapshot", self.cluster.node)
            } else if surely_missed {
                format!("node {} was away when the last one began", self.cluster.node)
            } else if self.cluster.raft.as_leader().is_ok() && self.is_hourly_round_due(started) {
                "hourly".to_owned()
            } else {
                continue;
            };
            match request_round(&self.cluster, &self.internal_store, &StoreRequest::new("agreement"), &reason, missed)
                .await
            {
                Ok(_) => installed = installs,
                Err(error) => {
                    tracing::warn!(target: LOG_TARGET, %error, "failed to start a comparison of the replicas");
                }
            }
        }
    }

    /// Returns the latest round if this node can never report for it: the round arrived in a snapshot or before a
    /// restart, so its log entry will not be applied here again.
    fn find_missed_round(&self) -> Option<Revision> {
        let round = self.status()?.round.filter(|round| round.outcome == AgreementOutcome::Pending)?;
        let silent = round
            .participants
            .iter()
            .any(|requested| requested.node.0 == self.cluster.node && requested.hash.is_none());
        let round_revision = Revision(round.index);
        (silent && !self.cluster.shared.hasher.has_reached(round_revision)).then_some(round_revision)
    }

    /// Returns whether the hourly round is due. Before the first round, the hour counts from the start of this process.
    fn is_hourly_round_due(&self, started: Duration) -> bool {
        let round_interval = Duration::from_millis(ROUND_INTERVAL_MS);
        match self.status() {
            Some(AgreementStatus { round: Some(round), .. }) => {
                self.cluster.shared.clock.now() >= round.started_at.plus_ms(ROUND_INTERVAL_MS)
            }
            _ => self.cluster.env.boot_time().saturating_sub(started) >= round_interval,
        }
    }

    /// Writes the hasher's results to the log. Each is retried until it is written or its round is over.
    async fn report_hashes(&self) {
        let Some(mut receiver) = self.cluster.shared.hasher.receiver.lock().take() else { return };
        loop {
            let hashed = tokio::select! {
                () = self.stop.cancelled() => return,
                hashed = receiver.recv() => hashed,
            };
            let Some(hashed) = hashed else { return };
            self.metrics.seconds.set(hashed.duration.as_secs_f64());
            let report = self.report_hash(&hashed);
            if let StateHash::Unreadable(read_error) = &hashed.hash {
                tracing::error!(
                    target: LOG_TARGET, index = hashed.index.0, why = %read_error,
                    "this node's state cannot be read"
                );
                // This node is quarantined even if its report could not be written.
                drop(tokio::time::timeout(Duration::from_secs(10), report).await);
                self.enter_quarantine(&format!("its state cannot be read: {read_error}")).await;
            } else {
                report.await;
            }
        }
    }

    async fn report_hash(&self, hashed: &HashReport) {
        let node = self.cluster.node;
        loop {
            let request = StoreRequest::new("agreement");
            let report = self.internal_store.transact(&request, |tx| {
                let is_written = rows::record_hash(tx, node, hashed)?;
                Ok(if is_written { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
            });
            match report.await {
                Ok(_) => return,
                Err(error) => {
                    tracing::warn!(target: LOG_TARGET, %error, "failed to write this node's hash for a comparison of the replicas");
                }
            }
            if tokio::time::timeout(RETRY_INTERVAL, self.stop.cancelled()).await.is_ok() {
                return;
            }
        }
    }

    fn status(&self) -> Option<AgreementStatus> {
        self.cluster.local_agreement_status()
    }

    /// Acts on the latest round: updates metrics, records which nodes must not be elected, and quarantines this node if
    /// its state differs from the majority's.
    async fn check_latest_round(&self) {
        self.metrics.quarantined.set(i64::from(self.cluster.quarantine.is_active()));
        let Some(status) = self.status() else { return };
        self.metrics.verified_index.set(i64::try_from(status.last_verified.0).unwrap_or(i64::MAX));
        self.metrics.verified_time.set(Duration::from_millis(status.last_verified.1.0).as_secs_f64());
        let Some(round) = status.round else { return };
        let is_mismatch = matches!(round.outcome, AgreementOutcome::Minority | AgreementOutcome::NoMajority);
        if is_mismatch && self.metrics.mismatch.get() == 0 {
            tracing::error!(target: LOG_TARGET, index = round.index, agreement = round.outcome.name(), "the replicas differ");
        }
        self.metrics.mismatch.set(i64::from(is_mismatch));
        let diverged = round.participants.iter().filter(|node| {
            matches!(evaluate_replica(node, &round.participants), ReplicaVerdict::Differs | ReplicaVerdict::Damaged)
        });
        self.cluster.quarantine.set_diverged(diverged.map(|node| node.node.0).collect());
        let local = round.participants.iter().find(|node| node.node.0 == self.cluster.node);
        if local.is_some_and(|local| evaluate_replica(local, &round.participants) == ReplicaVerdict::Differs) {
            let reason = format!("at index {} its state differs from that of a majority", round.index);
            self.enter_quarantine(&reason).await;
        }
    }

    /// Quarantines this node. If it is the leader and there are other voters, it transfers leadership first.
    async fn enter_quarantine(&self, reason: &str) {
        let cluster = &self.cluster;
        while !cluster.quarantine.is_active() && !self.stop.is_cancelled() {
            let others = cluster.voters().iter().any(|voter| *voter != cluster.node);
            if cluster.raft.as_leader().is_err() || !others {
                cluster.raft.runtime_config().elect(false);
                let shared = Arc::clone(&cluster.shared);
                let quarantine = Arc::clone(&cluster.quarantine);
                let reason = reason.to_owned();
                let quarantined = cluster.env.spawn_blocking(move || quarantine.enter(&shared.database, &reason));
                drop(quarantined.await);
                self.metrics.quarantined.set(1);
                return;
            }
            tracing::error!(target: LOG_TARGET, %reason, "transferring leadership");
            if let Err(error) = cluster.transfer_as_leader(0).await {
                tracing::error!(target: LOG_TARGET, %error, "failed to transfer leadership; retrying");
                tokio::time::sleep(CHECK_INTERVAL).await;
            }
        }
    }
}

impl Cluster {
    /// Returns the agreement status according to this replica's own state.
    pub(crate) fn local_agreement_status(&self) -> Option<AgreementStatus> {
        let kv = self.shared.view().ok()?;
        let view = View::open(&kv, &*self.sealer, self.shared.clock.now()).ok()?;
        let mut status = load_status(&view).ok()?;
        status.quarantine_reason = self.quarantine.reason();
        Some(status)
    }
}
