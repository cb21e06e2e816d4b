//! Outbox queries for operators.

use std::cmp::Reverse;

use raft_store_core::{AbortError, Index as _, Read, View, backfill};

use super::content::{self, MessageContent};
use super::recent_emails::EmailsByRecipient;
use super::record::{
    MessageKey, MessageKind, MessageState, MessagesByDueTime, Outbox, OutboxMessage, SettledByState, StoredMessage,
    UnsettledByState, is_available,
};
use super::shared_limit;
use crate::access::Caller;
use crate::ids::MessageId;
use crate::realms::realm;

/// Number of messages read per batch.
const BATCH_SIZE: usize = 1_000;
/// The states that are not final. Each of them has an index.
const PENDING_STATES: [MessageState; 3] = [MessageState::Waiting, MessageState::InFlight, MessageState::InDoubt];

/// A message, with its content if that is still stored.
#[derive(Clone, Debug)]
pub struct OutboxEntryView {
    /// The message's record in the outbox.
    pub message: StoredMessage,
    /// The content; `None` if it has been deleted.
    pub content: Option<MessageContent>,
}

/// Lists the newest `limit` messages of a kind that are in one of these states.
///
/// # Errors
/// When storage fails, or the caller is not an operator.
pub fn list(
    view: &View<'_>,
    kind: MessageKind,
    states: &[MessageState],
    limit: usize,
    caller: &Caller,
) -> Result<Vec<StoredMessage>, AbortError> {
    caller.require_operator()?;
    if !is_available(view) {
        return Ok(Vec::new());
    }
    if states.iter().all(|state| PENDING_STATES.contains(state)) {
        return list_pending(view, kind, states, limit);
    }
    let is_match =
        |row: &OutboxMessage| row.kind == u32::from(kind.stored()) && states.iter().any(|state| row.has_state(*state));
    if kind == MessageKind::Mail && states.contains(&MessageState::Sent) {
        // Most emails were sent, so the newest ones soon fill the list.
        if backfill::is_readable::<EmailsByRecipient>(view)? {
            return list_emails(view, &is_match, limit);
        }
    } else if backfill::is_readable::<SettledByState>(view)? {
        let mut messages = list_pending(view, kind, states, limit)?;
        for state in states.iter().filter(|state| !PENDING_STATES.contains(state)) {
            messages.extend(view.page_index::<SettledByState>(&(state.stored(), kind.stored()), None, limit)?);
        }
        keep_newest(&mut messages, limit);
        return Ok(messages);
    }
    let mut messages = Vec::new();
    let mut after: Option<MessageKey> = None;
    loop {
        let batch = view.scan::<Outbox>(&(), after.as_ref(), BATCH_SIZE)?;
        let Some(last) = batch.last() else { return Ok(messages) };
        after = Some(last.key.clone());
        messages.extend(batch.into_iter().filter(|stored| is_match(&stored.row)));
        // A large realm may have sent a million messages in the last days, so only the requested number is kept in
        // memory.
        keep_newest(&mut messages, limit);
    }
}

fn keep_newest(messages: &mut Vec<StoredMessage>, limit: usize) {
    messages.sort_unstable_by_key(|stored| Reverse(stored.key.1));
    messages.truncate(limit);
}

/// Lists the newest messages in some of the [`PENDING_STATES`].
fn list_pending(
    view: &View<'_>,
    kind: MessageKind,
    states: &[MessageState],
    limit: usize,
) -> Result<Vec<StoredMessage>, AbortError> {
    let mut keys = Vec::new();
    for state in PENDING_STATES.into_iter().filter(|state| states.contains(state)) {
        keys.extend(if state == MessageState::Waiting {
            view.list_index_keys::<MessagesByDueTime>(&(kind.stored(),), usize::MAX)?
        } else {
            view.list_index_keys::<UnsettledByState>(&(state.stored(), kind.stored()), usize::MAX)?
        });
    }
    keys.sort_unstable_by_key(|key: &MessageKey| Reverse(key.1));
    keys.iter().filter_map(|key| view.get::<Outbox>(key).transpose()).take(limit).collect()
}

/// Lists the newest matching emails, by merging the newest of each realm that has messages.
fn list_emails(
    view: &View<'_>,
    is_match: &impl Fn(&OutboxMessage) -> bool,
    limit: usize,
) -> Result<Vec<StoredMessage>, AbortError> {
    let mut emails = Vec::new();
    let mut after: Option<MessageKey> = None;
    while let Some(first) = view.scan::<Outbox>(&(), after.as_ref(), 1)?.pop() {
        emails.extend(list_realm_emails(view, &first.key.0, is_match, limit)?);
        keep_newest(&mut emails, limit);
        after = Some((first.key.0, MessageId([u8::MAX; 16])));
    }
    Ok(emails)
}

/// Lists a realm's matching emails, newest first, until there are at least `limit`.
fn list_realm_emails(
    view: &View<'_>,
    realm: &str,
    is_match: &impl Fn(&OutboxMessage) -> bool,
    limit: usize,
) -> Result<Vec<StoredMessage>, AbortError> {
    let prefix = (realm.to_owned(), String::new());
    let mut emails = Vec::new();
    let (mut index_key, mut record_key) = (None, None);
    while emails.len() < limit {
        let page = view.page_index::<EmailsByRecipient>(&prefix, index_key.as_ref().zip(record_key.as_ref()), limit)?;
        let Some(last) = page.last() else { break };
        index_key = EmailsByRecipient::keys(&last.key, &last.row).into_iter().find(|key| key.1.is_empty());
        record_key = Some(last.key.clone());
        emails.extend(page.into_iter().filter(|stored| is_match(&stored.row)));
    }
    Ok(emails)
}

