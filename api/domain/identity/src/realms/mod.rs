//! Realms, cluster-wide settings, and the changes that restoring a backup makes.

pub mod applied_config;
pub mod realm;
pub mod restore;
pub mod settings;
