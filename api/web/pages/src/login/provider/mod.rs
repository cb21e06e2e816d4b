//! Signing in at another provider: the way there, the way back, and the page for somebody who has no account here yet.

pub(crate) mod back;
pub(crate) mod depart;
pub(crate) mod failure;
mod welcome;

pub(crate) use back::{back, common, posted};
pub(super) use depart::hinted;
pub(crate) use depart::{Button, buttons, depart};
pub(super) use failure::told;
pub(crate) use welcome::{arrival, welcome};
