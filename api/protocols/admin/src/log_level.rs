//! Handlers that show and change the nodes' log levels at runtime.

use axum::Json;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_admin_api::cluster::LogLevel;
use woad_http::Problem;

use crate::call::{Call, bad};
use crate::cluster::everybody::everybody;
use crate::question::Question;

/// Default duration of a log level change: long enough to reproduce a problem, too short to fill a disk.
const DEFAULT_SECONDS: u64 = 900;
const MAX_SECONDS: u64 = 7 * 24 * 3600;

/// A node's reply to a log level query.
#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum Told {
    Level {
        level: String,
        until_ms: Option<u64>,
    },
    /// The reason why the level is invalid.
    Refused(String),
}

/// The log level of one node.
#[derive(Serialize, JsonSchema)]
pub(crate) struct NodeLevel {
    node: u64,
    /// Null if the node did not respond.
    level: Option<String>,
    /// The time at which the configured level applies again; null if it applies now.
    until_ms: Option<u64>,
}

/// The log level of every node.
#[derive(Serialize, JsonSchema)]
pub(crate) struct LogLevels {
    nodes: Vec<NodeLevel>,
}

async fn ask<B>(call: &Call<B>, question: Question<'_>) -> Result<Json<LogLevels>, Problem> {
    let mut nodes = Vec::new();
    for (node, told) in everybody(&*call.running.control, question).await {
        let (level, until_ms) = match told {
            Some(Told::Refused(why)) => return Err(bad(why)),
            Some(Told::Level { level, until_ms }) => (Some(level), until_ms),
            None => (None, None),
        };
        nodes.push(NodeLevel { node, level, until_ms });
    }
    Ok(Json(LogLevels { nodes }))
}

pub(crate) async fn show(call: Call) -> Result<Json<LogLevels>, Problem> {
    ask(&call, Question::LogLevel).await
}

pub(crate) async fn set(call: Call<LogLevel>) -> Result<Json<LogLevels>, Problem> {
    let seconds = call.body.seconds.unwrap_or(DEFAULT_SECONDS);
    if !(1..=MAX_SECONDS).contains(&seconds) {
        return Err(bad(format!("seconds must be between 1 and {MAX_SECONDS}")));
    }
    let wanted = LogLevel { seconds: Some(seconds), ..call.body.clone() };
    let levels = ask(&call, Question::SetLogLevel(&serde_json::json!(wanted).to_string())).await?;
    tracing::info!(log_level = wanted.level, seconds, by = call.caller.name(), "log level set");
    Ok(levels)
}
