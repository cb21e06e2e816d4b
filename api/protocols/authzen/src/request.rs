//! The members of an AuthZEN request. Unknown members are ignored, as the standard requires.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use woad_authorization::policy::{Question, Resource};
use woad_http::Problem;

use crate::call::bad;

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
pub(crate) struct Parts {
    pub(crate) subject: Option<Subject>,
    pub(crate) action: Option<Action>,
    pub(crate) resource: Option<Resource>,
    pub(crate) context: Option<Map<String, Value>>,
}

pub(crate) fn required<T>(part: Option<T>, name: &str) -> Result<T, Problem> {
    part.ok_or_else(|| bad(format!("missing field `{name}`")))
}

impl Subject {
    /// Returns the user ID, or `None` if the subject is not a user.
    pub(crate) fn person(self) -> Result<Option<String>, Problem> {
        Ok(Some(required(self.id, "subject.id")?).filter(|_| self.kind == USER))
    }
}

impl Parts {
    /// Fills in the missing members from `defaults`.
    pub(crate) fn or(self, defaults: &Self) -> Self {
        Self {
            subject: self.subject.or_else(|| defaults.subject.clone()),
            action: self.action.or_else(|| defaults.action.clone()),
            resource: self.resource.or_else(|| defaults.resource.clone()),
            context: self.context.or_else(|| defaults.context.clone()),
        }
    }

    pub(crate) fn whole(self) -> Result<(Subject, Question), Problem> {
        let (subject, action, resource) = (
            required(self.subject, "subject")?,
            required(self.action, "action")?,
            required(self.resource, "resource")?,
        );
        Ok((subject, Question { action: action.name, resource, context: self.context.unwrap_or_default() }))
    }
}
