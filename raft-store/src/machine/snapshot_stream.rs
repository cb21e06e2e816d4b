//! The wire format of a snapshot: a header, runs of sorted key-value pairs with a CRC each, and a trailer with a
//! digest.

use std::io;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use aws_lc_rs::digest::{Context, SHA256};
use prost::Message;
use raft_store_core::{Mutant, layout};

use super::snapshot::{SnapshotSource, StagedDir, read_cluster_level, read_family_names};
use crate::convert::{log_id_to_proto, stored_membership_to_proto, vote_to_proto};
use crate::disk::{EngineReader, FamilySlot, SharedVolume, SortedRunWriter};
use crate::proto::{self, Pair, SnapshotChunk, SnapshotHeader, SnapshotRun, SnapshotTrailer, snapshot_chunk::Part};
use crate::types::{SnapshotMeta, Vote};

/// The stream formats that this version can read.
const SUPPORTED_FORMATS: RangeInclusive<u32> = 1..=1;
/// The format that this version sends. A newer one is sent only once the cluster level guarantees that every member
/// reads it.
pub(crate) const CURRENT_FORMAT: u32 = 1;
/// Target size of the pairs in one run, in bytes. A run holds at least one pair.
const RUN_BYTES: usize = 1024 * 1024;
/// Maximum size of an encoded chunk that a receiver accepts, in bytes: a run, a last pair of maximum size, and framing.
pub(crate) const MAX_CHUNK_BYTES: usize = 8 * 1024 * 1024;
/// Identifies the column family that holds the records.
pub(crate) const STATE_FAMILY: u32 = 1;
const OUTCOMES_FAMILY: u32 = 2;

/// The caller-supplied fields of a snapshot stream's header.
pub(crate) struct StreamHeader {
    pub(crate) vote: Vote,
    pub(crate) meta: SnapshotMeta,
    pub(crate) cluster_id: String,
}

pub(crate) fn run_checksum(run: &SnapshotRun) -> u32 {
    let mut crc = crc32c::crc32c(&run.family.to_be_bytes());
    for pair in &run.pairs {
        for part in [&pair.key, &pair.value] {
            crc = crc32c::crc32c_append(crc, &(part.len() as u64).to_be_bytes());
            crc = crc32c::crc32c_append(crc, part);
        }
    }
    crc
}

/// The position at which reading a checkpoint continues.
enum ReadPosition {
    Header,
    /// At or above this key, in this column family.
    Pairs(u32, Vec<u8>),
    End,
}

/// Reads a snapshot's chunks in order, each one on demand.
pub(crate) struct ChunkReader {
    checkpoint: Box<dyn EngineReader>,
    /// The names of the state and outcome column families.
    families: [String; 2],
    header: SnapshotHeader,
    position: ReadPosition,
    digest: Context,
    pair_count: u64,
    run_count: u64,
}

impl ChunkReader {
    /// Opens a local snapshot.
    ///
    /// # Errors
    /// When the snapshot cannot be read.
    pub(crate) fn open(source: &SnapshotSource, stream_header: &StreamHeader) -> io::Result<Self> {
        let SnapshotSource::Checkpoint(dir) = source else {
            return Err(io::Error::other("only a checkpoint can be sent as a snapshot"));
        };
        let checkpoint = dir.open()?;
        let header = SnapshotHeader {
            format: CURRENT_FORMAT,
            vote: Some(vote_to_proto(&stream_header.vote)),
            last: stream_header.meta.last_log_id.as_ref().map(log_id_to_proto),
            membership: Some(stored_membership_to_proto(&stream_header.meta.last_membership)),
            cluster_id: stream_header.cluster_id.clone(),
            level: read_cluster_level(&*checkpoint)?,
        };
        let families = read_family_names(&*checkpoint)?;
        let digest = Context::new(&SHA256);
        Ok(Self { checkpoint, families, header, position: ReadPosition::Header, digest, pair_count: 0, run_count: 0 })
    }

    /// Returns the number of pairs read so far.
    pub(crate) const fn pairs(&self) -> u64 {
        self.pair_count
    }

    /// Returns the run that starts at `from`, and the key at which the following run starts.
    fn read_run(&self, family: u32, from: &[u8]) -> io::Result<(SnapshotRun, Option<Vec<u8>>)> {
        let [state, outcomes] = &self.families;
        let view = self.checkpoint.open_snapshot([state, outcomes])?;
        let slot = if family == STATE_FAMILY { FamilySlot::First } else { FamilySlot::Second };
        let mut run = SnapshotRun { family, pairs: Vec::new(), crc32c: 0 };
        let mut bytes = 0;
        for pair in view.scan(slot, from, None) {
            let (key, value) = pair?;
            if bytes >= RUN_BYTES {
                return Ok((run, Some(key.into_vec())));
            }
            bytes += key.len() + value.len();
            run.pairs.push(Pair { key: key.into_vec(), value: value.into_vec() });
        }
        Ok((run, None))
    }

