//! Notifies users of changes that others made to their account, and owners of changes to their client.
//!
//! A job follows the realm's audit chain with a cursor, so it does not matter through which interface a user was
//! suspended. The email and the cursor are written in one transaction, so each event is reported exactly once. Jobs
//! send their own notifications for what they do.

mod event;
mod notifications;

#[cfg(test)]
mod tests;

use raft_store_core::audit::StoredEvent;
use raft_store_core::{AbortError, DAY_MS, Read as _, StoredRecord, Tx, TxDecision, View};
use woad_identity::RealmId;
use woad_identity::events::outbox::OutboxError;
use woad_identity::lifecycle::email_cursor;
use woad_identity::realms::realm;
use woad_identity::realms::realm::Realms;
use woad_identity::restore::incarnation_of;

use crate::email::is_email_enabled;
use event::NoticeEvent;

/// The name of the cursor.
const CURSOR_NAME: &str = "notices";
/// The number of events that are read at a time.
const BATCH_SIZE: usize = 250;
/// Events older than a day are not reported: a user who was locked out has noticed by then.
const MAX_EVENT_AGE_MS: u64 = DAY_MS;
/// How far a new cursor reaches back, so that an upgraded realm without one does not report its history.
const MAX_START_DELAY_MS: u64 = 60_000;

/// The next unit of notification work for a realm.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DueNotice {
    /// The cursor position that this work is based on.
    previous_position: Option<u64>,
    /// The new cursor position, or `None` to remove the cursor.
    next_position: Option<u64>,
    /// The event to report, if any.
    event: Option<NoticeEvent>,
}

/// Finds the position of a new cursor. Events from before notices were enabled are not reported, but those between that
/// change of the realm and the job's next round are.
fn find_first_position(view: &View<'_>, realm: &StoredRecord<Realms>, head: u64) -> Result<u64, AbortError> {
    let chain = realm.key.as_str();
    let begin = head.saturating_sub(BATCH_SIZE as u64).max(view.audit_base(chain)?.head.count) + 1;
    let events = view.audit_events(chain, begin, BATCH_SIZE)?;
    let first_missed = events
        .iter()
        .find(|event| event.index > realm.revision && event.timestamp.plus_ms(MAX_START_DELAY_MS) > view.now());
    Ok(first_missed.map_or(head, |event| event.number - 1))
}

/// Returns the next unit of work for a realm, if any. Only realms that have an email language send notices.
///
/// # Errors
/// When storage fails.
pub fn find_due(view: &View<'_>, realm: &StoredRecord<Realms>) -> Result<Option<DueNotice>, AbortError> {
    let from = email_cursor::get(view, &realm.key, CURSOR_NAME)?.map(|move_cursor| move_cursor.position);
    let chain = realm.key.as_str();
    let head = view.audit_head(chain)?.count;
    let move_cursor = |to| Ok(Some(DueNotice { previous_position: from, next_position: to, event: None }));
    let last = match (from, is_email_enabled(&realm.row)) {
        (None, false) => return Ok(None),
        (Some(_), false) => return move_cursor(None),
        (None, true) => return move_cursor(Some(find_first_position(view, realm, head)?)),
        (Some(last), true) => last,
    };
    if last >= head {
        return Ok(None);
    }
    // Start one event earlier: it may belong to the same commit and explain the next one.
    let begin = last.max(view.audit_base(chain)?.head.count).max(1);
    let events = view.audit_events(chain, begin, BATCH_SIZE)?;
    // A trial restore must not send notices about events from before the restore.
    let incarnation = incarnation_of(view.revision());
    let is_recent = |event: &StoredEvent| {
        event.timestamp.plus_ms(MAX_EVENT_AGE_MS) > view.now()
            && incarnation_of(event.index) == incarnation
            && !realm.row.is_event_pre_restore(event.number)
    };
    let is_new = |event: &&StoredEvent| event.number > last && is_recent(event);
    for event in events.iter().filter(is_new) {
        if let Some(notice_event) = NoticeEvent::from_audit_event(event, &events) {
            return Ok(Some(DueNotice {
                previous_position: from,
                next_position: Some(event.number),
                event: Some(notice_event),
            }));
        }
    }
    match events.last() {
        Some(last_read) if events.len() == BATCH_SIZE => move_cursor(Some(last_read.number)),
        // Reading these few events again next time costs less than a transaction.
        _ => Ok(None),
    }
}

/// Queues the notice and moves the cursor, unless another node has already done so. Returns `false` if the outbox is
/// full and the notice has to wait.
///
/// # Errors
/// When storage fails.
pub fn send_due(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    due_notice: &DueNotice,
    random: [u8; 10],
) -> Result<TxDecision<bool>, AbortError> {
    if email_cursor::get(tx, realm, CURSOR_NAME)?.map(|move_cursor| move_cursor.position)
        != due_notice.previous_position
    {
        return Ok(TxDecision::NoWrite(true));
    }
    let Some(realm) = realm::get(tx, realm)? else { return Ok(TxDecision::NoWrite(true)) };
    if let Some(notice_event) = &due_notice.event
        && notifications::send(tx, &realm, notice_event, random)? == Err(OutboxError::Full)
    {
        return Ok(TxDecision::NoWrite(false));
    }
    match due_notice.next_position {
        Some(through) => email_cursor::set(tx, &realm.key, CURSOR_NAME, through, None)?,
        None => email_cursor::clear(tx, &realm.key, CURSOR_NAME)?,
    }
    Ok(TxDecision::Commit(true))
}
