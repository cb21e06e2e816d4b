//! Compares the state hashes that replicas report in an agreement round (store.md 23).

use crate::ids::{NodeId, Timestamp};

/// Interval between rounds, in ms of cluster time. This is the longest that corruption goes undetected.
pub const EVERY_MS: u64 = 3_600_000;
/// How long a round waits for missing hashes, in ms of cluster time.
pub const LASTS_MS: u64 = 1_800_000;
/// A new request joins a round that started less than this long ago, in ms of cluster time.
pub const JOINED_MS: u64 = 30_000;

/// The result of hashing a node's state at a round's log index.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Finding {
    /// The SHA-256 digest of the whole state.
    Digest([u8; 32]),
    /// The state could not be read. Holds the storage error message.
    Unreadable(String),
}

/// A node that takes part in a round.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Asked {
    /// The node's ID.
    pub node: NodeId,
    /// Whether the node was a voter when the round started. Only voters count towards the majority.
    pub voter: bool,
    /// The node's hash, if it has reported one.
    pub finding: Option<Finding>,
    /// How long hashing took, in ms; 0 until the node has reported.
    pub took_ms: u64,
}

/// The outcome of a round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Agreement {
    /// Some hashes are missing, and those received do not contradict each other.
    Pending,
    /// A majority of voters has the same digest and no node has a different one. Nodes that have not reported were not
    /// compared.
    Agreed,
    /// A majority of voters has the same digest, but some nodes have a different one or could not read their state.
    Minority,
    /// The digests differ and none can reach a majority, so the correct state is unknown.
    NoMajority,
}

impl Agreement {
    /// Returns the display name.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Pending => "pending",
            Self::Agreed => "agreed",
            Self::Minority => "minority",
            Self::NoMajority => "no majority",
        }
    }
}

/// How one replica's hash compares with the majority.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// The node has not reported a hash.
    Silent,
    /// The node has the majority's digest.
    Agrees,
    /// The node's digest differs from that of a majority of voters: its state is wrong.
    Differs,
    /// The node could not read its state.
    Damaged,
    /// There was no majority to compare the digest with.
    Unjudged,
}

impl Standing {
    /// Returns the display name.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Silent => "silent",
            Self::Agrees => "agrees",
            Self::Differs => "differs",
            Self::Damaged => "damaged",
            Self::Unjudged => "unjudged",
        }
    }
}

/// Returns the digest reported by more than half of all voters. Voters that have not reported count towards the total.
#[must_use]
pub fn majority(asked: &[Asked]) -> Option<[u8; 32]> {
    let voters = asked.iter().filter(|node| node.voter).count();
    let values = voters_values(asked);
    values.iter().find(|value| 2 * values.iter().filter(|other| other == value).count() > voters).copied()
}

fn voters_values(asked: &[Asked]) -> Vec<[u8; 32]> {
    let voters = asked.iter().filter(|node| node.voter);
    voters
        .filter_map(|node| match &node.finding {
            Some(Finding::Digest(value)) => Some(*value),
            _ => None,
        })
        .collect()
}

/// Computes the outcome of a round. `over` means that missing hashes are no longer awaited.
#[must_use]
pub fn judge(asked: &[Asked], over: bool) -> Agreement {
    let standings = || asked.iter().map(|node| standing(node, asked));
    if majority(asked).is_some() {
        return if standings().any(|standing| matches!(standing, Standing::Differs | Standing::Damaged)) {
            Agreement::Minority
        } else if over || standings().all(|standing| standing != Standing::Silent) {
            Agreement::Agreed
        } else {
            Agreement::Pending
        };
    }
    let values = voters_values(asked);
    let silent = asked.iter().filter(|node| node.voter && node.finding.is_none()).count();
    let voters = asked.iter().filter(|node| node.voter).count();
    let best = values.iter().map(|value| values.iter().filter(|other| *other == value).count()).max().unwrap_or(0);
    let differ = values.iter().any(|value| Some(value) != values.first());
    let reachable = 2 * (best + silent) > voters && !over;
    let unreadable = standings().any(|standing| standing == Standing::Damaged);
    if !reachable && (differ || (unreadable && silent == 0)) { Agreement::NoMajority } else { Agreement::Pending }
}

