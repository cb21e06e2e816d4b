//! Sends reminders for requests that have been pending for days, and closes requests that no longer need a decision.

use std::collections::BTreeMap;
use std::time::Duration;

use raft_store_core::{Abort, Read as _, Stored, Tx, TxDecision, View};
use serde_json::json;
use woad_identity::domain::{group, user};
use woad_identity::group_request::{self, GroupRequest, GroupRequestState, GroupRequests};
use woad_identity::realm::Realms;
use woad_identity::{RequestId, outbox};

use super::called;
use super::deciders::deciders;
use super::way::{Way, way};
use crate::forgotten_password::is_offered;
use crate::letter::{self, Letter, Mailing, To};
use crate::receivers::receivers;
use crate::several::nth;

/// How long a request is pending before its approvers are reminded, and the interval between reminders.
pub const AGE: Duration = Duration::from_secs(3 * 86_400);
/// The minimum interval between two reminders. It is less than a day because job runs are not exactly one day apart.
const PAUSE: Duration = Duration::from_secs(20 * 3_600);
/// The maximum number of requests that one batch processes, and of users that it reminds. Each email takes about ten of
/// the 1024 mutations that a transaction may hold.
const STEP: usize = 50;
/// The maximum number of requests that one email lists.
const LISTED: usize = 10;

const fn ms(span: Duration) -> u64 {
    span.as_secs() * 1000
}

/// Returns a realm's requests for the next [batch](remind): those that are due for a reminder, and those that are
/// obsolete because the user has joined the group by other means or the group has been deleted.
///
/// # Errors
/// When storage fails.
pub fn due(view: &View<'_>, realm: &Stored<Realms>) -> Result<Vec<RequestId>, Abort> {
    let (now, pending) = (view.now().0, group_request::pending(view, &realm.key)?);
    let may_remind = is_offered(&realm.row)
        && !pending.iter().any(|one| one.row.reminded_ms + ms(PAUSE) > now && one.row.reminded_ms != 0);
    let (mut due, mut old) = (Vec::new(), Vec::new());
    for one in pending {
        let since = one.row.created_ms.max(one.row.reminded_ms);
        if !matches!(way(view, &realm.key, one.row.person()?, one.row.group()?)?, Way::Through(_)) {
            due.push(one.key.1);
        } else if may_remind && since + ms(AGE) <= now {
            old.push((since, one.key.1));
        }
    }
    // Take the requests that have gone longest without a reminder first. Otherwise a large backlog would hide the
    // others forever.
    old.sort_unstable();
    due.extend(old.into_iter().map(|(_, id)| id));
    due.truncate(STEP);
    Ok(due)
}

/// Reminds the approvers of these requests, with one email per approver, and closes the obsolete requests. `random` is
/// used for the emails' IDs.
///
/// # Errors
/// When storage fails.
pub fn remind(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    due: &[RequestId],
    random: [u8; 10],
) -> Result<TxDecision<()>, Abort> {
    if outbox::rejects(tx, &outbox::Queue::emails(&realm.key), Letter::GroupRequestsOld.priority())? {
        return Ok(TxDecision::NoWrite(()));
    }
    let now = tx.now().0;
    // Group by email address, because administrators may share a mailbox for requests.
    let mut asked: BTreeMap<String, (To, Vec<String>)> = BTreeMap::new();
    for id in due {
        let Some(found) = group_request::get(tx, &realm.key, *id)? else { continue };
        if found.row.state()? != GroupRequestState::Pending {
            continue;
        }
        let (person, group) = (found.row.person()?, found.row.group()?);
        let row = match way(tx, &realm.key, person, group)? {
            Way::NoGroup => {
                tx.delete::<GroupRequests>(&found.key)?;
                continue;
            }
            Way::Inside => {
                let (state, kept_until_ms) = (GroupRequestState::Approved.stored(), now + ms(AGE));
                GroupRequest { state, changed_ms: now, kept_until_ms, ..found.row }
            }
            Way::Through(_) => {
                let who = user::get(tx, &realm.key, person)?.map(|person| called(&person.row));
                let name = group::full_name(tx, &realm.key, group)?;
                let line = format!("{}: {}", who.unwrap_or_default(), name.unwrap_or_default());
                let people = deciders(tx, &realm.key, &found.row)?;
                let all = if people.is_empty() { Vec::new() } else { receivers(realm, &people) };
                for to in all.into_iter().take(STEP) {
                    asked.entry(to.address.clone()).or_insert_with(|| (to, Vec::new())).1.push(line.clone());
                }
                GroupRequest { reminded_ms: now, ..found.row }
            }
        };
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<GroupRequests>(found.key, row)?;
    }
    for (place, (to, lines)) in asked.into_values().take(STEP).enumerate() {
        let mailing = Mailing {
            letter: Letter::GroupRequestsOld,
            to: &to,
            values: json!({
                "count": lines.len(),
                "requests": lines.iter().take(LISTED).collect::<Vec<_>>(),
                "more": lines.len().saturating_sub(LISTED),
                "link": letter::address(&realm.row, "/requests/groups"),
            }),
            topic: &format!("group requests {}", to.address),
            valid_until: None,
        };
        let _goes_on_without = letter::send(tx, realm, &mailing, nth(random, place))?;
    }
    Ok(if tx.has_written() { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
}
