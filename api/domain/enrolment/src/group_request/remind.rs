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

use super::approvers::list_approvers;
use super::display_name;
use super::join_path::{JoinPath, find_join_path};
use crate::email::{self, EmailKind, EmailRecipient, EmailRequest, is_email_enabled};
use crate::message_id::derive_randomness;
use crate::recipients::approver_recipients;

/// How long a request is pending before its approvers are reminded, and the interval between reminders.
pub const REMINDER_AGE: Duration = Duration::from_secs(3 * DAY_SECS);
/// The minimum interval between two reminders. It is less than a day because job runs are not exactly one day apart.
const MIN_INTERVAL: Duration = Duration::from_secs(20 * 3_600);
/// The maximum number of requests that one batch processes, and of users that it reminds. Each email takes about ten of
/// the 1024 mutations that a transaction may hold.
const BATCH_SIZE: usize = 50;
/// The maximum number of requests that one email lists.
const MAX_LISTED_REQUESTS: usize = 10;

const fn to_millis(duration: Duration) -> u64 {
    duration.as_secs() * 1000
}

/// Returns a realm's requests for the next [batch](send_reminders): those that are due for a reminder, and those that
/// are obsolete because the user has joined the group by other means or the group has been deleted.
///
/// # Errors
/// When storage fails.
pub fn list_due(view: &View<'_>, realm: &StoredRecord<Realms>) -> Result<Vec<RequestId>, AbortError> {
    let now = view.now().0;
    let pending = group_request::list_pending(view, &realm.key)?;
    let can_remind = is_email_enabled(&realm.row)
        && !pending
            .iter()
            .any(|request| request.row.reminded_ms + to_millis(MIN_INTERVAL) > now && request.row.reminded_ms != 0);
    let mut due_request_ids = Vec::new();
    let mut overdue = Vec::new();
    for request in pending {
        let since = request.row.created_ms.max(request.row.reminded_ms);
        if !matches!(find_join_path(view, &realm.key, request.row.user()?, request.row.group()?)?, JoinPath::Through(_))
        {
            due_request_ids.push(request.key.1);
        } else if can_remind && since + to_millis(REMINDER_AGE) <= now {
            overdue.push((since, request.key.1));
        }
    }
    // Take the requests that have gone longest without a reminder first. Otherwise a large backlog would hide the
    // others forever.
    overdue.sort_unstable();
    due_request_ids.extend(overdue.into_iter().map(|(_, id)| id));
    due_request_ids.truncate(BATCH_SIZE);
    Ok(due_request_ids)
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
