//! Policy test cases, which are saved with the policies and must pass.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::{Map, Value};

use super::engine::Engine;
use super::named_users::NamedUsers;
use super::question::{Question, Resource};
use super::subject::Subject;
use crate::refused::Refused;

/// The file extension of test case files.
pub(super) const CASES: &str = ".json";

/// A request about a fictional user, and the expected decision.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    name: String,
    #[serde(default)]
    subject: Subject,
    /// The other users that the resource or the context refers to.
    #[serde(default)]
    users: Vec<Subject>,
    action: String,
    resource: Resource,
    #[serde(default)]
    context: Map<String, Value>,
    decision: bool,
}

/// Runs all test cases and returns their requests.
pub(super) fn run(files: &BTreeMap<String, String>, engine: &Engine) -> Result<Vec<Question>, Refused> {
    let mut questions = Vec::new();
    for (file, text) in files.iter().filter(|(name, _)| name.ends_with(CASES)) {
        let fault = |why: String| Refused::Policies(file.clone(), why);
        let cases: Vec<Case> = serde_json::from_str(text).map_err(|error| fault(error.to_string()))?;
        for Case { name, subject, users, action, resource, context, decision } in cases {
            // A misspelt action is denied too, and would be mistaken for a working ban.
            let prepared =
                engine.prepare(&action, &resource, &context, &NamedUsers { subjects: users, ..NamedUsers::default() });
            let prepared = prepared.map_err(|no| {
                fault(format!("the case {name:?} does not fit the schema: {:?} {}", no.reason, no.detail))
            })?;
            match (prepared.decide(&subject), decision) {
                (Ok(()), false) => return Err(fault(format!("the case {name:?} expects a denial, but is permitted"))),
                (Err(no), true) => {
                    let why = format!("{:?} {} {}", no.reason, no.policies.join(", "), no.detail);
                    return Err(fault(format!("the case {name:?} expects a permit, but is denied: {}", why.trim())));
                }
                _ => questions.push(Question { action, resource, context }),
            }
        }
    }
    Ok(questions)
}
