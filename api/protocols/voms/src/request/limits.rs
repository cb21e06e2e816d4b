//! Limits on the size of requests.

/// The maximum size of an HTTP request line and headers.
pub const HEAD: usize = 16 * 1024;
/// The maximum size of an XML request.
pub const XML: usize = 64 * 1024;
/// The maximum size of each list: groups and roles, their order, and targets.
pub const LIST: usize = 4 * 1024;
/// The maximum number of items in each list.
pub const ITEMS: usize = 100;
