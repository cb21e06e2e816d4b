//! Handlers that show the running and the installed binary of each node, and restart a node.

use axum::Json;
use http::StatusCode;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_http::Problem;

use super::everybody::everybody;
use super::member;
use crate::call::{Call, not_found};
use crate::question::Question;

/// The running and the installed binary of a node.
#[derive(Serialize, Deserialize, JsonSchema)]
struct Program {
    /// The running version.
    running: String,
    /// The version of the installed binary; null if it cannot be started.
    installed: Option<String>,
    /// Whether the installed binary differs from the one that was started.
    replaced: bool,
    /// The reason why the installed binary cannot be started.
    fault: Option<String>,
    /// Whether the node is ready, as reported by `/readyz`.
    ready: bool,
    /// The node's start time, by its own clock.
    started_ms: u64,
}

/// The binary status of one node.
#[derive(Serialize, JsonSchema)]
struct NodeProgram {
    node: u64,
    /// Null if the node did not respond or its version does not support the query.
    program: Option<Program>,
}

/// The binary status of every node.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Programs {
    nodes: Vec<NodeProgram>,
}

pub(crate) async fn show(call: Call) -> Result<Json<Programs>, Problem> {
    let answers = everybody(&*call.running.control, Question::Program).await.into_iter();
    Ok(Json(Programs { nodes: answers.map(|(node, program)| NodeProgram { node, program }).collect() }))
}

/// A node's reply to a restart request.
#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum Told {
    Restarts(bool),
    /// The reason why the installed binary would not start.
    Refused(String),
}

/// The node that is restarting.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Restarts {
    node: u64,
}

/// Tells a node to shut down gracefully and restart with the binary installed on its host. Responds before the node
/// stops.
pub(crate) async fn restart(call: Call) -> Result<Json<Restarts>, Problem> {
    let node = member(&call)?.0;
    tracing::info!(node, by = call.caller.name(), "node restart requested");
    let answers = everybody(&*call.running.control, Question::RestartProgram(node)).await;
    let answer = answers.into_iter().find(|(from, _)| *from == node);
    let (_, told) = answer.ok_or_else(|| not_found("member", "no-such-member"))?;
    match told {
        Some(Told::Restarts(true)) => Ok(Json(Restarts { node })),
        Some(Told::Refused(why)) => {
            let why = format!("node {node} was not restarted, because the installed binary would not start: {why}");
            Err(Problem::new(StatusCode::CONFLICT, why).of_kind("would-not-start"))
        }
        _ => {
            let why =
                format!("node {node} cannot be restarted remotely: it does not respond, or its version is too old");
            Err(Problem::new(StatusCode::CONFLICT, why).of_kind("restart-it-there"))
        }
    }
}
