//! Users, their groups and roles, and the VOs through which grid services know them.

pub mod access_blocker;
pub mod access_review;
pub mod admin_role;
pub mod app_role;
pub mod data_export;
pub mod group;
pub mod identity_source;
pub mod organisation;
pub mod user;
