//! The domain's refusals, in a form that each protocol can turn into its own errors.

/// What kind of refusal the caller gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Class {
    /// The object of the request does not exist.
    NotFound,
    /// A name, an address or an id is already in use.
    Taken,
    /// The object was changed since the caller read it.
    Changed,
    /// Something else has to change first.
    Conflict,
    /// A value that does not fit the present state: it names something that does not exist, or would exceed a limit.
    Unfit,
    /// A value that is never valid.
    Invalid,
    /// A temporary failure, not the request's fault; it may be sent again.
    Unavailable,
}

/// An error of the domain. Its text holds no secret.
pub trait Refusal: std::error::Error {
    /// Its class, and its code for programs, which never changes.
    fn kind(&self) -> (Class, &'static str);

    /// The field at fault, as SCIM names it; the text names it too.
    fn field(&self) -> Option<&'static str> {
        None
    }
}

/// Any refusal of the domain, as a protocol maps it to its own answer.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{text}")]
pub struct DomainError {
    /// What kind of refusal it is.
    pub class: Class,
    /// Its code for programs.
    pub code: &'static str,
    /// The field at fault, as SCIM names it.
    pub field: Option<&'static str>,
    text: String,
}

impl DomainError {
    /// The same refusal with another code, for a protocol that can say it more precisely.
    #[must_use]
    pub const fn with_code(mut self, code: &'static str) -> Self {
        self.code = code;
        self
    }

    /// The same refusal, with whose it is, what is taken. Only for callers who may see everybody.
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
