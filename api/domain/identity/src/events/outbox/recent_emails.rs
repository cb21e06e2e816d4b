//! The recent emails of a realm or a user, for administrators. Subjects and bodies are never returned.
//!
//! The emails are the outbox's own records, so they expire after [`RETENTION`](super::RETENTION), and are erased with
//! their recipient.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use raft_store_core::backfill::{self, IndexBackfill};
use raft_store_core::{AbortError, ClusterLevel, Index, IndexId, Read as _, View};

use super::record::{MessageKey, MessageKind, MessageState, Outbox, OutboxMessage, StoredMessage};
use crate::access::{self, Caller, Permission};
use crate::ids::{MessageId, RealmId, UserId};
use crate::tables;
use crate::text::mailbox;

/// Index of emails by realm and mailbox, newest first. Every email is also listed under the empty mailbox.
#[derive(Clone, Copy, Debug)]
pub struct EmailsByRecipient;

impl Index for EmailsByRecipient {
    type Table = Outbox;
    type Key = (String, String, [u8; 16]);
    const ID: IndexId = tables::EMAILS_BY_RECIPIENT;
    const NAME: &'static str = "emails by recipient";
    const UNIQUE: bool = false;
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    fn keys(key: &MessageKey, row: &OutboxMessage) -> Vec<Self::Key> {
        if row.kind_byte() != MessageKind::Mail.stored() || row.to.is_empty() {
            return Vec::new();
        }
        vec![index_key(key, ""), index_key(key, &mailbox::key(&row.to))]
    }
}

/// Message IDs grow with time, so inverting them puts the newest first.
fn index_key((realm, id): &MessageKey, mailbox: &str) -> (String, String, [u8; 16]) {
    (realm.clone(), mailbox.to_owned(), id.0.map(|byte| !byte))
}

/// An email's purpose and delivery state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecentEmail {
    /// The message's ID, which is also its position in the list.
    pub id: MessageId,
    /// The name of the email's template, such as `forgotten-password`.
    pub kind: String,
    /// The recipient's email address.
    pub to: String,
    /// When the email was queued, in milliseconds of cluster time.
    pub created_ms: u64,
    /// The delivery state.
    pub state: MessageState,
    /// The number of delivery attempts.
    pub attempts: u32,
    /// The code of the SMTP server's last reply. The reply's text is withheld, because spam filters quote links.
    pub reply_code: Option<u16>,
}

impl RecentEmail {
    fn from_stored(stored: StoredMessage) -> Result<Self, AbortError> {
        let row = stored.row;
        Ok(Self {
            id: stored.key.1,
            state: row.state()?,
            reply_code: row.last_response.split(' ').next().and_then(|code| code.parse().ok()),
            kind: row.purpose,
            to: row.to,
            created_ms: row.created_ms,
            attempts: row.attempts,
        })
    }
}

/// Lists at most `limit` emails, newest first: all of the realm, or those to the current addresses of `user`. `after`
/// is the last email of the previous page.
///
/// Returns `None` until an upgrade from 0.3 is finalised and the index is filled.
///
/// # Errors
/// When storage fails, or the caller lacks [`Permission::ReadUsers`].
pub fn list_recent_emails(
    view: &View<'_>,
    realm: &RealmId,
    user: Option<UserId>,
    after: Option<MessageId>,
    limit: usize,
    caller: &Caller,
) -> Result<Option<Vec<RecentEmail>>, AbortError> {
    let read_access = access::authorize_read(view, realm, caller, Permission::ReadUsers)?;
    if view.level() < EmailsByRecipient::SINCE
        || !backfill::is_complete(view, &IndexBackfill::for_index::<EmailsByRecipient>())?
    {
        return Ok(None);
    }
    let mailboxes: BTreeSet<String> = match user {
        Some(id) => {
            let addresses = read_access.user(id)?.map_or_default(|user| user.row.emails);
            addresses.iter().map(|address| mailbox::key(&address.value)).filter(|key| !key.is_empty()).collect()
        }
        None => BTreeSet::from([String::new()]),
    };
    let last_key = after.map(|id| (realm.to_string(), id));
    let mut messages = Vec::new();
    for mailbox in mailboxes {
        let last_entry = last_key.as_ref().map(|key| index_key(key, &mailbox));
        let cursor = last_entry.as_ref().zip(last_key.as_ref());
        messages.extend(view.page_index::<EmailsByRecipient>(&(realm.to_string(), mailbox), cursor, limit)?);
    }
    messages.sort_unstable_by_key(|stored: &StoredMessage| Reverse(stored.key.1));
    messages.into_iter().take(limit).map(RecentEmail::from_stored).collect::<Result<_, _>>().map(Some)
}
