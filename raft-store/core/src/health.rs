//! How the whole cluster is, judged alike at every node.
//!
//! Once a second each member tells the others how it is and who leaves its calls unanswered, and passes on what it has
//! heard from them. So a fault that only two members can see is known to all that are reached.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::cluster::DiskSpace;

/// A member that nobody has heard for longer counts as silent.
pub const SILENT_AFTER: Duration = Duration::from_secs(3);
/// Calls in a row, one a second, that a member leaves unanswered before that is a finding.
pub const MISSED_CALLS: u32 = 3;
/// How far a clock may be off the voters' median, in ms. A node further off is not ready.
pub const CLOCK_OFF_MS: i64 = 5_000;

/// A member's report on itself.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MemberReport {
    /// How old the report is.
    pub age: Duration,
    /// Whether a quorum has answered it lately.
    pub has_quorum: bool,
    /// Who leads, if it knows.
    pub leader: Option<u64>,
    /// How much room its disk has.
    pub disk: DiskSpace,
    /// Its clock against the voters' median, in ms.
    pub clock_offset_ms: i64,
    /// Why it does not serve although it runs, if so.
    pub fault: Option<String>,
    /// The members that do not answer its calls, with the number of calls in a row, one a second.
    pub unanswered: BTreeMap<u64, u32>,
}

/// A member as the membership has it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Membership {
    /// Its id.
    pub id: u64,
    /// Whether it votes.
    pub voter: bool,
    /// Whether it is a voter whose promotion is not committed yet.
    pub is_promotion_pending: bool,
    /// Where its peer listener is.
    pub address: String,
}

/// How a cluster is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Condition {
    /// Everything is as it should be.
    #[default]
    Healthy,
    /// It serves, but something needs an operator.
    Degraded,
    /// Nothing can be written.
    NoQuorum,
}

impl Condition {
    /// Its name in answers.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Healthy => "healthy",
            Self::Degraded => "degraded",
            Self::NoQuorum => "no quorum",
        }
    }
}

/// Something that needs an operator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// Its name for programs.
    pub code: &'static str,
    /// The member that it is about; `None`: the cluster.
    pub node: Option<u64>,
    /// What is wrong.
    pub what: String,
    /// What to do about it.
    pub remedy: String,
    /// For how long it has been so, in seconds, if that is known.
    pub seconds: Option<u64>,
}

/// The verdict on a cluster, with its reasons.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterHealth {
    /// How it is.
    pub condition: Condition,
    /// The verdict in a line.
    pub summary: String,
    /// What is wrong, worst first.
    pub findings: Vec<Finding>,
    /// The members whose promotion is not committed yet. They count towards the quorum that is needed, but not among the
    /// voters of a healthy cluster.
    pub pending_promotions: Vec<u64>,
}

/// Judges a cluster by what its members say. `reports` holds the newest report of each member that was heard.
#[must_use]
pub fn judge(members: &[Membership], reports: &BTreeMap<u64, MemberReport>) -> ClusterHealth {
    let heard = |id: u64| reports.get(&id).filter(|report| report.age < SILENT_AFTER);
    let voters: Vec<&Membership> = members.iter().filter(|member| member.voter).collect();
    let reached = voters.iter().filter(|voter| heard(voter.id).is_some()).count();
    let served = voters.iter().any(|voter| heard(voter.id).is_some_and(|report| report.has_quorum));
    let mut findings: Vec<Finding> = Vec::new();
    for member in members {
        match heard(member.id) {
            None => findings.push(silent(member.id, reports)),
            Some(report) => {
                findings.extend(unwell(member.id, report));
                findings.extend(one_way(member.id, report, members, &heard));
            }
        }
    }
    let pending = voters.iter().filter(|voter| voter.is_promotion_pending).map(|voter| voter.id);
    let health = ClusterHealth { pending_promotions: pending.collect(), ..ClusterHealth::default() };
    if reached <= voters.len() / 2 || !served {
        let (all, needed) = (voters.len(), voters.len() / 2 + 1);
        let why = if reached < needed {
            format!("{reached} of {all} voters can be reached from here")
        } else {
            "no node leads".to_owned()
        };
        findings.insert(0, no_quorum(reached, needed));
        let summary = format!("NO QUORUM: {why}; nothing can be written");
        return ClusterHealth { findings, ..health }.with_summary(Condition::NoQuorum, summary);
    }
    if findings.is_empty() {
        // An older report may be from before the last election.
        let newest = reports.values().filter(|report| report.leader.is_some()).min_by_key(|report| report.age);
        let leader = newest.and_then(|report| report.leader);
        let leads = leader.map(|leader| format!(", node {leader} leads")).unwrap_or_default();
        let committed = voters.len() - health.pending_promotions.len();
        let voters = if committed == 1 { "1 voter".to_owned() } else { format!("{committed} voters") };
        return health.with_summary(Condition::Healthy, format!("healthy: {voters}{leads}"));
    }
    health.with(findings)
}

