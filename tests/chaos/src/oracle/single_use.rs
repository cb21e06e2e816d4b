//! I6, I7 and I8: a refresh token, a code, a device code, an assertion, a proof of a key, a pushed request or the code of a second
//! factor is good once. A confidential client that presents its refresh token again within the grace
//! gets the same successor, and a device that polls again the same refresh token.

use std::collections::BTreeSet;

use super::Span;
use crate::verdict::Violation;

/// What is presented.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    /// An authorization code.
    Code,
    /// A service's assertion.
    Assertion,
    /// The code of an authenticator app, or a recovery code.
    Factor,
    /// A proof that a client holds a key.
    Proof,
    /// The address of a pushed request.
    Pushed,
    /// A public client's refresh token.
    Strict,
    /// A confidential client's.
    Graceful,
    /// The code of a device that its user allowed access.
    Device,
}

/// How it was answered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Answered {
    /// By tokens: this refresh token among them.
    Given(String),
    /// By a refusal.
    Refused,
    /// Not.
    Unknown,
}

/// All presentations of one code or token.
#[derive(Clone, Debug)]
pub(crate) struct Presented {
    pub(crate) kind: Kind,
    pub(crate) answers: Vec<(Span, Answered)>,
}

impl Presented {
    /// Whether several were presented at once or again.
    pub(crate) fn contended(&self) -> bool {
        self.answers.len() > 1
    }

    /// Whether it gave something at least once.
    pub(crate) fn was_taken(&self) -> bool {
        self.answers.iter().any(|(_, answered)| matches!(answered, Answered::Given(_)))
    }

    /// What was given too often.
    pub(crate) fn check(&self) -> Option<Violation> {
        let given: Vec<&str> = self
            .answers
            .iter()
            .filter_map(
                |(_, answered)| if let Answered::Given(refresh) = answered { Some(refresh.as_str()) } else { None },
            )
            .collect();
        let times = self.answers.len();
        match self.kind {
            Kind::Code if given.len() > 1 => {
                Some(Violation::new("I7", format!("a code presented {times} times was redeemed {} times", given.len())))
            }
            Kind::Strict if given.len() > 1 => Some(Violation::new(
                "I6",
                format!("a refresh token presented {times} times gave {} times", given.len()),
            )),
            Kind::Graceful if given.iter().collect::<BTreeSet<_>>().len() > 1 => {
                Some(Violation::new("I6", format!("a refresh token presented {times} times has several successors")))
            }
            Kind::Assertion if given.len() > 1 => Some(Violation::new(
                "I7",
                format!("an assertion presented {times} times was taken {} times", given.len()),
            )),
            Kind::Factor if given.len() > 1 => Some(Violation::new(
                "I7",
                format!("a second factor's code presented {times} times signed in {} times", given.len()),
            )),
            Kind::Proof if given.len() > 1 => {
                Some(Violation::new("I7", format!("a proof presented {times} times was taken {} times", given.len())))
            }
            Kind::Pushed if given.len() > 1 => {
                Some(Violation::new("I7", format!("a pushed request gave {} codes", given.len())))
            }
            Kind::Device if given.iter().collect::<BTreeSet<_>>().len() > 1 => {
                Some(Violation::new("I8", format!("a device code presented {times} times gave several refresh tokens")))
            }
            Kind::Code
            | Kind::Assertion
            | Kind::Factor
            | Kind::Proof
            | Kind::Pushed
            | Kind::Strict
            | Kind::Graceful
            | Kind::Device => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::span;
    use super::*;

    fn check(kind: Kind, answers: &[Answered]) -> Option<&'static str> {
        let answers = answers.iter().map(|answered| (span(0, 1), answered.clone())).collect();
        Presented { kind, answers }.check().map(|violation| violation.invariant)
    }

    #[test]
    fn two_successes_are_one_too_many_but_for_the_same_successor_in_the_grace() {
        let (one, two) = (Answered::Given("1".to_owned()), Answered::Given("2".to_owned()));
        assert_eq!(check(Kind::Code, &[one.clone(), Answered::Refused, Answered::Unknown]), None);
        assert_eq!(check(Kind::Code, &[one.clone(), one.clone()]), Some("I7"));
        assert_eq!(check(Kind::Assertion, &[one.clone(), Answered::Refused]), None);
        assert_eq!(check(Kind::Assertion, &[one.clone(), one.clone()]), Some("I7"));
        assert_eq!(check(Kind::Factor, &[one.clone(), one.clone()]), Some("I7"));
        assert_eq!(check(Kind::Strict, &[one.clone(), one.clone()]), Some("I6"));
        assert_eq!(check(Kind::Graceful, &[one.clone(), one.clone()]), None);
        assert_eq!(check(Kind::Device, &[one.clone(), one.clone(), Answered::Refused]), None);
        assert_eq!(check(Kind::Device, &[one.clone(), two.clone()]), Some("I8"));
        assert_eq!(check(Kind::Graceful, &[one, two]), Some("I6"));
    }
}
