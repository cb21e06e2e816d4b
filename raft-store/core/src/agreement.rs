//! Compares the state hashes that replicas report in an agreement round (docs/internals/store.md, rule 23).

use crate::ids::{NodeId, Timestamp};

/// Interval between rounds, in ms of cluster time. This is the longest that corruption goes undetected.
pub const ROUND_INTERVAL_MS: u64 = 3_600_000;
/// How long a round waits for missing hashes, in ms of cluster time.
pub const ROUND_TIMEOUT_MS: u64 = 1_800_000;
/// A new request joins a round that started less than this long ago, in ms of cluster time.
pub const ROUND_JOIN_WINDOW_MS: u64 = 30_000;

/// The result of hashing a node's state at a round's log index.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StateHash {
    /// The SHA-256 digest of the whole state.
    Digest([u8; 32]),
    /// The state could not be read. Holds the storage error message.
    Unreadable(String),
}

/// A node that takes part in a round.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RoundParticipant {
    /// The node's ID.
    pub node: NodeId,
    /// Whether the node was a voter when the round started. Only voters count towards the majority.
    pub voter: bool,
    /// The node's hash, if it has reported one.
    pub hash: Option<StateHash>,
    /// How long hashing took, in ms; 0 until the node has reported.
    pub took_ms: u64,
}

/// The outcome of a round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AgreementOutcome {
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

impl AgreementOutcome {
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
pub enum ReplicaVerdict {
    /// The node has not reported a hash.
    NotReported,
    /// The node has the majority's digest.
    Agrees,
    /// The node's digest differs from that of a majority of voters: its state is wrong.
    Differs,
    /// The node could not read its state.
    Damaged,
    /// There was no majority to compare the digest with.
    Undetermined,
}

impl ReplicaVerdict {
    /// Returns the display name.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::NotReported => "silent",
            Self::Agrees => "agrees",
            Self::Differs => "differs",
            Self::Damaged => "damaged",
            Self::Undetermined => "unjudged",
        }
    }
}

/// Returns the digest reported by more than half of all voters. Voters that have not reported count towards the total.
#[must_use]
pub fn majority_digest(participants: &[RoundParticipant]) -> Option<[u8; 32]> {
    let voters = participants.iter().filter(|node| node.voter).count();
    let values = voter_digests(participants);
    values.iter().find(|value| 2 * values.iter().filter(|other| other == value).count() > voters).copied()
}

fn voter_digests(participants: &[RoundParticipant]) -> Vec<[u8; 32]> {
    let voters = participants.iter().filter(|node| node.voter);
    voters
        .filter_map(|node| match &node.hash {
            Some(StateHash::Digest(value)) => Some(*value),
            _ => None,
        })
        .collect()
}

/// Whether a round still waits for hashes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RoundPhase {
    /// Missing hashes may still arrive.
    Open,
    /// Missing hashes are no longer awaited.
    Over,
}

/// Computes the outcome of a round.
#[must_use]
pub fn evaluate_round(participants: &[RoundParticipant], phase: RoundPhase) -> AgreementOutcome {
    let is_over = phase == RoundPhase::Over;
    let verdicts = || participants.iter().map(|node| evaluate_replica(node, participants));
    if majority_digest(participants).is_some() {
        return if verdicts().any(|verdict| matches!(verdict, ReplicaVerdict::Differs | ReplicaVerdict::Damaged)) {
            AgreementOutcome::Minority
        } else if is_over || verdicts().all(|verdict| verdict != ReplicaVerdict::NotReported) {
            AgreementOutcome::Agreed
        } else {
            AgreementOutcome::Pending
        };
    }
    let values = voter_digests(participants);
    let unreported = participants.iter().filter(|node| node.voter && node.hash.is_none()).count();
    let voters = participants.iter().filter(|node| node.voter).count();
    let best = values.iter().map(|value| values.iter().filter(|other| *other == value).count()).max().unwrap_or(0);
    let differ = values.iter().any(|value| Some(value) != values.first());
    let reachable = 2 * (best + unreported) > voters && !is_over;
    let unreadable = verdicts().any(|verdict| verdict == ReplicaVerdict::Damaged);
    if !reachable && (differ || (unreadable && unreported == 0)) {
        AgreementOutcome::NoMajority
    } else {
        AgreementOutcome::Pending
    }
}

