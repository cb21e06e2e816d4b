//! `woadctl realm set-issuer` and `retire-issuer`. The realm's ID is never taken from a default.

use std::fmt::Write as _;
use std::time::Duration;

use clap::Args;
use serde_json::Value;
use woad_admin_api::realm::{PREVIEW_ISSUER, RETIRE_ISSUER, SET_ISSUER, SHOW, SetIssuerRequest};

use crate::admin::ApiCall;
use crate::commands::OperatorContext;
use crate::commands::duration_parsers::parse_whole_seconds;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::output::print_note;
use crate::table::{array_field, format_cell};

#[derive(Args)]
pub(crate) struct SetIssuerArgs {
    /// Realm ID.
    id: String,
    /// New issuer URL, published exactly as given.
    #[arg(value_name = "URL")]
    issuer: String,
    /// How long the old issuer stays accepted, up to 365 days. Default: until its tokens have expired.
    #[arg(long, value_name = "DURATION", value_parser = parse_whole_seconds)]
    accept_for: Option<Duration>,
    /// Only list the effects, and change nothing.
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

#[derive(Args)]
pub(crate) struct RetireIssuerArgs {
    /// Realm ID.
    id: String,
    /// Previous issuer URL, exactly as woadctl realm show lists it.
    #[arg(value_name = "URL")]
    issuer: String,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

/// Renders one line for each previous issuer that a realm still accepts.
pub(super) fn render_previous(realm: &Value) -> String {
    array_field(realm, "previous_issuers").iter().fold(String::new(), |mut out, previous| {
        let [issuer, until] = ["issuer", "accepted_until_ms"].map(|name| format_cell(previous, name));
        // Writing to a string cannot fail.
        let _ = writeln!(out, "the previous issuer {issuer} is accepted until {until}");
        out
    })
}

fn render_issuers(realm: &Value) -> String {
    let [id, issuer] = ["id", "issuer"].map(|name| format_cell(realm, name));
    format!("realm {id} has the issuer {issuer}\n{}", render_previous(realm))
}

fn render_preview(preview: &Value) -> String {
    let [issuer, until] = ["current_issuer", "accepted_until_ms"].map(|name| format_cell(preview, name));
    let summary = format!("Tokens of {issuer} will be accepted until {until}. Refresh tokens continue to work.\n");
    array_field(preview, "impacts").iter().fold(summary, |mut out, impact| {
        // Writing to a string cannot fail.
        let _ = writeln!(out, "- {}", format_cell(impact, "message"));
        out
    })
}

pub(super) async fn set(operator: &OperatorContext, args: SetIssuerArgs) -> Result<(), CliError> {
    let id = &args.id;
    let body = SetIssuerRequest { issuer: args.issuer, accept_for_seconds: args.accept_for.map(|time| time.as_secs()) };
    let preview = operator.call(ApiCall::with_body(&PREVIEW_ISSUER, &[id], &body)).await?;
    if args.dry_run {
        return operator.output.print(&preview, render_preview);
    }
    print_note(render_preview(&preview).trim_end());
    args.confirmation.confirm(&format!("Change the issuer of realm {id} to {}?", body.issuer))?;
    operator.call_and_show(ApiCall::with_body(&SET_ISSUER, &[id], &body), render_issuers).await
}

pub(super) async fn retire(operator: &OperatorContext, args: RetireIssuerArgs) -> Result<(), CliError> {
    let (id, issuer) = (&args.id, &args.issuer);
    let question = format!("Realm {id} will immediately reject the remaining tokens of {issuer}. Retire it?");
    operator.confirm(&args.confirmation, ApiCall::new(&SHOW, &[id]), &question).await?;
    operator.call_and_show(ApiCall::new(&RETIRE_ISSUER, &[id]).query("issuer", issuer), render_issuers).await
}
