//! `woadctl role`: grants and revokes the roles that give permissions in a realm.

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::role::{GRANT, GrantRoleRequest, LIST, REVOKE, RoleName};

use super::OperatorContext;
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::table::{array_field, format_cell, render_columns};
use crate::timestamp::{EpochMillis, parse_end};

#[derive(Subcommand)]
pub(crate) enum RoleCommand {
    /// Grant a role to a user, or to all members of a group. Granting it again replaces the end time.
    Grant(GrantRoleArgs),
    /// List the role assignments of a realm, a user or a group.
    List(ListRolesArgs),
    /// Revoke a role from a user or a group. Takes effect immediately on all nodes.
    #[command(alias = "withdraw")]
    Revoke(RoleAssignmentArgs),
}

/// The user or group that holds a role.
#[derive(Args)]
#[group(required = true, multiple = false)]
pub(super) struct RoleHolderArgs {
    /// User, by ID or user name.
    #[arg(long, value_name = "USER")]
    pub(super) user: Option<String>,
    /// All members of this group, by ID or full name.
    #[arg(long, value_name = "GROUP")]
    pub(super) group: Option<String>,
}

#[derive(Args)]
pub(crate) struct RoleAssignmentArgs {
    /// Realm ID.
    realm: String,
    /// Name of the role.
    #[arg(value_enum)]
    role: RoleName,
    #[command(flatten)]
    holder: RoleHolderArgs,
    /// For the manager role: the managed group, by ID or full name.
    #[arg(long, value_name = "GROUP", required_if_eq("role", "manager"))]
    of: Option<String>,
}

#[derive(Args)]
pub(crate) struct GrantRoleArgs {
    #[command(flatten)]
    role: RoleAssignmentArgs,
    /// End time of the assignment; a date includes that whole day. Default: never.
    #[arg(long, value_name = "TIME", value_parser = parse_end)]
    ends: Option<EpochMillis>,
}

#[derive(Args)]
pub(crate) struct ListRolesArgs {
    /// Realm ID.
    realm: String,
    /// Only the roles of this user, by ID or user name, including those held through a group.
    #[arg(long, value_name = "USER", conflicts_with = "group")]
    user: Option<String>,
    /// Only the roles of this group, by ID or full name.
    #[arg(long, value_name = "GROUP")]
    group: Option<String>,
}

fn render_assignments(response: &Value) -> String {
    let build_row =
        |role: &Value| ["role", "of_name", "user_name", "group_name", "ends_ms"].map(|name| format_cell(role, name));
    let rows: Vec<_> = array_field(response, "roles").iter().map(|role| build_row(role).to_vec()).collect();
    render_columns(&["ROLE", "OF", "USER", "GROUP", "EXPIRES"], &rows)
}

pub(crate) async fn run(operator: &OperatorContext, command: RoleCommand) -> Result<(), CliError> {
    match command {
        RoleCommand::Grant(GrantRoleArgs { role: RoleAssignmentArgs { realm, role, holder, of }, ends }) => {
            let RoleHolderArgs { user, group } = holder;
            let expires_ms = ends.map(|EpochMillis(millis)| millis);
            let body = GrantRoleRequest { role: role.name(), managed_group: of, user, group, expires_ms };
            operator.call_and_show(ApiCall::with_body(&GRANT, &[&realm], &body), render_assignments).await
        }
        RoleCommand::List(ListRolesArgs { realm, user, group }) => {
            let parameters = [("user", user), ("group", group)];
            operator
                .call_and_show(add_query_parameters(ApiCall::new(&LIST, &[&realm]), &parameters), render_assignments)
                .await
        }
        RoleCommand::Revoke(RoleAssignmentArgs { realm, role, holder: RoleHolderArgs { user, group }, of }) => {
            let role = role.name();
            let holder_name = user.as_ref().or(group.as_ref()).cloned().unwrap_or_default();
            let parameters = [("role", Some(role.clone())), ("of", of), ("user", user), ("group", group)];
            operator.call(add_query_parameters(ApiCall::new(&REVOKE, &[&realm]), &parameters)).await?;
            let revoked = json!({ "withdrawn": role, "from": holder_name });
            operator.output.print(&revoked, |revoked| {
                format!(
                    "{} no longer has the role {}\n",
                    format_cell(revoked, "from"),
                    format_cell(revoked, "withdrawn")
                )
            })
        }
    }
}

/// Adds the query parameters that have a value.
fn add_query_parameters(call: ApiCall, parameters: &[(&str, Option<String>)]) -> ApiCall {
    let present = parameters.iter().filter_map(|(name, value)| Some((*name, value.as_deref()?)));
    present.fold(call, |call, (name, value)| call.query(name, value))
}
