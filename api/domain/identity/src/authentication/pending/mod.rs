//! Incomplete sign-ins: a user has authenticated, but must complete a required action before they get a session.
//!
//! A pending sign-in is stored under the hash of a fresh token, which the browser holds in a cookie. It permits only
//! the required actions. Each step issues a new token, and the sign-in expires ten minutes after the last step. One is
//! created only if an action is required: for all other users, [`signin::complete`](crate::signin::complete) creates
//! the session immediately.
//!
//! Anything that revokes a user's access also invalidates their pending sign-ins.

mod add_factor;
mod choose_password;
mod complete_profile;
mod finish;
mod live;
mod record;
mod show_factor;
mod sign_rules;
mod step_up;

#[cfg(test)]
mod tests;

pub use add_factor::{FactorNotAdded, NewFactor, add_factor, app_seed, mail_secret, open_mail, waits_for_mail};
pub use choose_password::{ChosenPassword, choose_password, temporary_password};
pub use complete_profile::{ProfileNotComplete, complete_profile, missing_fields};
pub use finish::finish;
pub use live::{LivePending, NoPending, look};
pub use record::{PendingSignIn, PendingSignIns, Purpose};
pub use show_factor::{FactorRefused, ShownFactor, show_factor};
pub use sign_rules::{NotAccepted, sign_rules};
pub use step_up::{NoStepUp, step_up};

pub(crate) use record::begin;

/// How long a user has for each step, in ms: enough to think of a password or to fetch a phone.
pub const STEP_MS: u64 = 10 * 60 * 1000;
