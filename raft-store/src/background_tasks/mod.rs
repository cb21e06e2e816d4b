//! A node's background tasks: hellos to peers, leader probes, snapshots and certificate renewal; on the leader, also
//! membership changes and the expiry sweep.

mod early_election;
mod expiry_sweep;
mod log_compaction;
mod reconcile_membership;

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::TableDescriptor;
use tokio_util::sync::CancellationToken;

use self::early_election::CAMPAIGN_INTERVAL;
use self::expiry_sweep::SWEEP_INTERVAL;
use self::log_compaction::COMPACTION_INTERVAL;
use self::reconcile_membership::MEMBERSHIP_INTERVAL;
use crate::cluster::Cluster;
use crate::disk::LogStore;
use crate::node::CompactionPolicy;
use crate::origin::{FreshnessTracker, ReplicatedBackend};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "raft_store::duties";

/// Interval between hellos to the peers.
const HELLO_INTERVAL: Duration = Duration::from_secs(1);
/// Interval between hellos until the clocks of a majority of the voters are known. Until then, a leader provides no
/// time and no node can read.
const INITIAL_HELLO_INTERVAL: Duration = Duration::from_millis(100);
/// Interval between freshness probes, which keep the state confirmed for reads that accept older state.
const PROBE_INTERVAL: Duration = Duration::from_millis(100);
/// Interval between updates of the synced log position in the sentinel (docs/internals/store.md, rule 15).
const SENTINEL_INTERVAL: Duration = Duration::from_secs(1);
/// Interval between checks of free disk space.
const DISK_CHECK_INTERVAL: Duration = Duration::from_millis(250);
/// Interval between checks of the peer certificate.
const RENEWAL_INTERVAL: Duration = Duration::from_secs(1);
/// Interval between checks for key and CA rotations.
const TRUST_SYNC_INTERVAL: Duration = Duration::from_millis(250);

/// The state shared by a node's background tasks.
pub(crate) struct BackgroundTasks {
    pub(crate) cluster: Arc<Cluster>,
    pub(crate) backend: Arc<ReplicatedBackend>,
    pub(crate) freshness: Arc<FreshnessTracker>,
    pub(crate) log: LogStore,
    pub(crate) compaction: CompactionPolicy,
    pub(crate) tables: Vec<TableDescriptor>,
    pub(crate) stop: CancellationToken,
}

impl BackgroundTasks {
    /// Starts all tasks; they end when `stop` is cancelled.
    pub(crate) fn start(self) {
        let this = Arc::new(self);
        let new_ticker = |period: Duration| {
            let mut ticks = tokio::time::interval(period);
            ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
            ticks
        };
        macro_rules! duty {
            ($period:expr, $name:ident) => {{
                let (this, mut ticks) = (Arc::clone(&this), new_ticker($period));
                tokio::spawn(async move {
                    let rounds = async {
                        loop {
                            // A round that only blocks never yields, so cancellation is also checked between rounds.
                            tokio::select! {
                                () = this.stop.cancelled() => return,
                                _ = ticks.tick() => this.$name().await,
                            }
                        }
                    };
                    this.cluster.tasks.run(rounds).await;
                });
            }};
        }
        duty!(HELLO_INTERVAL, send_hellos);
        duty!(HELLO_INTERVAL, send_learner_hellos);
        duty!(HELLO_INTERVAL, sync_addresses);
        duty!(HELLO_INTERVAL, discover_leader);
        duty!(PROBE_INTERVAL, probe);
        duty!(CAMPAIGN_INTERVAL, campaign);
        duty!(MEMBERSHIP_INTERVAL, reconcile_membership);
        duty!(SWEEP_INTERVAL, sweep);
        duty!(RENEWAL_INTERVAL, renew_certificate);
        duty!(SENTINEL_INTERVAL, update_sentinel);
        duty!(DISK_CHECK_INTERVAL, check_disk);
        let watcher = Arc::clone(&this);
        tokio::spawn(async move { watcher.stop_on_fatal_error().await });
        duty!(TRUST_SYNC_INTERVAL, sync_trust);
        let cluster = Arc::clone(&this.cluster);
        tokio::spawn(async move { cluster.tasks.run(cluster.run_compactions()).await });
        tokio::spawn(async move { this.compact(new_ticker(COMPACTION_INTERVAL)).await });
    }

    async fn send_hellos(&self) {
        self.cluster.greet_voters().await;
        while !self.cluster.has_clock_quorum() && !self.stop.is_cancelled() {
            tokio::time::sleep(INITIAL_HELLO_INTERVAL).await;
            self.cluster.greet_voters().await;
        }
    }

    /// Each round has its own task, because a learner that does not respond delays it beyond the next one.
    #[expect(clippy::unused_async, reason = "all background tasks are called the same way")]
    async fn send_learner_hellos(&self) {
        let learners = self.cluster.other_learners();
        if !learners.is_empty() {
            let cluster = Arc::clone(&self.cluster);
            tokio::spawn(async move { cluster.tasks.run(cluster.greet(learners)).await });
        }
    }

    async fn discover_leader(&self) {
        self.cluster.discover_leader().await;
    }

    async fn sync_addresses(&self) {
        self.cluster.announce_address().await;
        self.cluster.record_announced_addresses().await;
    }

    async fn probe(&self) {
        if self.freshness.age().is_none_or(|age| age >= PROBE_INTERVAL) && self.backend.probe().await.is_err() {
            self.freshness.record_timeout();
        }
    }

    fn is_leader(&self) -> bool {
        self.cluster.raft.as_leader().is_ok()
    }

    #[expect(clippy::unused_async, reason = "all background tasks are called the same way")]
    async fn renew_certificate(&self) {
        if let Some(credentials) = &self.cluster.credentials {
            // Reads and writes files, which must not block the async runtime.
            tokio::task::block_in_place(|| {
                self.cluster.try_unseal();
                credentials.renew_if_due(self.cluster.corrected_wall_time());
            });
        }
    }

    async fn sync_trust(&self) {
        if let Some(credentials) = &self.cluster.credentials {
            self.cluster.sync_trust(credentials).await;
        }
    }
}
