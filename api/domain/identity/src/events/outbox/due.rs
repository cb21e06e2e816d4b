//! Finds the messages that are due, and counts the outbox.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Read, View};

use super::attempt::{Sender, is_interrupted};
use super::queue::{self, MessagesByQueue, Queue};
use super::record::{
    Kind, MessageKey, MessagesByTurn, State, StoredMessage, UnsettledByState, UnsettledMessages, WaitingMessages,
    is_there,
};
use crate::ids::MessageId;

/// Number of messages read at once per queue and priority. It exceeds the number that may be sent to one destination
/// concurrently.
const PAGE: usize = 16;
/// Maximum number of interrupted attempts that are settled together.
const STEP: usize = 64;
/// Time after which an email that no SMTP server has seen is considered stuck.
const PATIENCE_MS: u64 = 5 * 60_000;
/// Time after which an email that the SMTP server deferred is considered stuck. Some servers defer every first attempt.
const PATIENCE_PUT_OFF_MS: u64 = 3_600_000;

/// The messages whose next attempt is due.
#[derive(Clone, Debug, Default)]
pub struct Turns {
    /// The messages to send: the first few of each queue and priority, in the order in which they became due.
    pub due: Vec<StoredMessage>,
    /// The messages past their deadline, to be [marked as failed](super::give_up).
    pub over: Vec<MessageKey>,
}

impl Turns {
    fn add(&mut self, page: Vec<StoredMessage>, now: u64) {
        for stored in page.into_iter().filter(|stored| stored.row.next_ms <= now) {
            if stored.row.ends_ms <= now {
                self.over.push(stored.key);
            } else {
                self.due.push(stored);
            }
        }
    }
}

/// Lists the messages that are due. A long queue hides neither another queue nor its own more urgent messages.
///
/// # Errors
/// When storage fails.
pub fn turns(view: &View<'_>) -> Result<Turns, Abort> {
    if !queue::is_indexed(view)? {
        return turns_by_destination(view);
    }
    let (mut turns, now) = (Turns::default(), view.now().0);
    for head in queue::heads(view)? {
        if head.row.is(State::Waiting) && head.row.next_ms <= now {
            let prefix = (Queue::of(&head.key, &head.row)?.to_key(), head.row.priority().stored());
            turns.add(view.page_index::<MessagesByQueue>(&prefix, None, PAGE)?, now);
        }
    }
    Ok(turns)
}

/// Lists the due messages while the queue index is unavailable. All realms and priorities then share one order per
/// destination.
fn turns_by_destination(view: &View<'_>) -> Result<Turns, Abort> {
    let mut turns = Turns::default();
    if !is_there(view) {
        return Ok(turns);
    }
    let now = view.now().0;
    // Skipping past the last message for a destination yields the first one for the next.
    let mut behind: Option<(u8, String, u64)> = None;
    let last = (String::new(), MessageId([0xff; 16]));
    loop {
        let after = behind.as_ref().map(|key| (key, &last));
        let Some(first) = view.page_index::<MessagesByTurn>(&(), after, 1)?.pop() else { return Ok(turns) };
        let lane = (first.row.kind()?.stored(), first.row.host().to_owned());
        if first.row.next_ms <= now {
            turns.add(view.page_index::<MessagesByTurn>(&lane, None, PAGE)?, now);
        }
        behind = Some((lane.0, lane.1, u64::MAX));
    }
}

/// Lists the messages under way whose process is presumed dead: it was an earlier process of this node, or it has been
/// silent for longer than an attempt may take. They must be [settled](super::resolve).
///
/// # Errors
/// When storage fails.
pub fn interrupted(view: &View<'_>, own: &Sender) -> Result<Vec<MessageKey>, Abort> {
    if !is_there(view) {
        return Ok(Vec::new());
    }
    let mut found = Vec::new();
    for stored in view.scan_index::<UnsettledByState>(&(State::UnderWay.stored(),))? {
        if found.len() < STEP && is_interrupted(&stored.row, own, view.now())? {
            found.push(stored.key);
        }
    }
    Ok(found)
}

/// The number of pending messages of one kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct InOutbox {
    /// Messages waiting to be sent.
    pub waiting: usize,
    /// Messages waiting for an operator's decision.
    pub in_doubt: usize,
}

/// Counts the pending messages of each kind.
///
/// # Errors
/// When storage fails.
pub fn count(view: &View<'_>) -> Result<BTreeMap<Kind, InOutbox>, Abort> {
    let count = |kind: &Kind| -> Result<(Kind, InOutbox), Abort> {
        if !is_there(view) {
            return Ok((*kind, InOutbox::default()));
        }
        let waiting = view.count_bound::<WaitingMessages>(&(kind.stored(),))?;
        let in_doubt = view.count_bound::<UnsettledMessages>(&(State::InDoubt.stored(), kind.stored()))?;
        Ok((*kind, InOutbox { waiting, in_doubt }))
    };
    Kind::ALL.iter().map(count).collect()
}

/// Whether email delivery is stuck and needs attention: the emails at the head of the queue have waited longer than an
/// SMTP server should take.
///
/// # Errors
/// When storage fails.
pub fn is_mail_stuck(view: &View<'_>) -> Result<bool, Abort> {
    if !is_there(view) {
        return Ok(false);
    }
    let now = view.now().0;
    let first = view.page_index::<MessagesByTurn>(&(Kind::Mail.stored(),), None, PAGE)?;
    Ok(first.iter().any(|stored| {
        let patience = if stored.row.put_off == 0 { PATIENCE_MS } else { PATIENCE_PUT_OFF_MS };
        stored.row.created_ms.saturating_add(patience) <= now
    }))
}
