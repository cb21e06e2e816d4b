//! How much a client may ask for.

/// Bytes of the first lines of an HTTP request.
pub const HEAD: usize = 16 * 1024;
/// Bytes of a request in XML.
pub const XML: usize = 64 * 1024;
/// Bytes of each list: of groups and roles, of the order, and of targets.
pub const LIST: usize = 4 * 1024;
/// Items in each list.
pub const ITEMS: usize = 100;
