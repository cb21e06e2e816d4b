//! Reports on a realm's usage, and on unused accounts and clients.

use std::collections::BTreeMap;

use raft_store_core::{DAY_MS, Read as _, View};
use woad_identity::clients::client;
use woad_identity::events::stats::{self, ClientStats, DailyStats};
use woad_identity::lifecycle::last_use::{self, TimestampKey};
use woad_identity::listing::{ListField, RealmLists};
use woad_identity::{ClientId, unchecked};

use super::candidates;
use super::parameters::ReportParameters;
use super::table::{ReportColumns, ReportStep, user_cells};
use crate::error::{AuthorizationError, AuthorizationResult};
use crate::time::{format_day, format_timestamp};

/// The number of days for which statistics are kept.
const MAX_DAYS: u32 = 400;
/// The number of statistics records that one step reads.
const RECORDS_PER_STEP: usize = 1_000;

fn parse_days(parameters: &ReportParameters, default: u32, max: u32) -> Result<u32, AuthorizationError> {
    let days = parameters.number("days")?.unwrap_or(default);
    if (1..=max).contains(&days) {
        Ok(days)
    } else {
        Err(AuthorizationError::invalid_field("days", format!("must be a number from 1 to {max}")))
    }
}

/// Returns the day numbers of the requested period, which ends today.
fn parse_period(
    view: &View<'_>,
    parameters: &ReportParameters,
) -> Result<std::ops::RangeInclusive<u32>, AuthorizationError> {
    let today = stats::day_number(view.now());
    Ok((today + 1).saturating_sub(parse_days(parameters, 30, MAX_DAYS)?)..=today)
}

/// The counts of all nodes for one day.
#[derive(Default)]
struct DayTotals {
    users: u64,
    sign_ins: u64,
    tokens: u64,
}

/// Starts the report of signed-in users, sign-ins and tokens per day.
pub(super) fn start_daily_usage(
    view: &View<'_>,
    parameters: &ReportParameters,
) -> AuthorizationResult<(ReportColumns, ReportStep)> {
    let period = parse_period(view, parameters)?;
    let mut after = period.start().checked_sub(1).map(|previous_day| (previous_day, u64::MAX));
    let mut totals: BTreeMap<u32, DayTotals> = period.map(|day| (day, DayTotals::default())).collect();
    let step: ReportStep = Box::new(move |view, realm, table| {
        table.next = None;
        // One scan covers many days, because opening an iterator costs more as the database grows.
        let after_key = after.map(|(day, node)| (realm.key.clone(), day, node));
        let page = view.scan::<DailyStats>(&realm.key, after_key.as_ref(), RECORDS_PER_STEP)?;
        for record in &page {
            let (_, day, node) = record.key;
            if let Some(total) = totals.get_mut(&day) {
                total.users += record.row.users.iter().sum::<u64>();
                total.sign_ins += record.row.sign_ins;
                total.tokens += record.row.tokens;
            }
            after = Some((day, node));
        }
        if page.len() == RECORDS_PER_STEP {
            return Ok(true);
        }
        for (day, total) in &totals {
            table.rows.push(vec![format_day(*day), total.users.into(), total.sign_ins.into(), total.tokens.into()]);
        }
        Ok(false)
    });
    Ok((&["day", "people", "sign_ins", "tokens"], step))
}

/// Starts the report of tokens per client, busiest client first.
pub(super) fn start_tokens(
    view: &View<'_>,
    parameters: &ReportParameters,
) -> AuthorizationResult<(ReportColumns, ReportStep)> {
    let first = *parse_period(view, parameters)?.start();
    let mut after = (first, String::new());
    let mut sums = BTreeMap::<String, (u64, u32)>::new();
    let step: ReportStep = Box::new(move |view, realm, table| {
        table.next = None;
        let page = view.scan::<ClientStats>(
            &realm.key,
            Some(&(realm.key.clone(), after.0, after.1.clone())),
            RECORDS_PER_STEP,
        )?;
        for stats in &page {
            let sum = sums.entry(stats.key.2.clone()).or_default();
            *sum = (sum.0 + stats.row.tokens, stats.key.1);
        }
        if let Some(last) = page.last() {
            after = (last.key.1, last.key.2.clone());
            return Ok(true);
        }
        let mut totals: Vec<_> = std::mem::take(&mut sums).into_iter().collect();
        totals.sort_by_key(|(_, (tokens, _))| std::cmp::Reverse(*tokens));
        for (id, (tokens, last)) in totals {
            let name = ClientId::parse(&id).ok().map(|id| client::load_name(view, &realm.key, &id)).transpose()?;
            table.rows.push(vec![id.into(), name.flatten().into(), tokens.into(), format_day(last)]);
        }
        Ok(false)
    });
    Ok((&["client_id", "name", "tokens", "last_used"], step))
}

/// Returns the cutoff time: an account or client that has not been used since then is reported as unused.
fn unused_since(view: &View<'_>, parameters: &ReportParameters) -> Result<u64, AuthorizationError> {
    Ok(view.now().0.saturating_sub(u64::from(parse_days(parameters, 180, 36_500)?) * DAY_MS))
}

/// Starts the report of active accounts that have neither signed in nor received a token for the given number of days.
pub(super) fn start_unused_accounts(
    view: &View<'_>,
    parameters: &ReportParameters,
    lists: Option<&RealmLists>,
) -> AuthorizationResult<(ReportColumns, ReportStep)> {
    let since = unused_since(view, parameters)?;
    let step = candidates::scan_users(candidates::users_created_before(lists, since), move |view, realm, user| {
        let uses = [
            unchecked::user::last_login(view, &realm.key, user.key.1)?,
            last_use::get(view, &realm.key, TimestampKey::Used(user.key.1))?,
        ];
        let used = uses.into_iter().flatten().max().map_or(0, |timestamp| timestamp.0);
        let is_unused = used.max(user.row.created_ms) < since && unchecked::user::is_active(&user.row, view.now());
        Ok(is_unused
            .then(|| [user_cells(&user), vec![format_timestamp(user.row.created_ms), format_timestamp(used)]].concat())
            .into_iter()
            .collect())
    });
    Ok((&["user_id", "user_name", "created", "last_used"], step))
}

/// Starts the report of active clients that have not been used for the given number of days.
pub(super) fn start_unused_clients(
    view: &View<'_>,
    realm: &woad_identity::RealmId,
    parameters: &ReportParameters,
    lists: Option<&RealmLists>,
) -> AuthorizationResult<(ReportColumns, ReportStep)> {
    let since = unused_since(view, parameters)?;
    let ids = candidates::clients_before(lists, ListField::IdleSince, since);
    let step = candidates::scan_clients(realm, ids, move |_, _, client| {
        let id = client.key.1.to_string();
        let row = client.row;
        let is_unused = row.active && row.last_used_ms.max(row.created_ms) < since;
        Ok(is_unused
            .then(|| {
                vec![
                    id.into(),
                    row.client_name.into(),
                    format_timestamp(row.created_ms),
                    format_timestamp(row.last_used_ms),
                ]
            })
            .into_iter()
            .collect())
    });
    Ok((&["client_id", "name", "created", "last_used"], step))
}
