//! Sends reminders for requests that have been pending for days, and closes requests that no longer need a decision.

use std::collections::BTreeMap;
use std::time::Duration;

use raft_store_core::{AbortError, DAY_SECS, Read as _, StoredRecord, Tx, TxDecision, View};
use serde_json::json;
use woad_identity::RequestId;
use woad_identity::events::outbox;
use woad_identity::lifecycle::group_request::{self, GroupRequest, GroupRequestState, GroupRequests};
use woad_identity::realms::realm::Realms;
use woad_identity::unchecked::{group, user};

use super::approvers::{find_approving_group, list_approvers};
use super::display_name;
use super::join_path::{JoinPath, find_join_path};
use crate::email::{self, EmailKind, EmailRecipient, EmailRequest, is_email_enabled};
use crate::message_id::derive_randomness;
use crate::recipients::approver_recipients;

/// How long a request is pending before its approvers are reminded, and the interval between reminders.
pub const REMINDER_AGE: Duration = Duration::from_secs(3 * DAY_SECS);
/// The minimum interval between two reminders. It is less than a day because job runs are not exactly one day apart.
const MIN_INTERVAL: Duration = Duration::from_hours(20);
/// The maximum number of requests that one batch processes, and of users that it reminds. Each email takes about ten of
/// the 1024 mutations that a transaction may hold.
const BATCH_SIZE: usize = 50;
/// The maximum number of requests that one email lists.
const MAX_LISTED_REQUESTS: usize = 10;
/// The number of requests that one step of a scan examines.
const PAGE_SIZE: usize = 100;

const fn to_millis(duration: Duration) -> u64 {
    duration.as_secs() * 1000
}

/// A pass over a realm's pending requests. It finds those that are due for a reminder, and those that are obsolete
/// because the user has joined the group by other means or the group has been deleted.
#[derive(Debug, Default)]
pub struct ReminderScan {
    /// The last request examined.
    after: Option<StoredRecord<GroupRequests>>,
    obsolete: Vec<RequestId>,
    /// The requests that are due for a reminder, each with the time since which it has had none.
    overdue: Vec<(u64, RequestId)>,
    /// Whether a reminder was sent within the last [`MIN_INTERVAL`].
    has_recent_reminder: bool,
}

impl ReminderScan {
    /// Examines the next requests, and returns whether there may be more.
    ///
    /// # Errors
    /// When storage fails.
    pub fn step(&mut self, view: &View<'_>, realm: &StoredRecord<Realms>) -> Result<bool, AbortError> {
        let now = view.now().0;
        let page = group_request::list_pending_page(view, &realm.key, self.after.as_ref(), PAGE_SIZE)?;
        let has_more = page.len() == PAGE_SIZE;
        for request in page {
            let reminded_ms = request.row.reminded_ms;
            self.has_recent_reminder |= reminded_ms != 0 && reminded_ms + to_millis(MIN_INTERVAL) > now;
            let since = request.row.created_ms.max(reminded_ms);
            if find_approving_group(view, &realm.key, &request.row)?.is_none() {
                self.obsolete.push(request.key.1);
            } else if is_email_enabled(&realm.row) && since + to_millis(REMINDER_AGE) <= now {
                self.overdue.push((since, request.key.1));
            }
            self.after = Some(request);
        }
        Ok(has_more)
    }

    /// Returns the batches for [`send_reminders`]. At most one of them causes emails.
    #[must_use]
    pub fn into_batches(mut self) -> Vec<Vec<RequestId>> {
        let mut batches: Vec<Vec<RequestId>> = self.obsolete.chunks(BATCH_SIZE).map(<[RequestId]>::to_vec).collect();
        if !self.has_recent_reminder && !self.overdue.is_empty() {
            // Take the requests that have gone longest without a reminder first. Otherwise a large backlog would hide
            // the others forever.
            self.overdue.sort_unstable();
            batches.push(self.overdue.into_iter().take(BATCH_SIZE).map(|(_, id)| id).collect());
        }
        batches
    }
}

/// Reminds the approvers of these requests, with one email per approver, and closes the obsolete requests. `random` is
/// used for the emails' IDs.
///
/// # Errors
/// When storage fails.
pub fn send_reminders(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    due_request_ids: &[RequestId],
    random: [u8; 10],
) -> Result<TxDecision<()>, AbortError> {
    if outbox::is_rejecting(tx, &outbox::Queue::emails(&realm.key), EmailKind::GroupRequestsReminder.priority())? {
        return Ok(TxDecision::NoWrite(()));
    }
    let now = tx.now().0;
    // Group by email address, because administrators may share a mailbox for requests.
    let mut by_recipient: BTreeMap<String, (EmailRecipient, Vec<String>)> = BTreeMap::new();
    for id in due_request_ids {
        let Some(request) = group_request::get(tx, &realm.key, *id)? else { continue };
        if request.row.state()? != GroupRequestState::Pending {
            continue;
        }
        let user = request.row.user()?;
        let group = request.row.group()?;
        let row = match find_join_path(tx, &realm.key, user, group)? {
            JoinPath::GroupNotFound => {
                tx.delete::<GroupRequests>(&request.key)?;
                continue;
            }
            JoinPath::AlreadyMember => {
                let state = GroupRequestState::Approved.stored();
                let kept_until_ms = now + to_millis(REMINDER_AGE);
                GroupRequest { state, changed_ms: now, kept_until_ms, ..request.row }
            }
            JoinPath::Through(_) => {
                let requester = user::get(tx, &realm.key, user)?.map(|user| display_name(&user.row));
                let name = group::full_name(tx, &realm.key, group)?;
                let line = format!("{}: {}", requester.unwrap_or_default(), name.unwrap_or_default());
                let approvers = list_approvers(tx, &realm.key, &request.row)?;
                let recipients =
                    if approvers.is_empty() { Vec::new() } else { approver_recipients(tx, realm, &approvers)? };
                for recipient in recipients.into_iter().take(BATCH_SIZE) {
                    by_recipient
                        .entry(recipient.email.clone())
                        .or_insert_with(|| (recipient, Vec::new()))
                        .1
                        .push(line.clone());
                }
                GroupRequest { reminded_ms: now, ..request.row }
            }
        };
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<GroupRequests>(request.key, row)?;
    }
    for (position, (recipient, lines)) in by_recipient.into_values().take(BATCH_SIZE).enumerate() {
        let email_request = EmailRequest {
            kind: EmailKind::GroupRequestsReminder,
            recipient: &recipient,
            values: json!({
                "count": lines.len(),
                "requests": lines.iter().take(MAX_LISTED_REQUESTS).collect::<Vec<_>>(),
                "more": lines.len().saturating_sub(MAX_LISTED_REQUESTS),
                "link": email::absolute_url(&realm.row, "/requests/groups"),
            }),
            topic: &format!("group requests {}", recipient.email),
            valid_until: None,
        };
        let _ignored_email_error = email::send(tx, realm, &email_request, derive_randomness(random, position))?;
    }
    Ok(if tx.has_written() { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
}
