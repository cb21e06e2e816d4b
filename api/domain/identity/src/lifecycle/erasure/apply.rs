//! Applies the steps of an erasure.

use raft_store_core::limits::MAX_MUTATIONS;
use raft_store_core::{AbortError, AuditChain, Key as _, Read as _, StoredRecord, TableId, Tx, TxDecision};
use serde_json::{Value, json};

use super::identifiers::UserIdentifiers;
use super::record::{ErasedUser, ErasedUsers, RemovalCount, UserTraces};
use super::scan::ErasureStep;
use super::table_scanner::{ClearOutcome, DeletionRule};
use super::{manager_attribute, redact, sets};
use crate::access::Caller;
use crate::events::audit::archive::{self, OpenedPart, UploadedPart};
use crate::events::outbox::{MessageContents, MessageKey};
use crate::events::{audit, event};
use crate::ids::{RealmId, UserId};
use crate::protocols::oauth::refresh::ExchangedOfUser;
use crate::tables;
use crate::tables::{PERSONAL_DATA, PersonalData, REGISTRATION_REQUESTS, SEARCHES};
use crate::tokens::token::ConsentNotBefore;
use crate::users::user::{self, PurgeProgress};

/// The name under which an erasure counts the events that it has redacted.
const AUDIT_EVENTS: &str = "audit events";

/// Returns which of a table's records that mention the user are deleted, or `None` if the table is not scanned.
pub(super) fn deletion_rule(table: TableId, user_data: &PersonalData) -> Option<DeletionRule> {
    match user_data {
        // Unsuccessful registration requests belong to no account, and are found by their email address.
        PersonalData::Purged(..) if table == REGISTRATION_REQUESTS => Some(DeletionRule::WithAddress),
        PersonalData::ExpiringShared => Some(DeletionRule::WithAddress),
        PersonalData::Expiring => Some(DeletionRule::All),
        PersonalData::Retained | PersonalData::UserRecord => Some(DeletionRule::None),
        PersonalData::NoUsers | PersonalData::Purged(..) | PersonalData::Cursor => None,
    }
}

/// The result of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepOutcome {
    /// More records remain: apply the same step again.
    Repeat,
    /// The step is complete: scan for the next one.
    Next,
}

/// Applies one step of an erasure. Safe to run twice, or on two nodes concurrently.
///
/// # Errors
/// When storage fails.
pub fn apply_step(
    tx: &mut Tx<'_>,
    (realm, pseudonym): &(RealmId, UserId),
    step: &ErasureStep,
    caller: &Caller,
) -> Result<TxDecision<StepOutcome>, AbortError> {
    let erasure_key = (realm.clone(), *pseudonym);
    let Some(erased) = tx.get::<ErasedUsers>(&erasure_key)? else { return Ok(TxDecision::NoWrite(StepOutcome::Next)) };
    let Some(identifiers) = UserIdentifiers::from_erasure(&erased)? else {
        return Ok(TxDecision::NoWrite(StepOutcome::Next));
    };
    let mut row = erased.row.clone();
    let mut outcome = StepOutcome::Next;
    match step {
        ErasureStep::Records => {
            // Fails while that index is being filled after an upgrade, because it does not cover all refresh tokens
            // until then.
            tx.epoch::<ExchangedOfUser>(&(realm.clone(), identifiers.id, 0))?;
            let purged =
                user::purge(tx, realm, identifiers.id, &mut |table, count| row.add_removed(table_name(table), count))?;
            if purged == PurgeProgress::More {
                outcome = StepOutcome::Repeat;
            }
        }
        ErasureStep::Table(number, keys) => {
            let (Some((table, user_data)), Some((_, scanner))) = (PERSONAL_DATA.get(*number), SEARCHES.get(*number))
            else {
                return Ok(TxDecision::NoWrite(StepOutcome::Next));
            };
            let rule = deletion_rule(*table, user_data).unwrap_or(DeletionRule::None);
            let mut cleared = 0;
            for key in keys {
                let outcome = (scanner.clear)(tx, key, &identifiers, rule)?;
                cleared += usize::from(outcome != ClearOutcome::Unchanged);
                // A message's content is stored separately, and cannot be found without the message.
                if outcome == ClearOutcome::Removed && *table == tables::OUTBOX {
                    tx.delete::<MessageContents>(&MessageKey::from_bytes(key)?)?;
                }
                if outcome == ClearOutcome::Pseudonymised && *table == tables::USERS {
                    manager_attribute::clear_manager(tx, key, identifiers.pseudonym)?;
                }
            }
            row.add_removed(scanner.name, cleared);
        }
        ErasureStep::Traces(ips, registration_requests) => {
            let ips = ips.iter().map(ToString::to_string).collect();
            let registration_requests = registration_requests.iter().map(|id| id.0.to_vec()).collect();
            row.traces = row.traces.map(|traces| UserTraces { ips, registration_requests, ..traces });
        }
        ErasureStep::Events(chain, numbers) => {
            for number in numbers {
                if tx.mutation_count() >= MAX_MUTATIONS / 2 {
                    outcome = StepOutcome::Repeat;
                    break;
                }
                let is_redacted = audit::redact(tx, chain, *number, |body| redact::redact_body(body, &identifiers))?;
                row.add_removed(AUDIT_EVENTS, usize::from(is_redacted));
            }
        }
        ErasureStep::Markers(markers) => markers.iter().for_each(|marker| tx.forget_marker::<ConsentNotBefore>(marker)),
        ErasureStep::Finish => {
            sets::remove_sets_and_marker(tx, &erased, &identifiers)?;
            row.traces = None;
            row.done_ms = tx.now().0;
            let removed: Value =
                row.removed.iter().map(|RemovalCount { kind, count }| (kind.clone(), json!(count))).collect();
            let chain = AuditChain::Realm(realm.to_string());
            event::record(tx, &chain, "user.erased", &pseudonym.to_string(), json!({ "removed": removed }), caller)?;
        }
    }
    write_if_changed(tx, &erased, row)?;
    Ok(TxDecision::Commit(outcome))
}

/// Replaces an archived part with one in which an erasure has redacted `event_count` events. Returns `false`, and
/// writes nothing, in the same cases as [`archive::replace_part`].
///
/// # Errors
/// When storage fails, or the node is sealed.
pub fn apply_part_rewrite(
    tx: &mut Tx<'_>,
    erasure_key: &(RealmId, UserId),
    old: &OpenedPart,
    uploaded: &UploadedPart,
    event_count: usize,
) -> Result<TxDecision<bool>, AbortError> {
    let decision = archive::replace_part(tx, old, uploaded)?;
    if let (TxDecision::Commit(_), Some(erased)) = (decision, tx.get::<ErasedUsers>(erasure_key)?) {
        let mut row = erased.row.clone();
        row.add_removed(AUDIT_EVENTS, event_count);
        write_if_changed(tx, &erased, row)?;
    }
    Ok(decision)
}

fn table_name(table: TableId) -> &'static str {
    SEARCHES.iter().find(|(id, _)| *id == table).map_or("", |(_, scanner)| scanner.name)
}

fn write_if_changed(tx: &mut Tx<'_>, erased: &StoredRecord<ErasedUsers>, row: ErasedUser) -> Result<(), AbortError> {
    if row != erased.row {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<ErasedUsers>(erased.key.clone(), row)?;
    }
    Ok(())
}
