//! `woadctl app-role`: manages application roles and their assignments.

use clap::{Args, Subcommand};
use serde_json::json;
use woad_admin_api::authorisation::{
    APPROVE, Assignment, DEFINE_ROLE, DELETE_ROLE, GRANT, PROPOSALS, REPORT, ROLES, TURN_DOWN, WITHDRAW,
};

use super::Operator;
use super::report::{self, Form};
use super::role::HolderArgs;
use crate::admin::Call;
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::moment::{Moment, end, start};
use crate::table::{columns, rows};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Create a role, or replace its definition. Existing assignments are kept.
    Set(SetArgs),
    /// List the roles.
    List(ListArgs),
    /// Delete a role. All its holders lose it.
    Delete(DeleteArgs),
    /// Grant a role to a user, or to all members of a group. Granting it again replaces the start and end times.
    Grant(GrantArgs),
    /// Revoke a role from a user or a group. Takes effect immediately in authorization decisions on all nodes.
    Withdraw(HeldArgs),
    /// List the role assignments. `woadctl access` lists the users who effectively have a role.
    Assignments(AssignmentsArgs),
    /// List the proposed assignments that await a second administrator's approval.
    Proposals(RealmArgs),
    /// Approve a proposed assignment.
    Approve(ProposalArgs),
    /// Reject a proposed assignment.
    TurnDown(ProposalArgs),
}

#[derive(Args)]
pub(crate) struct RealmArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct RoleArgs {
    /// Realm ID.
    realm: String,
    /// Role as CLIENT/NAME, such as wiki/editor. A name without a client is a realm role.
    role: String,
}

#[derive(Args)]
pub(crate) struct SetArgs {
    #[command(flatten)]
    role: RoleArgs,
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
pub(crate) struct ListArgs {
    /// Realm ID.
    realm: String,
    /// Only the roles of this client.
    #[arg(long, value_name = "CLIENT")]
    application: Option<String>,
}

#[derive(Args)]
pub(crate) struct DeleteArgs {
    #[command(flatten)]
    role: RoleArgs,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct HeldArgs {
    #[command(flatten)]
    role: RoleArgs,
    #[command(flatten)]
    holder: HolderArgs,
}

#[derive(Args)]
pub(crate) struct GrantArgs {
    #[command(flatten)]
    held: HeldArgs,
    /// Start time of the assignment. Default: now.
    #[arg(long, value_name = "MOMENT", value_parser = start)]
    starts: Option<Moment>,
    /// End time of the assignment; a date includes that whole day. Default: never.
    #[arg(long, value_name = "MOMENT", value_parser = end)]
    ends: Option<Moment>,
}

#[derive(Args)]
pub(crate) struct AssignmentsArgs {
    #[command(flatten)]
    of: ListArgs,
    /// Only the assignments of this role.
    #[arg(long, value_name = "ROLE")]
    role: Option<String>,
    #[command(flatten)]
    form: Form,
}

#[derive(Args)]
pub(crate) struct ProposalArgs {
    #[command(flatten)]
    role: RoleArgs,
    /// User for whom the role was proposed, by ID or user name.
    #[arg(long, value_name = "USER")]
    user: String,
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    let whom = |holder: &HolderArgs| holder.user.clone().or_else(|| holder.group.clone()).unwrap_or_default();
    match command {
        Command::Set(SetArgs { role: RoleArgs { realm, role }, description, includes, needs_approval }) => {
            let body = json!({ "description": description, "includes": includes, "needs_approval": needs_approval });
            operator
                .order(
                    Call::send(&DEFINE_ROLE, &[&realm], &body).with("role", &role),
                    format!("role {role} saved"),
                )
                .await
        }
        Command::List(ListArgs { realm, application }) => {
            let table = |answer: &_| {
                let rows = rows(answer, "roles", &["role", "includes", "needs_approval", "description"]);
                columns(&["ROLE", "INCLUDES", "NEEDS APPROVAL", "DESCRIPTION"], &rows)
            };
            operator.tell(Call::ask(&ROLES, &[&realm]).perhaps("application", application), table).await
        }
        Command::Delete(DeleteArgs { role: RoleArgs { realm, role }, confirmation }) => {
            confirmation.ask(&format!("Delete role {role} of realm {realm}? All its holders will lose it."))?;
            operator.delete(Call::ask(&DELETE_ROLE, &[&realm]).with("role", &role), "role", role).await
        }
        Command::Grant(GrantArgs { held: HeldArgs { role: RoleArgs { realm, role }, holder }, starts, ends }) => {
            let done = format!("{role} granted to {}", whom(&holder));
            let [starts_ms, ends_ms] = [starts, ends].map(|at| at.map(|Moment(ms)| ms));
            let body = Assignment { role, user: holder.user, group: holder.group, starts_ms, ends_ms };
            operator.order(Call::send(&GRANT, &[&realm], &body), done).await
        }
        Command::Withdraw(HeldArgs { role: RoleArgs { realm, role }, holder }) => {
            let done = format!("{role} revoked from {}", whom(&holder));
            let call = Call::ask(&WITHDRAW, &[&realm])
                .with("role", &role)
                .perhaps("user", holder.user)
                .perhaps("group", holder.group);
            operator.order(call, done).await
        }
        Command::Assignments(AssignmentsArgs { of, role, form }) => {
            let call =
                || Call::ask(&REPORT, &[&of.realm, "assignments"]).perhaps("application", of.application.as_ref());
            report::show(operator, form, || call().perhaps("role", role.as_ref())).await
        }
        Command::Proposals(RealmArgs { realm }) => {
            let table = |answer: &_| {
                let rows = rows(
                    answer,
                    "proposals",
                    &["role", "user_name", "proposed_by", "starts_ms", "ends_ms", "expires_ms"],
                );
                columns(&["ROLE", "FOR", "PROPOSED BY", "STARTS", "ENDS", "LAPSES"], &rows)
            };
            operator.tell(Call::ask(&PROPOSALS, &[&realm]), table).await
        }
        Command::Approve(ProposalArgs { role: RoleArgs { realm, role }, user }) => {
            let call = Call::ask(&APPROVE, &[&realm]).with("role", &role).with("user", &user);
            operator.order(call, format!("{role} granted to {user}")).await
        }
        Command::TurnDown(ProposalArgs { role: RoleArgs { realm, role }, user }) => {
            let call = Call::ask(&TURN_DOWN, &[&realm]).with("role", &role).with("user", &user);
            operator.order(call, format!("proposal of {role} for {user} rejected")).await
        }
    }
}
