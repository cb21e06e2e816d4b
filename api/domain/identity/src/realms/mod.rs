//! Realms, and the record of the configuration that was applied to them.

pub mod applied_config;
pub mod realm;
pub mod realm_data;
