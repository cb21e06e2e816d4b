//! The replicated records of agreement: one for the latest round, and one for each node's latest hash report.

use prost::Message;
use raft_store_core::agreement::{
    AgreementOutcome, AgreementRound, AgreementStatus, ROUND_JOIN_WINDOW_MS, ROUND_TIMEOUT_MS, RoundParticipant,
    RoundPhase, StateHash, evaluate_round,
};
use raft_store_core::apply::{AppliedEntry, ApplyVerdict};
use raft_store_core::{
    AbortError, Key, NodeId, Read, Revision, StoredRecord, Table, TableDescriptor, TableId, Timestamp, Tx, layout, wire,
};

use super::HashReport;

/// The latest round, at the empty key. Its revision is the log index at which all members hash their state.
pub(crate) struct Rounds;

#[derive(Clone, PartialEq, Message)]
pub(crate) struct RoundRow {
    #[prost(uint64, tag = "1")]
    started_ms: u64,
    #[prost(string, tag = "2")]
    reason: String,
    #[prost(uint64, repeated, tag = "3")]
    voters: Vec<u64>,
    #[prost(uint64, repeated, tag = "4")]
    learners: Vec<u64>,
    /// The index of the latest earlier round that ended in agreement.
    #[prost(uint64, tag = "5")]
    verified_index: u64,
    #[prost(uint64, tag = "6")]
    verified_ms: u64,
}

impl Table for Rounds {
    type Key = ();
    type Row = RoundRow;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = TableId(30);
    const NAME: &'static str = "agreement_round";
}

/// The latest hash report of each node.
pub(crate) struct HashReports;

#[derive(Clone, PartialEq, Message)]
pub(crate) struct HashReportRow {
    /// The log index of the round that the report belongs to.
    #[prost(uint64, tag = "1")]
    round: u64,
    /// 32 bytes; empty when the state could not be read.
    #[prost(bytes = "vec", tag = "2")]
    digest: Vec<u8>,
    #[prost(string, tag = "3")]
    error: String,
    #[prost(uint64, tag = "4")]
    took_ms: u64,
}

impl Table for HashReports {
    type Key = u64;
    type Row = HashReportRow;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = TableId(31);
    const NAME: &'static str = "agreement_answers";
}

/// The tables of this module.
pub(crate) const TABLES: [TableDescriptor; 2] =
    [TableDescriptor::for_table::<Rounds>(), TableDescriptor::for_table::<HashReports>()];

/// Returns whether an applied entry starts a round. This node must then hash its state at this index.
pub(crate) fn is_round_start(entry: &wire::TxEntry, applied: &AppliedEntry) -> bool {
    if applied.verdict != ApplyVerdict::Committed || applied.duplicate {
        return false;
    }
    entry.mutations.iter().any(|change| match &change.kind {
        Some(wire::mutation::Kind::Put(put)) => {
            layout::parse_id(&put.key) == Some(Rounds::ID.0) && put.key == layout::row_key(Rounds::ID, &().to_bytes())
        }
        _ => false,
    })
}

fn load_participant(read: &dyn Read, node: u64, voter: bool, round: Revision) -> Result<RoundParticipant, AbortError> {
    let row = read.get::<HashReports>(&node)?.map(|stored| stored.row).filter(|row| row.round == round.0);
    let took_ms = row.as_ref().map_or(0, |row| row.took_ms);
    let hash = row.map(|row| match row.digest.try_into() {
        Ok(digest) => StateHash::Digest(digest),
        Err(_) => StateHash::Unreadable(row.error),
    });
    Ok(RoundParticipant { node: NodeId(node), voter, hash, took_ms })
}

fn load_round(read: &dyn Read, stored: &StoredRecord<Rounds>) -> Result<AgreementRound, AbortError> {
    let row = &stored.row;
    let started_at = Timestamp(row.started_ms);
    let mut participants = Vec::new();
    for (nodes, voter) in [(&row.voters, true), (&row.learners, false)] {
        for node in nodes {
            participants.push(load_participant(read, *node, voter, stored.revision)?);
        }
    }
    let phase = if read.now() >= started_at.plus_ms(ROUND_TIMEOUT_MS) { RoundPhase::Over } else { RoundPhase::Open };
    let outcome = evaluate_round(&participants, phase);
    Ok(AgreementRound { index: stored.revision.0, started_at, reason: row.reason.clone(), participants, outcome })
}

/// Loads the latest round and the latest agreement. This node's quarantine reason is not part of the replicated state.
pub(crate) fn load_status(read: &dyn Read) -> Result<AgreementStatus, AbortError> {
    let Some(stored) = read.get::<Rounds>(&())? else { return Ok(AgreementStatus::default()) };
    let round = load_round(read, &stored)?;
    let verified = if round.outcome == AgreementOutcome::Agreed {
        (round.index, round.started_at)
    } else {
        (stored.row.verified_index, Timestamp(stored.row.verified_ms))
    };
    Ok(AgreementStatus { round: Some(round), last_verified: verified, quarantine_reason: None })
}

