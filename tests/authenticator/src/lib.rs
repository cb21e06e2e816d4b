//! An authenticator app and passkeys in software, for tests. They share no code with what checks them, and can give the answers
//! that no sound device gives. `tests/web/factors.mjs` has Chromium's own authenticator.

#![expect(
    clippy::unwrap_used,
    clippy::indexing_slicing,
    clippy::missing_panics_doc,
    reason = "a test fails by a panic"
)]

mod app;
mod passkey;

pub use app::App;
pub use passkey::{Algorithm, Passkey};
