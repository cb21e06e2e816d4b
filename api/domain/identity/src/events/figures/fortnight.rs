//! Usage in the last two weeks, compared with the two weeks before.

use raft_store_core::{Abort, Read as _, View};

use super::count::Counted;
use super::record::DailyFigures;
use super::{DAYS, day};
use crate::access::{self, Caller, Right};
use crate::ids::RealmId;

/// Maximum number of records to read. There is one per day and node.
const MOST: usize = 4096;

/// The values of one statistic over the last [`DAYS`] days. Today is excluded because it is incomplete.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Course {
    /// The value for each day, oldest first.
    pub days: Vec<u64>,
    /// The total over all days. A user who signed in on several of them is counted once.
    pub total: u64,
    /// The total of the preceding window; `None` if the cluster has no counts for all of it.
    pub before: Option<u64>,
}

/// The usage of a realm. A series is `None` if the caller may not read the users or clients that it concerns.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fortnight {
    /// Sign-ins.
    pub sign_ins: Option<Course>,
    /// Distinct users who signed in.
    pub people: Option<Course>,
    /// Access tokens issued.
    pub tokens: Option<Course>,
}

/// Loads the usage statistics of the last days, as far as the caller may see them.
///
/// # Errors
/// When storage fails, or the caller's credential is no longer valid.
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

/// Counts the distinct users who signed in on these days. Each day contributes the users who had not signed in since
/// the first day.
fn different(days: &[Counted]) -> u64 {
    days.iter().enumerate().map(|(place, day)| day.people.iter().skip(place).sum::<u64>()).sum()
}
