//! Usage up to today, compared with the period before.

use raft_store_core::{AbortError, Read as _, View};

use super::counter::UsageCounts;
use super::record::DailyStats;
use super::{WINDOW_DAYS, day_number};
use crate::access::{self, Caller, Permission};
use crate::ids::RealmId;

/// The number of days for which sign-ins and tokens are reported.
pub const CHART_DAYS: usize = 30;
/// Maximum number of records to read. There is one per day and node.
const MAX_RECORDS: usize = 4096;

/// The values of one statistic over a period that ends today.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DailySeries {
    /// The value for each day, oldest first.
    pub days: Vec<u64>,
    /// The total over all days. A user who signed in on several of them is counted once.
    pub total: u64,
    /// The total of the preceding window; `None` if the cluster has no counts for all of it.
    pub previous_total: Option<u64>,
}

/// The usage of a realm. A series is `None` if the caller may not read the users or clients that it concerns.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct UsageStats {
    /// All sign-ins, including repeated ones by the same user.
    pub sign_ins: Option<DailySeries>,
    /// Rejected sign-in attempts.
    pub failed_sign_ins: Option<DailySeries>,
    /// Distinct users who signed in, over [`WINDOW_DAYS`] days.
    pub users: Option<DailySeries>,
    /// Access tokens issued.
    pub tokens: Option<DailySeries>,
}

/// Loads the usage statistics of the last days, as far as the caller may see them. `pending` holds the counts that this
/// node has not stored yet.
///
/// # Errors
/// When storage fails, or the caller's credential is no longer valid.
pub fn load_usage(
    view: &View<'_>,
    realm: &RealmId,
    pending: &UsageCounts,
    caller: &Caller,
) -> Result<UsageStats, AbortError> {
    let permissions =
        access::check_permissions(view, realm, caller, &[Permission::ReadUsers, Permission::ReadClients])?;
    let can_read_users = permissions.first() == Some(&true);
    let can_read_clients = permissions.get(1) == Some(&true);
    let today = day_number(view.now());
    let first = today.saturating_sub(u32::try_from(2 * CHART_DAYS - 1).unwrap_or_default());
    let mut days = vec![UsageCounts::default(); 2 * CHART_DAYS];
    let before = first.checked_sub(1).map(|day| (realm.clone(), day, u64::MAX));
    for stored in view.scan::<DailyStats>(realm, before.as_ref(), MAX_RECORDS)? {
        let index = usize::try_from(stored.key.1 - first).unwrap_or(usize::MAX);
        if let Some(day_counts) = days.get_mut(index) {
            day_counts.merge(&stored.row.to_counts());
        }
    }
    if let Some(counts) = days.last_mut() {
        counts.merge(pending);
    }
    let oldest = view.scan::<DailyStats>(realm, None, 1)?.first().map_or(today, |oldest| oldest.key.1);
    let counted_days = usize::try_from(today.saturating_sub(oldest)).unwrap_or_default() + 1;
    let build_series = |length: usize, daily: fn(&UsageCounts) -> u64, total: &dyn Fn(&[UsageCounts]) -> u64| {
        let mut periods = days.rchunks(length);
        let last = periods.next().unwrap_or_default();
        DailySeries {
            days: last.iter().map(daily).collect(),
            total: total(last),
            previous_total: periods.next().filter(|_| counted_days >= 2 * length).map(total),
        }
    };
    let sum = |daily: fn(&UsageCounts) -> u64| {
        build_series(CHART_DAYS, daily, &|period: &[UsageCounts]| period.iter().map(daily).sum::<u64>())
    };
    Ok(UsageStats {
        sign_ins: can_read_users.then(|| sum(|counts| counts.sign_ins)),
        failed_sign_ins: can_read_users.then(|| sum(|counts| counts.failed_sign_ins)),
        users: can_read_users
            .then(|| build_series(WINDOW_DAYS, |counts| counts.users.iter().sum(), &count_distinct_users)),
        tokens: can_read_clients.then(|| sum(|counts| counts.tokens)),
    })
}

/// Counts the distinct users who signed in on these days. Each day contributes the users who had not signed in since
/// the first day.
fn count_distinct_users(days: &[UsageCounts]) -> u64 {
    days.iter().enumerate().map(|(index, day)| day.users.iter().skip(index).sum::<u64>()).sum()
}
