//! Sign-in with a password, [a certificate](with_certificate), [a passkey](with_passkey) or [an upstream
//! provider](with_provider).
//!
//! [`begin()`] counts or rejects the attempt before the password is verified, so that parallel guesses on all replicas
//! are counted. The caller then verifies the password against [`Attempt::hash`], and [`complete()`] creates the
//! session, or a [pending sign-in](crate::pending) if the user has a required action. If there was no capacity to
//! verify the password, the attempt was not a guess, and [`withdraw`] cancels it. See
//! `docs/adr/0012-attempts-count-before-passwords.md`.

mod begin;
mod certificate;
mod change_password;
mod complete;
mod counter;
mod counters;
mod device;
mod enter;
pub(crate) mod last_login;
mod passkey;
mod provider;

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

pub use begin::{Attempt, Checker, Throttled, begin};
pub use certificate::{CertificateRefused, owner_of_certificate, takes_certificates, with_certificate};
pub use change_password::{PasswordNotChanged, change_password};
pub use complete::{Proof, SignInRefused, complete};
pub use counter::{
    ACCOUNT_FREE, ACCOUNT_FRESH, CODES_FREE, DEVICE_FREE, LONGEST_DELAY_MS, PAIR_FREE, REMEMBERED_MS,
    SOURCE_FORGIVES_MS, SOURCE_FREE, USER_CODES_FREE,
};
pub use counters::{LoginAttempt, LoginAttempts, withdraw};
pub use device::{DEVICE_REMEMBERED, DeviceToken};
pub use enter::{NewSession, Progress, SignedIn};
pub use last_login::{LastLogin, LastLogins};
pub use passkey::{PasskeyRefused, with_passkey};
pub use provider::with_provider;

pub(crate) use certificate::owner;
pub(crate) use complete::{Proved, prove};
pub(crate) use counter::Kind;
pub(crate) use counters::{Account, Counter, forgive, network};
pub(crate) use enter::resume;
pub(crate) use last_login::{forget, last_login};
