//! I6, I7 and I8: a refresh token, authorization code, device code, assertion, proof of possession, pushed
//! authorization request or second-factor code can be used only once. A confidential client that presents its refresh
//! token again within the grace period gets the same successor, and a device that polls again gets the same refresh
//! token.

use std::collections::BTreeSet;

use super::Span;
use crate::verdict::Violation;

/// The kind of a single-use credential.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    /// An authorization code.
    Code,
    /// A service's assertion.
    Assertion,
    /// A code from an authenticator app, or a recovery code.
    Factor,
    /// A proof that a client holds a key.
    Proof,
    /// The request URI of a pushed authorization request.
    Pushed,
    /// A public client's refresh token.
    Strict,
    /// A confidential client's refresh token.
    Graceful,
    /// A device code that its user has approved.
    Device,
}

/// The outcome of presenting a credential.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Answered {
    /// Tokens were issued, including this refresh token.
    Given(String),
    /// The request was rejected.
    Refused,
    /// There was no conclusive response.
    Unknown,
}

/// All presentations of one code or token.
#[derive(Clone, Debug)]
pub(crate) struct Presented {
    pub(crate) kind: Kind,
    pub(crate) answers: Vec<(Span, Answered)>,
}

impl Presented {
    /// Returns whether the credential was presented more than once, concurrently or in sequence.
    pub(crate) fn contended(&self) -> bool {
        self.answers.len() > 1
    }

    /// Returns whether the credential was accepted at least once.
    pub(crate) fn was_taken(&self) -> bool {
        self.answers.iter().any(|(_, answered)| matches!(answered, Answered::Given(_)))
    }

    /// Returns a violation if the credential was accepted too often.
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
                format!("a refresh token presented {times} times was accepted {} times", given.len()),
            )),
            Kind::Graceful if given.iter().collect::<BTreeSet<_>>().len() > 1 => {
                Some(Violation::new("I6", format!("a refresh token presented {times} times has several successors")))
            }
            Kind::Assertion if given.len() > 1 => Some(Violation::new(
                "I7",
                format!("an assertion presented {times} times was accepted {} times", given.len()),
            )),
            Kind::Factor if given.len() > 1 => Some(Violation::new(
                "I7",
                format!("a second-factor code presented {times} times was accepted {} times", given.len()),
            )),
            Kind::Proof if given.len() > 1 => {
                Some(Violation::new("I7", format!("a proof presented {times} times was accepted {} times", given.len())))
            }
            Kind::Pushed if given.len() > 1 => {
                Some(Violation::new("I7", format!("a pushed authorization request produced {} codes", given.len())))
            }
            Kind::Device if given.iter().collect::<BTreeSet<_>>().len() > 1 => {
                Some(Violation::new("I8", format!("a device code presented {times} times produced several refresh tokens")))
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
