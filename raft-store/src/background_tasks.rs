//! A node's background tasks: hellos to peers, leader probes, snapshots and certificate renewal; on the leader, also
//! membership changes and the expiry sweep.

use openraft::async_runtime::WatchReceiver;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use openraft::ChangeMembers;
use raft_store_core::cluster::DiskSpace;
use raft_store_core::{AttemptId, StoreRequest, TxDecision, View};
use raft_store_core::{TableDescriptor, sweep};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use crate::cluster::{Cluster, MAX_RETAINED_BYTES, NodeState, list_nodes, mark_active};
use crate::disk::LogStore;
use crate::node::CompactionPolicy;
use crate::origin::{FreshnessTracker, ReplicatedBackend};
use crate::types::PeerNode;

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "raft_store::duties";

/// Interval between hellos to the peers.
const HELLO_INTERVAL: Duration = Duration::from_secs(1);
/// Interval between hellos until the clocks of a majority of the voters are known. Until then, a leader provides no
/// time and no node can read.
const INITIAL_HELLO_INTERVAL: Duration = Duration::from_millis(100);
/// Interval between freshness probes.
const PROBE_INTERVAL: Duration = Duration::from_millis(100);
/// Interval between checks whether to stand for election.
const CAMPAIGN_INTERVAL: Duration = Duration::from_millis(100);
/// The leader lease, equal to the longest election timeout. No voter votes for another node before it expires.
const LEADER_LEASE: Duration = Duration::from_millis(800);
/// The delay between successive voters standing for election. By then the previous one has won, so they do not split
/// the vote.
const CAMPAIGN_STAGGER: Duration = Duration::from_millis(300);
/// The timeout of a freshness probe.
const PROBE_TIMEOUT: Duration = Duration::from_millis(450);
/// Interval between membership checks.
const MEMBERSHIP_INTERVAL: Duration = Duration::from_millis(200);
/// Interval between sweeps for expired records. Within a sweep, a full step is followed by the next after a pause.
const SWEEP_INTERVAL: Duration = Duration::from_secs(1);
/// The shortest and longest pause between sweep steps. Within these bounds the pause is as long as the step took, which
/// leaves about half of the time to other transactions, however many records expire at once.
const SWEEP_PAUSE: (Duration, Duration) = (Duration::from_millis(5), Duration::from_millis(100));
/// Interval between checks of the log size.
const COMPACTION_INTERVAL: Duration = Duration::from_millis(500);
/// Bytes of log after which a snapshot is built while the disk is nearly full.
const LOW_DISK_SNAPSHOT_BYTES: u64 = 8 * 1024 * 1024;
/// Interval between updates of the synced log position in the sentinel (docs/internals/store.md, rule 15).
const SENTINEL_INTERVAL: Duration = Duration::from_secs(1);
/// Interval between checks of free disk space.
const DISK_CHECK_INTERVAL: Duration = Duration::from_millis(250);
/// Interval between checks of the peer certificate.
const RENEWAL_INTERVAL: Duration = Duration::from_secs(1);
/// Interval between checks for key and CA rotations.
const TRUST_SYNC_INTERVAL: Duration = Duration::from_millis(250);
/// A learner at most this many entries behind the leader becomes a voter.
const MAX_PROMOTION_LAG: u64 = 100;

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
        tokio::spawn(async move { this.compact(new_ticker(COMPACTION_INTERVAL)).await });
    }

    async fn send_hellos(&self) {
        self.cluster.broadcast_hello().await;
        while !self.cluster.has_clock_quorum() && !self.stop.is_cancelled() {
            tokio::time::sleep(INITIAL_HELLO_INTERVAL).await;
            self.cluster.broadcast_hello().await;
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
        if self.freshness.age().is_none_or(|age| age >= PROBE_INTERVAL)
            && self.backend.probe(PROBE_TIMEOUT).await.is_err()
        {
            self.freshness.record_timeout();
        }
    }

    /// Stands for election as soon as the leader lease expires, if the leader's process is known to be gone. Otherwise
    /// the election would wait for another random timeout, and two candidates would occasionally split the vote. A
    /// voter that still hears from the leader rejects the request, as it does any pre-vote.
    async fn campaign(&self) {
        let Some(leader) = self.cluster.raft.server_metrics().borrow_watched().current_leader else { return };
        let is_quarantined = self.cluster.quarantine.is_active();
        if is_quarantined || leader == self.cluster.node || !self.freshness.is_leader_gone() {
            return;
        }
        let mut others = self.cluster.voters();
        others.retain(|voter| {
            *voter != leader && self.cluster.is_alive(*voter) && !self.cluster.quarantine.is_diverged(*voter)
        });
        let Some(voter_position) = others.iter().position(|voter| *voter == self.cluster.node) else { return };
        let campaign_delay = CAMPAIGN_STAGGER * u32::try_from(voter_position).unwrap_or(u32::MAX);
        if self.freshness.age().is_some_and(|age| age >= LEADER_LEASE + campaign_delay) {
            drop(self.cluster.raft.trigger().elect(true).await);
        }
    }

    fn is_leader(&self) -> bool {
        self.cluster.raft.as_leader().is_ok()
    }

    /// Brings Raft's membership in line with the node records, one step at a time. Transfers leadership when this node
    /// is not fit to lead.
    async fn reconcile_membership(&self) {
        if !self.is_leader() {
            return;
        }
        // A disk probe can take seconds and must not delay a leadership transfer. It is cancelled when this leader
        // becomes unfit, and it does not hold the lock, which a stopping leader needs.
        let checked = tokio::select! {
            biased;
            (reason, to) = self.wait_for_step_down_reason() => {
                tracing::error!(target: LOG_TARGET, reason, "transferring leadership");
                drop(self.cluster.transfer_as_leader(to).await);
                return;
            }
            step = self.next_checked_step() => step,
        };
        let Some(checked) = checked else { return };
        let Ok(change) = self.cluster.change_lock.try_lock() else { return };
        let step = self.next_step().filter(|step| self.is_leader() && *step == checked);
        if let Some(MembershipStep::TransferLeadership) = step {
            drop(change);
            drop(self.cluster.transfer_as_leader(0).await);
        } else if let Some(step) = step
            && let Err(error) = self.execute_step(step).await
        {
            tracing::warn!(target: LOG_TARGET, %error, "a membership step failed and will be retried");
        }
    }

    /// Waits until this node is the leader but should step down. Returns the result of
    /// [`Cluster::find_step_down_reason`].
    async fn wait_for_step_down_reason(&self) -> (&'static str, u64) {
        loop {
            if self.is_leader()
                && let Some(handover) = self.cluster.find_step_down_reason()
            {
                return handover;
            }
            tokio::time::sleep(MEMBERSHIP_INTERVAL).await;
        }
    }

    /// Returns the next step, unless another change is in progress or the step promotes a node that fails the disk
    /// probe.
    async fn next_checked_step(&self) -> Option<MembershipStep> {
        // While another change holds the lock, every round would repeat the probe in vain.
        drop(self.cluster.change_lock.try_lock().ok()?);
        match self.next_step()? {
            MembershipStep::Promote(id) => {
                self.cluster.probe_for_promotion(id).await.then_some(MembershipStep::Promote(id))
            }
            step => Some(step),
        }
    }

    /// Returns the next step that brings Raft's membership in line with the node records. Returns `None` until this
    /// leader has applied an entry of its own term, because it may not know earlier decisions yet, and while the
    /// current membership is uncommitted, because it may still be reverted.
    fn next_step(&self) -> Option<MembershipStep> {
        let metrics = self.cluster.raft.metrics().borrow_watched().clone();
        let has_applied_own_term = metrics.last_applied.is_some_and(|id| id.leader_id.term == metrics.current_term);
        let config = &metrics.membership_config;
        if !has_applied_own_term || config.log_id() > &metrics.last_applied {
            return None;
        }
        if config.membership().get_joint_config().len() > 1 {
            return Some(MembershipStep::LeaveJoint);
        }
        let kv = self.cluster.shared.view().ok()?;
        let view = View::open(&kv, &*self.cluster.sealer, self.cluster.shared.clock.now()).ok()?;
        let last = metrics.last_log_index.unwrap_or_default();
        let matched = metrics.replication.unwrap_or_default();
        for node in list_nodes(&view).ok()? {
            let recorded = config.membership().get_node(&node.id);
            let is_member = recorded.is_some();
            let is_voter = config.voter_ids().any(|id| id == node.id);
            match node.state {
                NodeState::Removed if node.id == self.cluster.node => return Some(MembershipStep::TransferLeadership),
                NodeState::Removed if is_member => return Some(MembershipStep::Remove(node.id)),
                NodeState::Removed => {}
                _ if recorded.is_some_and(|recorded| recorded.address != node.address) => {
                    return Some(MembershipStep::UpdateAddress(node.id, node.address));
                }
                _ if !is_member => return Some(MembershipStep::AddLearner(node.id, node.address)),
                NodeState::Joining if is_voter => return Some(MembershipStep::MarkActive(node.id)),
                // A leader that has completed a joint membership may have removed its own vote.
                NodeState::ReadReplica if node.id == self.cluster.node => {
                    return Some(MembershipStep::TransferLeadership);
                }
                NodeState::ReadReplica if is_voter => return Some(MembershipStep::Demote(node.id)),
                NodeState::Joining | NodeState::Active
                    if !is_voter && !self.cluster.is_promotion_postponed(node.id) =>
                {
                    let matched_index = matched.get(&node.id).and_then(Option::as_ref).map_or(0, |id| id.index);
                    if matched_index > 0 && matched_index + MAX_PROMOTION_LAG >= last && self.cluster.is_alive(node.id)
                    {
                        return Some(MembershipStep::Promote(node.id));
                    }
                }
                NodeState::Joining | NodeState::Active | NodeState::ReadReplica => {}
            }
        }
        None
    }

    async fn execute_step(&self, step: MembershipStep) -> Result<(), raft_store_core::cluster::ClusterError> {
        match step {
            MembershipStep::Remove(id) => self.cluster.remove_from_membership(id).await,
            MembershipStep::AddLearner(id, address) => {
                let node = PeerNode { address };
                let added = self.cluster.raft.add_learner(id, node, false).await;
                added.map(drop).map_err(|_| raft_store_core::cluster::ClusterError::Busy)
            }
            MembershipStep::UpdateAddress(id, address) => {
                let moved = BTreeMap::from([(id, PeerNode { address })]);
                self.cluster.change_membership(ChangeMembers::SetNodes(moved), false).await
            }
            MembershipStep::Promote(id) => {
                // A new voter that has just failed would raise the quorum without contributing to it.
                if !self.cluster.find_responding_members().await.contains(&id) {
                    return Ok(());
                }
                self.cluster.change_membership(ChangeMembers::AddVoterIds(BTreeSet::from([id])), false).await
            }
            MembershipStep::Demote(id) => {
                self.cluster.change_membership(ChangeMembers::RemoveVoters(BTreeSet::from([id])), true).await
            }
            MembershipStep::LeaveJoint => {
                self.cluster.change_membership(ChangeMembers::AddVoterIds(BTreeSet::new()), true).await
            }
            // The caller does this, because a transfer takes the lock that is held here.
            MembershipStep::TransferLeadership => Ok(()),
            MembershipStep::MarkActive(id) => {
                let request = StoreRequest::new("membership");
                let settled = self.cluster.store.transact(&request, |tx| {
                    let changed = mark_active(tx, id)?;
                    Ok(if changed { TxDecision::Commit(true) } else { TxDecision::NoWrite(false) })
                });
                if settled.await?.value {
                    tracing::info!(target: LOG_TARGET, node = id, "a node has joined as voter");
                }
                Ok(())
            }
        }
    }

    /// Removes expired records, as the leader, in bounded steps.
    async fn sweep(&self) {
        while self.is_leader() && !self.stop.is_cancelled() {
            let shared = &self.cluster.shared;
            let now = shared.clock.now();
            let attempt = AttemptId(self.cluster.env.random_id());
            let started = Instant::now();
            let step = {
                let Ok(kv) = shared.view() else { return };
                let level = shared.progress.lock().position.level.0;
                sweep::build_next_entry(&kv, &self.tables, level, now, attempt, now.plus_ms(5_000))
            };
            match step {
                Ok(Some(entry)) => {
                    let full = entry.mutations.len() >= raft_store_core::limits::SWEEP_STEP;
                    if !self.backend.sweep(&entry, attempt).await || !full {
                        return;
                    }
                    tokio::time::sleep(started.elapsed().clamp(SWEEP_PAUSE.0, SWEEP_PAUSE.1)).await;
                }
                Ok(None) => return,
                Err(error) => {
                    tracing::error!(target: LOG_TARGET, %error, "the sweep failed");
                    return;
                }
            }
        }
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

    /// Builds a snapshot when the log size or time threshold is reached, and purges log entries that followers no
    /// longer need (docs/internals/store.md, rule 17).
    async fn compact(&self, mut ticks: tokio::time::Interval) {
        let mut progress_samples: VecDeque<(Instant, u64, u64)> = VecDeque::new();
        let mut snapshot_bytes = 0;
        let mut snapshot_at = Instant::now();
        let mut snapshot_index = 0;
        let mut was_disk_low = false;
        loop {
            tokio::select! {
                () = self.stop.cancelled() => return,
                _ = ticks.tick() => {}
            }
            let bytes = self.log.appended_bytes();
            let applied = self.cluster.shared.applied_index().0;
            if progress_samples.back().is_none_or(|(_, index, _)| *index < applied) {
                progress_samples.push_back((Instant::now(), applied, bytes));
            }
            let grown = bytes.saturating_sub(snapshot_bytes);
            // On a nearly full disk the log is kept short. A follower that lacks purged entries is sent the snapshot.
            let is_disk_low = self.cluster.disk_monitor.usage().space != DiskSpace::Ample;
            let disk_became_low = !std::mem::replace(&mut was_disk_low, is_disk_low) && is_disk_low;
            let snapshot_threshold = if is_disk_low {
                LOW_DISK_SNAPSHOT_BYTES.min(self.compaction.snapshot_bytes)
            } else {
                self.compaction.snapshot_bytes
            };
            let is_snapshot_due = grown >= snapshot_threshold
                || (grown > 0 && disk_became_low)
                || (grown > 0 && snapshot_at.elapsed() >= self.compaction.snapshot_interval);
            if is_snapshot_due && applied > snapshot_index {
                snapshot_bytes = bytes;
                snapshot_at = Instant::now();
                snapshot_index = applied;
                drop(self.cluster.raft.trigger().snapshot().await);
            }
            let (snapshot, purgeable) = {
                let metrics = self.cluster.raft.metrics();
                let metrics = metrics.borrow_watched();
                let last = metrics.last_log_index.unwrap_or_default();
                let purgeable = self.cluster.catch_up.purgeable_index(metrics.replication.as_ref(), last);
                (metrics.snapshot.map_or(0, |id| id.index), purgeable)
            };
            let mut purge = 0;
            while let Some((sampled_at, index, at_bytes)) = progress_samples.front().copied() {
                let grown = bytes.saturating_sub(at_bytes);
                let is_past_retention = is_disk_low
                    || grown >= self.compaction.retention_bytes
                    || sampled_at.elapsed() >= self.compaction.retention_period;
                // On a nearly full disk, entries are not retained for backups: a full disk would break more than the
                // backups.
                let archived = is_disk_low
                    || self.cluster.backup_retention.lock().is_none_or(|keep| keep.allows_purge(index, grown));
                let is_needed_by_follower = !is_disk_low && index > purgeable && grown < MAX_RETAINED_BYTES;
                if !is_past_retention || !archived || is_needed_by_follower || index > snapshot {
                    break;
                }
                purge = index;
                progress_samples.pop_front();
            }
            if purge > 0 {
                drop(self.cluster.raft.trigger().purge_log(purge).await);
            }
        }
    }
}

/// One step in reconciling Raft's membership with the node records.
#[derive(PartialEq, Eq)]
enum MembershipStep {
    Remove(u64),
    AddLearner(u64, String),
    /// The member's address has changed.
    UpdateAddress(u64, String),
    Promote(u64),
    /// The voter becomes a permanent learner.
    Demote(u64),
    /// This leader is being demoted or removed, so another node must lead.
    TransferLeadership,
    /// Completes a joint membership whose leader was lost between its two entries. Only leaders up to release 0.3 write
    /// one.
    LeaveJoint,
    MarkActive(u64),
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::single_node::start_single_node;
    use crate::types::Membership;

    #[tokio::test(flavor = "multi_thread")]
    async fn joint_membership_left_by_an_earlier_leader_is_completed() {
        let (_folder, node) = start_single_node().await;
        let nodes: BTreeMap<u64, PeerNode> = node.cluster.members().into_iter().collect();
        let joint = Membership::new(vec![BTreeSet::from([1]); 2], nodes).unwrap();
        let written = node.raft.append_membership(joint, openraft::EntryPayload::Blank, []).await.unwrap();
        let wait = node.raft.wait(Some(Duration::from_secs(60)));
        let changed = wait.metrics(|metrics| *metrics.membership_config.log_id() > Some(written.log_id), "a change");
        assert_eq!(changed.await.unwrap().membership_config.membership().get_joint_config().len(), 1);
        node.shutdown().await;
    }
}