/// Starts a round, or returns a pending round to join instead: one younger than [`ROUND_JOIN_WINDOW_MS`] that the
/// caller has not missed.
pub(crate) fn begin_round(
    tx: &mut Tx<'_>,
    reason: &str,
    voters: &[u64],
    learners: &[u64],
    missed: Option<Revision>,
) -> Result<Option<Revision>, AbortError> {
    let now = tx.now();
    let previous = load_status(tx)?;
    if let Some(round) = &previous.round
        && round.outcome == AgreementOutcome::Pending
        && now < round.started_at.plus_ms(ROUND_JOIN_WINDOW_MS)
        && missed != Some(Revision(round.index))
    {
        return Ok(Some(Revision(round.index)));
    }
    let row = RoundRow {
        started_ms: now.0,
        reason: reason.to_owned(),
        voters: voters.to_vec(),
        learners: learners.to_vec(),
        verified_index: previous.last_verified.0,
        verified_ms: previous.last_verified.1.0,
    };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Rounds>((), row)?;
    Ok(None)
}

/// Writes a node's hash report. Returns `false`, and writes nothing, if its round is no longer the latest.
pub(super) fn record_hash(tx: &mut Tx<'_>, node: u64, hashed: &HashReport) -> Result<bool, AbortError> {
    if tx.get::<Rounds>(&())?.map(|stored| stored.revision) != Some(hashed.index) {
        return Ok(false);
    }
    let (digest, error) = match &hashed.hash {
        StateHash::Digest(digest) => (digest.to_vec(), String::new()),
        StateHash::Unreadable(reason) => (Vec::new(), reason.chars().take(MAX_ERROR_CHARS).collect()),
    };
    let took_ms = u64::try_from(hashed.duration.as_millis()).unwrap_or(u64::MAX);
    let _ = tx.put::<HashReports>(node, HashReportRow { round: hashed.index.0, digest, error, took_ms })?;
    Ok(true)
}

/// Maximum number of characters stored from a storage error message.
const MAX_ERROR_CHARS: usize = 512;

#[cfg(test)]
mod tests {
    use raft_store_core::TxDecision;
    use raft_store_core::memory::MemoryStore;
    use std::time::Duration;

    use super::*;

    fn hash_report(index: u64, byte: u8) -> HashReport {
        HashReport { index: Revision(index), hash: StateHash::Digest([byte; 32]), duration: Duration::ZERO }
    }

    fn start_test_round(store: &MemoryStore) -> Option<Revision> {
        start_test_round_after_miss(store, None)
    }

    fn start_test_round_after_miss(store: &MemoryStore, missed: Option<Revision>) -> Option<Revision> {
        store.run(|tx| begin_round(tx, "test", &[1, 2, 3], &[4], missed).map(TxDecision::Commit)).unwrap()
    }

    fn status_in(store: &MemoryStore) -> AgreementStatus {
        store.with_view(|view| load_status(view)).unwrap()
    }

    fn submit_report(store: &MemoryStore, node: u64, hashed: &HashReport) -> bool {
        store.run(|tx| record_hash(tx, node, hashed).map(TxDecision::Commit)).unwrap()
    }

    #[test]
    fn node_that_missed_a_round_starts_another_which_the_next_request_joins() {
        let store = MemoryStore::new(Timestamp(1_000), TABLES);
        assert_eq!(start_test_round(&store), None);
        let missed = Some(Revision(status_in(&store).round.unwrap().index));
        assert_eq!(start_test_round_after_miss(&store, missed), None);
        let second = Some(Revision(status_in(&store).round.unwrap().index));
        assert!(second > missed);
        assert_eq!(start_test_round_after_miss(&store, missed), second);
    }

    #[test]
    fn round_collects_only_its_own_reports_and_the_verified_index_outlives_it() {
        let store = MemoryStore::new(Timestamp(1_000), TABLES);
        assert_eq!(start_test_round(&store), None);
        let first = status_in(&store).round.unwrap();
        assert_eq!(start_test_round(&store), Some(Revision(first.index)), "a second request joins the running round");
        for node in 1..=4 {
            assert!(submit_report(&store, node, &hash_report(first.index, 7)));
        }
        let observed = status_in(&store);
        assert_eq!(observed.round.unwrap().outcome, AgreementOutcome::Agreed);
        assert_eq!(observed.last_verified, (first.index, Timestamp(1_000)));

        store.set_now(Timestamp(50_000));
        assert_eq!(start_test_round(&store), None);
        let observed = status_in(&store);
        assert_eq!(observed.last_verified, (first.index, Timestamp(1_000)));
        let second = observed.round.unwrap();
        assert!(
            second.participants.iter().all(|node| node.hash.is_none()),
            "hashes from the earlier round are discarded"
        );
        assert!(
            !submit_report(&store, 1, &hash_report(first.index, 7)),
            "a report for the first round is rejected as late"
        );
        for (node, byte) in [(1, 1), (2, 2), (3, 1)] {
            assert!(submit_report(&store, node, &hash_report(second.index, byte)));
        }
        let observed = status_in(&store);
        assert_eq!(observed.round.unwrap().outcome, AgreementOutcome::Minority);
        assert_eq!(observed.last_verified.0, first.index);
    }
}
