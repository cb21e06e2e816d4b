//! The answers of hooks, which enter a transaction as values.

use std::collections::BTreeMap;

use serde_json::{Map, Value};

use super::record;
use crate::ids::UserId;

/// The consent of one hook, with the data that it adds.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HookAnswer {
    pub(super) hook: String,
    pub(super) subject: String,
    /// The attributes to set, or with `None` to remove.
    pub attributes: BTreeMap<String, Option<String>>,
    /// The claims to add to the tokens.
    pub claims: Map<String, Value>,
}

/// A hook's decision.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HookVerdict {
    /// The operation may proceed.
    Allow(HookAnswer),
    /// The operation is denied, with this message for the user, which may be empty.
    Deny(String),
    /// The user must first complete the hook's external step.
    Redirect,
}

/// A response does not follow the protocol. It is a failure, not a denial.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct InvalidHookResponseError(pub(super) String);

/// The answers that a request has received so far. Where two hooks return the same name, the later one wins.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HookAnswers(Vec<HookAnswer>);

impl Extend<HookAnswer> for HookAnswers {
    fn extend<I: IntoIterator<Item = HookAnswer>>(&mut self, answers: I) {
        self.0.extend(answers);
    }
}

impl HookAnswers {
    /// Adds the answers to a further query.
    pub fn append(&mut self, mut more: Self) {
        self.0.append(&mut more.0);
    }

    /// Whether no hook has answered.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn has(&self, hook: &str, subject: &str) -> bool {
        self.0.iter().any(|answer| answer.hook == hook && answer.subject == subject)
    }

    /// Lists the hooks that have admitted a user.
    #[must_use]
    pub fn list_passed(&self, user: UserId) -> Vec<String> {
        self.0.iter().filter(|answer| answer.subject == user.to_string()).map(|answer| answer.hook.clone()).collect()
    }

    /// Lists the names of the hooks that have returned attributes.
    #[must_use]
    pub fn list_with_attributes(&self) -> Vec<&str> {
        let answers = self.0.iter().filter(|answer| !answer.attributes.is_empty());
        answers.map(|answer| record::parse_answer_key(&answer.hook)).collect()
    }

    /// Returns the attributes to set, or with `None` to remove.
    #[must_use]
    pub fn to_attributes(&self) -> BTreeMap<String, Option<String>> {
        self.0.iter().flat_map(|answer| answer.attributes.clone()).collect()
    }

    pub(crate) fn to_claims(&self) -> Map<String, Value> {
        self.0.iter().flat_map(|answer| answer.claims.clone()).collect()
    }
}
