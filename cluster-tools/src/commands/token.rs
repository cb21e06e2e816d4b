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
    /// Make a token.
    #[command(subcommand)]
    Create(Kind),
}

#[derive(Subcommand)]
pub(crate) enum Kind {
    /// A token by which one new node may join: single-use, and a secret, for whoever joins reads everything.
    Join(JoinTokenArgs),
}

#[derive(Args)]
pub(crate) struct JoinTokenArgs {
    /// How long it is good for: 30m, 2h; at most 7d.
    #[arg(long, value_name = "TIME", default_value = "1h", value_parser = up_to_a_week)]
    ttl: Duration,
    /// The node becomes a read replica: it has all data and answers every request, and never votes, however many there are.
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
        return Err("must be whole seconds, one at least".to_owned());
    }
    Ok(time)
}

pub(crate) async fn run(operator: &Operator, Command::Create(Kind::Join(args)): Command) -> Result<(), Failure> {
    let wanted = JoinToken {
        valid_seconds: Some(args.ttl.as_secs()),
        // An earlier version doesn't know the field.
        reader: args.reader.then_some(true),
        replaces: None,
    };
    let call = Call::send(&CREATE_JOIN_TOKEN, &[], &wanted);
    let answer = operator.call(call).await?;
    operator.output.show(&answer, |answer| format!("{}\n", cell(answer, "token")))?;
    note(&format!("good for one node until {}; give it to that node alone", cell(&answer, "expires_ms")));
    if !args.reader
        && let Ok(status) = operator.call(Call::ask(&STATUS, &[])).await
        && !cluster::voters(&status).is_multiple_of(2)
        && cluster::voters(&status) > 1
    {
        note("the cluster will have an even number of voters, which tolerates no more failures than one less: add two");
    }
    Ok(())
}
