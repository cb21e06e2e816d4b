//! People and groups as SCIM's resources (RFC 7643): schemas, filters, lists, and the JSON of each. SCIM at `/scim/v2` and
//! INDIGO IAM's API both answer from them, and neither knows the other.

pub mod filter;
pub mod limits;
pub mod list;
mod part;
pub mod path;
pub mod projection;
mod purge;
pub mod render;
pub mod schema;

pub use part::part;
pub use purge::purge;
