//! `woadctl app-role`: manages application roles and their assignments.

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use unicode_normalization::UnicodeNormalization as _;
use woad_admin_api::app_role::{
    APPROVE_PROPOSAL, AssignRoleRequest, DEFINE_ROLE, DELETE_ROLE, GRANT, PROPOSALS, REJECT_PROPOSAL, REVOKE, ROLES,
};
use woad_admin_api::report::REPORT;

use super::report::{self, ReportFormatArgs};
use super::role::RoleHolderArgs;
use super::{OperatorContext, already_exists_error, empty_update_error, not_found_error, updated_list};
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::table::{extract_rows, format_cell, is_true, render_columns, render_key_values};
use crate::timestamp::{EpochMillis, parse_end, parse_start};

#[derive(Subcommand)]
pub(crate) enum AppRoleCommand {
    /// Create a role.
    Create(CreateAppRoleArgs),
    /// Create a role, or replace its whole definition. Superseded by `create` and `update`.
    #[command(hide = true)]
    Set(CreateAppRoleArgs),
    /// List the roles.
    List(ListAppRolesArgs),
    /// Show a role.
    Show(AppRoleArgs),
    /// Update the given fields of a role. Existing assignments are kept.
    Update(UpdateAppRoleArgs),
    /// Delete a role. All its holders lose it.
    Delete(DeleteAppRoleArgs),
    /// Grant a role to a user, or to all members of a group. Granting it again replaces the start and end times.
    Grant(GrantAppRoleArgs),
    /// Revoke a role from a user or a group. Takes effect immediately in authorization decisions on all nodes.
    #[command(alias = "withdraw")]
    Revoke(AppRoleAssignmentArgs),
    /// Inspect the role assignments.
    #[command(subcommand)]
    Assignment(AssignmentCommand),
    /// Superseded by `app-role assignment list`.
    #[command(hide = true)]
    Assignments(ListAssignmentsArgs),
    /// Decide the assignments that need a second administrator's approval.
    #[command(subcommand)]
    Proposal(ProposalCommand),
    /// Superseded by `app-role proposal list`.
    #[command(hide = true)]
    Proposals(ListProposalsArgs),
    /// Superseded by `app-role proposal approve`.
    #[command(hide = true)]
    Approve(DecideProposalArgs),
    /// Superseded by `app-role proposal reject`.
    #[command(hide = true, alias = "turn-down")]
    Reject(DecideProposalArgs),
}

#[derive(Subcommand)]
pub(crate) enum AssignmentCommand {
    /// List the role assignments. `woadctl access` lists the users who effectively have a role.
    List(ListAssignmentsArgs),
}

#[derive(Subcommand)]
pub(crate) enum ProposalCommand {
    /// List the proposed assignments that await a second administrator's approval.
    List(ListProposalsArgs),
    /// Approve a proposed assignment.
    Approve(DecideProposalArgs),
    /// Reject a proposed assignment.
    Reject(DecideProposalArgs),
}

#[derive(Args)]
pub(crate) struct ListProposalsArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct AppRoleArgs {
    /// Realm ID.
    realm: String,
    /// Role as CLIENT/NAME, such as wiki/editor. A name without a client is a realm role.
    role: String,
}

#[derive(Args)]
pub(crate) struct CreateAppRoleArgs {
    #[command(flatten)]
    role: AppRoleArgs,
    /// Description of the role.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    description: String,
    /// Role that the holders of this role also get; can be repeated. Only realm roles can include roles of other
    /// applications.
    #[arg(long, value_name = "ROLE")]
    includes: Vec<String>,
    /// Require two administrators to grant the role. Such a role cannot be granted to a group.
    #[arg(long)]
    needs_approval: bool,
}

#[derive(Args)]
pub(crate) struct UpdateAppRoleArgs {
    #[command(flatten)]
    role: AppRoleArgs,
    /// Description of the role.
    #[arg(long, value_name = "TEXT")]
    description: Option<String>,
    /// Role that the holders of this role also get; can be repeated. Replaces the current list; an empty value clears
    /// it.
    #[arg(long, value_name = "ROLE")]
    includes: Vec<String>,
    /// Whether granting the role requires two administrators.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    needs_approval: Option<bool>,
}

