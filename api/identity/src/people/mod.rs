//! Who there is: people, their groups, and the VOs that grid services know them by.

pub mod group;
pub mod idm;
pub mod obstacle;
pub mod own_data;
pub mod role;
pub mod user;
pub mod voms;
