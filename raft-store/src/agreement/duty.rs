//! A node's background tasks for agreement: they start rounds, report this node's hashes, and quarantine the node when
//! necessary.

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::agreement::{Agreement, AgreementStatus, EVERY_MS, Finding, Standing, standing};
use raft_store_core::cluster::ClusterError;
use raft_store_core::{Request, Revision, Store, TxDecision, View};
use tokio_util::sync::CancellationToken;

use super::{AgreementMetrics, Hashed, begin, look, rows};
use crate::cluster::Cluster;

/// Interval between checks of the latest round.
const LOOK: Duration = Duration::from_millis(250);
/// Interval between attempts to report a hash or to start a round.
const AGAIN: Duration = Duration::from_secs(2);

/// The background tasks that start agreement rounds, report hashes and quarantine this node.
pub(crate) struct Agreeing {
    pub(crate) cluster: Arc<Cluster>,
    /// The store handle for the node's own tasks, which works even when the node is quarantined.
    pub(crate) inside: Store,
    pub(crate) metrics: AgreementMetrics,
    pub(crate) stop: CancellationToken,
}

/// Asks every member to hash its state, and returns the log index at which they do so. `missed` is a pending round that
/// must not be joined; see [`Agreeing::missed`].
pub(crate) async fn ask(
    cluster: &Cluster,
    store: &Store,
    cx: &Request,
    reason: &str,
    missed: Option<Revision>,
) -> Result<Revision, ClusterError> {
    let voters = cluster.voters();
    let mut learners: Vec<u64> = cluster.members().into_iter().map(|(node, _)| node).collect();
    learners.retain(|node| !voters.contains(node));
    let asked = store.transact(cx, |tx| {
        Ok(match begin(tx, reason, &voters, &learners, missed)? {
            None => TxDecision::Commit(None),
            joined => TxDecision::NoWrite(joined),
        })
    });
    let done = asked.await?;
    Ok(done.answer.unwrap_or(done.revision))
}

impl Agreeing {
    /// Starts the tasks; they end when `stop` is cancelled.
    pub(crate) fn start(self) {
        let this = Arc::new(self);
        let (answering, beginning) = (Arc::clone(&this), Arc::clone(&this));
        tokio::spawn(async move { answering.answer().await });
        tokio::spawn(async move { beginning.begin().await });
        tokio::spawn(async move {
            let mut ticks = tokio::time::interval(LOOK);
            ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
            loop {
                tokio::select! {
                    () = this.stop.cancelled() => return,
                    _ = ticks.tick() => this.look().await,
                }
            }
        });
    }

    /// Starts rounds: hourly if this node is the leader, after this node has installed a snapshot, and to replace a
    /// round that this node has missed.
    async fn begin(&self) {
        let started = self.cluster.env.boot();
        let mut installed = self.cluster.shared.stats.snapshots_installed.get();
        let mut missed_before = None;
        while tokio::time::timeout(AGAIN, self.stop.cancelled()).await.is_err() {
            let installs = self.cluster.shared.stats.snapshots_installed.get();
            let missed = self.missed();
            // The state shows a new round shortly before the hasher is notified of it, so only two consecutive checks
            // prove a miss.
            let surely_missed = missed.is_some() && missed == missed_before;
            missed_before = missed;
            let reason = if installs > installed {
                format!("node {} installed a snapshot", self.cluster.node)
            } else if surely_missed {
                format!("node {} was away when the last one began", self.cluster.node)
            } else if self.cluster.raft.as_leader().is_ok() && self.hourly_is_due(started) {
                "hourly".to_owned()
            } else {
                continue;
            };
            match ask(&self.cluster, &self.inside, &Request::new("agreement"), &reason, missed).await {
                Ok(_) => installed = installs,
                Err(error) => tracing::warn!(%error, "failed to start a comparison of the replicas"),
            }
        }
    }

    /// Returns the latest round if this node can never report for it: the round arrived in a snapshot or before a
    /// restart, so its log entry will not be applied here again.
    fn missed(&self) -> Option<Revision> {
        let round = self.seen()?.round.filter(|round| round.agreement == Agreement::Pending)?;
        let silent = round.asked.iter().any(|asked| asked.node.0 == self.cluster.node && asked.finding.is_none());
        let at = Revision(round.index);
        (silent && !self.cluster.shared.hasher.was_told(at)).then_some(at)
    }

    /// Returns whether the hourly round is due. Before the first round, the hour counts from the start of this process.
    fn hourly_is_due(&self, started: Duration) -> bool {
        let every = Duration::from_millis(EVERY_MS);
        match self.seen() {
            Some(AgreementStatus { round: Some(round), .. }) => {
                self.cluster.shared.clock.now() >= round.began.plus_ms(EVERY_MS)
            }
            _ => self.cluster.env.boot().saturating_sub(started) >= every,
        }
    }

