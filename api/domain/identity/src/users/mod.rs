//! Who there is: people, their groups, and the VOs that grid services know them by.

pub mod app_role;
pub mod group;
pub mod idm;
pub mod obstacle;
pub mod organisation;
pub mod own_data;
pub mod review;
pub mod role;
pub mod user;
