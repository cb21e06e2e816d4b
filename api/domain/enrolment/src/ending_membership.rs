//! Notifies members and group managers of group memberships that expire soon.
//!
//! This applies only to realms that send email. Each user is notified exactly once, even if the node that writes the
//! emails fails, because progress is stored in the group's [notice](EndNotice) in the same transaction as the emails.

mod extend;

use std::time::Duration;

use raft_store_core::{Abort, Level, Read as _, Stored, Tx, TxDecision, View};
use serde_json::json;
use woad_identity::domain::{group, user};
use woad_identity::group::Memberships;
use woad_identity::group_request::{EndNotice, EndNotices, end_notice};
use woad_identity::realm::Realms;
use woad_identity::{GroupId, RealmId, UserId, outbox};

use crate::day::last_day;
use crate::forgotten_password::is_offered;
use crate::group_request::{called, in_charge};
use crate::letter::{self, Letter, Mailing, To};
use crate::receivers::receivers;
use crate::several::nth;

pub use extend::{Endings, ExtendError, endings, extend};

/// The minimum time between the notice and the expiry.
pub const NOTICE: Duration = Duration::from_secs(14 * 86_400);
/// Expiries are processed one week at a time, so that a group's managers get at most one email per week.
const WEEK_MS: u64 = 7 * 86_400_000;
/// The number of records that are read at a time.
const PIECE: usize = 500;
/// The maximum number of members that one batch scans, and the maximum that it notifies. Each email takes about ten of
/// the 1024 mutations that a transaction may hold.
const LOOKED_AT: usize = 5_000;
const TOLD: usize = 50;
/// The maximum number of users listed in the email to the group's managers.
const NAMED: usize = 10;
/// The maximum number of managers who are notified.
const MANAGERS: usize = 20;

/// The next batch of expiry notices for a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    group: GroupId,
    /// The stored notice that this batch is based on. Another node may have advanced it in the meantime.
    before: EndNotice,
    /// The members to notify, with the expiry times of their memberships.
    people: Vec<(UserId, u64)>,
    /// The last member scanned, or `None` if there are no more.
    after: Option<UserId>,
    /// The latest expiry time that the current round of notices covers.
    next_ms: u64,
}

/// Lists at most `limit` groups of a realm whose members may need notices, starting after `after`.
///
/// # Errors
/// When storage fails.
pub fn groups(
    view: &View<'_>,
    realm: &Stored<Realms>,
    after: Option<GroupId>,
    limit: usize,
) -> Result<Vec<GroupId>, Abort> {
    if view.level() < Level::PEOPLE || !is_offered(&realm.row) {
        return Ok(Vec::new());
    }
    Ok(group::list(view, &realm.key, after, limit)?.into_iter().map(|group| group.key.1).collect())
}

/// Returns the next batch of notices for a group, or `None` if nothing is due.
///
/// # Errors
/// When storage fails.
pub fn next(view: &View<'_>, realm: &RealmId, group: GroupId) -> Result<Option<Step>, Abort> {
    let Some(above) = group::get(view, realm, group)?.map(|group| group.row.parent()) else { return Ok(None) };
    let before = end_notice(view, realm, group)?.map(|notice| notice.row).unwrap_or_default();
    let now = view.now().0;
    let next_ms = if before.next_ms == 0 { now + NOTICE.as_secs() * 1000 + WEEK_MS } else { before.next_ms };
    if before.next_ms == 0 && next_ms < before.until_ms + WEEK_MS {
        return Ok(None);
    }
    let mut after = <[u8; 16]>::try_from(before.after.as_slice()).ok().map(UserId);
    let (mut people, mut looked_at) = (Vec::new(), 0);
    while looked_at < LOOKED_AT && people.len() < TOLD {
        let some = group::members(view, realm, group, after, PIECE)?;
        if some.is_empty() {
            after = None;
            break;
        }
        for member in some {
            let (person, ends_ms) = (member.key.1, member.row.ends_ms);
            after = Some(person);
            looked_at += 1;
            let is_due = ends_ms > before.until_ms.max(now) && ends_ms <= next_ms;
            if is_due && !ends_with(view, realm, (person, above), ends_ms)? {
                people.push((person, ends_ms));
            }
            if people.len() == TOLD {
                break;
            }
        }
    }
    let is_idle = people.is_empty() && after.is_none() && before.next_ms == 0;
    Ok((!is_idle).then_some(Step { group, before, people, after, next_ms }))
}

