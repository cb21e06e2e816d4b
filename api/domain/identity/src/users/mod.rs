//! Users, their groups, roles and organisations, and the identity sources that they come from.

pub mod access_blocker;
pub mod access_review;
pub mod admin_role;
pub mod app_role;
pub mod data_export;
pub mod group;
pub mod identity_source;
pub mod organisation;
pub mod user;
