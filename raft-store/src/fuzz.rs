//! Entry points for the fuzz targets in `tests/fuzz`. Not part of the crate's public API.

use std::io;
use std::path::Path;
use std::sync::Arc;

use prost::Message;
use raft_store_core::{ClusterLevel, ReadKv};

use crate::convert;
use crate::disk::{LocalVolume, SharedVolume};
use crate::machine::{SnapshotReceiver, load_progress, parse_header};
use crate::net::heartbeat;
use crate::proto::{self, SnapshotChunk, SnapshotRun, snapshot_chunk::Part};
use crate::trust;

/// The number of kinds of peer message: the requests of the peer service, and the responses that the requesting node
/// parses.
pub const PEER_MESSAGES: u8 = 10;

fn try_decode<M: Message + Default>(bytes: &[u8]) -> Option<M> {
    M::decode(bytes).ok()
}

/// Decodes a message as its receiver does and re-encodes it. Returns `None` if it is rejected. `kind` must be below
/// [`PEER_MESSAGES`].
#[must_use]
pub fn reencode_peer_message(kind: u8, bytes: &[u8]) -> Option<Vec<u8>> {
    match kind {
        0 => reencode_append(try_decode(bytes)?),
        1 => {
            let message: proto::VoteRequest = try_decode(bytes)?;
            let vote = convert::vote_from_proto(message.vote).ok()?;
            let last = convert::optional_log_id_from_proto(message.last).ok()?;
            let vote = Some(convert::vote_to_proto(&vote));
            let last = last.as_ref().map(convert::log_id_to_proto);
            Some(proto::VoteRequest { vote, last, ..message }.encode_to_vec())
        }
        2 => {
            let message: proto::VoteResponse = try_decode(bytes)?;
            let vote = convert::vote_from_proto(message.vote).ok()?;
            let last = convert::optional_log_id_from_proto(message.last).ok()?;
            let vote = Some(convert::vote_to_proto(&vote));
            let last = last.as_ref().map(convert::log_id_to_proto);
            Some(proto::VoteResponse { vote, last, ..message }.encode_to_vec())
        }
        3 => {
            let message: proto::TransferRequest = try_decode(bytes)?;
            let from = convert::vote_from_proto(message.from).ok()?;
            let last = convert::optional_log_id_from_proto(message.last).ok()?;
            let from = Some(convert::vote_to_proto(&from));
            let last = last.as_ref().map(convert::log_id_to_proto);
            Some(proto::TransferRequest { from, last, ..message }.encode_to_vec())
        }
        4 => Some(try_decode::<proto::AppendResponse>(bytes)?.encode_to_vec()),
        5 => Some(try_decode::<proto::ProposeBatch>(bytes)?.encode_to_vec()),
        6 => Some(try_decode::<proto::ProposeResponse>(bytes)?.encode_to_vec()),
        7 => Some(try_decode::<proto::HelloRequest>(bytes)?.encode_to_vec()),
        8 => Some(try_decode::<proto::JoinRequest>(bytes)?.encode_to_vec()),
        _ => {
            Some(heartbeat::request_to_proto(&heartbeat::request_from_proto(try_decode(bytes)?).ok()?).encode_to_vec())
        }
    }
}

fn reencode_append(message: proto::AppendRequest) -> Option<Vec<u8>> {
    let vote = convert::vote_from_proto(message.vote).ok()?;
    let previous = convert::optional_log_id_from_proto(message.previous).ok()?;
    let committed = convert::optional_log_id_from_proto(message.committed).ok()?;
    let entries = message
        .entries
        .into_iter()
        .map(|record| convert::entry_from_proto(record).ok().map(|entry| convert::entry_to_proto(&entry)));
    let reencoded = proto::AppendRequest {
        vote: Some(convert::vote_to_proto(&vote)),
        previous: previous.as_ref().map(convert::log_id_to_proto),
        entries: entries.collect::<Option<_>>()?,
        committed: committed.as_ref().map(convert::log_id_to_proto),
    };
    Some(reencoded.encode_to_vec())
}

/// Decodes a log record as read from disk and re-encodes it. Returns `None` if it is rejected.
#[must_use]
pub fn reencode_log_record(bytes: &[u8]) -> Option<Vec<u8>> {
    let entry = convert::entry_from_proto(try_decode(bytes)?).ok()?;
    Some(convert::entry_to_proto(&entry).encode_to_vec())
}

/// Loads a state as a node does at startup.
///
/// # Errors
/// When the state is corrupt.
pub fn open_state(kv: &dyn ReadKv) -> io::Result<()> {
    load_progress(kv).map(drop)
}

/// Computes the checksum of a snapshot run.
#[must_use]
pub fn run_checksum(run: &SnapshotRun) -> u32 {
    crate::machine::run_checksum(run)
}

/// Receives a snapshot's parts into `dir`, as if from another node, and verifies them.
///
/// # Errors
/// When the snapshot is rejected.
pub fn receive_snapshot(dir: &Path, parts: impl IntoIterator<Item = SnapshotChunk>) -> io::Result<()> {
    let ended_early = || io::Error::other("ended early");
    let mut parts = parts.into_iter();
    let Some(Part::Header(header)) = parts.next().and_then(|chunk| chunk.part) else { return Err(ended_early()) };
    if header.level > ClusterLevel::SUPPORTED.0 {
        return Err(io::Error::other("newer"));
    }
    let (_, meta) = parse_header(&header)?;
    let volume: SharedVolume = Arc::new(LocalVolume);
    let mut received = SnapshotReceiver::start(&volume, dir, &meta)?;
    loop {
        match parts.next().and_then(|chunk| chunk.part) {
            Some(Part::Run(run)) => received.receive_run(&run)?,
            Some(Part::Trailer(trailer)) => return received.finish(&trailer).map(drop),
            _ => return Err(ended_early()),
        }
    }
}

/// Returns whether a certificate signing request proves possession of its key.
#[must_use]
pub fn is_valid_csr(der: &[u8]) -> bool {
    trust::csr::VerifiedCsrKey::from_csr(der).is_some()
}
