//! Holds deadlines that must not take effect because the restore has lost related changes, such as an extension or the
//! decisions in an access review.

use raft_store_core::{AbortError, Read as _, Table as _, View};

use super::diff::for_each_change;
use super::end_time_search::{EndTimeScanner, ExpiringRecord, FutureEndTime, hold_end_times};
use super::keep_latest::put_steps;
use super::restriction::{AccessReduction, Restriction, StateComparison};
use super::role_end_times;
use super::table_lifecycle::RestoreStep;
use crate::RecordKey;
use crate::clients::client::registration::{ClientRegistration, IDLE_LIFETIME_MS, Registrations};
use crate::ids::{RealmId, UserId};
use crate::lifecycle::expiry;
use crate::realms::realm;
use crate::users::access_review::{AccessReview, AccessReviews};
use crate::users::admin_role::{self, RoleHolder};
use crate::users::app_role;
use crate::users::group::{self, Memberships};
use crate::users::user::{self, UserNotBefore, Users};

/// The rule for holding the deadlines of one table.
#[derive(Clone, Copy)]
pub(crate) struct HoldRule {
    /// The explanation for the operator, printed after the number of records.
    pub(super) description: &'static str,
    pub(super) plan: fn(&StateComparison<'_>) -> Result<HoldPlan, AbortError>,
}

/// The deadlines of one table that are to be held.
#[derive(Default)]
pub(super) struct HoldPlan {
    pub(super) count: usize,
    pub(super) steps: Vec<RestoreStep<'static>>,
    /// The restrictions to report: access that had expired in the last state and is restored by holding its deadline,
    /// and extensions that are not kept.
    pub(super) restrictions: Vec<Restriction>,
}

impl HoldPlan {
    /// Lists an extension that is not kept, because an excluded author may have made it.
    pub(super) fn list_lost_extension(
        &mut self,
        states: &StateComparison<'_>,
        realm: &RealmId,
        holder: RoleHolder,
        description: &str,
    ) -> Result<(), AbortError> {
        let change = format!("{description} expires earlier: its extension is not kept");
        let reduction = match holder {
            RoleHolder::User(id) => AccessReduction::for_user(id, change),
            RoleHolder::Group(id) => AccessReduction::new(format!("group {}: {change}", states.group_name(realm, id)?)),
        };
        self.restrictions.extend(states.build_restriction(Some(realm), "lost extensions", reduction)?);
        Ok(())
    }
}

pub(crate) const ACCOUNTS: HoldRule = HoldRule {
    description: "end times of accounts do not apply until you decide; a user with a role keeps the later end time \
           that was set since (woadctl user held-end-time list)",
    plan: |states| plan_end_times(states, EndTimeScanner::for_accounts(states.restore_point)),
};

pub(crate) const MEMBERSHIPS: HoldRule = HoldRule {
    description: "end times of memberships do not apply until you decide; a user with a role keeps the later end time \
           that was set since (woadctl user held-end-time list)",
    plan: |states| plan_end_times(states, EndTimeScanner::for_memberships(states.restore_point)),
};

pub(crate) const ROLES: HoldRule = HoldRule {
    description: "roles keep the later end time that they were given since, until you decide (woadctl user \
           held-end-time list)",
    plan: role_end_times::plan_extended_roles,
};

pub(crate) const APP_ROLES: HoldRule = HoldRule {
    description: "application roles keep the later end time that they were given since, until you decide (woadctl user \
           held-end-time list)",
    plan: role_end_times::plan_extended_app_roles,
};

pub(crate) const REVIEWS: HoldRule = HoldRule {
    description: "access reviews revoke nothing at their end until an administrator approves (woadctl review list)",
    plan: plan_reviews,
};

pub(crate) const REGISTRATIONS: HoldRule = HoldRule {
    description: "self-registered clients that were used since are not removed as unused",
    plan: plan_registrations,
};

pub(crate) const MESSAGES: &str = "queued emails and logout notifications are in doubt (woadctl email list)";
pub(crate) const SUBSCRIPTIONS: &str = "event subscriptions are disabled until you run woadctl subscription enable; SCIM \
    targets then deactivate the users who were created since";
pub(crate) const EXPIRIES: &str = "notice periods before a suspension or removal start again";
pub(crate) const LAST_USES: &str = "the inactivity period of accounts and clients starts again at the restore";

fn plan_end_times(states: &StateComparison<'_>, mut scanner: EndTimeScanner<'_>) -> Result<HoldPlan, AbortError> {
    let mut hold_plan = HoldPlan::default();
    while let Some(batch) = scanner.next_step()? {
        let mut step = Vec::new();
        let mut expired = Vec::new();
        for date in batch {
            let (realm, user) = date.user();
            if !states.is_intact(realm) {
                // The last state shows neither an expiry nor an extension.
                let is_recoverable = realm::get_recoverable(states.restore_point, realm)?.is_some();
                if is_recoverable && !has_role(states.restore_point, realm, user)? {
                    step.push(date);
                }
            } else if !has_role(states.restore_point, realm, user)? {
                hold_plan.restrictions.extend(report_expiry(states, &date)?);
                expired.extend(find_expired_account(states.last_state, &date)?);
                step.push(date);
            } else if !states.has_excluded_author {
                step.extend(date.with_extension_from(states.last_state)?);
            } else if let Some(date) = date.with_extension_from(states.last_state)? {
                let (realm, user) = date.user();
                let description = match &date.record {
                    ExpiringRecord::Account { .. } => "the account".to_owned(),
                    ExpiringRecord::Membership(stored) => {
                        format!("the membership in {}", states.group_name(realm, stored.group_id())?)
                    }
                };
                hold_plan.list_lost_extension(states, realm, RoleHolder::User(user), &description)?;
            }
        }
        hold_plan.count += step.len();
        hold_plan.steps.push(Box::new(move |tx| hold_end_times(tx, &step).map(drop)));
        if !expired.is_empty() {
            hold_plan.steps.push(Box::new(move |tx| {
                for account in &expired {
                    tx.touch::<UserNotBefore>(account);
                }
                Ok(())
            }));
        }
    }
    hold_plan.restrictions.sort_by_key(|restriction| restriction.table);
    Ok(hold_plan)
}

/// Returns whether a user has an administrative or an application role, directly or through a group, now or starting
/// later.
fn has_role(view: &View<'_>, realm: &RealmId, id: UserId) -> Result<bool, AbortError> {
    let groups: Vec<_> = group::list_memberships(view, realm, id)?.iter().map(RecordKey::group_id).collect();
    Ok(user::get(view, realm, id)?.is_some_and(|user| admin_role::in_user_record(&user.row).next().is_some())
        || !group::list_managed_by(view, realm, id)?.is_empty()
        || !admin_role::current_and_future_grants(view, realm, id)?.is_empty()
        || !app_role::effective::list_assignments(view, realm, RoleHolder::User(id))?.is_empty()
        || !app_role::effective::assigned_to_groups(view, realm, &groups)?.is_empty())
}

/// Returns the account if it has expired in the last state and is not in a grace period. Holding its end time must not
/// revive its tokens: even an extension that was never saved would have revoked them.
fn find_expired_account(last: &View<'_>, date: &FutureEndTime) -> Result<Option<(RealmId, UserId)>, AbortError> {
    let has_passed = |end_ms: u64| (1..=last.now().0).contains(&end_ms);
    let ExpiringRecord::Account { user: account, end_ms, .. } = &date.record else { return Ok(None) };
    let has_expired = has_passed(*end_ms)
        && match user::get(last, &account.0, account.1)? {
            Some(user) => has_passed(user.row.end_time_ms) && !expiry::is_in_grace_period(last, &user)?,
            None => true,
        };
    Ok(has_expired.then(|| account.clone()))
}

/// Reports an end time that had taken effect in the last state.
fn report_expiry(states: &StateComparison<'_>, date: &FutureEndTime) -> Result<Option<Restriction>, AbortError> {
    let last = states.last_state;
    let now = states.last_state.now().0;
    match &date.record {
        ExpiringRecord::Account { user: (realm, id), end_ms, .. } if *end_ms <= now => {
            let has_expired =
                user::get(last, realm, *id)?.is_some_and(|user| (*end_ms..=now).contains(&user.row.end_time_ms));
            let change = match find_expired_account(last, date)? {
                Some(_) => "the account expired; its tokens stay revoked",
                None if has_expired => "the account expired",
                None => return Ok(None),
            };
            states.build_restriction(Some(realm), Users::NAME, AccessReduction::for_user(*id, change))
        }
        ExpiringRecord::Membership(stored)
            if stored.row.expires_ms <= now && last.get::<Memberships>(&stored.key)?.is_none() =>
        {
            let (realm, id, group) = &stored.key;
            let change = format!("the membership in {} expired", states.group_name(realm, *group)?);
            states.build_restriction(Some(realm), Memberships::NAME, AccessReduction::for_user(*id, change))
        }
        _ => Ok(None),
    }
}

fn plan_reviews(states: &StateComparison<'_>) -> Result<HoldPlan, AbortError> {
    let reviews = states.restore_point.scan::<AccessReviews>(&(), None, usize::MAX)?.into_iter();
    let pending = reviews.filter(|review| review.row.closed_ms == 0 && review.row.revokes_unanswered);
    let held_reviews: Vec<_> =
        pending.map(|review| (review.key, AccessReview { restored: true, approved: false, ..review.row })).collect();
    Ok(HoldPlan {
        count: held_reviews.len(),
        steps: put_steps::<AccessReviews>(&held_reviews),
        restrictions: Vec::new(),
    })
}

fn plan_registrations(states: &StateComparison<'_>) -> Result<HoldPlan, AbortError> {
    let mut postponed = Vec::new();
    for_each_change::<Registrations>(states.restore_point, states.last_state, |change| {
        if let (Some(before), Some(after)) = (change.before, change.after)
            && before.expires_at_ms != 0
            && (after.expires_at_ms == 0 || after.expires_at_ms > before.expires_at_ms)
        {
            // No end time means that the client has an owner, who may no longer exist after the restore. The client's
            // next use sets the end time again.
            let expires_ms = if after.expires_at_ms == 0 {
                states.last_state.now().plus_ms(IDLE_LIFETIME_MS).0
            } else {
                after.expires_at_ms
            };
            postponed.push((
                change.key,
                ClientRegistration { expires_at_ms: expires_ms.max(before.expires_at_ms), ..before },
            ));
        }
        Ok(())
    })?;
    Ok(HoldPlan { count: postponed.len(), steps: put_steps::<Registrations>(&postponed), restrictions: Vec::new() })
}
