//! The verdict of a scenario, and violations of invariants.

use std::fmt;

/// A violated invariant, with the evidence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Violation {
    /// The name of the invariant: one of the constants in [`crate::invariant`].
    pub(crate) invariant: &'static str,
    /// A description of the observed behaviour.
    pub(crate) message: String,
}

impl Violation {
    pub(crate) fn new(invariant: &'static str, message: impl Into<String>) -> Self {
        Self { invariant, message: message.into() }
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.invariant, self.message)
    }
}

impl std::error::Error for Violation {}

/// The outcome of a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// The fault was activated, and all invariants held.
    Pass,
    /// Invariants were violated.
    Fail(Vec<Violation>),
    /// The fault was never activated, so the run proves nothing.
    NotExercised(String),
    /// The scenario cannot run in this environment. Such scenarios are listed in the repository.
    NotPossible(&'static str),
    /// The test harness itself failed, so the run proves nothing.
    Broken(String),
}

impl Verdict {
    /// Returns the text shown in the table of results.
    pub(crate) const fn label(&self) -> &'static str {
        match self {
            Self::Pass => "pass",
            Self::Fail(_) => "FAIL",
            Self::NotExercised(_) => "NOT EXERCISED",
            Self::NotPossible(_) => "not possible here",
            Self::Broken(_) => "HARNESS BROKEN",
        }
    }

    /// Classifies a scenario's error: a [`Violation`] fails the scenario, and any other error means that the test
    /// harness failed.
    pub(crate) fn from_error(error: &anyhow::Error) -> Self {
        match error.downcast_ref::<Violation>() {
            Some(violation) => Self::Fail(vec![violation.clone()]),
            None => Self::Broken(format!("{error:#}")),
        }
    }

    /// Returns the exit status that this verdict calls for.
    pub(crate) const fn exit_status(&self) -> u8 {
        match self {
            Self::Pass | Self::NotPossible(_) => 0,
            Self::Fail(_) | Self::NotExercised(_) => 1,
            Self::Broken(_) => 2,
        }
    }
}

/// An extension for results whose failure violates an invariant.
pub(crate) trait OrViolation<T> {
    /// Converts an error into a violation of the given invariant.
    fn or_violation(self, invariant: &'static str, context: &str) -> anyhow::Result<T>;
}

impl<T> OrViolation<T> for anyhow::Result<T> {
    fn or_violation(self, invariant: &'static str, context: &str) -> anyhow::Result<T> {
        self.map_err(|error| Violation::new(invariant, format!("{context}: {error:#}")).into())
    }
}
