//! Converts an evaluated transaction into a log entry.

use prost::Message;

use super::{PendingWrite, Tx};
use crate::abort::{AbortCause, AbortError};
use crate::ids::{AttemptId, Timestamp};
use crate::limits::{MAX_ENTRY_BYTES, MAX_GUARDS, MAX_MUTATIONS};
use crate::read::Read;
use crate::wire::{self, guard, mutation};

impl Tx<'_> {
    /// Builds the log entry. The leader sets its timestamp and origin later.
    ///
    /// # Errors
    /// When the entry exceeds a limit in [`crate::limits`].
    pub fn finish(self, attempt: AttemptId, deadline: Timestamp) -> Result<wire::TxEntry, AbortError> {
        let level = self.view.level();
        let reads = self.reads.into_inner();
        let mut guards: Vec<guard::Kind> = Vec::new();
        for (key, revision) in reads.keys {
            guards.push(match revision {
                Some(revision) => guard::Kind::Unchanged(wire::KeyRevision { key, revision: revision.0 }),
                None => guard::Kind::Absent(key),
            });
        }
        guards.extend(reads.before.map(|timestamp| guard::Kind::Before(timestamp.0)));
        guards.extend(reads.not_before.map(|timestamp| guard::Kind::NotBefore(timestamp.0)));

        let mut mutations: Vec<mutation::Kind> = Vec::new();
        for (key, pending) in self.rows {
            mutations.push(match pending {
                PendingWrite::Put { fields, expires_at } => mutation::Kind::Put(wire::Put {
                    key,
                    fields,
                    expires_ms: expires_at.map_or(0, |expires_at| expires_at.0),
                }),
                PendingWrite::Deleted => mutation::Kind::Delete(key),
            });
        }
        for (key, record_key) in self.index {
            mutations.push(match record_key {
                Some(record_key) => mutation::Kind::IndexPut(wire::IndexPut { key, record_key }),
                None => mutation::Kind::IndexDelete(key),
            });
        }
        mutations.extend(self.touched_keys.into_iter().map(mutation::Kind::Touch));
        mutations.extend(self.forgotten_keys.into_iter().map(mutation::Kind::Forget));
        mutations.extend(self.audit_mutations);
        mutations.extend(self.level.map(|level| mutation::Kind::Level(level.0)));

        if guards.len() > MAX_GUARDS || mutations.len() > MAX_MUTATIONS {
            return Err(AbortCause::TooLarge.into());
        }
        let entry = wire::TxEntry {
            attempt: attempt.0.to_vec(),
            deadline_ms: deadline.0,
            level: level.0,
            guards: guards.into_iter().map(|kind| wire::Guard { kind: Some(kind) }).collect(),
            mutations: mutations.into_iter().map(|kind| wire::Mutation { kind: Some(kind) }).collect(),
            audit: self.audit_events,
            timestamp_ms: 0,
            origin: 0,
        };
        if entry.encoded_len() > MAX_ENTRY_BYTES {
            return Err(AbortCause::TooLarge.into());
        }
        Ok(entry)
    }
}
