//! The errors that operations on an existing client share.

use crate::domain_error::{ClassifiedError, ErrorClass};

/// The client does not exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no such client")]
pub struct ClientNotFoundError;

impl ClassifiedError for ClientNotFoundError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::NotFound, "no-such-client")
    }
}

/// An error from an operation on a client: either the client does not exist, or the operation failed with `E`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ClientOperationError<E> {
    /// The client does not exist.
    #[error("no such client")]
    NotFound,
    /// An error that is specific to the operation.
    #[error(transparent)]
    Other(E),
}

impl<E: ClassifiedError> ClassifiedError for ClientOperationError<E> {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => ClientNotFoundError.kind(),
            Self::Other(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Other(error) = self { error.field() } else { None }
    }

    fn depends_on_other_record(&self) -> bool {
        matches!(self, Self::Other(error) if error.depends_on_other_record())
    }
}
