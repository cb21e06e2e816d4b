//! `woadctl log`: shows and changes the log level of the nodes.

use std::time::Duration;

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::cluster::{LOG_LEVELS, LogLevel, SET_LOG_LEVEL};

use super::Operator;
use super::token::whole_seconds;
use crate::admin::Call;
use crate::failure::Failure;
use crate::table::{columns, rows};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Show the log level of each node.
    Show,
    /// Change the log level of all nodes temporarily, without a restart.
    Set(SetArgs),
    /// Reset all nodes to their configured log level.
    Reset,
}

#[derive(Args)]
pub(crate) struct SetArgs {
    /// Log level: error, warn, info, debug or trace. It can also be set per target, as in `info,raft_store=debug`.
    level: String,
    /// Duration of the change, such as 10m or 2h; at most 7d.
    #[arg(long = "for", value_name = "TIME", default_value = "15m", value_parser = whole_seconds)]
    time: Duration,
}

fn table(answer: &Value) -> String {
    columns(&["NODE", "LEVEL", "UNTIL"], &rows(answer, "nodes", &["node", "level", "until_ms"]))
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    let wanted = match command {
        Command::Show => return operator.tell(Call::ask(&LOG_LEVELS, &[]), table).await,
        Command::Set(SetArgs { level, time }) => LogLevel { level: Some(level), seconds: Some(time.as_secs()) },
        Command::Reset => LogLevel::default(),
    };
    operator.tell(Call::send(&SET_LOG_LEVEL, &[], &wanted), table).await
}
