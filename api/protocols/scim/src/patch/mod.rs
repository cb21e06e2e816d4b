//! PATCH (RFC 7644 §3.5.2): parses a body into [`PatchOperation`]s and applies them to a resource atomically.

mod apply;
mod operation;
mod parse;

#[cfg(test)]
mod tests;

pub(crate) use apply::apply;
pub(crate) use operation::{PatchOpKind, PatchOperation, PatchTarget};
pub(crate) use parse::parse;

use woad_scim_resources::filter::FilterError;

use crate::input::InputError;

/// The reason that a PATCH was rejected. Messages name attributes and paths, never values.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum PatchError {
    /// The body is not a `PatchOp` message.
    #[error("schemas must be a list that contains urn:ietf:params:scim:api:messages:2.0:PatchOp")]
    InvalidSchemas,
    /// There are no operations, or too many.
    #[error("Operations must be a list of 1 to 200 objects")]
    InvalidOperations,
    /// An operation has a member other than `op`, `path` and `value`.
    #[error("an operation may have only op, path and value, not {0}")]
    UnknownMember(String),
    /// `op` is not `add`, `remove` or `replace`.
    #[error("op must be add, remove or replace")]
    UnknownOp,
    /// The path is malformed.
    #[error("the path {0} is malformed, or filters a single-valued attribute")]
    InvalidPath(String),
    /// The filter in the path is invalid.
    #[error("in the path: {0}")]
    InvalidFilter(FilterError),
    /// A `remove` operation has no path.
    #[error("a remove operation requires a path")]
    MissingPath,
    /// No value matches the path or the value to remove.
    #[error("{0} has no value that matches the operation")]
    NoTarget(&'static str),
    /// Clients may not change the attribute, or may not leave it without a value.
    #[error("{0} cannot be changed in this way")]
    Mutability(&'static str),
    /// The operation has no value.
    #[error("{0} requires a value")]
    MissingValue(&'static str),
    /// The value does not conform to the schema.
    #[error(transparent)]
    InvalidValue(#[from] InputError),
}