#[derive(Args)]
pub(crate) struct ListAppRolesArgs {
    /// Realm ID.
    realm: String,
    /// Only the roles of this client.
    #[arg(long, alias = "application", value_name = "CLIENT")]
    client: Option<String>,
}

#[derive(Args)]
pub(crate) struct DeleteAppRoleArgs {
    #[command(flatten)]
    role: AppRoleArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

#[derive(Args)]
pub(crate) struct AppRoleAssignmentArgs {
    #[command(flatten)]
    role: AppRoleArgs,
    #[command(flatten)]
    holder: RoleHolderArgs,
}

#[derive(Args)]
pub(crate) struct GrantAppRoleArgs {
    #[command(flatten)]
    assignment: AppRoleAssignmentArgs,
    /// Start time of the assignment. Default: now.
    #[arg(long, value_name = "TIME", value_parser = parse_start)]
    starts: Option<EpochMillis>,
    /// End time of the assignment; a date includes that whole day. Default: never.
    #[arg(long, value_name = "TIME", value_parser = parse_end)]
    ends: Option<EpochMillis>,
}

#[derive(Args)]
pub(crate) struct ListAssignmentsArgs {
    #[command(flatten)]
    filter: ListAppRolesArgs,
    /// Only the assignments of this role.
    #[arg(long, value_name = "ROLE")]
    role: Option<String>,
    #[command(flatten)]
    report_format: ReportFormatArgs,
}

#[derive(Args)]
pub(crate) struct DecideProposalArgs {
    #[command(flatten)]
    role: AppRoleArgs,
    /// User for whom the role was proposed, by ID or user name.
    #[arg(long, value_name = "USER")]
    user: String,
}

const FIELDS: [(&str, &str); 4] =
    [("role", "role"), ("description", "description"), ("includes", "includes"), ("needs approval", "needs_approval")];

impl AppRoleArgs {
    fn label(&self) -> String {
        format!("role {} in realm {}", self.role, self.realm)
    }

    async fn find(&self, operator: &OperatorContext) -> Result<Option<Value>, CliError> {
        // The node stores the part after the last slash trimmed and in Unicode normal form C.
        let full_name = self.role.trim();
        let (client, name) = full_name.split_at(full_name.rfind('/').map_or(0, |slash| slash + 1));
        let stored: String = client.chars().chain(name.trim().nfc()).collect();
        let list = ApiCall::new(&ROLES, &[&self.realm]);
        operator.find_listed(list, "roles", |entry| format_cell(entry, "role") == stored).await
    }

    async fn fetch(&self, operator: &OperatorContext) -> Result<Value, CliError> {
        self.find(operator).await?.ok_or_else(|| not_found_error(&self.label(), "app-role list"))
    }

