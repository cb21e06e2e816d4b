//! Evaluates the health of the whole cluster, in the same way on every node.
//!
//! Once a second, each member reports its own state and which members do not respond to its calls, and forwards the
//! reports that it has received. A failure that only two members can observe is therefore known to every reachable
//! member.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::cluster::DiskSpace;

/// A member counts as silent when no node has heard from it for this long.
pub const SILENCE_TIMEOUT: Duration = Duration::from_secs(3);
/// The number of consecutive unanswered calls, one per second, after which a finding is reported.
pub const MISSED_CALLS_THRESHOLD: u32 = 3;
/// Maximum offset of a clock from the voters' median, in ms. A node with a larger offset is not ready.
pub const MAX_CLOCK_OFFSET_MS: i64 = 5_000;

/// A member's report on itself.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MemberReport {
    /// The age of the report.
    pub age: Duration,
    /// Whether a quorum has responded to the member recently.
    pub has_quorum: bool,
    /// The leader, if the member knows it.
    pub leader: Option<u64>,
    /// The free-space state of the member's disk.
    pub disk: DiskSpace,
    /// The offset of the member's clock from the voters' median, in ms.
    pub clock_offset_ms: i64,
    /// The reason the member is running but not serving, if any.
    pub failure: Option<String>,
    /// The members that do not respond to this member's calls, each with the number of consecutive missed calls, one
    /// per second.
    pub missed_calls: BTreeMap<u64, u32>,
}

/// A member as listed in the Raft membership.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MemberConfig {
    /// The member's node ID.
    pub id: u64,
    /// Whether the member is a voter.
    pub voter: bool,
    /// Whether the member is a voter whose promotion is not committed yet.
    pub is_promotion_pending: bool,
    /// The address of the member's peer listener.
    pub address: String,
}

/// The overall condition of a cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum ClusterCondition {
    /// There are no findings.
    #[default]
    Healthy,
    /// The cluster is serving, but something needs an operator's attention.
    Degraded,
    /// Nothing can be written.
    NoQuorum,
}

impl ClusterCondition {
    /// Returns the name used in API responses.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Healthy => "healthy",
            Self::Degraded => "degraded",
            Self::NoQuorum => "no quorum",
        }
    }
}

/// A problem that needs an operator's attention.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HealthFinding {
    /// The machine-readable code.
    pub code: &'static str,
    /// The affected member; `None` for the whole cluster.
    pub node: Option<u64>,
    /// A description of the problem.
    pub message: String,
    /// How to fix the problem.
    pub remedy: String,
    /// How long the problem has lasted, in seconds, if known.
    pub seconds: Option<u64>,
}

/// The health of a cluster, with the findings behind it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterHealth {
    /// The overall condition.
    pub condition: ClusterCondition,
    /// A one-line summary.
    pub summary: String,
    /// The problems found, most severe first.
    pub findings: Vec<HealthFinding>,
    /// The members whose promotion is not committed yet. They count towards the required quorum, but not as voters of a
    /// healthy cluster.
    pub pending_promotions: Vec<u64>,
}

/// Evaluates a cluster's health from its members' reports. `reports` holds the latest report of each member that has
/// been heard from.
#[must_use]
pub fn evaluate_cluster(members: &[MemberConfig], reports: &BTreeMap<u64, MemberReport>) -> ClusterHealth {
    let recent_report = |id: u64| reports.get(&id).filter(|report| report.age < SILENCE_TIMEOUT);
    let voters: Vec<&MemberConfig> = members.iter().filter(|member| member.voter).collect();
    let reachable = voters.iter().filter(|voter| recent_report(voter.id).is_some()).count();
    let has_quorum = voters.iter().any(|voter| recent_report(voter.id).is_some_and(|report| report.has_quorum));
    let mut findings: Vec<HealthFinding> = Vec::new();
    for member in members {
        match recent_report(member.id) {
            None => findings.push(silent_member_finding(member.id, reports)),
            Some(report) => {
                findings.extend(self_reported_findings(member.id, report));
                findings.extend(one_way_link_findings(member.id, report, members, &recent_report));
            }
        }
    }
    let pending = voters.iter().filter(|voter| voter.is_promotion_pending).map(|voter| voter.id);
    let health = ClusterHealth { pending_promotions: pending.collect(), ..ClusterHealth::default() };
    if reachable <= voters.len() / 2 || !has_quorum {
        let voter_count = voters.len();
        let needed = voters.len() / 2 + 1;
        let reason = if reachable < needed {
            format!("{reachable} of {voter_count} voters can be reached from here")
        } else {
            "there is no leader".to_owned()
        };
        findings.insert(0, no_quorum_finding(reachable, needed));
        let summary = format!("NO QUORUM: {reason}; nothing can be written");
        return ClusterHealth { findings, ..health }.with_summary(ClusterCondition::NoQuorum, summary);
    }
    if findings.is_empty() {
        // An older report may predate the last election.
        let newest = reports.values().filter(|report| report.leader.is_some()).min_by_key(|report| report.age);
        let leader = newest.and_then(|report| report.leader);
        let leader_suffix = leader.map_or_default(|leader| format!(", node {leader} is the leader"));
        let committed = voters.len() - health.pending_promotions.len();
        let voters = if committed == 1 { "1 voter".to_owned() } else { format!("{committed} voters") };
        return health.with_summary(ClusterCondition::Healthy, format!("healthy: {voters}{leader_suffix}"));
    }
    health.with_findings(findings)
}

