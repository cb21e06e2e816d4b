//! List requests: filtering, sorting and pagination (RFC 7644 §3.4.2, RFC 9865).

mod cursor;
mod known;
mod page;
mod query;
mod resources;
mod select;
mod sort;
mod sorted;
mod walk;

#[cfg(test)]
mod tests;

pub use query::{Query, QueryError};
pub use resources::{Record, Records};
pub use select::{Cost, ListError, Source, answer, answer_within, cost, found};
pub use sort::SortError;
