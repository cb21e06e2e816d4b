//! `woadctl token create join`: issues a single-use token with which a new node joins the cluster.

use std::time::Duration;

use clap::{Args, Subcommand};
use woad_admin_api::cluster::{CREATE_JOIN_TOKEN, CreateJoinTokenRequest, STATUS};

use super::duration_parsers::parse_duration_up_to_week;
use super::{OperatorContext, cluster};
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::output::print_note;
use crate::table::format_cell;

#[derive(Subcommand)]
pub(crate) enum TokenCommand {
    /// Create a token.
    #[command(subcommand)]
    Create(CreateTokenCommand),
}

#[derive(Subcommand)]
pub(crate) enum CreateTokenCommand {
    /// Create a single-use token that lets one new node join the cluster. Keep it secret: a node that joins can read
    /// all data.
    Join(CreateJoinTokenArgs),
}

#[derive(Args)]
pub(crate) struct CreateJoinTokenArgs {
    /// Token lifetime, such as 30m or 2h; at most 7d.
    #[arg(long, value_name = "DURATION", default_value = "1h", value_parser = parse_duration_up_to_week)]
    ttl: Duration,
    /// Join the node as a read replica. Read replicas hold all data and serve every request, but never vote, however
    /// many there are.
    #[arg(long, alias = "reader")]
    read_replica: bool,
}

pub(crate) async fn run(
    operator: &OperatorContext,
    TokenCommand::Create(CreateTokenCommand::Join(args)): TokenCommand,
) -> Result<(), CliError> {
    let body = CreateJoinTokenRequest {
        valid_seconds: Some(args.ttl.as_secs()),
        // Omitted unless set, because older versions do not know the field.
        reader: args.read_replica.then_some(true),
        replaces: None,
    };
    let call = ApiCall::with_body(&CREATE_JOIN_TOKEN, &[], &body);
    let response = operator.call(call).await?;
    operator.output.print(&response, |response| format!("{}\n", format_cell(response, "token")))?;
    print_note(&format!(
        "valid for one node until {}; give it only to that node",
        format_cell(&response, "expires_ms")
    ));
    if !args.read_replica
        && let Ok(status) = operator.call(ApiCall::new(&STATUS, &[])).await
        && !cluster::count_voters(&status).is_multiple_of(2)
        && cluster::count_voters(&status) > 1
    {
        print_note(
            "the cluster will have an even number of voters, which tolerates no more failures than one voter \
            fewer: add two nodes",
        );
    }
    Ok(())
}
