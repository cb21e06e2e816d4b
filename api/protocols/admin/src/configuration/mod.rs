//! Configuration as code: exporting a realm's configuration, planning a change, and applying it.
//!
//! A plan is computed by making the change in a transaction that is not committed, and reading the item before and
//! after. Anything that the domain rejects or normalises is therefore rejected or normalised in the plan too, and a
//! plan after an apply is empty.

mod apply;
mod author;
mod effects;
mod export;
mod item;
mod plan;
mod routes;
mod section;
mod simulate;

pub use apply::apply;
pub use export::export_page;
pub use item::ConfigContext;
pub use plan::plan;
pub(crate) use routes::{add_operations, add_realm_routes};