    /// Returns the next chunk, or `None` after the trailer.
    ///
    /// # Errors
    /// When the snapshot cannot be read.
    pub(crate) fn next_chunk(&mut self) -> io::Result<Option<SnapshotChunk>> {
        let part = loop {
            match std::mem::replace(&mut self.position, ReadPosition::End) {
                ReadPosition::Header => {
                    self.position = ReadPosition::Pairs(STATE_FAMILY, Vec::new());
                    break Part::Header(self.header.clone());
                }
                ReadPosition::Pairs(family, from) if family <= OUTCOMES_FAMILY => {
                    let (mut run, next) = self.read_run(family, &from)?;
                    self.position = next.map_or_else(
                        || ReadPosition::Pairs(family + 1, Vec::new()),
                        |key| ReadPosition::Pairs(family, key),
                    );
                    if !run.pairs.is_empty() {
                        run.crc32c = run_checksum(&run);
                        self.digest.update(&run.crc32c.to_be_bytes());
                        self.pair_count += run.pairs.len() as u64;
                        self.run_count += 1;
                        break Part::Run(run);
                    }
                }
                ReadPosition::Pairs(..) => {
                    let sha256 = self.digest.clone().finish().as_ref().to_vec();
                    break Part::Trailer(SnapshotTrailer { pairs: self.pair_count, runs: self.run_count, sha256 });
                }
                ReadPosition::End => return Ok(None),
            }
        };
        Ok(Some(SnapshotChunk { part: Some(part) }))
    }
}

struct OpenSortedRun {
    family: u32,
    writer: Box<dyn SortedRunWriter>,
    last_key: Vec<u8>,
}

/// Receives a snapshot stream chunk by chunk, and verifies it.
pub(crate) struct SnapshotReceiver {
    dir: Arc<StagedDir>,
    digest: Context,
    pair_count: u64,
    run_count: u64,
    open_run: Option<OpenSortedRun>,
    /// The keys and values that the state must contain to be at the position given in the header.
    expected_pairs: Vec<(Vec<u8>, Vec<u8>)>,
    found_count: usize,
}

fn invalid_stream_error(detail: impl std::fmt::Display) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, format!("snapshot stream: {detail}"))
}

fn run_path(dir: &Path, family: u32) -> PathBuf {
    dir.join(if family == STATE_FAMILY { "state" } else { "outcomes" })
}

impl SnapshotReceiver {
    /// Starts receiving a snapshot with the position `meta` into a staging directory under `data_dir`.
    pub(crate) fn start(volume: &SharedVolume, data_dir: &Path, meta: &SnapshotMeta) -> io::Result<Self> {
        // A failed transfer may still be cleaning up when the next one starts, so each has its own directory.
        static STREAMS: AtomicU64 = AtomicU64::new(0);
        let path = data_dir.join(super::STAGED_DIR).join(STREAMS.fetch_add(1, Ordering::Relaxed).to_string());
        drop(volume.remove_dir(&path));
        volume.create_dir(&path)?;
        let mut expected_pairs = Vec::new();
        if let Some(log_id) = &meta.last_log_id {
            expected_pairs.push((layout::meta_key("log_id"), log_id_to_proto(log_id).encode_to_vec()));
        }
        if meta.last_membership.log_id().is_some() {
            let membership = stored_membership_to_proto(&meta.last_membership).encode_to_vec();
            expected_pairs.push((layout::meta_key("membership"), membership));
        }
        Ok(Self {
            dir: Arc::new(StagedDir { volume: Arc::clone(volume), path }),
            digest: Context::new(&SHA256),
            pair_count: 0,
            run_count: 0,
            open_run: None,
            expected_pairs,
            found_count: 0,
        })
    }

