//! Sign-in with a password, [a certificate](with_certificate), [a passkey](with_passkey) or [an upstream
//! provider](with_provider).
//!
//! [`begin()`] counts or rejects the attempt before the password is verified, so that parallel guesses on all replicas
//! are counted. The caller then verifies the password against [`SignInAttempt::hash`], and [`complete()`] creates the
//! session, or a [pending sign-in](super::required_action) if the user has a required action. If there was no capacity
//! to verify the password, the attempt was not a guess, and [`cancel_attempt`] cancels it. See
//! `docs/internals/adr/0012-sign-in-attempt-counted-before-verification.md`.

mod certificate;
mod change_password;
mod counters;
mod device_cookie;
mod failure;
pub(crate) mod last_login;
mod outcome;
mod passkey;
mod password_begin;
mod password_complete;
mod provider;
pub(crate) mod recent;
mod status;
mod throttle;

#[cfg(test)]
mod certificate_test;
#[cfg(test)]
mod golden_test;
#[cfg(test)]
pub(crate) mod testing;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod throttle_test;

pub use certificate::{CertificateSignInError, accepts_certificates, certificate_owner_name, with_certificate};
pub use change_password::{ChangePasswordError, change_password};
pub use counters::{AttemptCounter, AttemptCounters, cancel_attempt};
pub use device_cookie::{DEVICE_COOKIE_LIFETIME, DeviceToken};
pub use failure::SignInFailure;
pub use last_login::{LastLogin, LastLogins};
pub use outcome::{CompletedSignIn, NewSession, SignInProgress};
pub use passkey::{PasskeySignInError, with_passkey};
pub use password_begin::{PasswordChecker, SignInAttempt, ThrottledError, begin, find_user_by_login};
pub use password_complete::{PasswordProof, PasswordSignInError, complete};
pub use provider::{ProviderSignIn, with_provider};
pub use recent::{FAILURE_DELAY_MS, RecentSignIn, RecentSignIns, SignInHistory};
pub use status::SignInStatus;
pub use throttle::{
    COUNTER_LIFETIME_MS, EXEMPT_ATTEMPTS_PER_ACCOUNT, FREE_ATTEMPTS_PER_ACCOUNT, FREE_ATTEMPTS_PER_DEVICE,
    FREE_ATTEMPTS_PER_NAME_AND_NETWORK, FREE_ATTEMPTS_PER_NETWORK, FREE_FACTOR_CODE_ATTEMPTS, FREE_USER_CODE_ATTEMPTS,
    MAX_DELAY_MS, NETWORK_DECAY_MS,
};

pub(crate) use certificate::find_certificate_owner;
pub(crate) use counters::{AttemptTarget, ThrottleCounter, network_prefix, reset_account_counter};
pub(crate) use last_login::{last_login, purge};
pub(crate) use outcome::complete_pending;
pub(crate) use password_complete::{AuthenticatedUser, authenticate};
pub(crate) use status::status;
pub(crate) use throttle::CounterKind;
