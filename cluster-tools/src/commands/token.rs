//! `woadctl token create join`

use std::time::Duration;

use clap::{Args, Subcommand};
use woad_admin_api::cluster::{CREATE_JOIN_TOKEN, JoinToken, STATUS};
use woad_admin_api::span::span;

use super::{Operator, cluster};
use crate::admin::Call;
use crate::failure::Failure;
use crate::output::note;
use crate::table::cell;
use crate::units::duration;

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Create a token.
    #[command(subcommand)]
    Create(Kind),
}

#[derive(Subcommand)]
pub(crate) enum Kind {
    /// Create a single-use token that lets one new node join the cluster. Keep it secret: a node that joins can read
    /// all data.
    Join(JoinTokenArgs),
}

#[derive(Args)]
pub(crate) struct JoinTokenArgs {
    /// Token lifetime, such as 30m or 2h; at most 7d.
    #[arg(long, value_name = "TIME", default_value = "1h", value_parser = up_to_a_week)]
    ttl: Duration,
    /// Join the node as a read replica. Read replicas hold all data and serve every request, but never vote, however
    /// many there are.
    #[arg(long)]
    reader: bool,
}

pub(super) fn up_to_a_week(text: &str) -> Result<Duration, String> {
    up_to(Duration::from_secs(7 * 24 * 3600), text)
}

/// Parses a duration of whole seconds that is no longer than `most`.
pub(crate) fn up_to(most: Duration, text: &str) -> Result<Duration, String> {
    let time = whole_seconds(text)?;
    let limit = || duration(most.as_secs()).unwrap_or_default();
    if time > most { Err(format!("must be at most {}", limit())) } else { Ok(time) }
}

/// Parses a duration of whole seconds, at least one.
pub(crate) fn whole_seconds(text: &str) -> Result<Duration, String> {
    let time = span(text)?;
    if time.as_secs() == 0 || time.subsec_nanos() != 0 {
        return Err("must be a whole number of seconds, at least 1".to_owned());
    }
    Ok(time)
}

pub(crate) async fn run(operator: &Operator, Command::Create(Kind::Join(args)): Command) -> Result<(), Failure> {
    let wanted = JoinToken {
        valid_seconds: Some(args.ttl.as_secs()),
        // Omitted unless set, because older versions do not know the field.
        reader: args.reader.then_some(true),
        replaces: None,
    };
    let call = Call::send(&CREATE_JOIN_TOKEN, &[], &wanted);
    let answer = operator.call(call).await?;
    operator.output.show(&answer, |answer| format!("{}\n", cell(answer, "token")))?;
    note(&format!("valid for one node until {}; give it only to that node", cell(&answer, "expires_ms")));
    if !args.reader
        && let Ok(status) = operator.call(Call::ask(&STATUS, &[])).await
        && !cluster::voters(&status).is_multiple_of(2)
        && cluster::voters(&status) > 1
    {
        note("the cluster will have an even number of voters, which tolerates no more failures than one voter \
            fewer: add two nodes");
    }
    Ok(())
}
