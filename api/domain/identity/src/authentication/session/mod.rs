//! Browser sessions: a user who has signed in need not do so again for a while.
//!
//! A session is found by the hash of its token. It ends when it has been idle for some time, when it reaches its
//! maximum age, when it is terminated explicitly, and when all of its user's access is revoked by a suspension, a
//! deletion or a new password.

mod acr;
mod end;
mod institute;
mod list;
mod live;
mod record;
mod start;

#[cfg(test)]
pub(crate) mod testing;
#[cfg(test)]
mod tests;

pub use acr::Acr;
pub use end::{NoSuchSession, end, end_all_access, sign_out};
pub(crate) use institute::InstituteNames;
pub use institute::{began_at, end_from_institute};
pub use list::SessionId;
pub(crate) use list::list;
pub use live::{LiveSession, NoSession, live, live_or_blocked, touch, touch_is_due};
pub use record::{Amr, Evidence, InstituteSession, Session, Sessions, SessionsByUser, SessionsOfUser};
pub use start::{MAX_SESSIONS, SessionSeed};

pub(crate) use end::{end_others, purge};
pub(crate) use start::begin;
#[cfg(test)]
pub(crate) use testing::start;

/// How long after a sign-in the session may change its user's credentials, in ms.
pub const RECENT_MS: u64 = 15 * 60 * 1000;
/// How often the use of a session is recorded, in ms: rarely enough that browsing causes few writes.
pub const TOUCH_EVERY_MS: u64 = 5 * 60 * 1000;
pub(crate) use end::end_from_client;
