//! List requests: filtering, sorting and pagination (RFC 7644 §3.4.2, RFC 9865).

mod cursor;
mod execute;
mod in_memory;
mod page;
mod partial_sort;
mod query;
mod records;
mod scan;
mod sort;

#[cfg(test)]
mod tests;

pub use execute::{
    ListContext, ListError, QueryCost, estimate_cost, execute_query, execute_query_with_limit, find_ids,
};
pub use query::{ListQuery, QueryError};
pub use records::{RecordReader, ResourceRecord};
pub use sort::SortError;