impl ClusterHealth {
    /// The same cluster with more that needs an operator.
    #[must_use]
    pub fn with(mut self, findings: Vec<Finding>) -> Self {
        self.findings.extend(findings);
        if self.condition != Condition::NoQuorum
            && let Some(first) = self.findings.first()
        {
            let more = match self.findings.len() - 1 {
                0 => String::new(),
                more => format!(" (and {more} more)"),
            };
            let summary = format!("degraded: {}{more}", first.what);
            return self.with_summary(Condition::Degraded, summary);
        }
        self
    }

    /// Sets the condition and its summary, to which the pending promotions are appended.
    fn with_summary(self, condition: Condition, mut summary: String) -> Self {
        let effect = if condition == Condition::Healthy { "" } else { " and already counts towards the quorum" };
        summary.extend(self.pending_promotions.iter().map(|node| format!("; node {node} is being promoted{effect}")));
        Self { condition, summary, ..self }
    }
}

fn no_quorum(reached: usize, needed: usize) -> Finding {
    let remedy = if reached < needed {
        "start the silent nodes, or mend the network between them; if they are lost for good, see \"A lost quorum\" in \
         docs/runbook.md"
    } else {
        "wait some seconds for an election; if none ends, look for network faults between the nodes"
    };
    let what = format!("a quorum needs {needed} voters that reach each other; writes and sign-ins are refused");
    Finding { code: "no-quorum", node: None, what, remedy: remedy.to_owned(), seconds: None }
}

fn silent(id: u64, reports: &BTreeMap<u64, MemberReport>) -> Finding {
    let seconds = reports.values().filter_map(|report| report.unanswered.get(&id)).max().copied().map(u64::from);
    let what = match seconds {
        Some(seconds) => format!("node {id} has been silent for {seconds} s"),
        None => format!("node {id} is silent"),
    };
    let remedy = format!(
        "start it, or look at its network; if it is lost for good, put a new node in its place: woadctl cluster replace {id}"
    );
    Finding { code: "silent", node: Some(id), what, remedy, seconds }
}

/// The faults that a member reports of itself.
fn unwell(id: u64, report: &MemberReport) -> Vec<Finding> {
    let finding = |code, what: String, remedy: &str| {
        let (node, remedy) = (Some(id), remedy.to_owned());
        Finding { code, node, what, remedy, seconds: None }
    };
    let mut out = Vec::new();
    if let Some(fault) = &report.fault {
        out.push(finding(
            "fault",
            format!("node {id} does not serve: {fault}"),
            "see \"A damaged node\" in docs/runbook.md",
        ));
    } else if !report.has_quorum {
        out.push(finding(
            "cut-off",
            format!("node {id} is cut off: no quorum answers it"),
            "look at the network between it and the others, in both directions",
        ));
    }
    match report.disk {
        DiskSpace::Ample => {}
        DiskSpace::Low => out.push(finding(
            "disk-low",
            format!("the disk of node {id} is nearly full: on the leader, or on most nodes, new records are refused"),
            "free some space there, or give it a larger disk",
        )),
        DiskSpace::Exhausted => out.push(finding(
            "disk-full",
            format!("the disk of node {id} is full: it gets no requests and can't lead"),
            "free some space there, or give it a larger disk",
        )),
    }
    if report.clock_offset_ms.unsigned_abs() > CLOCK_OFF_MS.unsigned_abs() {
        let seconds = report.clock_offset_ms.unsigned_abs() / 1000;
        let side = if report.clock_offset_ms > 0 { "ahead of" } else { "behind" };
        let what = format!("the clock of node {id} is {seconds} s {side} the others'");
        out.push(finding("clock", what, "set it right, and see to NTP there"));
    }
    out
}

/// Members that are up and yet don't answer this one.
fn one_way<'a>(
    id: u64,
    report: &MemberReport,
    members: &[Membership],
    heard: &impl Fn(u64) -> Option<&'a MemberReport>,
) -> Vec<Finding> {
    let deaf = members.iter().filter_map(|member| {
        let missed = *report.unanswered.get(&member.id)?;
        heard(member.id).filter(|_| missed >= MISSED_CALLS)?;
        Some(Finding {
            code: "unanswered",
            node: Some(member.id),
            what: format!("node {id} gets no answer from node {} for {missed} s, though both are up", member.id),
            remedy: format!("open {} for node {id}, or correct peer.advertise of node {}", member.address, member.id),
            seconds: Some(missed.into()),
        })
    });
    deaf.collect()
}

#[cfg(test)]
#[path = "health_test.rs"]
mod tests;
