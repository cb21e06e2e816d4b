//! The ways in which a step can fail: an ordinary rejection, or a violation of a rule.

use std::fmt;

use raft_store_core::{PermissionDenial, StoreError};

/// A broken rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The name of the check that failed. Shrinking preserves it.
    pub check: &'static str,
    /// The behaviour that the check saw.
    pub message: String,
}

impl Violation {
    pub(crate) fn new(check: &'static str, message: impl Into<String>) -> Self {
        Self { check, message: message.into() }
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.check, self.message)
    }
}

pub(crate) type CheckResult = Result<(), Violation>;

/// The reason why a step did not complete.
#[derive(Debug)]
pub(crate) enum StepError {
    /// The actor lacks a permission.
    Denied(PermissionDenial),
    /// The domain rejected the step, or an object that it names does not exist.
    Rejected(String),
    Violation(Violation),
}

pub(crate) type StepResult<T = ()> = Result<T, StepError>;

pub(crate) fn rejected(error: impl fmt::Debug) -> StepError {
    StepError::Rejected(format!("{error:?}"))
}

/// Rejects the step if an object that it needs does not exist.
pub(crate) fn require<T>(object: Option<T>, name: &str) -> StepResult<T> {
    object.ok_or_else(|| StepError::Rejected(format!("there is no {name}")))
}

/// Ignores a rejection, but not a violation.
pub(crate) fn attempt<T>(result: StepResult<T>) -> Result<Option<T>, Violation> {
    match result {
        Err(StepError::Violation(violation)) => Err(violation),
        other => Ok(other.ok()),
    }
}

impl From<Violation> for StepError {
    fn from(violation: Violation) -> Self {
        Self::Violation(violation)
    }
}

impl From<StoreError> for StepError {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Denied(denial) => Self::Denied(denial),
            other => Violation::new("crash", format!("a node would respond with a server error: {other:?}")).into(),
        }
    }
}

impl fmt::Display for StepError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Denied(denial) => write!(f, "denied: {denial:?}"),
            Self::Rejected(reason) => write!(f, "rejected: {reason}"),
            Self::Violation(violation) => violation.fmt(f),
        }
    }
}
