//! The last two weeks, and how they compare with the two before.

use raft_store_core::{Abort, Read as _, View};

use super::count::Counted;
use super::record::DailyFigures;
use super::{DAYS, day};
use crate::access::{self, Caller, Right};
use crate::ids::RealmId;

/// Records that are read at most: one a day and node.
const MOST: usize = 4096;

/// How a number went on the last [`DAYS`] days. Today is left out, since it is not over.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Course {
    /// The number of each day, the oldest first.
    pub days: Vec<u64>,
    /// That of all days together. Somebody who signed in on several is counted once.
    pub total: u64,
    /// That of as many days before them; `None`: the cluster did not count on all of these.
    pub before: Option<u64>,
}

/// How much a realm was used. `None`: the caller may not see whom or what it is about.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fortnight {
    /// Sign-ins.
    pub sign_ins: Option<Course>,
    /// People who signed in.
    pub people: Option<Course>,
    /// Access tokens that were issued.
    pub tokens: Option<Course>,
}

/// The figures of the last days, as far as the caller may see them.
///
/// # Errors
/// When storage fails, or what the caller presented does not count any more.
pub fn fortnight(view: &View<'_>, realm: &RealmId, caller: &Caller) -> Result<Fortnight, Abort> {
    let rights = access::which(view, realm, caller, &[Right::ReadPeople, Right::ReadClients])?;
    let (people, clients) = (rights.first() == Some(&true), rights.get(1) == Some(&true));
    let today = day(view.now());
    let first = today.saturating_sub(u32::try_from(2 * DAYS).unwrap_or_default());
    let mut days = vec![Counted::default(); 2 * DAYS];
    let before = first.checked_sub(1).map(|day| (realm.clone(), day, u64::MAX));
    for stored in view.scan::<DailyFigures>(realm, before.as_ref(), MOST)? {
        let place = usize::try_from(stored.key.1 - first).unwrap_or(usize::MAX);
        if let Some(all) = days.get_mut(place) {
            all.add(&stored.row.counted());
        }
    }
    let oldest = view.scan::<DailyFigures>(realm, None, 1)?;
    let is_whole = oldest.first().is_some_and(|oldest| oldest.key.1 <= first);
    let (former, last) = days.split_at(DAYS);
    let course = |of_day: fn(&Counted) -> u64, of_all: fn(&[Counted]) -> u64| Course {
        days: last.iter().map(of_day).collect(),
        total: of_all(last),
        before: is_whole.then(|| of_all(former)),
    };
    Ok(Fortnight {
        sign_ins: people.then(|| course(|one| one.sign_ins, |all| all.iter().map(|one| one.sign_ins).sum())),
        people: people.then(|| course(|one| one.people.iter().sum(), different)),
        tokens: clients.then(|| course(|one| one.tokens, |all| all.iter().map(|one| one.tokens).sum())),
    })
}

/// How many different people signed in on some days: on each, those who had not since the first of them.
fn different(days: &[Counted]) -> u64 {
    days.iter().enumerate().map(|(place, day)| day.people.iter().skip(place).sum::<u64>()).sum()
}
