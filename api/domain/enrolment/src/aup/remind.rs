//! Finds and sends the AUP reminders that are due in a realm.
//!
//! A run covers the time from the end of the previous run to its own start, so each reminder belongs to exactly one
//! run. Progress is stored in the same transaction as the emails, so no user is notified twice, even if the node fails.
//!
//! Most runs examine only the users whose signature has the age of a reminder. A run that announces a new AUP or its
//! deadline examines all users.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision, View};
use woad_identity::events::outbox::{OutboxError, Priority};
use woad_identity::lifecycle::aup::{self, AcceptableUsePolicy, AupReminders, ReminderProgress};
use woad_identity::listing::{ListField, RealmLists};
use woad_identity::realms::realm::{self, Realms};
use woad_identity::unchecked::user;
use woad_identity::users::user::User;
use woad_identity::{RealmId, RecordKey as _, TxResult, UserId};

use super::notice::due_signature_times;
use super::{AupNotice, send_notice};
use crate::email::is_email_enabled;
use crate::message_id::derive_randomness;

/// The interval between runs, in ms. A new AUP starts a run immediately.
const RUN_INTERVAL_MS: u64 = 3_600_000;
/// The number of users that are read at a time.
const PAGE_SIZE: usize = 500;
/// The maximum number of users that one batch scans.
const MAX_SCANNED: usize = 2_000;
/// The maximum number of candidates of a run. Each batch collects them again, so with more it is cheaper to examine all
/// users.
const MAX_CANDIDATES: usize = 5_000;
/// The maximum number of users that one batch notifies. Each email takes about ten of the 1024 mutations that a
/// transaction may hold.
const MAX_NOTIFIED: usize = 50;

/// One batch of an AUP reminder run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AupReminderBatch {
    /// The stored progress that this batch continues from. Another node may have advanced it in the meantime.
    previous_progress: Option<ReminderProgress>,
    /// The run that the batch belongs to.
    run: ReminderProgress,
    /// The users to notify.
    users: Vec<UserId>,
    /// The last user scanned, or `None` if there are no more.
    after: Option<UserId>,
}

/// A run that is in progress or due.
struct DueRun {
    aup: AcceptableUsePolicy,
    previous_progress: Option<ReminderProgress>,
    run: ReminderProgress,
}

fn find_due_run(view: &View<'_>, realm: &RealmId) -> Result<Option<DueRun>, AbortError> {
    let Some(aup) = aup::get(view, realm)? else { return Ok(None) };
    if realm::get(view, realm)?.is_none_or(|realm| !is_email_enabled(&realm.row)) {
        return Ok(None);
    }
    let previous_progress = view.get::<AupReminders>(realm)?.map(|stored| stored.row);
    let run = current_run(&aup, previous_progress.as_ref(), view.now().0);
    Ok(run.map(|run| DueRun { aup, previous_progress, run }))
}

/// Returns whether [`next_batch`] would return a batch. Reads no users.
///
/// # Errors
/// When storage fails.
pub fn is_run_due(view: &View<'_>, realm: &RealmId) -> Result<bool, AbortError> {
    Ok(find_due_run(view, realm)?.is_some())
}

/// Finds the users for whom a reminder may be due in a run. Returns `None` if all users must be examined.
fn find_candidates(aup: &AcceptableUsePolicy, run: &ReminderProgress, lists: &RealmLists) -> Option<BTreeSet<UserId>> {
    let ranges = due_signature_times(aup, run.sent_until_ms, run.run_until_ms)?;
    let signers = ranges.into_iter().flat_map(|range| lists.users.rows_between(ListField::AupSigned, range));
    let ids: Vec<UserId> = signers.map(|(id, _)| UserId(id)).take(MAX_CANDIDATES + 1).collect();
    (ids.len() <= MAX_CANDIDATES).then(|| ids.into_iter().collect())
}

/// Returns the next batch for a realm, or `None` if nothing is due.
///
/// # Errors
/// When storage fails.
pub fn next_batch(
    view: &View<'_>,
    realm: &RealmId,
    lists: &RealmLists,
) -> Result<Option<AupReminderBatch>, AbortError> {
    let Some(DueRun { aup, previous_progress, run }) = find_due_run(view, realm)? else { return Ok(None) };
    let candidates = find_candidates(&aup, &run, lists);
    let load_page = |after: Option<UserId>| {
        let Some(ids) = &candidates else { return user::list(view, realm, after, PAGE_SIZE) };
        let remaining = ids.iter().filter(|id| Some(**id) > after);
        remaining.filter_map(|id| user::get(view, realm, *id).transpose()).take(PAGE_SIZE).collect()
    };
    let mut after = <[u8; 16]>::try_from(run.last_user.as_slice()).ok().map(UserId);
    let mut users = Vec::new();
    let mut scanned = 0;
    while scanned < MAX_SCANNED && users.len() < MAX_NOTIFIED {
        let page = load_page(after)?;
        if page.is_empty() {
            after = None;
            break;
        }
        for user in page {
            after = Some(user.id());
            scanned += 1;
            if find_due_notice(view, &aup, &user.row, &run).is_some() {
                users.push(user.id());
            }
            if users.len() == MAX_NOTIFIED {
                break;
            }
        }
    }
    Ok(Some(AupReminderBatch { previous_progress, run, users, after }))
}

