//! A software authenticator app and software passkeys, for tests. They share no code with the verifiers, and can
//! produce responses that no correct device would. `tests/web/factors.mjs` uses Chromium's own authenticator.

#![expect(clippy::missing_panics_doc, reason = "a test fails by a panic")]

mod app;
mod passkey;

pub use app::AuthenticatorApp;
pub use passkey::{Passkey, PasskeyAlgorithm};