    /// Verifies and writes the next run.
    ///
    /// # Errors
    /// When the run is corrupt, out of order, or cannot be written.
    pub(crate) fn receive_run(&mut self, run: &SnapshotRun) -> io::Result<()> {
        if run_checksum(run) != run.crc32c && !Mutant::ChecksumSkipped.is_active() {
            return Err(invalid_stream_error("a run is damaged"));
        }
        if run.pairs.is_empty() || ![STATE_FAMILY, OUTCOMES_FAMILY].contains(&run.family) {
            return Err(invalid_stream_error("a run is empty or belongs to an unknown column family"));
        }
        if self.open_run.as_ref().is_none_or(|open| open.family != run.family) {
            if self.open_run.as_ref().is_some_and(|open| open.family > run.family) {
                return Err(invalid_stream_error("column families are out of order"));
            }
            self.close_run()?;
            let writer = self.dir.volume.create_sorted_run(&run_path(&self.dir.path, run.family))?;
            self.open_run = Some(OpenSortedRun { family: run.family, writer, last_key: Vec::new() });
        }
        let Some(open) = self.open_run.as_mut() else { return Err(invalid_stream_error("no file is open")) };
        for pair in &run.pairs {
            if !open.last_key.is_empty() && pair.key <= open.last_key {
                return Err(invalid_stream_error("keys are out of order"));
            }
            if run.family == STATE_FAMILY
                && self.expected_pairs.iter().any(|(key, value)| *key == pair.key && *value == pair.value)
            {
                self.found_count += 1;
            }
            open.writer.put(&pair.key, &pair.value)?;
            open.last_key.clone_from(&pair.key);
        }
        self.digest.update(&run.crc32c.to_be_bytes());
        self.pair_count += run.pairs.len() as u64;
        self.run_count += 1;
        Ok(())
    }

    fn close_run(&mut self) -> io::Result<()> {
        if let Some(mut open) = self.open_run.take() {
            open.writer.finish()?;
        }
        Ok(())
    }

    /// Verifies the received data against the trailer. The files may be installed only after this succeeds.
    ///
    /// # Errors
    /// When data is missing or does not match.
    pub(crate) fn finish(mut self, trailer: &SnapshotTrailer) -> io::Result<SnapshotSource> {
        self.close_run()?;
        let digest = self.digest.finish();
        if trailer.pairs != self.pair_count || trailer.runs != self.run_count || trailer.sha256 != digest.as_ref() {
            return Err(invalid_stream_error("the received data does not match the trailer"));
        }
        if self.found_count != self.expected_pairs.len() {
            return Err(invalid_stream_error("the state is not at the position given in the header"));
        }
        Ok(SnapshotSource::Staged(self.dir))
    }
}

/// Converts a local checkpoint into files that can be installed.
pub(super) fn stage(
    volume: &SharedVolume,
    data_dir: &Path,
    source: SnapshotSource,
    meta: &SnapshotMeta,
) -> io::Result<Arc<StagedDir>> {
    if let SnapshotSource::Staged(dir) = source {
        return Ok(dir);
    }
    let stream_header = StreamHeader { vote: Vote::new(0, 0), meta: meta.clone(), cluster_id: String::new() };
    let mut receiver = SnapshotReceiver::start(volume, data_dir, meta)?;
    let mut chunks = ChunkReader::open(&source, &stream_header)?;
    while let Some(chunk) = chunks.next_chunk()? {
        match chunk.part {
            Some(Part::Run(run)) => receiver.receive_run(&run)?,
            Some(Part::Trailer(trailer)) => match receiver.finish(&trailer)? {
                SnapshotSource::Staged(dir) => return Ok(dir),
                SnapshotSource::Checkpoint(_) => return Err(invalid_stream_error("the snapshot was not staged")),
            },
            _ => {}
        }
    }
    Err(invalid_stream_error("the trailer is missing"))
}

pub(super) fn state_run_path(dir: &StagedDir) -> PathBuf {
    run_path(&dir.path, STATE_FAMILY)
}

pub(super) fn outcomes_run_path(dir: &StagedDir) -> PathBuf {
    run_path(&dir.path, OUTCOMES_FAMILY)
}

/// Parses a snapshot header into the sender's vote and the snapshot's metadata.
pub(crate) fn parse_header(header: &proto::SnapshotHeader) -> io::Result<(Vote, SnapshotMeta)> {
    use crate::convert::{optional_log_id_from_proto, stored_membership_from_proto, vote_from_proto};
    if !SUPPORTED_FORMATS.contains(&header.format) {
        let found = header.format;
        let first = SUPPORTED_FORMATS.start();
        let last = SUPPORTED_FORMATS.end();
        return Err(invalid_stream_error(format!(
            "the snapshot has format {found}; this version reads formats {first} to {last}"
        )));
    }
    let membership = header.membership.clone().ok_or_else(|| invalid_stream_error("the header has no membership"))?;
    // Without a last log ID, the state could not be checked against the header.
    if header.last.is_none() {
        return Err(invalid_stream_error("the header has no last log ID"));
    }
    let meta = SnapshotMeta {
        last_log_id: optional_log_id_from_proto(header.last)?,
        last_membership: stored_membership_from_proto(membership)?,
    };
    Ok((vote_from_proto(header.vote)?, meta))
}