    /// Writes the hasher's results to the log. Each is retried until it is written or its round is over.
    async fn answer(&self) {
        let Some(mut found) = self.cluster.shared.hasher.found.lock().take() else { return };
        loop {
            let hashed = tokio::select! {
                () = self.stop.cancelled() => return,
                hashed = found.recv() => hashed,
            };
            let Some(hashed) = hashed else { return };
            self.metrics.seconds.set(hashed.took.as_secs_f64());
            let told = self.tell(&hashed);
            if let Finding::Unreadable(why) = &hashed.found {
                tracing::error!(index = hashed.index.0, %why, "this node's state cannot be read");
                // This node is quarantined even if its report could not be written.
                drop(tokio::time::timeout(Duration::from_secs(10), told).await);
                self.leave(&format!("its state cannot be read: {why}")).await;
            } else {
                told.await;
            }
        }
    }

    async fn tell(&self, hashed: &Hashed) {
        let node = self.cluster.node;
        loop {
            let request = Request::new("agreement");
            let told = self.inside.transact(&request, |tx| {
                let news = rows::answer(tx, node, hashed)?;
                Ok(if news { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
            });
            match told.await {
                Ok(_) => return,
                Err(error) => tracing::warn!(%error, "failed to write this node's hash for a comparison of the replicas"),
            }
            if tokio::time::timeout(AGAIN, self.stop.cancelled()).await.is_ok() {
                return;
            }
        }
    }

    fn seen(&self) -> Option<AgreementStatus> {
        self.cluster.agreement_seen()
    }

    /// Acts on the latest round: updates metrics, records which nodes must not be elected, and quarantines this node if
    /// its state differs from the majority's.
    async fn look(&self) {
        self.metrics.quarantined.set(i64::from(self.cluster.quarantine.has_left()));
        let Some(seen) = self.seen() else { return };
        self.metrics.verified_index.set(i64::try_from(seen.verified.0).unwrap_or(i64::MAX));
        self.metrics.verified_time.set(Duration::from_millis(seen.verified.1.0).as_secs_f64());
        let Some(round) = seen.round else { return };
        let bad = matches!(round.agreement, Agreement::Minority | Agreement::NoMajority);
        if bad && self.metrics.mismatch.get() == 0 {
            tracing::error!(index = round.index, agreement = round.agreement.name(), "the replicas differ");
        }
        self.metrics.mismatch.set(i64::from(bad));
        let wrong = round
            .asked
            .iter()
            .filter(|node| matches!(standing(node, &round.asked), Standing::Differs | Standing::Damaged));
        self.cluster.quarantine.note_wrong(wrong.map(|node| node.node.0).collect());
        let own = round.asked.iter().find(|node| node.node.0 == self.cluster.node);
        if own.is_some_and(|own| standing(own, &round.asked) == Standing::Differs) {
            let why = format!("at index {} its state differs from that of a majority", round.index);
            self.leave(&why).await;
        }
    }

    /// Quarantines this node. If it is the leader and there are other voters, it transfers leadership first.
    async fn leave(&self, reason: &str) {
        let cluster = &self.cluster;
        while !cluster.quarantine.has_left() && !self.stop.is_cancelled() {
            let others = cluster.voters().iter().any(|voter| *voter != cluster.node);
            if cluster.raft.as_leader().is_err() || !others {
                cluster.raft.runtime_config().elect(false);
                let (shared, quarantine) = (Arc::clone(&cluster.shared), Arc::clone(&cluster.quarantine));
                let reason = reason.to_owned();
                let left = cluster.env.blocking(move || quarantine.leave(&shared.database, &reason));
                drop(left.await);
                self.metrics.quarantined.set(1);
                return;
            }
            tracing::error!(%reason, "transferring leadership");
            if let Err(error) = cluster.transfer_as_leader(0).await {
                tracing::error!(%error, "failed to transfer leadership; retrying");
                tokio::time::sleep(LOOK).await;
            }
        }
    }
}

impl Cluster {
    /// Returns the agreement status according to this replica's own state.
    pub(crate) fn agreement_seen(&self) -> Option<AgreementStatus> {
        let kv = self.shared.view().ok()?;
        let view = View::open(&kv, &*self.sealer, self.shared.clock.now()).ok()?;
        let mut seen = look(&view).ok()?;
        seen.left = self.quarantine.reason();
        Some(seen)
    }
}
