//! Policy evaluation requests, and the reasons for a denial.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// A resource that belongs to an application.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "PolicyResource")]
pub struct PolicyResource {
    /// An entity type from the schema.
    #[serde(rename = "type")]
    pub kind: String,
    /// The resource's ID.
    pub id: String,
    /// The attributes that the schema declares, and `parents`: a list of `{"type", "id"}` objects for all ancestors of
    /// the resource.
    #[serde(default)]
    pub properties: Map<String, Value>,
}

/// An authorization request without its subject.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "PolicyQuestion")]
pub struct EvaluationRequest {
    /// An action from the schema.
    pub action: String,
    /// The resource on which the action is performed.
    pub resource: PolicyResource,
    /// The context that the schema declares for the action.
    #[serde(default)]
    pub context: Map<String, Value>,
}

/// The reason why a request is denied.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum DenialReason {
    /// The application has no policies.
    NoPolicies,
    /// The user does not exist.
    UnknownSubject,
    /// The user is suspended, or their account has expired.
    InactiveSubject,
    /// The schema has no such action.
    UnknownAction,
    /// The action does not apply to resources of this type.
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

/// A denial by the policies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PolicyDenial {
    pub(crate) reason: DenialReason,
    /// The policies that forbid the request, or that could not be evaluated.
    pub(crate) policies: Vec<String>,
    /// A description of the invalid value; empty if there is none.
    pub(crate) detail: String,
}

impl From<DenialReason> for PolicyDenial {
    fn from(reason: DenialReason) -> Self {
        Self { reason, policies: Vec::new(), detail: String::new() }
    }
}

impl PolicyDenial {
    pub(super) fn invalid_value(detail: String) -> Self {
        Self { detail, ..DenialReason::InvalidValue.into() }
    }
}
