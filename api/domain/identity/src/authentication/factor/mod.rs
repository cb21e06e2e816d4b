//! Second factors: an authenticator app (RFC 6238), passkeys (Web Authentication), and recovery codes for when both are
//! lost.
//!
//! A user who has a factor is asked for it at every sign-in. [`is_required`] and the client's record determine who must
//! have one. Factors are verified and added in steps of a [pending sign-in](super::required_action). Each code and each
//! challenge is consumed in the transaction that accepts it, so that it is accepted only once across all nodes. See
//! `docs/administer/mfa.md`.

mod add;
mod challenge;
mod cose;
mod credential_index;
mod import;
mod pending_totp;
mod record;
mod recovery;
mod relying_party;
mod requirement;
mod reset;
mod self_service;
mod totp;
mod verify;
mod webauthn;

#[cfg(test)]
mod app_test;
#[cfg(test)]
mod passkey_test;
#[cfg(test)]
mod requirement_test;
#[cfg(test)]
pub(crate) mod testing;

pub use add::{AddFactorError, MAX_LABEL, MAX_PASSKEYS, NewPasskey};
pub use challenge::{UsedChallenge, UsedChallenges, issue_challenge};
pub use cose::ALGORITHMS;
pub(crate) use credential_index::FactorsByCredential;
pub use import::ImportedFactors;
pub use pending_totp::{PendingAuthenticatorApp, PendingAuthenticatorApps};
pub use record::{AuthenticatorApp, Passkey, SecondFactors, UserFactors, is_available};
pub use recovery::RecoveryCodes;
pub use relying_party::RelyingParty;
pub use requirement::{first_factor_needs_email, is_required};
pub use reset::{NoFactorError, reset};
pub use self_service::{
    ChangeFactorError, FactorSelector, begin_app_setup, disable_app, enable_app, remove, renew_recovery_codes,
};
pub use totp::TotpSecret;
pub(crate) use verify::find_signer;
pub use verify::{MAX_FAILURES, VerifyFactorError};
pub use webauthn::{Assertion, Attestation, PasskeyError};

pub(crate) use add::{FirstFactorOptions, add_app, add_passkey};
pub(crate) use pending_totp::{load_pending_secret, store_pending_secret};
pub(crate) use record::{get, purge};
pub(crate) use requirement::locks_out_administrators;
pub(crate) use verify::{PasskeyUse, verify_code, verify_passkey};
