//! Second factors: an authenticator app (RFC 6238), passkeys (Web Authentication), and recovery codes for when both are lost.
//!
//! A user who has a factor is asked for it at every sign-in. [`is_required`] and the client's record determine who must
//! have one. Factors are verified and added in steps of a [pending sign-in](crate::pending). Each code and each
//! challenge is consumed in the transaction that accepts it, so that it is accepted only once across all nodes. See
//! `docs/second-factors.md`.

mod add;
mod challenge;
mod check;
mod cose;
mod credential_index;
mod former;
mod new_app;
mod own;
mod record;
mod recovery;
mod relying_party;
mod reset;
mod rule;
mod totp;
mod webauthn;

#[cfg(test)]
mod app_test;
#[cfg(test)]
mod passkey_test;
#[cfg(test)]
mod rule_test;
#[cfg(test)]
pub(crate) mod testing;

pub use add::{MAX_LABEL, MAX_PASSKEYS, NewPasskey, NotAdded};
pub use challenge::{UsedChallenge, UsedChallenges, challenge};
pub(crate) use check::signer_of;
pub use check::{MAX_FAILURES, NotProved};
pub use cose::ALGORITHMS;
pub(crate) use credential_index::FactorsByCredential;
pub use former::FormerFactors;
pub use new_app::{NewApp, NewApps};
pub use own::{NotChanged, Which, disable_app, enable_app, offer_app, remove, renew_recovery_codes};
pub use record::{App, Factors, Passkey, SecondFactors, are_available};
pub use recovery::RecoveryCodes;
pub use relying_party::RelyingParty;
pub use reset::{NoFactor, reset};
pub use rule::{first_takes_mail, is_required};
pub use totp::Seed;
pub use webauthn::{Assertion, Attestation, PasskeyFault};

pub(crate) use add::{WithFirst, add_app, add_passkey};
pub(crate) use check::{check_code, check_passkey};
pub(crate) use new_app::{begin_app, new_seed};
pub(crate) use record::{get, purge};
pub(crate) use rule::shuts_out_administrators;
