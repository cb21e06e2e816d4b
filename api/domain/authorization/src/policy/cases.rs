//! Test cases, which are saved with the policies and have to hold.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::{Map, Value};

use super::engine::Engine;
use super::named_users::NamedUsers;
use super::question::{Question, Resource};
use super::subject::Subject;
use crate::refused::Refused;

/// The ending of their files.
pub(super) const CASES: &str = ".json";

/// A question about somebody made up, and its answer.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    name: String,
    #[serde(default)]
    subject: Subject,
    /// The other users whom the resource or the context names.
    #[serde(default)]
    users: Vec<Subject>,
    action: String,
    resource: Resource,
    #[serde(default)]
    context: Map<String, Value>,
    decision: bool,
}

/// Runs all of them. Answers with their questions.
pub(super) fn run(files: &BTreeMap<String, String>, engine: &Engine) -> Result<Vec<Question>, Refused> {
    let mut questions = Vec::new();
    for (file, text) in files.iter().filter(|(name, _)| name.ends_with(CASES)) {
        let fault = |why: String| Refused::Policies(file.clone(), why);
        let cases: Vec<Case> = serde_json::from_str(text).map_err(|error| fault(error.to_string()))?;
        for Case { name, subject, users, action, resource, context, decision } in cases {
            // A misspelt action is refused, too, and would pass for a ban that works.
            let prepared =
                engine.prepare(&action, &resource, &context, &NamedUsers { subjects: users, ..NamedUsers::default() });
            let prepared = prepared.map_err(|no| {
                fault(format!("the case {name:?} does not fit the schema: {:?} {}", no.reason, no.detail))
            })?;
            match (prepared.decide(&subject), decision) {
                (Ok(()), false) => return Err(fault(format!("the case {name:?} expects a refusal, and is permitted"))),
                (Err(no), true) => {
                    let why = format!("{:?} {} {}", no.reason, no.policies.join(", "), no.detail);
                    return Err(fault(format!("the case {name:?} expects a permit, and is refused: {}", why.trim())));
                }
                _ => questions.push(Question { action, resource, context }),
            }
        }
    }
    Ok(questions)
}
