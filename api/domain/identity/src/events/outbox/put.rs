//! Writing a message, in the transaction of what causes it.

use raft_store_core::{Read as _, Table as _, Timestamp, Tx, TxDecision};

use super::attempt::finish;
use super::budget::{QueueLimits, rejects};
use super::content::Content;
use super::queue::Queue;
use super::record::{LIFE, Message, MessageByTopic, MessageKey, Outbox, Priority, State};
use crate::domain_error::{Class, Refusal};
use crate::ids::{MessageId, RealmId};
use crate::{Decided, refuse};

/// Bytes that a message may say: a transaction has room for a few of them beside what causes them.
pub const MAX_CONTENT_BYTES: usize = 64 * 1024;

/// A message to be sent.
#[derive(Clone, Copy, Debug)]
pub struct NewMessage<'a> {
    /// What it is for, in a word that programs know, such as `test`. Operators see it; it must hold no secret.
    pub about: &'a str,
    /// What it says.
    pub content: &'a Content,
    /// How urgent it is.
    pub priority: Priority,
    /// Takes the place of a waiting message of the same realm and topic, as a newer reminder does; empty: of none.
    pub topic: &'a str,
    /// When it may no longer be sent, because a link in it has ended; `None`: always.
    pub valid_until: Option<Timestamp>,
}

/// Why no message was written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum OutboxError {
    /// Its queue has reached the [budget](Priority::budget) for its priority.
    #[error("too many messages wait to be sent; woadctl mail list shows why")]
    Full,
    /// It says more than [`MAX_CONTENT_BYTES`].
    #[error("a message has at most 64 KiB")]
    TooLarge,
    /// Not a mail address.
    #[error("to must be a mail address, such as ann@example.org")]
    Address,
    /// Not an address for webhooks.
    #[error("to must be an https address without user and password, such as https://hooks.example.org/woad")]
    Url,
    /// Not a subject.
    #[error("a subject has 1 to 200 characters, in one line")]
    Subject,
    /// Some nodes may still run a release that sends no mails.
    #[error("mails are sent once the cluster's upgrade is finalised")]
    NotYet,
}

impl Refusal for OutboxError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::Full => (Class::Conflict, "outbox-full"),
            Self::NotYet => (Class::Conflict, "not-yet"),
            Self::TooLarge | Self::Address | Self::Url | Self::Subject => (Class::Invalid, "invalid-message"),
        }
    }
}

/// Writes a message, of a realm or (`None`) of the cluster itself. The node that leads sends it soon after the commit. `random`
/// makes its id.
///
/// # Errors
/// Inner: see [`OutboxError`]; nothing is written then.
pub fn put(
    tx: &mut Tx<'_>,
    realm: Option<&RealmId>,
    new: &NewMessage<'_>,
    random: [u8; 10],
) -> Decided<MessageId, OutboxError> {
    let to = match new.content.receiver() {
        Ok(to) => to,
        Err(error) => return refuse(error),
    };
    let now = tx.now();
    let valid_until_ms = new.valid_until.map_or(0, |until| until.0);
    let row = Message {
        kind: new.content.kind().stored().into(),
        state: State::Waiting.stored().into(),
        to,
        about: new.about.to_owned(),
        created_ms: now.0,
        next_ms: now.0,
        ends_ms: end_ms(now, valid_until_ms),
        valid_until_ms,
        since_ms: now.0,
        topic: new.topic.to_owned(),
        priority: if tx.level() < QueueLimits::SINCE { 0 } else { new.priority.stored().into() },
        ..Message::default()
    };
    let at: MessageKey = (realm.map_or_else(String::new, RealmId::to_string), MessageId::at(now, random));
    if rejects(tx, &Queue::of(&at, &row)?, new.priority)? {
        return refuse(OutboxError::Full);
    }
    if !new.topic.is_empty()
        && let Some(older) = tx.find::<MessageByTopic>(&(at.0.clone(), new.topic.to_owned()))?
    {
        finish(tx, older, State::Replaced, None)?;
    }
    new.content.write(tx, &at)?;
    // Cannot fail with `Taken`: the older message of the topic waits no more.
    let _ = tx.put::<Outbox>(at.clone(), row)?;
    Ok(TxDecision::Commit(Ok(at.1)))
}

/// Until when a message is tried that begins to wait now.
pub(super) fn end_ms(now: Timestamp, valid_until_ms: u64) -> u64 {
    let life = now.plus_ms(u64::try_from(LIFE.as_millis()).unwrap_or(u64::MAX)).0;
    if valid_until_ms == 0 { life } else { life.min(valid_until_ms) }
}
