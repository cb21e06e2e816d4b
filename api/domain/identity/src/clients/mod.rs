//! Clients, which request tokens, and their policy sets.

pub mod client;
pub mod policy_set;
