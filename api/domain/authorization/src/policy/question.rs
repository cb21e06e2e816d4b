//! What is asked, and why the answer may be no.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// Something of an application's own.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "PolicyResource")]
pub struct Resource {
    /// An entity type of the schema.
    #[serde(rename = "type")]
    pub kind: String,
    /// Its id.
    pub id: String,
    /// The attributes that the schema declares, and `parents`: a list of `{"type", "id"}` for everything that it lies in.
    #[serde(default)]
    pub properties: Map<String, Value>,
}

/// A question without the person that it is about.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "PolicyQuestion")]
pub struct Question {
    /// An action of the schema.
    pub action: String,
    /// What it is done to.
    pub resource: Resource,
    /// What the schema declares as the action's context.
    #[serde(default)]
    pub context: Map<String, Value>,
}

impl Question {
    /// The action, the resource and the context.
    pub(crate) fn parts(&self) -> (&str, &Resource, &Map<String, Value>) {
        (&self.action, &self.resource, &self.context)
    }
}

/// Why the answer is no.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Reason {
    /// The application has no policies.
    NoPolicies,
    /// There is no such person.
    UnknownSubject,
    /// They are suspended, or their account has ended.
    InactiveSubject,
    /// The schema has no such action.
    UnknownAction,
    /// The action is not for resources of this type.
    UnknownResourceType,
    /// A value is not of the type that the schema declares.
    InvalidValue,
    /// A `forbid` applies.
    Forbidden,
    /// A `forbid` could not be evaluated.
    ForbidFailed,
    /// No `permit` applies.
    NotPermitted,
}

/// A refusal by the policies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct No {
    pub(crate) reason: Reason,
    /// The policies that forbid, or that could not be evaluated.
    pub(crate) policies: Vec<String>,
    /// Which value is at fault; empty: none.
    pub(crate) detail: String,
}

impl From<Reason> for No {
    fn from(reason: Reason) -> Self {
        Self { reason, policies: Vec::new(), detail: String::new() }
    }
}

impl No {
    pub(super) fn invalid(detail: String) -> Self {
        Self { detail, ..Reason::InvalidValue.into() }
    }
}
