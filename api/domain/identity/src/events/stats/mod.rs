//! Daily usage statistics of a realm: sign-ins, distinct users and tokens.
//!
//! Each node counts in memory ([`UsageCounter`]) and adds the counts to its own record of the day every few minutes.
//! Issuing a token therefore writes nothing, and no node waits for another. Unwritten counts are lost when a node
//! exits. The records hold only numbers and no personal data.

mod by_client;
mod counter;
mod record;
mod usage;

pub use by_client::{ClientStats, ClientStatsRecord, ClientTokenCount, ClientTokenCounter, write_client_counts};
pub use counter::{UsageCounter, UsageCounts};
pub use record::{DailyStats, DailyStatsRecord, flush_delay, write_counts};
pub use usage::{CHART_DAYS, DailySeries, UsageStats, load_usage};

use raft_store_core::{DAY_MS, Timestamp};

/// The number of days over which distinct users can be counted.
pub const WINDOW_DAYS: usize = 14;

/// Returns the number of the UTC day, counted from the Unix epoch.
#[must_use]
pub fn day_number(timestamp: Timestamp) -> u32 {
    u32::try_from(timestamp.0 / DAY_MS).unwrap_or(u32::MAX)
}
