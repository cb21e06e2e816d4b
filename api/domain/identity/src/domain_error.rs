//! Domain errors, in a form that each protocol can map to its own errors.

/// The category of a domain error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ErrorClass {
    /// The object of the request does not exist.
    NotFound,
    /// A name, an email address or an ID is already in use.
    AlreadyExists,
    /// The object was changed since the caller read it.
    Stale,
    /// The current state prevents the operation; something else must change first.
    Conflict,
    /// A value does not fit the current state: it refers to something that does not exist, or would exceed a limit.
    Unprocessable,
    /// A value is invalid in any state.
    Invalid,
    /// A temporary failure that the request did not cause. The request may be retried.
    Unavailable,
}

/// A domain error that has a class and a code. Its message contains no secret.
pub trait ClassifiedError: std::error::Error {
    /// Returns the error's class and its stable, machine-readable code.
    fn kind(&self) -> (ErrorClass, &'static str);

    /// Returns the SCIM name of the invalid field, which the message also names.
    fn field(&self) -> Option<&'static str> {
        None
    }

    /// Returns whether an invalid value becomes valid when another record changes, so that a plan may retry it.
    fn depends_on_other_record(&self) -> bool {
        false
    }
}

/// A type-erased domain error, which a protocol maps to its own response.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct DomainError {
    /// The error's category.
    pub class: ErrorClass,
    /// The machine-readable error code.
    pub code: &'static str,
    /// The SCIM name of the invalid field.
    pub field: Option<&'static str>,
    /// See [`ClassifiedError::depends_on_other_record`].
    pub depends_on_other_record: bool,
    message: String,
}

impl DomainError {
    /// Replaces the code, for a protocol that has a more precise one.
    #[must_use]
    pub const fn with_code(mut self, code: &'static str) -> Self {
        self.code = code;
        self
    }

    /// Appends the name of the holder of the conflicting value to the message. Only for callers who may see all users.
    #[must_use]
    pub fn with_holder(mut self, name: &str) -> Self {
        self.message = format!("{}: it belongs to {name}", self.message);
        self
    }
}

impl<R: ClassifiedError> From<R> for DomainError {
    fn from(error: R) -> Self {
        let (class, code) = error.kind();
        Self {
            class,
            code,
            field: error.field(),
            depends_on_other_record: error.depends_on_other_record(),
            message: error.to_string(),
        }
    }
}
