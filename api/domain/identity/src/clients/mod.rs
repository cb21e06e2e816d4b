//! Clients, which request tokens, and their policy sets.

pub mod cedar_policies;
pub mod client;
pub mod workload;
