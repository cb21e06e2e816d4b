//! Users and groups as SCIM resources (RFC 7643): schemas, filters, lists and their JSON representations. Both SCIM at
//! `/scim/v2` and the INDIGO IAM API build on this crate, and neither depends on the other.

pub mod filter;
pub mod limits;
pub mod list;
pub mod path;
pub mod projection;
mod purge;
pub mod render;
pub mod schema;
mod visibility;

pub use purge::purge;
pub use visibility::record_part;