/// Compares one node's hash with those of all participants in its round.
#[must_use]
pub fn evaluate_replica(node: &RoundParticipant, participants: &[RoundParticipant]) -> ReplicaVerdict {
    match (&node.hash, majority_digest(participants)) {
        (None, _) => ReplicaVerdict::NotReported,
        (Some(StateHash::Unreadable(_)), _) => ReplicaVerdict::Damaged,
        (Some(StateHash::Digest(_)), None) => ReplicaVerdict::Undetermined,
        (Some(StateHash::Digest(value)), Some(majority)) if *value == majority => ReplicaVerdict::Agrees,
        (Some(StateHash::Digest(_)), Some(_)) => ReplicaVerdict::Differs,
    }
}

/// An agreement round as recorded in the replicated state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AgreementRound {
    /// The log index at which all participants hash their state.
    pub index: u64,
    /// When the round started, in cluster time.
    pub started_at: Timestamp,
    /// The reason the round was started.
    pub reason: String,
    /// All nodes that were asked for a hash.
    pub participants: Vec<RoundParticipant>,
    /// The outcome so far.
    pub outcome: AgreementOutcome,
}

/// The latest agreement rounds, as known to this node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AgreementStatus {
    /// The latest round.
    pub round: Option<AgreementRound>,
    /// The log index and cluster time of the latest round that ended in agreement; zero if there is none.
    pub last_verified: (u64, Timestamp),
    /// The reason this node is quarantined, if it is.
    pub quarantine_reason: Option<String>,
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: Option<StateHash> = Some(StateHash::Digest([1; 32]));
    const B: Option<StateHash> = Some(StateHash::Digest([2; 32]));
    const C: Option<StateHash> = Some(StateHash::Digest([3; 32]));

    fn unreadable_hash() -> Option<StateHash> {
        StateHash::Unreadable("checksum".to_owned()).into()
    }

    fn voters_with_hashes(voters: &[Option<StateHash>]) -> Vec<RoundParticipant> {
        let to_participant = |(index, hash): (usize, &Option<StateHash>)| RoundParticipant {
            node: NodeId(index as u64 + 1),
            voter: true,
            hash: hash.clone(),
            took_ms: 0,
        };
        voters.iter().enumerate().map(to_participant).collect()
    }

    #[test]
    fn majority_of_all_voters_decides_including_those_that_have_not_reported() {
        use AgreementOutcome::{Agreed, Minority, NoMajority, Pending};
        let cases: [(&[Option<StateHash>], AgreementOutcome, AgreementOutcome); 14] = [
            (&[None, None, None], Pending, Pending),
            (&[A, None, None], Pending, Pending),
            (&[A, A, None], Pending, Agreed),
            (&[A, A, A], Agreed, Agreed),
            (&[A, A, B], Minority, Minority),
            (&[A, B, None], Pending, NoMajority),
            (&[A, B, C], NoMajority, NoMajority),
            (&[A, B], NoMajority, NoMajority),
            (&[A], Agreed, Agreed),
            (&[A, A, unreadable_hash()], Minority, Minority),
            (&[A, unreadable_hash(), unreadable_hash()], NoMajority, NoMajority),
            (&[A, A, B, B, None], Pending, NoMajority),
            (&[A, A, B, B, C], NoMajority, NoMajority),
            (&[unreadable_hash()], NoMajority, NoMajority),
        ];
        for (findings, before, after) in cases {
            assert_eq!(evaluate_round(&voters_with_hashes(findings), RoundPhase::Open), before, "{findings:?}");
            assert_eq!(evaluate_round(&voters_with_hashes(findings), RoundPhase::Over), after, "{findings:?}, over");
        }
    }

    #[test]
    fn learner_is_compared_but_does_not_count_towards_the_majority() {
        let mut participants = voters_with_hashes(&[A, B, B]);
        participants[2].voter = false;
        assert_eq!(evaluate_round(&participants, RoundPhase::Open), AgreementOutcome::NoMajority);
        let mut participants = voters_with_hashes(&[A, A, B]);
        participants[2].voter = false;
        assert_eq!(evaluate_round(&participants, RoundPhase::Open), AgreementOutcome::Minority);
        assert_eq!(evaluate_replica(&participants[2], &participants), ReplicaVerdict::Differs);
        assert_eq!(evaluate_replica(&participants[0], &participants), ReplicaVerdict::Agrees);
    }

    #[test]
    fn no_replica_is_marked_as_different_without_a_majority() {
        let participants = voters_with_hashes(&[A, B, C]);
        assert!(participants.iter().all(|node| evaluate_replica(node, &participants) == ReplicaVerdict::Undetermined));
    }
}
