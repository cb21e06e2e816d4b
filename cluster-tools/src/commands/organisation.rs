//! `woadctl organisation`: manages organisations.

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::group;
use woad_admin_api::organisation::{DELETE_ORGANISATION, ORGANISATIONS, SET_ORGANISATION};
use woad_admin_api::report::REPORT;

use super::{
    OperatorContext, already_exists_error, empty_update_error, not_found_error, report, updated_list, updated_text,
};
use crate::admin::{ApiCall, format_reference};
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::input;
use crate::output::print_note;
use crate::table::{array_field, extract_rows, format_cell, render_columns, render_key_values};

#[derive(Subcommand)]
pub(crate) enum OrganisationCommand {
    /// Turn an existing group into an organisation.
    Create(CreateOrganisationArgs),
    /// Create an organisation, or replace all its settings except the logo. Superseded by `create` and `update`.
    #[command(hide = true)]
    Set(CreateOrganisationArgs),
    /// List the organisations.
    List(ListOrganisationsArgs),
    /// Show an organisation.
    Show(OrganisationArgs),
    /// Update the given settings of an organisation.
    Update(UpdateOrganisationArgs),
    /// Delete an organisation and disable its identity source. The group and all accounts are kept.
    Delete(DeleteOrganisationArgs),
}

#[derive(Args)]
pub(crate) struct ListOrganisationsArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct OrganisationArgs {
    /// Realm ID.
    realm: String,
    /// Group of the organisation, by ID or full name.
    group: String,
}

#[derive(Args)]
pub(crate) struct CreateOrganisationArgs {
    #[command(flatten)]
    target: OrganisationArgs,
    /// Name shown on the sign-in page.
    #[arg(long, value_name = "TEXT")]
    name: String,
    /// Email domain whose users are directed to the organisation's sign-in page; can be repeated.
    #[arg(long = "domain", value_name = "DOMAIN")]
    domains: Vec<String>,
    /// Identity source of the organisation's users. Accounts that it creates join the group.
    #[arg(long, alias = "identity-manager", value_name = "SOURCE")]
    source: Option<String>,
    /// PNG logo for the sign-in page; an empty file removes it.
    #[arg(long, value_name = "FILE")]
    logo_file: Option<PathBuf>,
}

#[derive(Args)]
pub(crate) struct UpdateOrganisationArgs {
    #[command(flatten)]
    target: OrganisationArgs,
    /// Name shown on the sign-in page.
    #[arg(long, value_name = "TEXT")]
    name: Option<String>,
    /// Email domain whose users are directed to the organisation's sign-in page; can be repeated. Replaces the current
    /// list; an empty value clears it.
    #[arg(long = "domain", value_name = "DOMAIN")]
    domains: Vec<String>,
    /// Identity source of the organisation's users; an empty value removes it.
    #[arg(long, alias = "identity-manager", value_name = "SOURCE")]
    source: Option<String>,
    /// PNG logo for the sign-in page; an empty file removes it.
    #[arg(long, value_name = "FILE")]
    logo_file: Option<PathBuf>,
}

#[derive(Args)]
pub(crate) struct DeleteOrganisationArgs {
    #[command(flatten)]
    target: OrganisationArgs,
    /// Keep the identity source enabled.
    #[arg(long, alias = "keep-identity-manager")]
    keep_source: bool,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

const FIELDS: [(&str, &str); 6] = [
    ("id", "id"),
    ("group", "group"),
    ("name", "name"),
    ("domains", "domains"),
    ("identity source", "identity_manager"),
    ("logo", "has_logo"),
];

impl OrganisationArgs {
    fn label(&self) -> String {
        format!("organisation {} in realm {}", self.group, self.realm)
    }

    /// Finds the organisation by the ID of its group, because the node accepts several spellings of a group's name.
    async fn find(&self, operator: &OperatorContext) -> Result<Option<Value>, CliError> {
        let reference = format_reference(self.group.trim().trim_matches('/'));
        let id = format_cell(&operator.call(ApiCall::new(&group::SHOW, &[&self.realm, &reference])).await?, "id");
        let list = ApiCall::new(&ORGANISATIONS, &[&self.realm]);
        operator.find_listed(list, "organisations", |entry| format_cell(entry, "id") == id).await
    }

