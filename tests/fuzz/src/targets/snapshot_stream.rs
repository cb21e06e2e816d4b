//! Fuzzes a snapshot stream: its header, runs and trailer.

use prost::Message;
use raft_store::fuzz::{receive_snapshot, run_checksum};
use raft_store::proto::snapshot_chunk::Part;
use raft_store::proto::{self, Pair, SnapshotChunk, SnapshotHeader, SnapshotRun, SnapshotTrailer};
use raft_store_core::layout;

use super::peer_message::{log_id, sample_log_records};
use crate::Target;

pub(super) const TARGET: Target = Target { name: "snapshot_stream", run: target, seeds, dictionary: &[], rounds: 400 };

/// The maximum number of parts in one input.
const MAX_PARTS: usize = 32;

fn sample_header() -> SnapshotHeader {
    let membership = sample_log_records().into_iter().find_map(|record| match record.payload {
        Some(proto::log_record::Payload::Membership(membership)) => Some(membership),
        _ => None,
    });
    SnapshotHeader {
        format: 1,
        vote: Some(proto::Vote { leader: log_id(0).leader, committed: true }),
        last: Some(log_id(7)),
        membership: Some(proto::StoredMembership { log_id: Some(log_id(3)), membership }),
        cluster_id: "c".into(),
        level: 1,
    }
}

fn valid_parts() -> Vec<Part> {
    let header = sample_header();
    let position = Pair { key: layout::meta_key("log_id"), value: log_id(7).encode_to_vec() };
    let stored = header.membership.as_ref().map_or_default(Message::encode_to_vec);
    let membership = Pair { key: layout::meta_key("membership"), value: stored };
    let pair = |key: &[u8]| Pair { key: key.to_vec(), value: b"v".to_vec() };
    let mut runs = vec![
        SnapshotRun { family: 1, pairs: vec![position, membership, pair(b"\x01a")], crc32c: 0 },
        SnapshotRun { family: 1, pairs: vec![pair(b"\x02b"), pair(b"\x02c")], crc32c: 0 },
        SnapshotRun { family: 2, pairs: vec![pair(b"x")], crc32c: 0 },
    ];
    let mut digest = Vec::new();
    for run in &mut runs {
        run.crc32c = run_checksum(run);
        digest.extend_from_slice(&run.crc32c.to_be_bytes());
    }
    let sha256 = raft_store_core::audit::body_digest(&digest).to_vec();
    let trailer = SnapshotTrailer { pairs: 6, runs: 3, sha256 };
    let runs = runs.into_iter().map(Part::Run);
    [Part::Header(header)].into_iter().chain(runs).chain([Part::Trailer(trailer)]).collect()
}

fn encode_input(parts: Vec<Part>, fix_flag: u8) -> Vec<u8> {
    let mut out = vec![fix_flag];
    for part in parts {
        out.extend_from_slice(&SnapshotChunk { part: Some(part) }.encode_length_delimited_to_vec());
    }
    out
}

fn seeds() -> Vec<Vec<u8>> {
    let mut swapped = valid_parts();
    swapped.swap(1, 2);
    let mut duplicated_parts = valid_parts();
    duplicated_parts.insert(2, duplicated_parts[1].clone());
    let mut incomplete_parts = valid_parts();
    incomplete_parts.remove(1);
    let mut seeds: Vec<Vec<u8>> = [valid_parts(), swapped, duplicated_parts, incomplete_parts]
        .into_iter()
        .map(|parts| encode_input(parts, 1))
        .collect();
    seeds.push(encode_input(valid_parts(), 0));
    seeds
}

/// Returns whether a stream is complete, using a slow reference implementation.
fn is_complete(parts: &[Part]) -> bool {
    let [Part::Header(header), runs @ .., Part::Trailer(trailer)] = parts else { return false };
    let runs: Option<Vec<&SnapshotRun>> =
        runs.iter().map(|part| if let Part::Run(run) = part { Some(run) } else { None }).collect();
    let Some(runs) = runs else { return false };
    let keys: Vec<(u32, &[u8])> =
        runs.iter().flat_map(|run| run.pairs.iter().map(|pair| (run.family, pair.key.as_slice()))).collect();
    let has_meta_value = |name: &str, value: Option<Vec<u8>>| {
        let key = layout::meta_key(name);
        value.is_none_or(|value| {
            runs.iter()
                .any(|run| run.family == 1 && run.pairs.iter().any(|pair| pair.key == key && pair.value == value))
        })
    };
    runs.iter().all(|run| (1..=2).contains(&run.family) && !run.pairs.is_empty() && run.crc32c == run_checksum(run))
        && keys.is_sorted_by(|one, next| one < next)
        && trailer.pairs == keys.len() as u64
        && trailer.runs == runs.len() as u64
        && header.last.is_some()
        && has_meta_value("log_id", header.last.map(|last| last.encode_to_vec()))
}

/// The input holds length-prefixed parts. If its first byte is odd, the checksums and the trailer are corrected, so
/// that the code behind those checks is reached. An accepted snapshot must be a complete state in key order.
pub fn target(data: &[u8]) {
    let Some((fix_flag, mut rest)) = data.split_first() else { return };
    let mut parts = Vec::new();
    while let Ok(SnapshotChunk { part: Some(part) }) = SnapshotChunk::decode_length_delimited(&mut rest) {
        parts.push(part);
        if parts.len() == MAX_PARTS {
            break;
        }
    }
    if fix_flag % 2 == 1 {
        fix_checksums(&mut parts);
    }
    thread_local! {
        static TEMP_DIR: tempfile::TempDir = tempfile::tempdir().expect("cannot create a temporary directory");
    }
    let chunks = parts.iter().cloned().map(|part| SnapshotChunk { part: Some(part) });
    let result = TEMP_DIR.with(|dir| receive_snapshot(dir.path(), chunks));
    if result.is_ok() {
        let end = parts.iter().position(|part| matches!(part, Part::Trailer(_))).map_or(0, |index| index + 1);
        assert!(is_complete(&parts[..end]), "only a complete snapshot may be accepted");
    }
}

fn fix_checksums(parts: &mut [Part]) {
    let mut digest = Vec::new();
    let mut pairs = 0;
    let mut runs = 0;
    for part in parts {
        match part {
            Part::Run(run) => {
                run.crc32c = run_checksum(run);
                digest.extend_from_slice(&run.crc32c.to_be_bytes());
                pairs += run.pairs.len() as u64;
                runs += 1;
            }
            Part::Trailer(trailer) => {
                *trailer =
                    SnapshotTrailer { pairs, runs, sha256: raft_store_core::audit::body_digest(&digest).to_vec() };
            }
            Part::Header(_) => {}
        }
    }
}
