//! Tells people what others did to their account, and owners what became of their application.
//!
//! A job follows the realm's audit chain with a bookmark, so that it makes no difference by which way somebody was suspended. The
//! mail and the bookmark are written in one transaction: each event is told once. What jobs do, they tell themselves.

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

/// The bookmark's name.
const MARK: &str = "notices";
/// Events that are looked at together.
const STEP: usize = 250;
/// After a day nobody needs to be told any more: whoever was stopped has noticed.
const NEWS_MS: u64 = 86_400_000;

/// What is to be done next for a realm.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Due {
    /// The bookmark on which this rests.
    from: Option<u64>,
    /// Where it goes; `None`: it is removed.
    to: Option<u64>,
    /// Of what somebody is told.
    what: Option<What>,
}

/// What is to be done next for a realm; `None`: nothing. Only realms that have a language for their mails tell anybody.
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
        // What was before is no news.
        (None, true) => return mark(Some(head)),
        (Some(last), true) => last,
    };
    if last >= head {
        return Ok(None);
    }
    // The event before them may be of the same commit, and say why.
    let begin = last.max(view.audit_base(chain)?.head.count).max(1);
    let events = view.audit_events(chain, begin, STEP)?;
    // A copy that is restored for a trial tells nobody what happened before.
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
        // So few are read again next time: that costs less than a transaction.
        _ => Ok(None),
    }
}

/// Does it, unless another node has meanwhile. `false`: the outbox is full, and it has to wait.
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
