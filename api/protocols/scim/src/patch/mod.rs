//! PATCH (RFC 7644 §3.5.2): a body to [`Operation`]s, and those over a resource, all or none.

mod apply;
mod operation;
mod parse;

#[cfg(test)]
mod tests;

pub(crate) use apply::apply;
pub(crate) use operation::{Change, Operation, Target};
pub(crate) use parse::parse;

use woad_scim_resources::filter::FilterError;

use crate::input::InputError;

/// Why nothing was changed. Names attributes and paths, never values.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum PatchError {
    /// The body is no PATCH.
    #[error("schemas must be a list that names urn:ietf:params:scim:api:messages:2.0:PatchOp")]
    Schemas,
    /// There are none, or too many.
    #[error("Operations must be a list of 1 to 200 objects")]
    Operations,
    /// An operation has what none has.
    #[error("an operation has op, path and value, and no {0}")]
    Member(String),
    /// `op` is none of the three.
    #[error("op must be add, remove or replace")]
    Operation,
    /// The path is no path.
    #[error("the path {0} is malformed, or selects values of an attribute that has only one")]
    Path(String),
    /// The filter in the path.
    #[error("in the path: {0}")]
    Filter(FilterError),
    /// Nothing to remove is named.
    #[error("remove needs a path")]
    NoPath,
    /// Nothing is where the path leads, or like what is to be removed.
    #[error("{0} has no value like the one that the operation names")]
    NoTarget(&'static str),
    /// The attribute is not for clients to change, or not to be without value.
    #[error("{0} can't be changed so")]
    Mutability(&'static str),
    /// There is no value to add.
    #[error("{0} needs a value")]
    NoValue(&'static str),
    /// The value does not fit.
    #[error(transparent)]
    Value(#[from] InputError),
}
