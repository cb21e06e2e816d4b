//! The path parameters that handlers take. Values stay strings: each handler decides when, and with which error, it
//! rejects a malformed one.

use serde::Deserialize;

/// The path parameter that specifies a resource, a schema or a resource type.
#[derive(Deserialize)]
pub(crate) struct ResourcePath {
    pub(crate) id: String,
}
