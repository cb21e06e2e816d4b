//! Users, their groups and roles, and the VOs through which grid services know them.

pub mod app_role;
pub mod group;
pub mod idm;
pub mod obstacle;
pub mod organisation;
pub mod own_data;
pub mod review;
pub mod role;
pub mod user;
