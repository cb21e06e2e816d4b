//! Realms, settings of the whole cluster, and what a restored backup changes.

pub mod applied;
pub mod realm;
pub mod restore;
pub mod settings;
