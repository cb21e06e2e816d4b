//! `woadctl log …`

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
    /// Show how much each node logs.
    Show,
    /// Have all nodes log more or less for a time, without a restart.
    Set(SetArgs),
    /// Have all nodes log what their configuration says.
    Reset,
}

#[derive(Args)]
pub(crate) struct SetArgs {
    /// error, warn, info, debug or trace; or by part: `info,raft_store=debug`.
    level: String,
    /// For how long: 10m, 2h; at most 7d.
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
