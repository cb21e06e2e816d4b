//! List requests: filtering, sorting and pagination (RFC 7644 §3.4.2, RFC 9865).

mod cursor;
mod in_memory;
mod page;
mod query;
mod records;
mod execute;
mod sort;
mod partial_sort;
mod scan;

#[cfg(test)]
mod tests;

pub use query::{ListQuery, QueryError};
pub use records::{ResourceRecord, RecordReader};
pub use execute::{QueryCost, ListError, ListContext, execute_query, execute_query_with_limit, estimate_cost, find_ids};
pub use sort::SortError;
