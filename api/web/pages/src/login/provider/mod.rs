//! Signing in at an external identity provider: the redirect to it, the callback, and the page for users who have no
//! account here yet.

pub(crate) mod back;
pub(crate) mod depart;
pub(crate) mod failure;
mod welcome;

pub(crate) use back::{back, common, posted};
pub(super) use depart::hinted;
pub(crate) use depart::{Button, buttons, depart};
pub(super) use failure::told;
pub(crate) use welcome::{arrival, welcome};
