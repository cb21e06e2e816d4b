//! Which messages are to be sent, and how many there are.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Read, View};

use super::attempt::{Sender, is_interrupted};
use super::queue::{self, MessagesByQueue, Queue};
use super::record::{
    Kind, MessageKey, MessagesByTurn, State, StoredMessage, UnsettledByState, UnsettledMessages, WaitingMessages,
    is_there,
};
use crate::ids::MessageId;

/// Messages of one queue and priority that are read together: more than may be sent to one destination at once.
const PAGE: usize = 16;
/// Interrupted attempts that are settled together.
const STEP: usize = 64;
/// How long a mail may wait that no mail server has seen.
const PATIENCE_MS: u64 = 5 * 60_000;
/// How long one may wait that the mail server has put off: some do so with every first mail.
const PATIENCE_PUT_OFF_MS: u64 = 3_600_000;

/// Messages whose time has come.
#[derive(Clone, Debug, Default)]
pub struct Turns {
    /// To be sent: the first ones of each queue and priority, each in the order of their turn.
    pub due: Vec<StoredMessage>,
    /// To be [given up](super::give_up).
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

/// The messages whose time has come. A long queue hides no other, and no more urgent message of its own.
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

/// The same while there is no index of queues: realms and priorities share each destination's turns.
fn turns_by_destination(view: &View<'_>) -> Result<Turns, Abort> {
    let mut turns = Turns::default();
    if !is_there(view) {
        return Ok(turns);
    }
    let now = view.now().0;
    // Behind the last message for a destination lies the first one for the next.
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

/// Messages under way whose process has ended, as far as that is known: it was an earlier one of this node, or it has said
/// nothing for longer than an attempt may take. To be [settled](super::resolve).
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

/// How many messages there are of a kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct InOutbox {
    /// To be sent.
    pub waiting: usize,
    /// To be decided by somebody.
    pub in_doubt: usize,
}

/// Counts them.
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

/// Whether no mail gets out, so that somebody should look: the first ones in turn have waited for longer than a mail server takes.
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
