//! The parts of a request. Members that are not known are ignored, as the standard asks.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use woad_authorization::policy::{Question, Resource};
use woad_http::Problem;

use crate::call::bad;

/// The one type of subjects.
pub(crate) const USER: &str = "user";

/// Its properties are ignored: what policies know of people comes from the state.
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

/// A question, or some of its parts.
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
    /// The person's id; `None`: the subject is of another type.
    pub(crate) fn person(self) -> Result<Option<String>, Problem> {
        Ok(Some(required(self.id, "subject.id")?).filter(|_| self.kind == USER))
    }
}

impl Parts {
    /// With those of `defaults` that it lacks.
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
