//! Notifies members and group managers of group memberships that expire soon.
//!
//! This applies only to realms that send email. Each user is notified exactly once, even if the node that writes the
//! emails fails, because progress is stored in the group's [notice](ExpiryNotice) in the same transaction as the
//! emails.

mod extend;
mod group_scan;

use std::time::Duration;

use raft_store_core::{AbortError, ClusterLevel, DAY_MS, DAY_SECS, Read as _, StoredRecord, Tx, TxDecision, View};
use serde_json::json;
use woad_identity::events::outbox;
use woad_identity::lifecycle::membership_expiry_cursor::{ExpiryNotice, ExpiryNotices, load_expiry_notice};
use woad_identity::realms::realm::Realms;
use woad_identity::unchecked::{group, user};
use woad_identity::users::group::{MembersByGroup, Memberships};
use woad_identity::{GroupId, RealmId, RecordKey as _, UserId};

use crate::dates::format_last_day;
use crate::email::{self, EmailKind, EmailRecipient, EmailRequest, is_email_enabled};
use crate::group_request::{display_name, list_responsible_users};
use crate::message_id::derive_randomness;
use crate::recipients::approver_recipients;

pub use extend::{ExpiringMemberships, ExtendMembershipError, extend, list_expiring};
pub use group_scan::ExpiringGroupScan;

/// The minimum time between the notice and the expiry.
pub const NOTICE_PERIOD: Duration = Duration::from_secs(14 * DAY_SECS);
/// Expiries are processed one week at a time, so that a group's managers get at most one email per week.
const WEEK_MS: u64 = 7 * DAY_MS;
/// The number of records that are read at a time.
const PAGE_SIZE: usize = 500;
/// The maximum number of members that one batch scans.
const MAX_SCANNED: usize = 5_000;
/// The maximum number of members that one batch notifies. Each email takes about ten of the 1024 mutations that a
/// transaction may hold.
const MAX_NOTIFIED: usize = 50;
/// The maximum number of users listed in the email to the group's managers.
const MAX_LISTED_USERS: usize = 10;
/// The maximum number of managers who are notified.
const MAX_MANAGERS: usize = 20;

/// The next batch of expiry notices for a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExpiryNoticeBatch {
    group: GroupId,
    /// The stored notice that this batch is based on. Another node may have advanced it in the meantime.
    previous_notice: ExpiryNotice,
    /// The members to notify, with the expiry times of their memberships.
    members: Vec<(UserId, u64)>,
    /// The last member scanned, or `None` if there are no more.
    after: Option<UserId>,
    /// The latest expiry time that the current round of notices covers.
    covers_until_ms: u64,
}

/// Returns whether a realm sends notices about expiring memberships.
#[must_use]
pub fn is_enabled(view: &View<'_>, realm: &StoredRecord<Realms>) -> bool {
    view.level() >= ClusterLevel::RELEASE_0_3 && is_email_enabled(&realm.row)
}

/// Returns the latest expiry time that a round of notices covers if it starts now.
fn notice_horizon_ms(view: &View<'_>) -> u64 {
    view.now().0 + NOTICE_PERIOD.as_secs() * 1000 + WEEK_MS
}

/// Lists the next page of a group's memberships without reading their users, so it includes users being deleted.
fn list_membership_page(
    view: &View<'_>,
    realm: &RealmId,
    group: GroupId,
    after: Option<UserId>,
) -> Result<Vec<StoredRecord<Memberships>>, AbortError> {
    let index_key = after.map(|user| (realm.clone(), group, user));
    let record_key = after.map(|user| (realm.clone(), user, group));
    view.page_index::<MembersByGroup>(&(realm.clone(), group), index_key.as_ref().zip(record_key.as_ref()), PAGE_SIZE)
}

/// Returns the next batch of notices for a group, or `None` if nothing is due.
///
/// # Errors
/// When storage fails.
pub fn next_batch(view: &View<'_>, realm: &RealmId, group: GroupId) -> Result<Option<ExpiryNoticeBatch>, AbortError> {
    let Some(parent) = group::get(view, realm, group)?.map(|group| group.row.parent()) else { return Ok(None) };
    let previous_notice = load_expiry_notice(view, realm, group)?.map_or_default(|notice| notice.row);
    let now = view.now().0;
    let next_ms = if previous_notice.notifying_until_ms == 0 {
        notice_horizon_ms(view)
    } else {
        previous_notice.notifying_until_ms
    };
    if previous_notice.notifying_until_ms == 0 && next_ms < previous_notice.notified_until_ms + WEEK_MS {
        return Ok(None);
    }
    let mut after = <[u8; 16]>::try_from(previous_notice.last_member.as_slice()).ok().map(UserId);
    let mut members = Vec::new();
    let mut scanned = 0;
    while scanned < MAX_SCANNED && members.len() < MAX_NOTIFIED {
        let page = list_membership_page(view, realm, group, after)?;
        if page.is_empty() {
            after = None;
            break;
        }
        for member in page {
            let user = member.user_id();
            let expires_ms = member.row.expires_ms;
            after = Some(user);
            scanned += 1;
            let is_due = expires_ms > previous_notice.notified_until_ms.max(now) && expires_ms <= next_ms;
            if is_due
                && !has_same_expiry_as_parent(view, realm, user, parent, expires_ms)?
                && user::get(view, realm, user)?.is_some()
            {
                members.push((user, expires_ms));
            }
            if members.len() == MAX_NOTIFIED {
                break;
            }
        }
    }
    let is_idle = members.is_empty() && after.is_none() && previous_notice.notifying_until_ms == 0;
    Ok((!is_idle).then_some(ExpiryNoticeBatch { group, previous_notice, members, after, covers_until_ms: next_ms }))
}

