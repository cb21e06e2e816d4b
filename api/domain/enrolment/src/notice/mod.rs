//! Notifies users of changes that others made to their account, and owners of changes to their client.
//!
//! A job follows the realm's audit chain with a cursor, so it does not matter through which interface a user was
//! suspended. The email and the cursor are written in one transaction, so each event is reported exactly once. Jobs
//! send their own notifications for what they do.

mod event;
mod mail;

#[cfg(test)]
mod tests;

use raft_store_core::audit::StoredEvent;
use raft_store_core::{Abort, Read as _, Stored, Tx, TxDecision, View};
use woad_identity::outbox::OutboxError;
use woad_identity::realm::Realms;
use woad_identity::restore::life_of;
use woad_identity::{RealmId, mail_mark, realm};

use crate::forgotten_password::is_offered;
use event::What;

/// The name of the cursor.
const MARK: &str = "notices";
/// The number of events that are read at a time.
const STEP: usize = 250;
/// Events older than a day are not reported: a user who was locked out has noticed by then.
const NEWS_MS: u64 = 86_400_000;

/// The next unit of notification work for a realm.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Due {
    /// The cursor position that this work is based on.
    from: Option<u64>,
    /// The new cursor position, or `None` to remove the cursor.
    to: Option<u64>,
    /// The event to report, if any.
    what: Option<What>,
}

/// Returns the next unit of work for a realm, if any. Only realms that have an email language send notices.
///
/// # Errors
/// When storage fails.
pub fn due(view: &View<'_>, realm: &Stored<Realms>) -> Result<Option<Due>, Abort> {
    let from = mail_mark::get(view, &realm.key, MARK)?.map(|mark| mark.through);
    let chain = realm.key.as_str();
    let head = view.audit_head(chain)?.count;
    let mark = |to| Ok(Some(Due { from, to, what: None }));
    let last = match (from, is_offered(&realm.row)) {
        (None, false) => return Ok(None),
        (Some(_), false) => return mark(None),
        // Events from before notices were enabled are not reported.
        (None, true) => return mark(Some(head)),
        (Some(last), true) => last,
    };
    if last >= head {
        return Ok(None);
    }
    // Start one event earlier: it may belong to the same commit and explain the next one.
    let begin = last.max(view.audit_base(chain)?.head.count).max(1);
    let events = view.audit_events(chain, begin, STEP)?;
    // A trial restore must not send notices about events from before the restore.
    let life = life_of(view.revision());
    let is_of_today = |event: &StoredEvent| event.stamp.plus_ms(NEWS_MS) > view.now() && life_of(event.index) == life;
    let news = |event: &&StoredEvent| event.number > last && is_of_today(event);
    for event in events.iter().filter(news) {
        if let Some(what) = What::of(event, &events) {
            return Ok(Some(Due { from, to: Some(event.number), what: Some(what) }));
        }
    }
    match events.last() {
        Some(read) if events.len() == STEP => mark(Some(read.number)),
        // Reading these few events again next time costs less than a transaction.
        _ => Ok(None),
    }
}

/// Queues the notice and moves the cursor, unless another node has already done so. Returns `false` if the outbox is
/// full and the notice has to wait.
///
/// # Errors
/// When storage fails.
pub fn tell(tx: &mut Tx<'_>, realm: &RealmId, due: &Due, random: [u8; 10]) -> Result<TxDecision<bool>, Abort> {
    if mail_mark::get(tx, realm, MARK)?.map(|mark| mark.through) != due.from {
        return Ok(TxDecision::NoWrite(true));
    }
    let Some(realm) = realm::get(tx, realm)? else { return Ok(TxDecision::NoWrite(true)) };
    if let Some(what) = &due.what
        && mail::send(tx, &realm, what, random)? == Err(OutboxError::Full)
    {
        return Ok(TxDecision::NoWrite(false));
    }
    match due.to {
        Some(through) => mail_mark::set(tx, &realm.key, MARK, through, None)?,
        None => mail_mark::clear(tx, &realm.key, MARK)?,
    }
    Ok(TxDecision::Commit(true))
}