/// Finds the key of a message in any realm.
///
/// # Errors
/// When storage fails.
pub fn find_key(read: &dyn Read, id: MessageId) -> Result<Option<MessageKey>, AbortError> {
    let realms = realm::list(read)?.into_iter().map(|realm| realm.key.to_string());
    for realm in std::iter::once(String::new()).chain(realms) {
        let key = (realm, id);
        if key != shared_limit::placeholder_key() && read.get::<Outbox>(&key)?.is_some() {
            return Ok(Some(key));
        }
    }
    Ok(None)
}

/// Loads a message with its content.
///
/// # Errors
/// When storage fails, or the caller is not an operator.
pub fn load_entry(read: &dyn Read, key: &MessageKey, caller: &Caller) -> Result<Option<OutboxEntryView>, AbortError> {
    caller.require_operator()?;
    let Some(message) = read.get::<Outbox>(key)? else { return Ok(None) };
    Ok(Some(OutboxEntryView { message, content: content::load(read, key)? }))
}

#[cfg(test)]
mod tests {
    use std::ops::Range;

    use super::*;
    use crate::testing::{TestRealm, root};

    fn add_emails(fixture: &TestRealm, realm: &str, numbers: Range<u8>, state: MessageState) {
        add_messages(fixture, realm, numbers, MessageKind::Mail, state);
    }

    /// Adds messages whose IDs consist of these numbers.
    fn add_messages(fixture: &TestRealm, realm: &str, numbers: Range<u8>, kind: MessageKind, state: MessageState) {
        let (kind, state) = (kind.stored().into(), state.stored().into());
        let row = OutboxMessage { kind, state, to: "mira@example.org".into(), ..OutboxMessage::default() };
        for number in numbers {
            let key = (realm.to_owned(), MessageId([number; 16]));
            fixture.commit(|tx| tx.put::<Outbox>(key.clone(), row.clone()).unwrap().unwrap());
        }
    }

    /// Returns the numbers of the three newest messages, and the number of pairs read.
    fn list_newest(fixture: &TestRealm, kind: MessageKind, states: &[MessageState]) -> (Vec<u8>, u64) {
        let before = fixture.store.pairs_read();
        let messages = fixture.store.with_view(|view| list(view, kind, states, 3, &root())).unwrap();
        (messages.iter().map(|message| message.key.1.0[0]).collect(), fixture.store.pairs_read() - before)
    }

    #[test]
    fn newest_emails_of_all_realms_are_listed_without_reading_older_ones() {
        let fixture = TestRealm::new();
        add_emails(&fixture, "vo", 150..200, MessageState::Sent);
        add_emails(&fixture, "vo", 200..204, MessageState::Waiting);
        add_emails(&fixture, "", 204..205, MessageState::InDoubt);
        add_emails(&fixture, "other", 205..206, MessageState::Failed);
        let filters = [MessageState::ALL, &[MessageState::Sent], &[MessageState::Waiting], &PENDING_STATES];
        let list_each = || filters.map(|states| list_newest(&fixture, MessageKind::Mail, states));
        let before = list_each();
        let numbers = before.clone().map(|(numbers, _)| numbers);
        assert_eq!(numbers, [[205, 204, 203], [199, 198, 197], [203, 202, 201], [204, 203, 202]]);
        add_emails(&fixture, "vo", 1..150, MessageState::Sent);
        assert_eq!(list_each(), before);
        assert_eq!(list_newest(&fixture, MessageKind::Mail, &[MessageState::Failed]).0, [205]);
    }

    #[test]
    fn failed_emails_and_settled_webhooks_are_listed_without_reading_other_messages() {
        let fixture = TestRealm::new();
        add_messages(&fixture, "vo", 150..200, MessageKind::Webhook, MessageState::Sent);
        add_messages(&fixture, "other", 200..201, MessageKind::Webhook, MessageState::Failed);
        add_messages(&fixture, "vo", 201..202, MessageKind::Webhook, MessageState::Waiting);
        add_emails(&fixture, "vo", 202..203, MessageState::Failed);
        add_emails(&fixture, "other", 203..204, MessageState::Failed);
        add_emails(&fixture, "vo", 204..205, MessageState::Replaced);
        let queries: [(MessageKind, &[MessageState]); 4] = [
            (MessageKind::Webhook, MessageState::ALL),
            (MessageKind::Webhook, &[MessageState::Failed]),
            (MessageKind::Mail, &[MessageState::Failed]),
            (MessageKind::Mail, &[MessageState::Replaced]),
        ];
        let list_each = || queries.map(|(kind, states)| list_newest(&fixture, kind, states));
        let before = list_each();
        let numbers = before.clone().map(|(numbers, _)| numbers);
        assert_eq!(numbers, [vec![201, 200, 199], vec![200], vec![203, 202], vec![204]]);
        add_messages(&fixture, "vo", 1..50, MessageKind::Webhook, MessageState::Sent);
        add_emails(&fixture, "vo", 50..100, MessageState::Sent);
        assert_eq!(list_each(), before);
    }
}
