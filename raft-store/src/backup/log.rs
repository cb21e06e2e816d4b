//! Copies of committed log entries, which cover the time between two copies of the state.

use std::io;

use openraft::EntryPayload;
use prost::Message;
use raft_store_core::apply::decode;

use super::framing;
use crate::convert::entry_to_proto;
use crate::disk::LogStore;
use crate::types::Entry;

/// An error from copying log entries.
#[derive(Debug, thiserror::Error)]
pub enum LogCopyError {
    /// The requested entries were purged.
    #[error("the log entries directly after entry {0} were purged")]
    Purged(u64),
    /// Reading the disk failed.
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// Consecutive entries of the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogCopy {
    /// Index of the first entry.
    pub first_index: u64,
    /// Index of the last entry.
    pub last_index: u64,
    /// Term of the last entry.
    pub term: u64,
    /// The cluster time of the first and last transaction, in ms; `None` if the entries include no transaction.
    pub times_ms: Option<(u64, u64)>,
    /// The entries, as length-prefixed parts.
    pub plaintext: Vec<u8>,
}

/// Returns the cluster time of an entry, in ms.
pub(crate) fn entry_timestamp(entry: &Entry) -> Option<u64> {
    match &entry.payload {
        EntryPayload::Normal(proposal) => decode(&proposal.0).map(|entry| entry.timestamp_ms),
        _ => None,
    }
}

impl LogCopy {
    pub(super) fn read(
        log: &LogStore,
        after: u64,
        applied: u64,
        max_bytes: usize,
    ) -> Result<Option<Self>, LogCopyError> {
        if applied <= after {
            return Ok(None);
        }
        let entries = log.read_committed(after + 1, applied + 1, max_bytes)?;
        let (Some(first), Some(last)) = (entries.first(), entries.last()) else {
            return Err(LogCopyError::Purged(after));
        };
        if first.log_id.index != after + 1 {
            return Err(LogCopyError::Purged(after));
        }
        let mut plaintext_buffer = Vec::new();
        for entry in &entries {
            framing::write_part(&mut plaintext_buffer, &entry_to_proto(entry).encode_to_vec());
        }
        let times_ms = entries.iter().find_map(entry_timestamp).zip(entries.iter().rev().find_map(entry_timestamp));
        Ok(Some(Self {
            first_index: first.log_id.index,
            last_index: last.log_id.index,
            term: last.log_id.leader_id.term,
            times_ms,
            plaintext: plaintext_buffer,
        }))
    }
}
