//! How much a realm is used, day by day: sign-ins, people who signed in, tokens.
//!
//! Each node counts in memory ([`Figures`]), and adds that to its own record of the day every few minutes. So no token writes anything,
//! and no node waits for another. What was counted since is lost when a node ends. The records hold numbers alone, nothing of people.

mod by_client;
mod count;
mod fortnight;
mod record;

pub use by_client::{ByClient, ClientCount, ClientFigure, ClientFigures, write_by_client};
pub use count::{Counted, Figures};
pub use fortnight::{Course, Fortnight, fortnight};
pub use record::{DailyFigure, DailyFigures, pause, write};

use raft_store_core::Timestamp;

/// Days that are looked at together.
pub const DAYS: usize = 14;
const DAY_MS: u64 = 24 * 3600 * 1000;

/// The number of a day (UTC), counted from 1970.
#[must_use]
pub fn day(at: Timestamp) -> u32 {
    u32::try_from(at.0 / DAY_MS).unwrap_or(u32::MAX)
}