    async fn fetch(&self, operator: &OperatorContext) -> Result<Value, CliError> {
        self.find(operator).await?.ok_or_else(|| not_found_error(&self.label(), "organisation list"))
    }

    fn build_save_call(&self, body: &Value) -> ApiCall {
        ApiCall::with_body(&SET_ORGANISATION, &[&self.realm], body).query("group", &self.group)
    }
}

/// Reads a logo as Base64. Without one, the node keeps the stored logo.
fn read_logo(path: Option<&Path>) -> Result<Option<String>, CliError> {
    path.map(input::read_logo).transpose()
}

async fn create_or_replace(operator: &OperatorContext, args: CreateOrganisationArgs) -> Result<(), CliError> {
    let CreateOrganisationArgs { target, name, domains, source, logo_file } = args;
    let logo = read_logo(logo_file.as_deref())?;
    let body = json!({ "name": name, "domains": domains, "identity_manager": source, "logo": logo });
    operator.call_and_report(target.build_save_call(&body), format!("{} is an organisation", target.group)).await
}

async fn update(operator: &OperatorContext, args: UpdateOrganisationArgs) -> Result<(), CliError> {
    let UpdateOrganisationArgs { target, name, domains, source, logo_file } = args;
    if name.is_none() && domains.is_empty() && source.is_none() && logo_file.is_none() {
        return Err(empty_update_error("organisation update"));
    }
    let logo = read_logo(logo_file.as_deref())?;
    let current = target.fetch(operator).await?;
    let body = json!({
        "name": name.as_deref().or_else(|| current.get("name")?.as_str()),
        "domains": updated_list(&domains, &current, "domains"),
        "identity_manager": updated_text(source.as_deref(), &current, "identity_manager"),
        "logo": logo,
    });
    operator.call_and_report(target.build_save_call(&body), format!("organisation {} updated", target.group)).await
}

pub(crate) async fn run(operator: &OperatorContext, command: OrganisationCommand) -> Result<(), CliError> {
    match command {
        OrganisationCommand::Create(args) => {
            if args.target.find(operator).await?.is_some() {
                return Err(already_exists_error(&args.target.label(), "organisation"));
            }
            create_or_replace(operator, args).await
        }
        OrganisationCommand::Set(args) => create_or_replace(operator, args).await,
        OrganisationCommand::Update(args) => update(operator, args).await,
        OrganisationCommand::Show(args) => {
            operator.output.print(&args.fetch(operator).await?, |entry| render_key_values(entry, &FIELDS))
        }
        OrganisationCommand::List(ListOrganisationsArgs { realm }) => {
            let render_table = |response: &_| {
                let rows = extract_rows(response, "organisations", &["group", "name", "domains", "identity_manager"]);
                render_columns(&["GROUP", "NAME", "DOMAINS", "IDENTITY SOURCE"], &rows)
            };
            operator.call_and_show(ApiCall::new(&ORGANISATIONS, &[&realm]), render_table).await
        }
        OrganisationCommand::Delete(DeleteOrganisationArgs {
            target: OrganisationArgs { realm, group },
            keep_source,
            confirmation,
        }) => {
            let stranded = report::fetch_all_pages(operator, || {
                ApiCall::new(&REPORT, &[&realm, "stranded"]).query("group", &group)
            })
            .await?;
            let names: Vec<String> =
                array_field(&stranded, "rows").iter().map(|user| format_cell(user, "user_name")).collect();
            if !names.is_empty() && !keep_source {
                print_note(&format!("{} would have no way left to sign in: {}", names.len(), names.join(", ")));
            }
            confirmation.confirm(&format!(
                "Delete organisation {group} of realm {realm}? Its group and all accounts are kept."
            ))?;
            let call = ApiCall::new(&DELETE_ORGANISATION, &[&realm]).query("group", &group);
            operator.delete(call.query("keep_identity_manager", &keep_source.to_string()), "organisation", group).await
        }
    }
}
