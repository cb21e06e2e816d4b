//! `woadctl organisation`: manages organisations.

use std::path::PathBuf;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use clap::{Args, Subcommand};
use serde_json::json;
use woad_admin_api::authorization::{DELETE_ORGANISATION, ORGANISATIONS, REPORT, SET_ORGANISATION};

use super::{OperatorContext, report};
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::input;
use crate::output::print_note;
use crate::table::{format_cell, render_columns, array_field, extract_rows};

/// The maximum number of bytes read from a logo. The node enforces and reports its own limit.
const MAX_LOGO_BYTES: u64 = 512 * 1024;

#[derive(Subcommand)]
pub(crate) enum OrganisationCommand {
    /// Turn a group into an organisation, or replace its organisation settings. The logo is kept unless another is
    /// given.
    Set(SetOrganisationArgs),
    /// List the organisations.
    List(ListOrganisationsArgs),
    /// Delete an organisation and disable its identity source. The group and all accounts are kept.
    Delete(DeleteOrganisationArgs),
}

#[derive(Args)]
pub(crate) struct ListOrganisationsArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
struct OrganisationArgs {
    /// Realm ID.
    realm: String,
    /// Group of the organisation, by ID or full name.
    group: String,
}

#[derive(Args)]
pub(crate) struct SetOrganisationArgs {
    #[command(flatten)]
    of: OrganisationArgs,
    /// Name shown on the sign-in page.
    #[arg(long, value_name = "TEXT")]
    name: String,
    /// Email domain whose users are directed to the organisation's sign-in page; can be repeated.
    #[arg(long = "domain", value_name = "DOMAIN")]
    domains: Vec<String>,
    /// Identity source of the organisation's users. Accounts that it creates join the group.
    #[arg(long, value_name = "MANAGER")]
    identity_manager: Option<String>,
    /// PNG logo for the sign-in page; an empty file removes it.
    #[arg(long, value_name = "FILE")]
    logo_file: Option<PathBuf>,
}

#[derive(Args)]
pub(crate) struct DeleteOrganisationArgs {
    #[command(flatten)]
    of: OrganisationArgs,
    /// Keep the identity source enabled.
    #[arg(long)]
    keep_identity_manager: bool,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

pub(crate) async fn run(operator: &OperatorContext, command: OrganisationCommand) -> Result<(), CliError> {
    match command {
        OrganisationCommand::Set(SetOrganisationArgs { of: OrganisationArgs { realm, group }, name, domains, identity_manager, logo_file }) => {
            let logo =
                logo_file.map(|path| input::read_bytes(&path, MAX_LOGO_BYTES)).transpose()?.map(|png| BASE64_STANDARD.encode(png));
            let body = json!({ "name": name, "domains": domains, "identity_manager": identity_manager, "logo": logo });
            operator
                .call_and_report(
                    ApiCall::with_body(&SET_ORGANISATION, &[&realm], &body).query("group", &group),
                    format!("{group} is an organisation"),
                )
                .await
        }
        OrganisationCommand::List(ListOrganisationsArgs { realm }) => {
            let table = |response: &_| {
                let rows = extract_rows(response, "organisations", &["group", "name", "domains", "identity_manager"]);
                render_columns(&["GROUP", "NAME", "DOMAINS", "IDENTITY SOURCE"], &rows)
            };
            operator.call_and_show(ApiCall::new(&ORGANISATIONS, &[&realm]), table).await
        }
        OrganisationCommand::Delete(DeleteOrganisationArgs { of: OrganisationArgs { realm, group }, keep_identity_manager, confirmation }) => {
            let stranded =
                report::fetch_all_pages(operator, || ApiCall::new(&REPORT, &[&realm, "stranded"]).query("group", &group)).await?;
            let names: Vec<String> = array_field(&stranded, "rows").iter().map(|user| format_cell(user, "user_name")).collect();
            if !names.is_empty() && !keep_identity_manager {
                print_note(&format!("{} would have no way left to sign in: {}", names.len(), names.join(", ")));
            }
            confirmation
                .confirm(&format!("Delete organisation {group} of realm {realm}? Its group and all accounts are kept."))?;
            let call = ApiCall::new(&DELETE_ORGANISATION, &[&realm]).query("group", &group);
            operator
                .delete(call.query("keep_identity_manager", &keep_identity_manager.to_string()), "organisation", group)
                .await
        }
    }
}
