//! The stored daily statistics.

use std::time::Duration;

use raft_store_core::{AbortError, ClusterLevel, DAY_MS, Read as _, Table, TableId, Timestamp, Tx, TxDecision};

use super::WINDOW_DAYS;
use super::counter::UsageCounts;
use crate::ids::RealmId;
use crate::tables;

/// Retention of statistics: a year, plus the days that it is compared with.
pub(super) const RETENTION_MS: u64 = 400 * DAY_MS;
/// Interval at which a node writes its counts. A crash loses at most this much.
const FLUSH_INTERVAL: Duration = Duration::from_mins(5);

/// One node's counts for one day.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct DailyStatsRecord {
    /// The number of sign-ins.
    #[prost(uint64, tag = "1")]
    pub sign_ins: u64,
    /// See [`UsageCounts::users`].
    #[prost(uint64, repeated, tag = "2")]
    pub users: Vec<u64>,
    /// The number of access tokens issued.
    #[prost(uint64, tag = "3")]
    pub tokens: u64,
    /// The expiry of the record, in milliseconds of cluster time.
    #[prost(uint64, tag = "4")]
    pub retain_until_ms: u64,
    /// The number of rejected sign-in attempts. Written from [`ClusterLevel::RELEASE_0_4`].
    #[prost(uint64, tag = "5")]
    pub failed_sign_ins: u64,
}

/// Statistics by realm, [day](super::day_number) and node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DailyStats;

impl Table for DailyStats {
    type Key = (RealmId, u32, u64);
    type Row = DailyStatsRecord;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::DAILY_STATS;
    const NAME: &'static str = "daily figures";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn expires(row: &DailyStatsRecord) -> Option<Timestamp> {
        Some(Timestamp(row.retain_until_ms))
    }
}

impl DailyStatsRecord {
    /// Returns the counts that the record holds.
    #[must_use]
    pub fn to_counts(&self) -> UsageCounts {
        let mut users = [0; WINDOW_DAYS];
        users.iter_mut().zip(&self.users).for_each(|(slot, stored)| *slot = *stored);
        UsageCounts { sign_ins: self.sign_ins, users, tokens: self.tokens, failed_sign_ins: self.failed_sign_ins }
    }
}

/// Returns the time until a node next writes its counts. Counts belong to the day on which the interval began, so an
/// interval never crosses midnight.
#[must_use]
pub fn flush_delay(now: Timestamp) -> Duration {
    FLUSH_INTERVAL.min(Duration::from_millis(DAY_MS - now.0 % DAY_MS))
}

/// Adds a node's counts to its records of a [day](super::day_number). The counts are dropped while the cluster level is
/// too low to store them.
///
/// # Errors
/// When storage fails.
pub fn write_counts(
    tx: &mut Tx<'_>,
    node: u64,
    day: u32,
    counts: &[(RealmId, UsageCounts)],
) -> Result<TxDecision<()>, AbortError> {
    if counts.is_empty() || tx.level() < DailyStats::SINCE {
        return Ok(TxDecision::NoWrite(()));
    }
    let kept_until_ms = tx.now().plus_ms(RETENTION_MS).0;
    for (realm, new_counts) in counts {
        let key = (realm.clone(), day, node);
        let mut total = tx.get::<DailyStats>(&key)?.map_or_default(|stored| stored.row.to_counts());
        total.merge(new_counts);
        let UsageCounts { sign_ins, users, tokens, failed_sign_ins } = total;
        let failed_sign_ins = if tx.level() >= ClusterLevel::RELEASE_0_4 { failed_sign_ins } else { 0 };
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<DailyStats>(
            key,
            DailyStatsRecord {
                sign_ins,
                users: users.to_vec(),
                tokens,
                retain_until_ms: kept_until_ms,
                failed_sign_ins,
            },
        )?;
    }
    Ok(TxDecision::Commit(()))
}
