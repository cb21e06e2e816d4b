//! The members of an AuthZEN request. Unknown members are ignored, as the standard requires.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use woad_authorization::policy::{EvaluationRequest, PolicyResource};
use woad_http::Problem;

use crate::call::bad_request;

/// The only supported subject type.
pub(crate) const USER: &str = "user";

/// The subject of an evaluation. Its properties are ignored: policies get user attributes from the store.
#[derive(Clone, Deserialize, Serialize)]
pub(crate) struct Subject {
    #[serde(rename = "type")]
    pub(crate) kind: String,
    pub(crate) id: Option<String>,
}

#[derive(Clone, Deserialize, Serialize)]
pub(crate) struct Action {
    name: String,
}

/// An evaluation request in which any member may be missing.
#[derive(Clone, Deserialize)]
pub(crate) struct PartialEvaluation {
    pub(crate) subject: Option<Subject>,
    pub(crate) action: Option<Action>,
    pub(crate) resource: Option<PolicyResource>,
    pub(crate) context: Option<Map<String, Value>>,
}

pub(crate) fn require_field<T>(part: Option<T>, name: &str) -> Result<T, Problem> {
    part.ok_or_else(|| bad_request(format!("missing field `{name}`")))
}

impl Subject {
    /// Returns the user ID, or `None` if the subject is not a user.
    pub(crate) fn into_user_id(self) -> Result<Option<String>, Problem> {
        Ok((self.kind == USER).then_some(require_field(self.id, "subject.id")?))
    }
}

impl PartialEvaluation {
    /// Fills in the missing members from `defaults`.
    pub(crate) fn with_defaults(self, defaults: &Self) -> Self {
        Self {
            subject: self.subject.or_else(|| defaults.subject.clone()),
            action: self.action.or_else(|| defaults.action.clone()),
            resource: self.resource.or_else(|| defaults.resource.clone()),
            context: self.context.or_else(|| defaults.context.clone()),
        }
    }

    pub(crate) fn into_complete(self) -> Result<(Subject, EvaluationRequest), Problem> {
        let subject = require_field(self.subject, "subject")?;
        let action = require_field(self.action, "action")?;
        let resource = require_field(self.resource, "resource")?;
        Ok((subject, EvaluationRequest { action: action.name, resource, context: self.context.unwrap_or_default() }))
    }
}
