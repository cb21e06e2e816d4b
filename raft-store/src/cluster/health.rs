//! Health reports, which members exchange so that each can evaluate the whole cluster.

use std::collections::BTreeMap;
use std::time::Duration;

use openraft::async_runtime::WatchReceiver;
use parking_lot::Mutex;
use raft_store_core::cluster::DiskSpace;
use raft_store_core::health::{ClusterHealth, MemberConfig, MemberReport, SILENCE_TIMEOUT, evaluate_cluster};

use super::Cluster;
use super::control::pending_voters;
use super::peer_status::disk_space;
use crate::proto;

/// Maximum number of reports accepted from one message. It exceeds the size of any cluster.
const MAX_REPORTS: usize = 64;
/// Maximum number of characters kept from a failure message.
const MAX_FAILURE_CHARS: usize = 500;

/// The latest report of each other member, with the time it was created, in this node's boot time.
pub(crate) struct HealthReports {
    latest: Mutex<BTreeMap<u64, (Duration, MemberReport)>>,
    /// When this node started, in boot time.
    started_at: Duration,
}

impl HealthReports {
    pub(crate) fn new(started_at: Duration) -> Self {
        Self { latest: Mutex::default(), started_at }
    }

    /// Stores a report unless a newer one is known.
    fn record(&self, now: Duration, node: u64, report: MemberReport) {
        let created_at = now.saturating_sub(report.age);
        let mut reports = self.latest.lock();
        if reports.get(&node).is_none_or(|(latest, _)| *latest <= created_at) {
            reports.insert(node, (created_at, report));
        }
    }

    fn latest(&self, now: Duration) -> BTreeMap<u64, MemberReport> {
        let reports = self.latest.lock();
        let with_current_age = |(created_at, report): &(Duration, MemberReport)| MemberReport {
            age: now.saturating_sub(*created_at),
            ..report.clone()
        };
        reports.iter().map(|(node, entry)| (*node, with_current_age(entry))).collect()
    }
}

fn to_message(node: u64, report: MemberReport) -> proto::MemberReport {
    let unanswered = report.missed_calls.into_iter();
    proto::MemberReport {
        node,
        age_ms: u64::try_from(report.age.as_millis()).unwrap_or(u64::MAX),
        has_quorum: report.has_quorum,
        leader: report.leader.unwrap_or_default(),
        disk: report.disk as u32,
        clock_offset_ms: report.clock_offset_ms,
        failure: report.failure.unwrap_or_default(),
        missed_calls: unanswered.map(|(node, calls)| proto::MissedCalls { node, calls }).collect(),
    }
}

fn from_message(report: proto::MemberReport) -> (u64, MemberReport) {
    let failure: String = report.failure.chars().take(MAX_FAILURE_CHARS).collect();
    let unanswered = report.missed_calls.into_iter().take(MAX_REPORTS);
    let decoded = MemberReport {
        age: Duration::from_millis(report.age_ms),
        has_quorum: report.has_quorum,
        leader: Some(report.leader).filter(|leader| *leader != 0),
        disk: disk_space(report.disk),
        clock_offset_ms: report.clock_offset_ms,
        failure: (!failure.is_empty()).then_some(failure),
        missed_calls: unanswered.map(|missed| (missed.node, missed.calls)).collect(),
    };
    (report.node, decoded)
}

impl Cluster {
    fn own_report(&self) -> MemberReport {
        let metrics = self.raft.metrics().borrow_watched().clone();
        let failure = self.quarantine.reason();
        let failure = failure.or_else(|| self.shared.database.fatal_errors.first().map(|failure| failure.to_string()));
        let failure = failure.or_else(|| self.sealer.is_sealed().then(|| "it lacks the cluster key".to_owned()));
        let is_stalled = || self.sync_thread.stalled_for() > super::SYNC_STALL_THRESHOLD;
        let others = self.members().into_iter().map(|(id, _)| (id, self.reachability.silent_seconds(id)));
        // A node that has just started does not count as cut off yet.
        let age =
            self.freshness.age().unwrap_or_else(|| self.env.boot_time().saturating_sub(self.health_reports.started_at));
        MemberReport {
            age: Duration::ZERO,
            has_quorum: age <= self.channels.timeouts.local().cut_off,
            leader: metrics.current_leader,
            disk: self.disk_monitor.usage().space,
            clock_offset_ms: self.clock_offsets.skew_ms(self.node, &self.voters()).unwrap_or_default(),
            failure: failure.or_else(|| is_stalled().then(|| "its disk does not respond".to_owned())),
            missed_calls: others.filter(|(_, missed)| *missed > 0).collect(),
        }
    }

    /// Returns the latest report of every member heard from recently, directly or through others.
    fn recent_reports(&self) -> BTreeMap<u64, MemberReport> {
        let mut recent = self.health_reports.latest(self.env.boot_time());
        recent.retain(|_, report| report.age < SILENCE_TIMEOUT);
        recent.insert(self.node, self.own_report());
        recent
    }

    /// Returns whether a member has reported recently, and without a failure.
    pub(super) fn has_reported_no_failure(&self, node: u64) -> bool {
        self.recent_reports().get(&node).is_some_and(|report| report.failure.is_none())
    }

    /// Returns whether another member has created a report at or after this boot time. It may have been forwarded.
    pub(super) fn has_reported_since(&self, node: u64, boot_time: Duration) -> bool {
        self.health_reports.latest.lock().get(&node).is_some_and(|(created_at, _)| *created_at >= boot_time)
    }

    /// Returns the reports to forward to other members.
    pub(super) fn outgoing_reports(&self) -> Vec<proto::MemberReport> {
        self.recent_reports().into_iter().map(|(node, report)| to_message(node, report)).collect()
    }

    /// Stores the reports received from the member `from`. An older version sends none, which shows only that it is up.
    pub(super) fn receive_reports(&self, from: u64, disk: DiskSpace, reports: Vec<proto::MemberReport>) {
        let now = self.env.boot_time();
        if reports.is_empty() {
            self.health_reports.record(now, from, MemberReport { has_quorum: true, disk, ..MemberReport::default() });
        }
        for (node, report) in
            reports.into_iter().take(MAX_REPORTS).map(from_message).filter(|(node, _)| *node != self.node)
        {
            self.health_reports.record(now, node, report);
        }
    }

    /// Evaluates the health of the whole cluster from this node's information. Never waits.
    pub(crate) fn cluster_health(&self) -> ClusterHealth {
        let metrics = self.raft.metrics().borrow_watched().clone();
        let config = &metrics.membership_config;
        let pending = pending_voters(&metrics);
        let members = config.nodes().map(|(&id, node)| MemberConfig {
            id,
            voter: config.voter_ids().any(|voter| voter == id),
            is_promotion_pending: pending.contains(&id),
            address: node.address.clone(),
        });
        evaluate_cluster(&members.collect::<Vec<_>>(), &self.recent_reports())
    }
}
