//! `woadctl role`: grants and revokes the roles that give permissions in a realm.

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::role::{GRANT, GrantRole, LIST, RoleName, WITHDRAW};

use super::Operator;
use crate::admin::Call;
use crate::failure::Failure;
use crate::moment::{Moment, end};
use crate::table::{cell, columns, list};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Grant a role to a user, or to all members of a group. Granting it again replaces the end time.
    Grant(GrantArgs),
    /// List the role assignments of a realm, a user or a group.
    List(ListArgs),
    /// Revoke a role from a user or a group. Takes effect immediately on all nodes.
    Withdraw(RoleArgs),
}

/// The user or group that holds a role.
#[derive(Args)]
#[group(required = true, multiple = false)]
pub(super) struct HolderArgs {
    /// User, by ID or user name.
    #[arg(long, value_name = "USER")]
    pub(super) user: Option<String>,
    /// All members of this group, by ID or full name.
    #[arg(long, value_name = "GROUP")]
    pub(super) group: Option<String>,
}

#[derive(Args)]
pub(crate) struct RoleArgs {
    /// Realm ID.
    realm: String,
    /// Name of the role.
    #[arg(value_enum)]
    role: RoleName,
    #[command(flatten)]
    holder: HolderArgs,
    /// For the manager role: the managed group, by ID or full name.
    #[arg(long, value_name = "GROUP", required_if_eq("role", "manager"))]
    of: Option<String>,
}

#[derive(Args)]
pub(crate) struct GrantArgs {
    #[command(flatten)]
    role: RoleArgs,
    /// End time of the assignment; a date includes that whole day. Default: never.
    #[arg(long, value_name = "MOMENT", value_parser = end)]
    ends: Option<Moment>,
}

#[derive(Args)]
pub(crate) struct ListArgs {
    /// Realm ID.
    realm: String,
    /// Only the roles of this user, by ID or user name, including those held through a group.
    #[arg(long, value_name = "USER", conflicts_with = "group")]
    user: Option<String>,
    /// Only the roles of this group, by ID or full name.
    #[arg(long, value_name = "GROUP")]
    group: Option<String>,
}

fn table(answer: &Value) -> String {
    let row = |role: &Value| ["role", "of_name", "user_name", "group_name", "ends_ms"].map(|name| cell(role, name));
    let rows: Vec<_> = list(answer, "roles").iter().map(|role| row(role).to_vec()).collect();
    columns(&["ROLE", "OF", "USER", "GROUP", "ENDS"], &rows)
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Grant(GrantArgs { role: RoleArgs { realm, role, holder, of }, ends }) => {
            let HolderArgs { user, group } = holder;
            let ends_ms = ends.map(|Moment(millis)| millis);
            let body = GrantRole { role: role.name(), of, user, group, ends_ms };
            operator.tell(Call::send(&GRANT, &[&realm], &body), table).await
        }
        Command::List(ListArgs { realm, user, group }) => {
            let named = [("user", user), ("group", group)];
            operator.tell(with(Call::ask(&LIST, &[&realm]), &named), table).await
        }
        Command::Withdraw(RoleArgs { realm, role, holder: HolderArgs { user, group }, of }) => {
            let role = role.name();
            let whom = user.as_ref().or(group.as_ref()).cloned().unwrap_or_default();
            let named = [("role", Some(role.clone())), ("of", of), ("user", user), ("group", group)];
            operator.call(with(Call::ask(&WITHDRAW, &[&realm]), &named)).await?;
            let withdrawn = json!({ "withdrawn": role, "from": whom });
            operator.output.show(&withdrawn, |withdrawn| {
                format!("{} no longer has the role {}\n", cell(withdrawn, "from"), cell(withdrawn, "withdrawn"))
            })
        }
    }
}

/// Adds the query parameters that have a value.
fn with(call: Call, parameters: &[(&str, Option<String>)]) -> Call {
    let given = parameters.iter().filter_map(|(name, value)| Some((*name, value.as_deref()?)));
    given.fold(call, |call, (name, value)| call.with(name, value))
}