    /// Stores the whole definition of the role, and reports it with `verb`.
    async fn save(&self, operator: &OperatorContext, body: &Value, verb: &str) -> Result<(), CliError> {
        let call = ApiCall::with_body(&DEFINE_ROLE, &[&self.realm], body).query("role", &self.role);
        operator.call_and_report(call, format!("role {} {verb}", self.role)).await
    }
}

async fn create_or_replace(operator: &OperatorContext, args: CreateAppRoleArgs, verb: &str) -> Result<(), CliError> {
    let CreateAppRoleArgs { role, description, includes, needs_approval } = args;
    let body = json!({ "description": description, "includes": includes, "needs_approval": needs_approval });
    role.save(operator, &body, verb).await
}

async fn update(operator: &OperatorContext, args: UpdateAppRoleArgs) -> Result<(), CliError> {
    let UpdateAppRoleArgs { role, description, includes, needs_approval } = args;
    if description.is_none() && includes.is_empty() && needs_approval.is_none() {
        return Err(empty_update_error("app-role update"));
    }
    let current = role.fetch(operator).await?;
    let body = json!({
        "description": description.as_deref().or_else(|| current.get("description")?.as_str()).unwrap_or_default(),
        "includes": updated_list(&includes, &current, "includes"),
        "needs_approval": needs_approval.unwrap_or_else(|| is_true(&current, "needs_approval")),
    });
    role.save(operator, &body, "updated").await
}

pub(crate) async fn run(operator: &OperatorContext, command: AppRoleCommand) -> Result<(), CliError> {
    let holder_name =
        |holder: &RoleHolderArgs| holder.user.clone().or_else(|| holder.group.clone()).unwrap_or_default();
    match command {
        AppRoleCommand::Create(args) => {
            if args.role.find(operator).await?.is_some() {
                return Err(already_exists_error(&args.role.label(), "app-role"));
            }
            create_or_replace(operator, args, "created").await
        }
        AppRoleCommand::Set(args) => create_or_replace(operator, args, "saved").await,
        AppRoleCommand::Update(args) => update(operator, args).await,
        AppRoleCommand::Show(args) => {
            operator.output.print(&args.fetch(operator).await?, |entry| render_key_values(entry, &FIELDS))
        }
        AppRoleCommand::List(ListAppRolesArgs { realm, client }) => {
            let render_table = |response: &_| {
                let rows = extract_rows(response, "roles", &["role", "includes", "needs_approval", "description"]);
                render_columns(&["ROLE", "INCLUDES", "NEEDS APPROVAL", "DESCRIPTION"], &rows)
            };
            operator.call_and_show(ApiCall::new(&ROLES, &[&realm]).query_opt("application", client), render_table).await
        }
        AppRoleCommand::Delete(DeleteAppRoleArgs { role: AppRoleArgs { realm, role }, confirmation }) => {
            confirmation.confirm(&format!("Delete role {role} of realm {realm}? All its holders will lose it."))?;
            operator.delete(ApiCall::new(&DELETE_ROLE, &[&realm]).query("role", &role), "role", role).await
        }
        AppRoleCommand::Grant(GrantAppRoleArgs {
            assignment: AppRoleAssignmentArgs { role: AppRoleArgs { realm, role }, holder },
            starts,
            ends,
        }) => {
            let message = format!("{role} granted to {}", holder_name(&holder));
            let [starts_ms, expires_ms] = [starts, ends].map(|time| time.map(|EpochMillis(ms)| ms));
            let body = AssignRoleRequest { role, user: holder.user, group: holder.group, starts_ms, expires_ms };
            operator.call_and_report(ApiCall::with_body(&GRANT, &[&realm], &body), message).await
        }
        AppRoleCommand::Revoke(AppRoleAssignmentArgs { role: AppRoleArgs { realm, role }, holder }) => {
            let message = format!("{role} revoked from {}", holder_name(&holder));
            let call = ApiCall::new(&REVOKE, &[&realm])
                .query("role", &role)
                .query_opt("user", holder.user)
                .query_opt("group", holder.group);
            operator.call_and_report(call, message).await
        }
        AppRoleCommand::Assignment(AssignmentCommand::List(args)) | AppRoleCommand::Assignments(args) => {
            let ListAssignmentsArgs { filter, role, report_format } = args;
            let build_call = || {
                ApiCall::new(&REPORT, &[&filter.realm, "assignments"]).query_opt("application", filter.client.as_ref())
            };
            report::show(operator, report_format, || build_call().query_opt("role", role.as_ref())).await
        }
        AppRoleCommand::Proposal(ProposalCommand::List(args)) | AppRoleCommand::Proposals(args) => {
            let render_table = |response: &_| {
                let rows = extract_rows(
                    response,
                    "proposals",
                    &["role", "user_name", "proposed_by", "starts_ms", "ends_ms", "expires_ms"],
                );
                render_columns(&["ROLE", "USER", "PROPOSED BY", "STARTS", "EXPIRES", "DECIDE BY"], &rows)
            };
            operator.call_and_show(ApiCall::new(&PROPOSALS, &[&args.realm]), render_table).await
        }
        AppRoleCommand::Proposal(ProposalCommand::Approve(args)) | AppRoleCommand::Approve(args) => {
            let DecideProposalArgs { role: AppRoleArgs { realm, role }, user } = args;
            let call = ApiCall::new(&APPROVE_PROPOSAL, &[&realm]).query("role", &role).query("user", &user);
            operator.call_and_report(call, format!("{role} granted to {user}")).await
        }
        AppRoleCommand::Proposal(ProposalCommand::Reject(args)) | AppRoleCommand::Reject(args) => {
            let DecideProposalArgs { role: AppRoleArgs { realm, role }, user } = args;
            let call = ApiCall::new(&REJECT_PROPOSAL, &[&realm]).query("role", &role).query("user", &user);
            operator.call_and_report(call, format!("proposal of {role} for {user} rejected")).await
        }
    }
}
