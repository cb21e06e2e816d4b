//! Holds deadlines that must not take effect because the restore has lost related changes, such as an extension or the
//! answers to an access review.

use raft_store_core::{Abort, Read as _, Table as _, View};

use super::diff::for_each_change;
use super::end_date_search::{EndDate, EndDates, ExpiringRecord, hold_end_dates};
use super::latest::put_steps;
use super::lifecycle::RestoreStep;
use super::restriction::{Comparison, Narrowing, Restriction};
use super::role_ends;
use crate::app_role;
use crate::client::registration::{IDLE_MS, Registration, Registrations};
use crate::ending;
use crate::group::{self, Memberships};
use crate::ids::{RealmId, UserId};
use crate::review::{Review, Reviews};
use crate::role::{self, Holder};
use crate::user::{self, UserNotBefore, Users};

/// The rule for holding the deadlines of one table.
#[derive(Clone, Copy)]
pub(crate) struct HoldRule {
    /// The explanation for the operator, printed after the number of records.
    pub(super) text: &'static str,
    pub(super) plan: fn(&Comparison<'_>) -> Result<Holds, Abort>,
}

/// The deadlines of one table that are to be held.
#[derive(Default)]
pub(super) struct Holds {
    pub(super) count: usize,
    pub(super) steps: Vec<RestoreStep<'static>>,
    /// The restrictions to report: access that had expired in the last state and is restored by holding its deadline,
    /// and extensions that are not kept.
    pub(super) listed: Vec<Restriction>,
}

impl Holds {
    /// Lists an extension that is not kept, because a left-out author may have made it.
    pub(super) fn list_lost_extension(
        &mut self,
        states: &Comparison<'_>,
        realm: &RealmId,
        holder: Holder,
        what: &str,
    ) -> Result<(), Abort> {
        let change = format!("{what} expires earlier: its extension is not kept");
        let narrowing = match holder {
            Holder::Person(id) => Narrowing::of_user(id, change),
            Holder::Group(id) => Narrowing::new(format!("group {}: {change}", states.group_name(realm, id)?)),
        };
        self.listed.extend(states.restriction(Some(realm), "lost extensions", narrowing)?);
        Ok(())
    }
}

pub(crate) const ACCOUNTS: HoldRule = HoldRule {
    text: "end dates of accounts do not apply until you decide; a user with a role keeps the later date that was set \
           since (woadctl user held-end-dates)",
    plan: |states| end_dates(states, EndDates::of_accounts(states.past)),
};

pub(crate) const MEMBERSHIPS: HoldRule = HoldRule {
    text: "end dates of memberships do not apply until you decide; a user with a role keeps the later date that was \
           set since (woadctl user held-end-dates)",
    plan: |states| end_dates(states, EndDates::of_memberships(states.past)),
};

pub(crate) const ROLES: HoldRule = HoldRule {
    text: "roles keep the later end date that they were given since, until you decide (woadctl user held-end-dates)",
    plan: role_ends::extended_roles,
};

pub(crate) const APP_ROLES: HoldRule = HoldRule {
    text: "application roles keep the later end date that they were given since, until you decide (woadctl user \
           held-end-dates)",
    plan: role_ends::extended_app_roles,
};

pub(crate) const REVIEWS: HoldRule = HoldRule {
    text: "access reviews revoke nothing at their end until an administrator approves (woadctl review list)",
    plan: reviews,
};

pub(crate) const REGISTRATIONS: HoldRule =
    HoldRule { text: "self-registered clients that were used since are not removed as unused", plan: registrations };

pub(crate) const MESSAGES: &str = "queued emails and logout notifications are in doubt (woadctl mail list)";
pub(crate) const SUBSCRIPTIONS: &str = "event subscriptions are disabled until you run woadctl receiver on; SCIM \
    targets then deactivate the users who were created since";
pub(crate) const ENDINGS: &str = "notice periods before a suspension or removal start again";
pub(crate) const LAST_USES: &str = "the inactivity period of accounts and clients starts again at the restore";

fn end_dates(states: &Comparison<'_>, mut dates: EndDates<'_>) -> Result<Holds, Abort> {
    let mut holds = Holds::default();
    while let Some(found) = dates.next_step()? {
        let (mut step, mut expired) = (Vec::new(), Vec::new());
        for date in found {
            if !has_role(states.past, date.user())? {
                holds.listed.extend(expired_since(states, &date)?);
                expired.extend(expired_account(states.last, &date)?);
                step.push(date);
            } else if !states.has_excluded_author {
                step.extend(date.extended_to(states.last)?);
            } else if let Some(date) = date.extended_to(states.last)? {
                let (realm, user) = date.user();
                let what = match &date.record {
                    ExpiringRecord::Account { .. } => "the account".to_owned(),
                    ExpiringRecord::Membership(stored) => {
                        format!("the membership in {}", states.group_name(realm, stored.key.2)?)
                    }
                };
                holds.list_lost_extension(states, realm, Holder::Person(user), &what)?;
            }
        }
        holds.count += step.len();
        holds.steps.push(Box::new(move |tx| hold_end_dates(tx, &step).map(drop)));
        if !expired.is_empty() {
            holds.steps.push(Box::new(move |tx| {
                for account in &expired {
                    tx.touch::<UserNotBefore>(account);
                }
                Ok(())
            }));
        }
    }
    holds.listed.sort_by_key(|restriction| restriction.table);
    Ok(holds)
}

/// Returns whether a user has an administrative or an application role, directly or through a group, now or starting
/// later.
fn has_role(view: &View<'_>, (realm, id): (&RealmId, UserId)) -> Result<bool, Abort> {
    let groups: Vec<_> = group::memberships_of(view, realm, id)?.iter().map(|membership| membership.key.2).collect();
    Ok(user::get(view, realm, id)?.is_some_and(|user| role::in_record(&user.row).next().is_some())
        || !group::managed_by(view, realm, id)?.is_empty()
        || !role::ever_given(view, realm, id)?.is_empty()
        || !app_role::held::given_to(view, realm, Holder::Person(id))?.is_empty()
        || !app_role::held::of_groups(view, realm, &groups)?.is_empty())
}

/// Returns the account if it has expired in the last state and is not in a grace period. Holding its end date must not
/// revive its tokens: even an extension that was never saved would have revoked them.
fn expired_account(last: &View<'_>, date: &EndDate) -> Result<Option<(RealmId, UserId)>, Abort> {
    let has_passed = |end_ms: u64| (1..=last.now().0).contains(&end_ms);
    let ExpiringRecord::Account { user: account, end_ms, .. } = &date.record else { return Ok(None) };
    let has_expired = has_passed(*end_ms)
        && match user::get(last, &account.0, account.1)? {
            Some(user) => has_passed(user.row.end_time_ms) && !ending::works_on(last, &user)?,
            None => true,
        };
    Ok(has_expired.then(|| account.clone()))
}

/// Reports an end date that had taken effect in the last state.
fn expired_since(states: &Comparison<'_>, date: &EndDate) -> Result<Option<Restriction>, Abort> {
    let (last, now) = (states.last, states.last.now().0);
    match &date.record {
        ExpiringRecord::Account { user: (realm, id), end_ms, .. } if *end_ms <= now => {
            let has_expired =
                user::get(last, realm, *id)?.is_some_and(|user| (*end_ms..=now).contains(&user.row.end_time_ms));
            let change = match expired_account(last, date)? {
                Some(_) => "the account expired; its tokens stay revoked",
                None if has_expired => "the account expired",
                None => return Ok(None),
            };
            states.restriction(Some(realm), Users::NAME, Narrowing::of_user(*id, change))
        }
        ExpiringRecord::Membership(stored)
            if stored.row.ends_ms <= now && last.get::<Memberships>(&stored.key)?.is_none() =>
        {
            let (realm, id, group) = &stored.key;
            let change = format!("the membership in {} expired", states.group_name(realm, *group)?);
            states.restriction(Some(realm), Memberships::NAME, Narrowing::of_user(*id, change))
        }
        _ => Ok(None),
    }
}

fn reviews(states: &Comparison<'_>) -> Result<Holds, Abort> {
    let all = states.past.scan::<Reviews>(&(), None, usize::MAX)?.into_iter();
    let pending = all.filter(|review| review.row.closed_ms == 0 && review.row.withdraws_unanswered);
    let held: Vec<_> =
        pending.map(|review| (review.key, Review { restored: true, approved: false, ..review.row })).collect();
    Ok(Holds { count: held.len(), steps: put_steps::<Reviews>(&held), listed: Vec::new() })
}

fn registrations(states: &Comparison<'_>) -> Result<Holds, Abort> {
    let mut postponed = Vec::new();
    for_each_change::<Registrations>(states.past, states.last, |change| {
        if let (Some(before), Some(after)) = (change.before, change.after)
            && before.ends_ms != 0
            && (after.ends_ms == 0 || after.ends_ms > before.ends_ms)
        {
            // No end date means that the client has an owner, who may no longer exist after the restore. The client's
            // next use sets the date again.
            let ends_ms = if after.ends_ms == 0 { states.last.now().plus_ms(IDLE_MS).0 } else { after.ends_ms };
            postponed.push((change.key, Registration { ends_ms: ends_ms.max(before.ends_ms), ..before }));
        }
        Ok(())
    })?;
    Ok(Holds { count: postponed.len(), steps: put_steps::<Registrations>(&postponed), listed: Vec::new() })
}
