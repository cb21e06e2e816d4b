//! Limits on the size of requests.

/// The maximum size of an HTTP request line and headers.
pub const MAX_HEAD_BYTES: usize = 16 * 1024;
/// The maximum size of an XML request.
pub const MAX_XML_BYTES: usize = 64 * 1024;
/// The maximum size of each list: groups and roles, their order, and targets.
pub const MAX_LIST_BYTES: usize = 4 * 1024;
/// The maximum number of items in each list.
pub const MAX_LIST_ITEMS: usize = 100;
