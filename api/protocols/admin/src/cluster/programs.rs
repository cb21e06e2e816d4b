//! The program that each node runs, and the one that is installed on its host.

use axum::Json;
use http::StatusCode;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_http::Problem;

use super::everybody::everybody;
use super::member;
use crate::call::{Call, not_found};
use crate::question::Question;

/// What a node answers.
#[derive(Serialize, Deserialize, JsonSchema)]
struct Program {
    /// The version that runs.
    running: String,
    /// The version of the program file. Null: it can't be started.
    installed: Option<String>,
    /// Whether the file is another than the one that was started.
    replaced: bool,
    /// Why the file can't be started.
    fault: Option<String>,
    /// Whether the node is ready, as `/readyz` says.
    ready: bool,
    /// When it was started, by its clock.
    started_ms: u64,
}

/// The program of a node.
#[derive(Serialize, JsonSchema)]
struct NodeProgram {
    node: u64,
    /// Null: it did not answer, or its version can't tell.
    program: Option<Program>,
}

/// The program of each node.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Programs {
    nodes: Vec<NodeProgram>,
}

pub(crate) async fn show(call: Call) -> Result<Json<Programs>, Problem> {
    let answers = everybody(&*call.running.control, Question::Program).await.into_iter();
    Ok(Json(Programs { nodes: answers.map(|(node, program)| NodeProgram { node, program }).collect() }))
}

/// What a node that was told to restart answers.
#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum Told {
    Restarts(bool),
    /// Why the installed program would not start.
    Refused(String),
}

/// The node that restarts.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Restarts {
    node: u64,
}

/// Has a node stop in order and go on as the program that is installed on its host. Answers before it stops.
pub(crate) async fn restart(call: Call) -> Result<Json<Restarts>, Problem> {
    let node = member(&call)?.0;
    tracing::info!(node, by = call.caller.name(), "a node is told to restart");
    let answers = everybody(&*call.running.control, Question::RestartProgram(node)).await;
    let answer = answers.into_iter().find(|(from, _)| *from == node);
    let (_, told) = answer.ok_or_else(|| not_found("member", "no-such-member"))?;
    match told {
        Some(Told::Restarts(true)) => Ok(Json(Restarts { node })),
        Some(Told::Refused(why)) => {
            let why = format!("node {node} goes on as it is, because the installed program would not start: {why}");
            Err(Problem::new(StatusCode::CONFLICT, why).of_kind("would-not-start"))
        }
        _ => {
            let why =
                format!("node {node} can't be restarted from here: it does not answer, or its version is too old");
            Err(Problem::new(StatusCode::CONFLICT, why).of_kind("restart-it-there"))
        }
    }
}