impl ClusterHealth {
    /// Adds further findings and updates the condition and summary.
    #[must_use]
    pub fn with_findings(mut self, findings: Vec<HealthFinding>) -> Self {
        self.findings.extend(findings);
        if self.condition != ClusterCondition::NoQuorum
            && let Some(first) = self.findings.first()
        {
            let more_suffix = match self.findings.len() - 1 {
                0 => String::new(),
                more => format!(" (and {more} more)"),
            };
            let summary = format!("degraded: {}{more_suffix}", first.message);
            return self.with_summary(ClusterCondition::Degraded, summary);
        }
        self
    }

    /// Sets the condition and its summary, to which the pending promotions are appended.
    fn with_summary(self, condition: ClusterCondition, mut summary: String) -> Self {
        let effect = if condition == ClusterCondition::Healthy { "" } else { " and already counts towards the quorum" };
        summary.extend(self.pending_promotions.iter().map(|node| format!("; node {node} is being promoted{effect}")));
        Self { condition, summary, ..self }
    }
}

fn no_quorum_finding(reachable: usize, needed: usize) -> HealthFinding {
    let remedy = if reachable < needed {
        "start the silent nodes, or fix the network between them; if they are permanently lost, see \"A lost \
         quorum\" in docs/operate/runbook.md"
    } else {
        "wait a few seconds for an election; if no leader is elected, check the network between the nodes"
    };
    let message = format!("a quorum needs {needed} voters that can reach each other; writes and sign-ins are rejected");
    HealthFinding { code: "no-quorum", node: None, message, remedy: remedy.to_owned(), seconds: None }
}

fn silent_member_finding(id: u64, reports: &BTreeMap<u64, MemberReport>) -> HealthFinding {
    let seconds = reports.values().filter_map(|report| report.missed_calls.get(&id)).max().copied().map(u64::from);
    let message = match seconds {
        Some(seconds) => format!("node {id} has been silent for {seconds} s"),
        None => format!("node {id} is silent"),
    };
    let remedy = format!(
        "start it, or check its network; if it is permanently lost, replace it with a new node: woadctl \
         cluster replace {id}"
    );
    HealthFinding { code: "silent", node: Some(id), message, remedy, seconds }
}

/// Returns the problems that a member reports about itself.
fn self_reported_findings(id: u64, report: &MemberReport) -> Vec<HealthFinding> {
    let finding = |code, message: String, remedy: &str| {
        let node = Some(id);
        let remedy = remedy.to_owned();
        HealthFinding { code, node, message, remedy, seconds: None }
    };
    let mut out = Vec::new();
    if let Some(failure) = &report.failure {
        out.push(finding(
            "fault",
            format!("node {id} is not serving: {failure}"),
            "see \"A damaged node\" in docs/operate/runbook.md",
        ));
    } else if !report.has_quorum {
        out.push(finding(
            "cut-off",
            format!("node {id} is cut off: it cannot reach a quorum"),
            "check the network between it and the other nodes, in both directions",
        ));
    }
    match report.disk {
        DiskSpace::Ample => {}
        DiskSpace::Low => out.push(finding(
            "disk-low",
            format!(
                "the disk of node {id} is nearly full: if this affects the leader or a majority of nodes, new \
                records are rejected"
            ),
            "free up space on that disk, or enlarge it",
        )),
        DiskSpace::Exhausted => out.push(finding(
            "disk-full",
            format!("the disk of node {id} is full: the node receives no requests and cannot be the leader"),
            "free up space on that disk, or enlarge it",
        )),
    }
    if report.clock_offset_ms.unsigned_abs() > MAX_CLOCK_OFFSET_MS.unsigned_abs() {
        let seconds = report.clock_offset_ms.unsigned_abs() / 1000;
        let direction = if report.clock_offset_ms > 0 { "ahead of" } else { "behind" };
        let message = format!("the clock of node {id} is {seconds} s {direction} the other nodes");
        out.push(finding("clock", message, "correct the clock, and check NTP on that node"));
    }
    out
}

/// Returns a finding for each member that is up but does not respond to this one.
fn one_way_link_findings<'a>(
    id: u64,
    report: &MemberReport,
    members: &[MemberConfig],
    recent_report: &impl Fn(u64) -> Option<&'a MemberReport>,
) -> Vec<HealthFinding> {
    let findings = members.iter().filter_map(|member| {
        let missed = *report.missed_calls.get(&member.id)?;
        recent_report(member.id).filter(|_| missed >= MISSED_CALLS_THRESHOLD)?;
        Some(HealthFinding {
            code: "unanswered",
            node: Some(member.id),
            message: format!(
                "node {id} has had no response from node {} for {missed} s, although both are up",
                member.id
            ),
            remedy: format!("open {} for node {id}, or correct peer.advertise of node {}", member.address, member.id),
            seconds: Some(missed.into()),
        })
    });
    findings.collect()
}

#[cfg(test)]
#[path = "health_test.rs"]
mod tests;
