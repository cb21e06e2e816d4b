//! `woadctl app-role …`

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
    /// Make a role, or replace all that it is. Its holders keep it.
    Set(SetArgs),
    /// List the roles that there are.
    List(ListArgs),
    /// Delete a role. Nobody has it any more.
    Delete(DeleteArgs),
    /// Give a role to a person, or to everybody in a group. Again with other times, it has those.
    Grant(GrantArgs),
    /// Take a role from a person or from a group. Decisions are without it at once, at all nodes.
    Withdraw(HeldArgs),
    /// List to whom roles were given. `woadctl access` lists who has them in the end.
    Assignments(AssignmentsArgs),
    /// List the roles that wait for a second administrator.
    Proposals(RealmArgs),
    /// Give a role as it was proposed.
    Approve(ProposalArgs),
    /// Drop a proposal.
    TurnDown(ProposalArgs),
}

#[derive(Args)]
pub(crate) struct RealmArgs {
    /// The realm's id.
    realm: String,
}

#[derive(Args)]
pub(crate) struct RoleArgs {
    /// The realm's id.
    realm: String,
    /// CLIENT/NAME, as wiki/editor; a name alone is a role of the realm.
    role: String,
}

#[derive(Args)]
pub(crate) struct SetArgs {
    #[command(flatten)]
    role: RoleArgs,
    /// What it is for.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    description: String,
    /// A role that its holders have as well; may repeat. Only roles of the realm include those of other applications.
    #[arg(long, value_name = "ROLE")]
    includes: Vec<String>,
    /// It takes two administrators to give it, and it is never given to a group.
    #[arg(long)]
    needs_approval: bool,
}

#[derive(Args)]
pub(crate) struct ListArgs {
    /// The realm's id.
    realm: String,
    /// Only those of this client.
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
    /// When it begins. Default: at once.
    #[arg(long, value_name = "MOMENT", value_parser = start)]
    starts: Option<Moment>,
    /// When it ends; a day is meant with all of it. Default: never.
    #[arg(long, value_name = "MOMENT", value_parser = end)]
    ends: Option<Moment>,
}

#[derive(Args)]
pub(crate) struct AssignmentsArgs {
    #[command(flatten)]
    of: ListArgs,
    /// Only those of this role.
    #[arg(long, value_name = "ROLE")]
    role: Option<String>,
    #[command(flatten)]
    form: Form,
}

#[derive(Args)]
pub(crate) struct ProposalArgs {
    #[command(flatten)]
    role: RoleArgs,
    /// Who is to get it, by id or user name.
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
                    format!("the role {role} is set"),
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
            confirmation.ask(&format!("Delete the role {role} of realm {realm}? Everybody who has it loses it."))?;
            operator.delete(Call::ask(&DELETE_ROLE, &[&realm]).with("role", &role), "role", role).await
        }
        Command::Grant(GrantArgs { held: HeldArgs { role: RoleArgs { realm, role }, holder }, starts, ends }) => {
            let done = format!("{role} is given to {}", whom(&holder));
            let [starts_ms, ends_ms] = [starts, ends].map(|at| at.map(|Moment(ms)| ms));
            let body = Assignment { role, user: holder.user, group: holder.group, starts_ms, ends_ms };
            operator.order(Call::send(&GRANT, &[&realm], &body), done).await
        }
        Command::Withdraw(HeldArgs { role: RoleArgs { realm, role }, holder }) => {
            let done = format!("{role} is taken from {}", whom(&holder));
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
            operator.order(call, format!("{role} is given to {user}")).await
        }
        Command::TurnDown(ProposalArgs { role: RoleArgs { realm, role }, user }) => {
            let call = Call::ask(&TURN_DOWN, &[&realm]).with("role", &role).with("user", &user);
            operator.order(call, format!("{role} is not given to {user}")).await
        }
    }
}