/// Compares one node's hash with those of all participants in its round.
#[must_use]
pub fn standing(node: &Asked, asked: &[Asked]) -> Standing {
    match (&node.finding, majority(asked)) {
        (None, _) => Standing::Silent,
        (Some(Finding::Unreadable(_)), _) => Standing::Damaged,
        (Some(Finding::Digest(_)), None) => Standing::Unjudged,
        (Some(Finding::Digest(value)), Some(majority)) if *value == majority => Standing::Agrees,
        (Some(Finding::Digest(_)), Some(_)) => Standing::Differs,
    }
}

/// An agreement round as recorded in the replicated state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Round {
    /// The log index at which all participants hash their state.
    pub index: u64,
    /// When the round started, in cluster time.
    pub began: Timestamp,
    /// The reason the round was started.
    pub reason: String,
    /// All nodes that were asked for a hash.
    pub asked: Vec<Asked>,
    /// The outcome so far.
    pub agreement: Agreement,
}

/// The latest agreement rounds, as known to this node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AgreementStatus {
    /// The latest round.
    pub round: Option<Round>,
    /// The log index and cluster time of the latest round that ended in agreement; zero if there is none.
    pub verified: (u64, Timestamp),
    /// The reason this node is quarantined, if it is.
    pub left: Option<String>,
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: Option<Finding> = Some(Finding::Digest([1; 32]));
    const B: Option<Finding> = Some(Finding::Digest([2; 32]));
    const C: Option<Finding> = Some(Finding::Digest([3; 32]));

    fn bad() -> Option<Finding> {
        Finding::Unreadable("checksum".to_owned()).into()
    }

    fn of(voters: &[Option<Finding>]) -> Vec<Asked> {
        let asked = |(at, finding): (usize, &Option<Finding>)| Asked {
            node: NodeId(at as u64 + 1),
            voter: true,
            finding: finding.clone(),
            took_ms: 0,
        };
        voters.iter().enumerate().map(asked).collect()
    }

    #[test]
    fn a_majority_of_voters_decides_and_silence_counts_against_it() {
        use Agreement::{Agreed, Minority, NoMajority, Pending};
        let cases: [(&[Option<Finding>], Agreement, Agreement); 14] = [
            (&[None, None, None], Pending, Pending),
            (&[A, None, None], Pending, Pending),
            (&[A, A, None], Pending, Agreed),
            (&[A, A, A], Agreed, Agreed),
            (&[A, A, B], Minority, Minority),
            (&[A, B, None], Pending, NoMajority),
            (&[A, B, C], NoMajority, NoMajority),
            (&[A, B], NoMajority, NoMajority),
            (&[A], Agreed, Agreed),
            (&[A, A, bad()], Minority, Minority),
            (&[A, bad(), bad()], NoMajority, NoMajority),
            (&[A, A, B, B, None], Pending, NoMajority),
            (&[A, A, B, B, C], NoMajority, NoMajority),
            (&[bad()], NoMajority, NoMajority),
        ];
        for (findings, before, after) in cases {
            assert_eq!(judge(&of(findings), false), before, "{findings:?}");
            assert_eq!(judge(&of(findings), true), after, "{findings:?}, over");
        }
    }

    #[test]
    fn a_learner_is_compared_and_makes_no_majority() {
        let mut asked = of(&[A, B, B]);
        asked[2].voter = false;
        assert_eq!(judge(&asked, false), Agreement::NoMajority);
        let mut asked = of(&[A, A, B]);
        asked[2].voter = false;
        assert_eq!(judge(&asked, false), Agreement::Minority);
        assert_eq!(standing(&asked[2], &asked), Standing::Differs);
        assert_eq!(standing(&asked[0], &asked), Standing::Agrees);
    }

    #[test]
    fn without_a_majority_nobody_differs() {
        let asked = of(&[A, B, C]);
        assert!(asked.iter().all(|node| standing(node, &asked) == Standing::Unjudged));
    }
}
