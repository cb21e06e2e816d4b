//! Incomplete sign-ins: a user has authenticated, but must complete a required action before they get a session.
//!
//! A pending sign-in is stored under the hash of a fresh token, which the browser holds in a cookie. It permits only
//! the required actions. Each step issues a new token, and the sign-in expires ten minutes after the last step. One is
//! created only if an action is required: for all other users, [`signin::complete`](crate::authentication::signin::complete()) creates
//! the session immediately.
//!
//! Anything that revokes a user's access also invalidates their pending sign-ins.

mod add_factor;
mod admission;
mod choose_password;
mod complete_profile;
mod finish;
mod pass_hooks;
mod record;
mod sign_aup;
mod step_up;
mod trust_device;
mod validation;
mod verify_factor;

#[cfg(test)]
mod tests;

pub use add_factor::{
    AddFactorStepError, NewFactor, add_factor, confirm_email, create_email_secret, get_or_store_app_secret,
    needs_email_confirmation,
};
pub use choose_password::{ChosenPassword, choose_password, load_temporary_password};
pub use complete_profile::{CompleteProfileError, complete_profile, missing_fields};
pub use finish::finish;
pub use pass_hooks::{AdmissionStep, PassHooksError, discard, pass_hooks};
pub use record::{PendingSignIn, PendingSignIns, SignInPurpose};
pub use sign_aup::{SignAupStepError, sign_aup};
pub use step_up::{StepUpError, step_up};
pub use trust_device::{use_trusted_device, verify_factor_and_trust};
pub use validation::{InvalidPendingSignInError, LivePendingSignIn, validate};
pub use verify_factor::{PresentedFactor, VerifyFactorStepError, verify_factor};

pub(crate) use admission::or_admission_step;
pub(crate) use record::create;

/// How long a user has for each step, in ms: enough to think of a password or to fetch a phone.
pub const STEP_TIMEOUT_MS: u64 = 10 * 60 * 1000;
