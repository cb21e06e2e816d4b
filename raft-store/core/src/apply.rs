//! Apply: the small deterministic function that every replica runs on each log entry. It checks that everything the
//! transaction read is unchanged, then writes its mutations (docs/internals/store.md, rules 6–8).

use prost::Message;

use crate::abort::AbortError;
use crate::audit::{self, ChainBase, ChainHead, MAX_PRUNED, StoredEvent};
use crate::ids::{AttemptId, ClusterLevel, Revision, Timestamp};
use crate::kv::{Keyspace, KvError, ReadKv};
use crate::layout::{self, RowValue};
use crate::mutant::Mutant;
use crate::outcomes::Outcomes;
pub use crate::overlay::Overlay;
pub use crate::position::{ApplyPosition, POSITION_KEY};
use crate::wire::{self, guard, mutation};

/// The verdict on a log entry. The numbers in `encode` are stored on disk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ApplyVerdict {
    /// The entry's mutations were written.
    Committed,
    /// The value at this key had changed. For a duplicate, this may be only the start of the key.
    Conflict(Vec<u8>),
    /// The entry's timestamp was after its deadline.
    Late,
    /// The cluster level differed from that of the transaction's view.
    LevelChanged,
    /// A time guard did not hold at the entry's timestamp.
    TimeGuard,
}

impl ApplyVerdict {
    /// Returns the verdict as it is stored for resends. A conflict keeps only the kind and ID of its key, because the
    /// rest can identify a user, and an outcome cannot be erased.
    fn to_stored(&self, level: ClusterLevel) -> Self {
        match self {
            Self::Conflict(key) if level >= ClusterLevel::RELEASE_0_4 => {
                Self::Conflict(key.iter().copied().take(layout::KEY_PREFIX_BYTES).collect())
            }
            verdict => verdict.clone(),
        }
    }

    pub(crate) fn encode(&self) -> (u32, Vec<u8>) {
        match self {
            Self::Committed => (1, Vec::new()),
            Self::Conflict(key) => (2, key.clone()),
            Self::Late => (3, Vec::new()),
            Self::LevelChanged => (4, Vec::new()),
            Self::TimeGuard => (5, Vec::new()),
        }
    }

    pub(crate) fn decode(number: u32, conflict: Vec<u8>) -> Result<Self, AbortError> {
        Ok(match number {
            1 => Self::Committed,
            2 => Self::Conflict(conflict),
            3 => Self::Late,
            4 => Self::LevelChanged,
            5 => Self::TimeGuard,
            _ => return Err(AbortError::corrupt("outcome")),
        })
    }
}

/// The result of applying one entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AppliedEntry {
    /// The attempt that the entry belongs to.
    pub attempt: AttemptId,
    /// The verdict on the attempt.
    pub verdict: ApplyVerdict,
    /// The log index at which the attempt was decided: for a duplicate, that of the earlier entry.
    pub index: Revision,
    /// The timestamp of the entry at `index`.
    pub timestamp: Timestamp,
    /// Whether an earlier entry had already decided this attempt.
    pub duplicate: bool,
}

