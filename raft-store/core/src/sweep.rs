//! The expiry sweep: finds expired records through the expiry index and removes them in bounded steps.

use prost::Message;

use crate::abort::AbortError;
use crate::descriptor::TableDescriptor;
use crate::ids::{AttemptId, Timestamp};
use crate::kv::{Keyspace, ReadKv};
use crate::layout::{self, KeyKind, RowValue};
use crate::limits::{MAX_ENTRY_BYTES, SWEEP_STEP};
use crate::wire::{self, DeleteIf, mutation};

/// Builds the log entry for the next sweep step, which removes at most [`SWEEP_STEP`] expired records. Returns `None`
/// if nothing has expired.
///
/// The expiry of revocation and replay records already includes an allowance for clock skew.
///
/// # Errors
/// When storage fails, or an expired record belongs to a table that is not in `tables`.
pub fn build_next_entry(
    kv: &dyn ReadKv,
    tables: &[TableDescriptor],
    level: u32,
    now: Timestamp,
    attempt: AttemptId,
    deadline: Timestamp,
) -> Result<Option<wire::TxEntry>, AbortError> {
    let from = [KeyKind::Expiry as u8];
    let to = layout::expiry_key(now.plus_ms(1), &[]);
    let mut mutations = Vec::new();
    let mut bytes = 0;
    for (key, _) in kv.range(Keyspace::State, &from, &to, SWEEP_STEP)? {
        let row = key.get(9..).unwrap_or_default().to_vec();
        // An expiry entry without a record must be an error: the sweep cannot remove it and would silently get stuck on
        // it.
        let orphan_error = || AbortError::corrupt("expiry index without record");
        let value = kv.get(Keyspace::State, &row)?.ok_or_else(orphan_error)?;
        let parsed = RowValue::parse(&value)?;
        let expires = parsed
            .expires_at
            .filter(|expires_at| layout::expiry_key(*expires_at, &row) == key)
            .ok_or_else(orphan_error)?;
        let table = layout::parse_id(&row).unwrap_or_default();
        let descriptor = tables.iter().find(|descriptor| descriptor.id.0 == table);
        let descriptor = descriptor.ok_or_else(|| AbortError::corrupt("expired record of an unknown table"))?;
        let deletion = wire::Mutation {
            kind: Some(mutation::Kind::DeleteIf(DeleteIf {
                revision: parsed.revision.0,
                not_before_ms: expires.0,
                index_entries: (descriptor.index_keys)(layout::typed_part(&row), parsed.fields)?,
                key: row,
            })),
        };
        bytes += deletion.encoded_len();
        if bytes > MAX_ENTRY_BYTES / 2 && !mutations.is_empty() {
            break;
        }
        mutations.push(deletion);
    }
    if mutations.is_empty() {
        return Ok(None);
    }
    Ok(Some(wire::TxEntry {
        attempt: attempt.0.to_vec(),
        deadline_ms: deadline.0,
        level,
        mutations,
        ..wire::TxEntry::default()
    }))
}

/// Returns how long before `now` the oldest expired record expired, in ms; zero if there is none.
///
/// # Errors
/// When storage fails.
pub fn lag_ms(kv: &dyn ReadKv, now: Timestamp) -> Result<u64, AbortError> {
    let first = kv.range(Keyspace::State, &[KeyKind::Expiry as u8], &[KeyKind::Audit as u8], 1)?;
    let oldest = first.first().and_then(|(key, _)| key.get(1..9)?.try_into().ok()).map(u64::from_be_bytes);
    Ok(oldest.map_or(0, |expires_ms| now.0.saturating_sub(expires_ms)))
}