/// Returns whether the membership in the parent group has the same expiry time. In that case the user is notified only
/// about the parent.
fn has_same_expiry_as_parent(
    view: &View<'_>,
    realm: &RealmId,
    user: UserId,
    parent: Option<GroupId>,
    expires_ms: u64,
) -> Result<bool, AbortError> {
    let Some(parent) = parent else { return Ok(false) };
    let parent = view.get::<Memberships>(&(realm.clone(), user, parent))?;
    Ok(parent.is_some_and(|parent| parent.row.expires_ms == expires_ms))
}

/// Notifies the members in a batch and, after the group's last member, its managers, unless another node has already
/// done so. `random` is used for the emails' IDs. Returns `false` if the outbox is full and the batch has to wait.
///
/// # Errors
/// When storage fails.
pub fn send_notices(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    batch: &ExpiryNoticeBatch,
    random: [u8; 10],
) -> Result<TxDecision<bool>, AbortError> {
    if outbox::is_rejecting(tx, &outbox::Queue::emails(&realm.key), EmailKind::MembershipExpiring.priority())? {
        return Ok(TxDecision::NoWrite(false));
    }
    let key = (realm.key.clone(), batch.group);
    let now = load_expiry_notice(tx, &realm.key, batch.group)?.map_or_default(|notice| notice.row);
    let name = group::full_name(tx, &realm.key, batch.group)?;
    let Some(name) = name.filter(|_| now == batch.previous_notice) else { return Ok(TxDecision::NoWrite(true)) };
    let mut notice = ExpiryNotice { notifying_until_ms: batch.covers_until_ms, ..now };
    for (position, (user, expires_ms)) in batch.members.iter().enumerate() {
        let member = tx.get::<Memberships>(&(realm.key.clone(), *user, batch.group))?;
        if member.is_none_or(|member| member.row.expires_ms != *expires_ms) {
            continue;
        }
        notice.notified_count += 1;
        if notice.first_notified.len() < MAX_LISTED_USERS {
            notice.first_notified.push(user.0.to_vec());
        }
        let member = user::get(tx, &realm.key, *user)?.filter(|user| user::is_active(&user.row, tx.now()));
        let Some(recipient) = member.and_then(|user| EmailRecipient::from_user(&user.row)) else { continue };
        let link = email::absolute_url(&realm.row, "/account/groups");
        let values = json!({ "group": name, "until": format_last_day(*expires_ms), "link": link });
        let email_request = EmailRequest {
            kind: EmailKind::MembershipExpiring,
            recipient: &recipient,
            values,
            topic: "",
            valid_until: None,
        };
        let _ignored_email_error = email::send(tx, realm, &email_request, derive_randomness(random, position))?;
    }
    if let Some(after) = batch.after {
        notice.last_member = after.0.to_vec();
    } else {
        notify_managers(tx, realm, batch.group, &name, &notice, random)?;
        notice = ExpiryNotice { notified_until_ms: batch.covers_until_ms, ..ExpiryNotice::default() };
    }
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<ExpiryNotices>(key, notice)?;
    Ok(TxDecision::Commit(true))
}

fn notify_managers(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    group: GroupId,
    name: &str,
    notice: &ExpiryNotice,
    random: [u8; 10],
) -> Result<(), AbortError> {
    if notice.notified_count == 0 {
        return Ok(());
    }
    let mut members = Vec::new();
    for id in &notice.first_notified {
        let Ok(id) = <[u8; 16]>::try_from(id.as_slice()) else { continue };
        members.extend(user::get(tx, &realm.key, UserId(id))?.map(|user| display_name(&user.row)));
    }
    let managers = approver_recipients(tx, realm, &list_responsible_users(tx, &realm.key, group)?)?;
    for (position, recipient) in managers.into_iter().take(MAX_MANAGERS).enumerate() {
        let email_request = EmailRequest {
            kind: EmailKind::GroupMembershipsExpiring,
            recipient: &recipient,
            values: json!({
                "group": name,
                "count": notice.notified_count,
                "people": members,
                "more": usize::try_from(notice.notified_count).unwrap_or(usize::MAX).saturating_sub(members.len()),
                "until": format_last_day(notice.notifying_until_ms),
                "link": email::absolute_url(&realm.row, &format!("/requests/groups/{group}")),
            }),
            topic: &format!("memberships {group} {}", recipient.email),
            valid_until: None,
        };
        let _ignored_email_error =
            email::send(tx, realm, &email_request, derive_randomness(random, MAX_NOTIFIED + position))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests;
