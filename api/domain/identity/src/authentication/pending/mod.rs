//! Sign-ins that are not complete: somebody has proved who they are, and something is missing before they get a session.
//!
//! A pending sign-in is kept under the hash of a fresh token, which the browser has in a cookie. It gives no right but to do
//! what is missing, each step gives it another token, and it ends ten minutes after the last one. It is made only where
//! something is missing: [`signin::complete`](crate::signin::complete) begins the session of everybody else at once.
//!
//! Whatever ends a person's access ends it, too.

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

/// How long a person has for each step, in ms: enough to think of a password or to fetch a telephone.
pub const STEP_MS: u64 = 10 * 60 * 1000;