/// Returns whether the membership in the parent group has the same expiry time. In that case the user is notified only
/// about the parent.
fn ends_with(
    view: &View<'_>,
    realm: &RealmId,
    (person, above): (UserId, Option<GroupId>),
    ends_ms: u64,
) -> Result<bool, Abort> {
    let Some(above) = above else { return Ok(false) };
    let above = view.get::<Memberships>(&(realm.clone(), person, above))?;
    Ok(above.is_some_and(|above| above.row.ends_ms == ends_ms))
}

/// Notifies the members in a batch and, after the group's last member, its managers, unless another node has already
/// done so. `random` is used for the emails' IDs. Returns `false` if the outbox is full and the batch has to wait.
///
/// # Errors
/// When storage fails.
pub fn tell(tx: &mut Tx<'_>, realm: &Stored<Realms>, step: &Step, random: [u8; 10]) -> Result<TxDecision<bool>, Abort> {
    if outbox::rejects(tx, &outbox::Queue::emails(&realm.key), Letter::MembershipEnds.priority())? {
        return Ok(TxDecision::NoWrite(false));
    }
    let at = (realm.key.clone(), step.group);
    let now = end_notice(tx, &realm.key, step.group)?.map(|notice| notice.row).unwrap_or_default();
    let name = group::full_name(tx, &realm.key, step.group)?;
    let Some(name) = name.filter(|_| now == step.before) else { return Ok(TxDecision::NoWrite(true)) };
    let mut notice = EndNotice { next_ms: step.next_ms, ..now };
    for (place, (person, ends_ms)) in step.people.iter().enumerate() {
        let member = tx.get::<Memberships>(&(realm.key.clone(), *person, step.group))?;
        if member.is_none_or(|member| member.row.ends_ms != *ends_ms) {
            continue;
        }
        notice.told += 1;
        if notice.people.len() < NAMED {
            notice.people.push(person.0.to_vec());
        }
        let member = user::get(tx, &realm.key, *person)?.filter(|person| user::is_active(&person.row, tx.now()));
        let Some(to) = member.and_then(|person| To::person(&person.row)) else { continue };
        let link = letter::address(&realm.row, "/account");
        let values = json!({ "group": name, "until": last_day(*ends_ms), "link": link });
        let mailing = Mailing { letter: Letter::MembershipEnds, to: &to, values, topic: "", valid_until: None };
        let _goes_on_without = letter::send(tx, realm, &mailing, nth(random, place))?;
    }
    if let Some(after) = step.after {
        notice.after = after.0.to_vec();
    } else {
        tell_managers(tx, realm, (step.group, &name), &notice, random)?;
        notice = EndNotice { until_ms: step.next_ms, ..EndNotice::default() };
    }
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<EndNotices>(at, notice)?;
    Ok(TxDecision::Commit(true))
}

fn tell_managers(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    (group, name): (GroupId, &str),
    notice: &EndNotice,
    random: [u8; 10],
) -> Result<(), Abort> {
    if notice.told == 0 {
        return Ok(());
    }
    let mut people = Vec::new();
    for id in &notice.people {
        let Ok(id) = <[u8; 16]>::try_from(id.as_slice()) else { continue };
        people.extend(user::get(tx, &realm.key, UserId(id))?.map(|person| called(&person.row)));
    }
    let managers = receivers(realm, &in_charge(tx, &realm.key, group)?);
    for (place, to) in managers.into_iter().take(MANAGERS).enumerate() {
        let mailing = Mailing {
            letter: Letter::MembershipsEnd,
            to: &to,
            values: json!({
                "group": name,
                "count": notice.told,
                "people": people,
                "more": usize::try_from(notice.told).unwrap_or(usize::MAX).saturating_sub(people.len()),
                "until": last_day(notice.next_ms),
                "link": letter::address(&realm.row, &format!("/requests/groups/{group}")),
            }),
            topic: &format!("memberships {group} {}", to.address),
            valid_until: None,
        };
        let _goes_on_without = letter::send(tx, realm, &mailing, nth(random, TOLD + place))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests;
