//! `woadctl log`: shows and changes the log level of the nodes.

use std::time::Duration;

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::cluster::{LOG_LEVELS, SET_LOG_LEVEL, SetLogLevelRequest};

use super::OperatorContext;
use super::duration_parsers::parse_whole_seconds;
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::table::{extract_rows, render_columns};

#[derive(Subcommand)]
pub(crate) enum LogCommand {
    /// Show the log level of each node.
    Show,
    /// Change the log level of all nodes temporarily, without a restart.
    Set(SetLogLevelArgs),
    /// Reset all nodes to their configured log level.
    Reset,
}

#[derive(Args)]
pub(crate) struct SetLogLevelArgs {
    /// Log level: error, warn, info, debug or trace. It can also be set per target, as in `info,raft_store=debug`.
    level: String,
    /// Duration of the change, such as 10m or 2h; at most 7d.
    #[arg(long = "for", value_name = "DURATION", default_value = "15m", value_parser = parse_whole_seconds)]
    time: Duration,
}

fn render_levels(response: &Value) -> String {
    render_columns(&["NODE", "LEVEL", "UNTIL"], &extract_rows(response, "nodes", &["node", "level", "until_ms"]))
}

pub(crate) async fn run(operator: &OperatorContext, command: LogCommand) -> Result<(), CliError> {
    let request = match command {
        LogCommand::Show => return operator.call_and_show(ApiCall::new(&LOG_LEVELS, &[]), render_levels).await,
        LogCommand::Set(SetLogLevelArgs { level, time: duration }) => {
            SetLogLevelRequest { level: Some(level), seconds: Some(duration.as_secs()) }
        }
        LogCommand::Reset => SetLogLevelRequest::default(),
    };
    operator.call_and_show(ApiCall::with_body(&SET_LOG_LEVEL, &[], &request), render_levels).await
}
