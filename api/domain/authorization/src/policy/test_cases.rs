//! Policy test cases, which are saved with the policies and must pass.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::{Map, Value};

use super::engine::PolicyEngine;
use super::referenced_users::ReferencedUsers;
use super::request_and_denial::{EvaluationRequest, PolicyResource};
use super::subject::PolicySubject;
use crate::error::AuthorizationError;

/// The file extension of test case files.
pub(super) const CASES_EXTENSION: &str = ".json";

/// A request about a fictional user, and the expected decision.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PolicyTestCase {
    name: String,
    #[serde(default)]
    subject: PolicySubject,
    /// The other users that the resource or the context refers to.
    #[serde(default)]
    users: Vec<PolicySubject>,
    action: String,
    resource: PolicyResource,
    #[serde(default)]
    context: Map<String, Value>,
    decision: bool,
}

/// Runs all test cases and returns their requests.
pub(super) fn run(
    files: &BTreeMap<String, String>,
    engine: &PolicyEngine,
) -> Result<Vec<EvaluationRequest>, AuthorizationError> {
    let mut requests = Vec::new();
    for (file, text) in files.iter().filter(|(name, _)| name.ends_with(CASES_EXTENSION)) {
        let invalid = |reason: String| AuthorizationError::InvalidPolicyFile(file.clone(), reason);
        let cases: Vec<PolicyTestCase> = serde_json::from_str(text).map_err(|error| invalid(error.to_string()))?;
        for PolicyTestCase { name, subject, users, action, resource, context, decision } in cases {
            // A misspelt action is denied too, and would be mistaken for a working ban.
            let prepared = engine.prepare(
                &action,
                &resource,
                &context,
                &ReferencedUsers { subjects: users, ..ReferencedUsers::default() },
            );
            let prepared = prepared.map_err(|denial| {
                invalid(format!("the case {name:?} does not fit the schema: {:?} {}", denial.reason, denial.detail))
            })?;
            match (prepared.decide(&subject), decision) {
                (Ok(()), false) => {
                    return Err(invalid(format!("the case {name:?} expects a denial, but is permitted")));
                }
                (Err(denial), true) => {
                    let reason = format!("{:?} {} {}", denial.reason, denial.policies.join(", "), denial.detail);
                    return Err(invalid(format!(
                        "the case {name:?} expects a permit, but is denied: {}",
                        reason.trim()
                    )));
                }
                _ => requests.push(EvaluationRequest { action, resource, context }),
            }
        }
    }
    Ok(requests)
}