/// An error that prevents apply from continuing. The node stops, because skipping an entry would make replicas diverge.
#[derive(Debug, thiserror::Error)]
pub enum FatalApplyError {
    /// Storage failed.
    #[error(transparent)]
    Kv(#[from] KvError),
    /// Stored data is corrupt.
    #[error(transparent)]
    Abort(#[from] AbortError),
    /// The entry cannot be decoded, or has a guard or mutation from a newer version.
    #[error("log entry {0} is not supported by this version")]
    UnknownEntry(Revision),
    /// The entry raises the cluster level above what this binary supports.
    #[error("cluster level {0} is above the highest level that this version supports, {supported}", supported = ClusterLevel::SUPPORTED)]
    UnsupportedLevel(ClusterLevel),
}

/// Applies one entry at `index` on top of `kv` and advances `position`.
///
/// The checks run in this order: recorded outcome, deadline, cluster level, guards. Deadlines and time guards are
/// compared with the cluster clock, not with the entry's own timestamp, which can only move that clock forward.
///
/// # Errors
/// [`FatalApplyError`]: the node stops.
pub fn apply(
    kv: &mut Overlay<'_>,
    outcomes: &mut Outcomes,
    position: &mut ApplyPosition,
    index: Revision,
    entry: &wire::TxEntry,
) -> Result<AppliedEntry, FatalApplyError> {
    let attempt: [u8; 16] = entry.attempt.as_slice().try_into().map_err(|_| FatalApplyError::UnknownEntry(index))?;
    let attempt = AttemptId(attempt);
    position.applied = index;
    position.clock = position.clock.max(Timestamp(entry.timestamp_ms));
    let entry_timestamp = position.clock;
    outcomes.purge(position.clock, kv);

    if let Some(previous) = outcomes.get(attempt, kv)?
        && !Mutant::Undeduplicated.is_active()
    {
        return Ok(AppliedEntry { attempt, duplicate: true, ..previous });
    }
    let verdict = check_preconditions(kv, position.level, entry_timestamp, index, entry)?;
    if verdict == ApplyVerdict::Committed {
        for change in &entry.mutations {
            apply_mutation(kv, position, index, entry_timestamp, change)?;
        }
        for event in &entry.audit {
            append_audit_event(kv, index, entry_timestamp, event)?;
        }
    }
    if !(Mutant::ConflictForgotten.is_active() && matches!(verdict, ApplyVerdict::Conflict(_))) {
        outcomes.record(index, entry_timestamp, attempt, &verdict.to_stored(position.level), kv);
    }
    Ok(AppliedEntry { attempt, verdict, index, timestamp: entry_timestamp, duplicate: false })
}

fn check_preconditions(
    kv: &dyn ReadKv,
    level: ClusterLevel,
    timestamp: Timestamp,
    index: Revision,
    entry: &wire::TxEntry,
) -> Result<ApplyVerdict, FatalApplyError> {
    if timestamp.0 > entry.deadline_ms {
        return Ok(ApplyVerdict::Late);
    }
    if level.0 != entry.level {
        return Ok(ApplyVerdict::LevelChanged);
    }
    for guard in &entry.guards {
        match guard.kind.as_ref().ok_or(FatalApplyError::UnknownEntry(index))? {
            guard::Kind::Unchanged(expected) if has_changed(kv, expected)? => {
                return Ok(ApplyVerdict::Conflict(expected.key.clone()));
            }
            guard::Kind::Absent(key) if kv.get(Keyspace::State, key)?.is_some() => {
                return Ok(ApplyVerdict::Conflict(key.clone()));
            }
            guard::Kind::Before(limit_ms) if timestamp.0 >= *limit_ms => return Ok(ApplyVerdict::TimeGuard),
            guard::Kind::NotBefore(limit_ms) if timestamp.0 < *limit_ms => return Ok(ApplyVerdict::TimeGuard),
            _ => {}
        }
    }
    Ok(ApplyVerdict::Committed)
}

fn has_changed(kv: &dyn ReadKv, key_revision: &wire::KeyRevision) -> Result<bool, KvError> {
    let value = kv.get(Keyspace::State, &key_revision.key)?;
    Ok(value.as_deref().and_then(layout::parse_revision) != Some(Revision(key_revision.revision)))
}

/// Returns the key of a guard that does not hold in this state, so that a conflict is detected before the entry is
/// appended. Time guards are ignored. A state older than the entry's view yields false conflicts.
///
/// # Errors
/// [`FatalApplyError::UnknownEntry`] for guards of a newer version.
pub fn find_early_conflict(kv: &dyn ReadKv, entry: &wire::TxEntry) -> Result<Option<Vec<u8>>, FatalApplyError> {
    for guard in &entry.guards {
        match guard.kind.as_ref().ok_or(FatalApplyError::UnknownEntry(Revision(0)))? {
            guard::Kind::Unchanged(expected) if has_changed(kv, expected)? => return Ok(Some(expected.key.clone())),
            guard::Kind::Absent(key) if kv.get(Keyspace::State, key)?.is_some() => return Ok(Some(key.clone())),
            _ => {}
        }
    }
    Ok(None)
}

fn apply_mutation(
    kv: &mut Overlay<'_>,
    position: &mut ApplyPosition,
    index: Revision,
    timestamp: Timestamp,
    change: &wire::Mutation,
) -> Result<(), FatalApplyError> {
    match change.kind.as_ref().ok_or(FatalApplyError::UnknownEntry(index))? {
        mutation::Kind::Put(put) => {
            remove_expiry_entry(kv, &put.key)?;
            let expires = (put.expires_ms != 0).then_some(Timestamp(put.expires_ms));
            if let Some(expires_at) = expires {
                kv.set(Keyspace::State, layout::expiry_key(expires_at, &put.key), Some(Vec::new()));
            }
            kv.set(Keyspace::State, put.key.clone(), Some(layout::row_value(index, expires, &put.fields)));
        }
        mutation::Kind::Delete(key) => {
            remove_expiry_entry(kv, key)?;
            kv.set(Keyspace::State, key.clone(), None);
        }
        mutation::Kind::IndexPut(entry) => {
            kv.set(Keyspace::State, entry.key.clone(), Some(layout::index_value(index, &entry.record_key)));
        }
        mutation::Kind::IndexDelete(key) | mutation::Kind::Forget(key) => kv.set(Keyspace::State, key.clone(), None),
        mutation::Kind::Touch(key) => {
            kv.set(Keyspace::State, key.clone(), Some(index.0.to_be_bytes().to_vec()));
        }
        mutation::Kind::DeleteIf(removal) => {
            let current = kv.get(Keyspace::State, &removal.key)?;
            let is_same_revision =
                current.as_deref().and_then(layout::parse_revision) == Some(Revision(removal.revision));
            if is_same_revision && timestamp.0 >= removal.not_before_ms {
                remove_expiry_entry(kv, &removal.key)?;
                kv.set(Keyspace::State, removal.key.clone(), None);
                for entry in &removal.index_entries {
                    kv.set(Keyspace::State, entry.clone(), None);
                }
            }
        }
        mutation::Kind::Level(level) => {
            let level = ClusterLevel(*level);
            if level > ClusterLevel::SUPPORTED {
                return Err(FatalApplyError::UnsupportedLevel(level));
            }
            position.level = position.level.max(level);
        }
        mutation::Kind::AuditPrune(removal) => prune_audit_chain(kv, removal)?,
        mutation::Kind::AuditErase(removal) => {
            let key = audit::event_key(&removal.chain, removal.number);
            if let Some(value) = kv.get(Keyspace::State, &key)? {
                kv.set(Keyspace::State, key, Some(StoredEvent::erase_body(value)));
            }
        }
        mutation::Kind::AuditRemove(chain) => remove_empty_audit_chain(kv, chain)?,
        mutation::Kind::AuditImport(import) => import_into_audit_chain(kv, import)?,
    }
    Ok(())
}

fn remove_expiry_entry(kv: &mut Overlay<'_>, row: &[u8]) -> Result<(), FatalApplyError> {
    let Some(old) = kv.get(Keyspace::State, row)? else { return Ok(()) };
    if let Some(expires_at) = RowValue::parse(&old)?.expires_at {
        kv.set(Keyspace::State, layout::expiry_key(expires_at, row), None);
    }
    Ok(())
}

fn append_audit_event(
    kv: &mut Overlay<'_>,
    index: Revision,
    entry_timestamp: Timestamp,
    event: &wire::AuditEvent,
) -> Result<(), FatalApplyError> {
    let head_key = audit::head_key(&event.chain);
    let head = kv.get(Keyspace::State, &head_key)?.map_or(Ok(ChainHead::EMPTY), |bytes| ChainHead::parse(&bytes))?;
    let body_digest = audit::body_digest(&event.body);
    let after = head.extend(index, audit::event_digest(entry_timestamp, body_digest));
    let stored = StoredEvent {
        number: after.count,
        index,
        timestamp: entry_timestamp,
        body_digest,
        head: after.digest,
        body: event.body.clone(),
    };
    kv.set(Keyspace::State, audit::event_key(&event.chain, after.count), Some(stored.to_value()));
    kv.set(Keyspace::State, head_key, Some(after.to_bytes()));
    Ok(())
}

/// Removes the oldest events of a chain and advances its base. Pruning the same events again does nothing, so two
/// leaders can prune concurrently.
fn prune_audit_chain(kv: &mut Overlay<'_>, removal: &wire::AuditPrune) -> Result<(), FatalApplyError> {
    let base_key = audit::base_key(&removal.chain);
    let base = kv.get(Keyspace::State, &base_key)?.map_or(Ok(ChainBase::UNPRUNED), |bytes| ChainBase::parse(&bytes))?;
    let bounded = removal.last_number.checked_sub(removal.first_number).is_some_and(|more| more < MAX_PRUNED);
    if !bounded || base.head.count.checked_add(1) != Some(removal.first_number) {
        return Ok(());
    }
    let Some(last) = kv.get(Keyspace::State, &audit::event_key(&removal.chain, removal.last_number))? else {
        return Ok(());
    };
    let last = StoredEvent::parse(removal.last_number, &last)?;
    for number in removal.first_number..=removal.last_number {
        kv.set(Keyspace::State, audit::event_key(&removal.chain, number), None);
    }
    let head = ChainHead { count: removal.last_number, digest: last.head };
    let base = ChainBase { head, checkpoint: removal.checkpoint.clone() };
    kv.set(Keyspace::State, base_key, Some(base.to_bytes()));
    Ok(())
}

/// Removes the head and base of a chain whose events have all been pruned.
fn remove_empty_audit_chain(kv: &mut Overlay<'_>, chain: &str) -> Result<(), FatalApplyError> {
    let (head_key, base_key) = (audit::head_key(chain), audit::base_key(chain));
    if let (Some(head), Some(base)) = (kv.get(Keyspace::State, &head_key)?, kv.get(Keyspace::State, &base_key)?)
        && ChainHead::parse(&head)? == ChainBase::parse(&base)?.head
    {
        kv.set(Keyspace::State, head_key, None);
        kv.set(Keyspace::State, base_key, None);
    }
    Ok(())
}

fn import_into_audit_chain(kv: &mut Overlay<'_>, import: &wire::AuditImport) -> Result<(), FatalApplyError> {
    let head_key = audit::head_key(&import.chain);
    let count =
        kv.get(Keyspace::State, &head_key)?.map_or(Ok(ChainHead::EMPTY), |bytes| ChainHead::parse(&bytes))?.count;
    if import.number.saturating_sub(1) != count {
        return Ok(());
    }
    let (key, head) = if import.number == 0 {
        (audit::base_key(&import.chain), ChainBase::parse(&import.value)?.head)
    } else {
        let digest = StoredEvent::parse(import.number, &import.value)?.head;
        (audit::event_key(&import.chain, import.number), ChainHead { count: import.number, digest })
    };
    kv.set(Keyspace::State, key, Some(import.value.clone()));
    kv.set(Keyspace::State, head_key, Some(head.to_bytes()));
    Ok(())
}

/// Decodes an entry from the log. Returns `None` if the bytes are not an entry of any version; every replica skips such
/// an entry and continues.
#[must_use]
pub fn decode(bytes: &[u8]) -> Option<wire::TxEntry> {
    wire::TxEntry::decode(bytes).ok().filter(|entry| entry.attempt.len() == 16)
}
