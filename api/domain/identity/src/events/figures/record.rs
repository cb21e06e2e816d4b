//! The stored daily statistics.

use std::time::Duration;

use raft_store_core::{Abort, Level, Read as _, Table, TableId, Timestamp, Tx, TxDecision};

use super::count::Counted;
use super::{DAY_MS, DAYS};
use crate::ids::RealmId;
use crate::tables;

/// Retention of statistics: a year, plus the days that it is compared with.
pub(super) const KEPT_MS: u64 = 400 * DAY_MS;
/// Interval at which a node writes its counts. A crash loses at most this much.
const EVERY: Duration = Duration::from_secs(5 * 60);

/// One node's counts for one day.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct DailyFigure {
    /// The number of sign-ins.
    #[prost(uint64, tag = "1")]
    pub sign_ins: u64,
    /// See [`Counted::people`].
    #[prost(uint64, repeated, tag = "2")]
    pub people: Vec<u64>,
    /// The number of access tokens issued.
    #[prost(uint64, tag = "3")]
    pub tokens: u64,
    /// The expiry of the record, in milliseconds of cluster time.
    #[prost(uint64, tag = "4")]
    pub kept_until_ms: u64,
}

/// Statistics by realm, [day](super::day) and node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DailyFigures;

impl Table for DailyFigures {
    type Key = (RealmId, u32, u64);
    type Row = DailyFigure;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::DAILY_FIGURES;
    const NAME: &'static str = "daily figures";
    const SINCE: Level = Level::PEOPLE;
    fn expires(row: &DailyFigure) -> Option<Timestamp> {
        Some(Timestamp(row.kept_until_ms))
    }
}

impl DailyFigure {
    /// Returns the counts that the record holds.
    #[must_use]
    pub fn counted(&self) -> Counted {
        let mut people = [0; DAYS];
        people.iter_mut().zip(&self.people).for_each(|(of, stored)| *of = *stored);
        Counted { sign_ins: self.sign_ins, people, tokens: self.tokens }
    }
}

/// Returns the time until a node next writes its counts. Counts belong to the day on which the interval began, so an
/// interval never crosses midnight.
#[must_use]
pub fn pause(now: Timestamp) -> Duration {
    EVERY.min(Duration::from_millis(DAY_MS - now.0 % DAY_MS))
}

/// Adds a node's counts to its records of a [day](super::day). The counts are dropped while the cluster level is too
/// low to store them.
///
/// # Errors
/// When storage fails.
pub fn write(tx: &mut Tx<'_>, node: u64, day: u32, counted: &[(RealmId, Counted)]) -> Result<TxDecision<()>, Abort> {
    if counted.is_empty() || tx.level() < DailyFigures::SINCE {
        return Ok(TxDecision::NoWrite(()));
    }
    let kept_until_ms = tx.now().plus_ms(KEPT_MS).0;
    for (realm, more) in counted {
        let at = (realm.clone(), day, node);
        let mut all = tx.get::<DailyFigures>(&at)?.map(|stored| stored.row.counted()).unwrap_or_default();
        all.add(more);
        let Counted { sign_ins, people, tokens } = all;
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<DailyFigures>(at, DailyFigure { sign_ins, people: people.to_vec(), tokens, kept_until_ms })?;
    }
    Ok(TxDecision::Commit(()))
}