/// Returns the run that is in progress, or a new one if it is due.
fn current_run(
    aup: &AcceptableUsePolicy,
    previous_progress: Option<&ReminderProgress>,
    now_ms: u64,
) -> Option<ReminderProgress> {
    let through_ms = match previous_progress {
        Some(running) if running.run_until_ms != 0 => return Some(running.clone()),
        Some(finished) => finished.sent_until_ms,
        None => aup.terms.effective_at_ms.saturating_sub(1),
    };
    // If signatures never expire, no reminder is due after the deadline for signing.
    if aup.terms.validity_days == 0 && through_ms >= aup.terms.grace_until_ms {
        return None;
    }
    let is_aup_new = through_ms < aup.terms.effective_at_ms && aup.terms.effective_at_ms <= now_ms;
    let is_due = is_aup_new || now_ms >= through_ms.saturating_add(RUN_INTERVAL_MS);
    is_due.then_some(ReminderProgress { sent_until_ms: through_ms, run_until_ms: now_ms, last_user: Vec::new() })
}

fn find_due_notice(
    read: &dyn Read,
    aup: &AcceptableUsePolicy,
    user: &User,
    run: &ReminderProgress,
) -> Option<AupNotice> {
    let is_reachable = user::is_active(user, read.now()) && user.primary_email().is_some();
    AupNotice::find_due(aup, user, run.sent_until_ms, run.run_until_ms).filter(|_| is_reachable)
}

/// Notifies the users in a batch and returns how many were notified. `random` is used for the emails' IDs.
///
/// # Errors
/// Inner error: the outbox is full. Progress is saved for the users already notified, and the others follow once there
/// is room.
pub fn send_reminders(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    batch: &AupReminderBatch,
    random: [u8; 10],
) -> TxResult<usize, OutboxError> {
    let previous_progress = tx.get::<AupReminders>(realm)?.map(|stored| stored.row);
    let (Some(realm), Some(aup)) = (realm::get(tx, realm)?, aup::get(tx, realm)?) else {
        return Ok(TxDecision::NoWrite(Ok(0)));
    };
    if previous_progress != batch.previous_progress {
        return Ok(TxDecision::NoWrite(Ok(0)));
    }
    let mut notified = 0;
    let mut last = None;
    for id in &batch.users {
        if let Some(user) = user::get(tx, &realm.key, *id)?
            && let Some(notice) = find_due_notice(tx, &aup, &user.row, &batch.run)
        {
            match send_notice(tx, &realm, &user, notice, Priority::Bulk, derive_randomness(random, notified))? {
                Err(OutboxError::Full) => return save_partial_progress(tx, &realm, batch, last),
                // An undeliverable address does not block the other users.
                Ok(()) | Err(_) => notified += 1,
            }
        }
        last = Some(*id);
    }
    let row = match batch.after {
        Some(after) => ReminderProgress { last_user: after.0.to_vec(), ..batch.run.clone() },
        None => ReminderProgress { sent_until_ms: batch.run.run_until_ms, ..ReminderProgress::default() },
    };
    save_progress(tx, &realm, row)?;
    Ok(TxDecision::Commit(Ok(notified)))
}

/// Records which users were notified before the outbox became full.
fn save_partial_progress(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    batch: &AupReminderBatch,
    last: Option<UserId>,
) -> TxResult<usize, OutboxError> {
    let Some(last) = last else { return Ok(TxDecision::NoWrite(Err(OutboxError::Full))) };
    save_progress(tx, realm, ReminderProgress { last_user: last.0.to_vec(), ..batch.run.clone() })?;
    Ok(TxDecision::Commit(Err(OutboxError::Full)))
}

fn save_progress(tx: &mut Tx<'_>, realm: &StoredRecord<Realms>, row: ReminderProgress) -> Result<(), AbortError> {
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<AupReminders>(realm.key.clone(), row)?;
    Ok(())
}
