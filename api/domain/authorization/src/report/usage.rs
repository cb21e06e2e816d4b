//! Reports on a realm's usage, and on unused accounts and clients.

use std::collections::BTreeMap;

use raft_store_core::{Read as _, View};
use woad_identity::client::{self, Clients};
use woad_identity::figures::{self, ClientFigures, DailyFigures};
use woad_identity::last_use::{self, Moment};
use woad_identity::{ClientId, domain};

use super::parameters::Parameters;
use super::table::{Columns, Step, about, each_person, each_record};
use crate::refused::{Done, Refused};
use crate::time::{DAY_MS, day, moment};

/// The number of days for which statistics are kept.
const MAX_DAYS: u32 = 400;
/// The number of client statistics records that one step reads.
const STEP: usize = 1_000;

fn days(asked: &Parameters, usual: u32, most: u32) -> Result<u32, Refused> {
    let days = asked.number("days")?.unwrap_or(usual);
    if (1..=most).contains(&days) {
        Ok(days)
    } else {
        Err(Refused::field("days", format!("must be a number from 1 to {most}")))
    }
}

/// Returns the day numbers of the requested period, which ends today.
fn period(view: &View<'_>, asked: &Parameters) -> Result<std::ops::RangeInclusive<u32>, Refused> {
    let today = figures::day(view.now());
    Ok((today + 1).saturating_sub(days(asked, 30, MAX_DAYS)?)..=today)
}

/// Starts the report of signed-in users, sign-ins and tokens per day.
pub(super) fn by_day(view: &View<'_>, asked: &Parameters) -> Done<(Columns, Step)> {
    let mut period = period(view, asked)?;
    let step: Step = Box::new(move |view, realm, table| {
        table.next = None;
        for number in period.by_ref().take(50) {
            let nodes = view.scan::<DailyFigures>(&(realm.key.clone(), number), None, usize::MAX)?;
            let sum = |of: fn(&figures::DailyFigure) -> u64| nodes.iter().map(|node| of(&node.row)).sum::<u64>().into();
            table.rows.push(vec![
                day(number),
                sum(|row| row.people.iter().sum()),
                sum(|row| row.sign_ins),
                sum(|row| row.tokens),
            ]);
        }
        Ok(!period.is_empty())
    });
    Ok((&["day", "people", "sign_ins", "tokens"], step))
}

/// Starts the report of tokens per client, busiest client first.
pub(super) fn tokens(view: &View<'_>, asked: &Parameters) -> Done<(Columns, Step)> {
    let first = *period(view, asked)?.start();
    let (mut after, mut sums) = ((first, String::new()), BTreeMap::<String, (u64, u32)>::new());
    let step: Step = Box::new(move |view, realm, table| {
        table.next = None;
        let page =
            view.scan::<ClientFigures>(&realm.key, Some(&(realm.key.clone(), after.0, after.1.clone())), STEP)?;
        for figure in &page {
            let sum = sums.entry(figure.key.2.clone()).or_default();
            *sum = (sum.0 + figure.row.tokens, figure.key.1);
        }
        if let Some(last) = page.last() {
            after = (last.key.1, last.key.2.clone());
            return Ok(true);
        }
        let mut all: Vec<_> = std::mem::take(&mut sums).into_iter().collect();
        all.sort_by_key(|(_, (tokens, _))| std::cmp::Reverse(*tokens));
        for (id, (tokens, last)) in all {
            let name = ClientId::parse(&id).ok().map(|id| client::name(view, &realm.key, &id)).transpose()?;
            table.rows.push(vec![id.into(), name.flatten().into(), tokens.into(), day(last)]);
        }
        Ok(false)
    });
    Ok((&["client_id", "name", "tokens", "last_used"], step))
}

/// Returns the cutoff time: an account or client that has not been used since then is reported as unused.
fn unused_since(view: &View<'_>, asked: &Parameters) -> Result<u64, Refused> {
    Ok(view.now().0.saturating_sub(u64::from(days(asked, 180, 36_500)?) * DAY_MS))
}

/// Starts the report of active accounts that have neither signed in nor received a token for the given number of days.
pub(super) fn unused_accounts(view: &View<'_>, asked: &Parameters) -> Done<(Columns, Step)> {
    let since = unused_since(view, asked)?;
    let step = each_person(move |view, realm, person| {
        let uses = [
            domain::user::last_login(view, &realm.key, person.key.1)?,
            last_use::at(view, &realm.key, Moment::Used(person.key.1))?,
        ];
        let used = uses.into_iter().flatten().max().map_or(0, |at| at.0);
        let is_unused = used.max(person.row.created_ms) < since && domain::user::is_active(&person.row, view.now());
        Ok(is_unused
            .then(|| [about(&person), vec![moment(person.row.created_ms), moment(used)]].concat())
            .into_iter()
            .collect())
    });
    Ok((&["user_id", "user_name", "created", "last_used"], step))
}

/// Starts the report of active clients that have not been used for the given number of days.
pub(super) fn unused_clients(
    view: &View<'_>,
    realm: &woad_identity::RealmId,
    asked: &Parameters,
) -> Done<(Columns, Step)> {
    let since = unused_since(view, asked)?;
    let step = each_record::<Clients>(realm.clone(), move |_, _, client| {
        let (id, row) = (client.key.1.to_string(), client.row);
        let is_unused = row.active && row.last_used_ms.max(row.created_ms) < since;
        Ok(is_unused
            .then(|| vec![id.into(), row.client_name.into(), moment(row.created_ms), moment(row.last_used_ms)])
            .into_iter()
            .collect())
    });
    Ok((&["client_id", "name", "created", "last_used"], step))
}
