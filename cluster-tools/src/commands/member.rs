//! `woadctl member`: manages the members of a group.

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::Endpoint;
use woad_admin_api::group::{ADD_MEMBER, MEMBERS, MembershipPeriod, REMOVE_MEMBER};

use super::OperatorContext;
use super::group::GroupArgs;
use super::search::SearchArgs;
use crate::admin::{ApiCall, Paginator, format_reference};
use crate::error::CliError;
use crate::table::{extract_rows, format_cell, render_columns, render_key_values};
use crate::timestamp::{EpochMillis, parse_end, parse_start};

#[derive(Subcommand)]
pub(crate) enum MemberCommand {
    /// Add a user to a group and to all its parent groups.
    Add(AddMemberArgs),
    /// Remove a user from a group and from all its subgroups. Also succeeds if the user is not a member.
    Remove(GroupUserArgs),
    /// List the members of a group.
    List(ListMembersArgs),
}

#[derive(Args)]
pub(crate) struct ListMembersArgs {
    #[command(flatten)]
    group: GroupArgs,
    #[command(flatten)]
    search: SearchArgs,
}

/// A group and a user.
#[derive(Args)]
pub(crate) struct GroupUserArgs {
    #[command(flatten)]
    group: GroupArgs,
    /// User ID or user name.
    user: String,
}

impl GroupUserArgs {
    pub(super) fn path_params(&self) -> [String; 3] {
        [self.group.realm.clone(), format_reference(&self.group.group), format_reference(&self.user)]
    }

    /// Removes the user from the group. `relation` is `member` or `manager`.
    pub(super) async fn remove(
        &self,
        operator: &OperatorContext,
        endpoint: &Endpoint,
        relation: &str,
    ) -> Result<(), CliError> {
        operator.call(ApiCall::new(endpoint, &self.path_params().each_ref().map(String::as_str))).await?;
        let removed = json!({ "removed": self.user });
        operator.output.print(&removed, |removed| {
            format!("{} is no longer a {relation} of group {}\n", format_cell(removed, "removed"), self.group.group)
        })
    }
}

#[derive(Args)]
pub(crate) struct AddMemberArgs {
    #[command(flatten)]
    pair: GroupUserArgs,
    /// Start time of the membership, such as 2027-01-31 or "2027-01-31 12:00". Default: now.
    #[arg(long, value_name = "TIME", value_parser = parse_start)]
    starts: Option<EpochMillis>,
    /// End time of the membership; a date includes that whole day. Default: never for a new membership, unchanged for
    /// an existing one.
    #[arg(long, value_name = "TIME", value_parser = parse_end)]
    ends: Option<EpochMillis>,
}

pub(crate) async fn run(operator: &OperatorContext, command: MemberCommand) -> Result<(), CliError> {
    match command {
        MemberCommand::Add(args) => {
            let parts = args.pair.path_params();
            let parts = parts.each_ref().map(String::as_str);
            let to_millis = |timestamp: Option<EpochMillis>| timestamp.map_or(0, |EpochMillis(millis)| millis);
            let period = MembershipPeriod { starts_ms: to_millis(args.starts), expires_ms: to_millis(args.ends) };
            let has_period = args.starts.is_some() || args.ends.is_some();
            let call = if has_period {
                ApiCall::with_body(&ADD_MEMBER, &parts, &period)
            } else {
                ApiCall::new(&ADD_MEMBER, &parts)
            };
            operator.call_and_show(call, render_membership).await
        }
        MemberCommand::Remove(pair) => pair.remove(operator, &REMOVE_MEMBER, "member").await,
        MemberCommand::List(args) => list_members(operator, &args).await,
    }
}

/// Renders a membership that was created or already existed.
fn render_membership(member: &Value) -> String {
    // Nodes of earlier versions return only the group's ID.
    let group = if member.get("group_name").is_some() { "group_name" } else { "group" };
    render_key_values(
        member,
        &[("user", "user_name"), ("group", group), ("starts", "starts_ms"), ("expires", "ends_ms")],
    )
}

async fn list_members(operator: &OperatorContext, args: &ListMembersArgs) -> Result<(), CliError> {
    let members = Paginator::new(&operator.admin, "members", || args.group.build_call(&MEMBERS)).fetch_all().await?;
    let matched = args.search.apply(members, &["user_name", "name"]);
    operator.output.print(&matched.to_json("members"), |response| {
        let mut keys = vec!["user_name", "name", "created_ms", "starts_ms", "ends_ms"];
        let mut headings = vec!["USER NAME", "NAME", "SINCE", "VALID FROM", "EXPIRES"];
        if operator.output.is_wide() {
            keys.push("user");
            headings.push("ID");
        }
        render_columns(&headings, &extract_rows(response, "members", &keys))
    })?;
    matched.note_next_page("members");
    Ok(())
}
