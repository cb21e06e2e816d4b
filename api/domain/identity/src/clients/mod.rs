//! The applications and services that ask for tokens.

pub mod client;
pub mod policy_set;
