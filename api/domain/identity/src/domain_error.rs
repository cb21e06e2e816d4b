//! Domain errors, in a form that each protocol can map to its own errors.

/// The category of a domain error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Class {
    /// The object of the request does not exist.
    NotFound,
    /// A name, an email address or an id is already in use.
    Taken,
    /// The object was changed since the caller read it.
    Changed,
    /// The current state prevents the operation; something else must change first.
    Conflict,
    /// A value does not fit the current state: it refers to something that does not exist, or would exceed a limit.
    Unfit,
    /// A value is invalid in any state.
    Invalid,
    /// A temporary failure that the request did not cause. The request may be retried.
    Unavailable,
}

/// A domain error that has a class and a code. Its message contains no secret.
pub trait Refusal: std::error::Error {
    /// Returns the error's class and its stable, machine-readable code.
    fn kind(&self) -> (Class, &'static str);

    /// Returns the SCIM name of the invalid field, which the message also names.
    fn field(&self) -> Option<&'static str> {
        None
    }
}

/// A type-erased domain error, which a protocol maps to its own response.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{text}")]
pub struct DomainError {
    /// The error's category.
    pub class: Class,
    /// The machine-readable error code.
    pub code: &'static str,
    /// The SCIM name of the invalid field.
    pub field: Option<&'static str>,
    text: String,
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
    pub fn held_by(mut self, name: &str) -> Self {
        self.text = format!("{}: it belongs to {name}", self.text);
        self
    }
}

impl<R: Refusal> From<R> for DomainError {
    fn from(refusal: R) -> Self {
        let (class, code) = refusal.kind();
        Self { class, code, field: refusal.field(), text: refusal.to_string() }
    }
}
