//! `woadctl member` and `woadctl manager`: manage the members and managers of a group.

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::Endpoint;
use woad_admin_api::group::{ADD_MANAGER, ADD_MEMBER, MANAGERS, MEMBERS, REMOVE_MANAGER, REMOVE_MEMBER, Span};

use super::Operator;
use super::group::GroupArgs;
use super::search::SearchArgs;
use crate::admin::{Call, Pages, reference};
use crate::failure::Failure;
use crate::moment::{Moment, end, start};
use crate::table::{cell, columns, fields, rows};

#[derive(Subcommand)]
pub(crate) enum MemberCommand {
    /// Add a user to a group and to all its parent groups.
    Add(AddMemberArgs),
    /// Remove a user from a group and from all its subgroups.
    Remove(PairArgs),
    /// List the members of a group.
    List(MemberListArgs),
}

#[derive(Subcommand)]
pub(crate) enum ManagerCommand {
    /// Let a user manage the description and members of a group and its subgroups.
    Add(PairArgs),
    /// Remove a user from the managers of a group.
    Remove(PairArgs),
    /// List the managers of a group.
    List(GroupArgs),
}

#[derive(Args)]
pub(crate) struct MemberListArgs {
    #[command(flatten)]
    group: GroupArgs,
    #[command(flatten)]
    search: SearchArgs,
}

/// A group and a user.
#[derive(Args)]
pub(crate) struct PairArgs {
    #[command(flatten)]
    group: GroupArgs,
    /// User ID or user name.
    user: String,
}

impl PairArgs {
    fn parts(&self) -> [String; 3] {
        [self.group.realm.clone(), reference(&self.group.group), reference(&self.user)]
    }

    async fn remove(&self, operator: &Operator, endpoint: &Endpoint) -> Result<(), Failure> {
        operator.call(Call::ask(endpoint, &self.parts().each_ref().map(String::as_str))).await?;
        let removed = json!({ "removed": self.user });
        operator.output.show(&removed, |removed| format!("{} is removed\n", cell(removed, "removed")))
    }
}

#[derive(Args)]
pub(crate) struct AddMemberArgs {
    #[command(flatten)]
    pair: PairArgs,
    /// Start time of the membership, such as 2027-01-31 or "2027-01-31 12:00". Default: now.
    #[arg(long, value_name = "MOMENT", value_parser = start)]
    starts: Option<Moment>,
    /// End time of the membership; a date includes that whole day. Default: never for a new membership, unchanged for
    /// an existing one.
    #[arg(long, value_name = "MOMENT", value_parser = end)]
    ends: Option<Moment>,
}

pub(crate) async fn run_member(operator: &Operator, command: MemberCommand) -> Result<(), Failure> {
    match command {
        MemberCommand::Add(args) => {
            let parts = args.pair.parts();
            let parts = parts.each_ref().map(String::as_str);
            let millis = |moment: Option<Moment>| moment.map_or(0, |Moment(millis)| millis);
            let span = Span { starts_ms: millis(args.starts), ends_ms: millis(args.ends) };
            let spanned = args.starts.is_some() || args.ends.is_some();
            let call = if spanned { Call::send(&ADD_MEMBER, &parts, &span) } else { Call::ask(&ADD_MEMBER, &parts) };
            operator.tell(call, added).await
        }
        MemberCommand::Remove(pair) => pair.remove(operator, &REMOVE_MEMBER).await,
        MemberCommand::List(args) => members(operator, &args).await,
    }
}

/// Renders a membership that was created or already existed.
fn added(member: &Value) -> String {
    // Nodes of earlier versions return only the group's ID.
    let group = if member.get("group_name").is_some() { "group_name" } else { "group" };
    fields(member, &[("user", "user_name"), ("group", group), ("starts", "starts_ms"), ("ends", "ends_ms")])
}

async fn members(operator: &Operator, args: &MemberListArgs) -> Result<(), Failure> {
    let all = Pages::new(&operator.admin, "members", || args.group.ask(&MEMBERS)).all().await?;
    let found = args.search.apply(all, &["user_name", "name"]);
    operator.output.show(&found.answer("members"), |answer| {
        let (mut members, mut headings) = (
            vec!["user_name", "name", "created_ms", "starts_ms", "ends_ms"],
            vec!["USER NAME", "NAME", "SINCE", "VALID FROM", "ENDS"],
        );
        if operator.output.is_wide() {
            members.push("user");
            headings.push("ID");
        }
        columns(&headings, &rows(answer, "members", &members))
    })?;
    found.tell_rest("members");
    Ok(())
}

pub(crate) async fn run_manager(operator: &Operator, command: ManagerCommand) -> Result<(), Failure> {
    let managers = |answer: &Value| columns(&["USER NAME", "ID"], &rows(answer, "managers", &["user_name", "user"]));
    match command {
        ManagerCommand::Add(pair) => {
            let parts = pair.parts();
            operator.tell(Call::ask(&ADD_MANAGER, &parts.each_ref().map(String::as_str)), managers).await
        }
        ManagerCommand::Remove(pair) => pair.remove(operator, &REMOVE_MANAGER).await,
        ManagerCommand::List(group) => operator.tell(group.ask(&MANAGERS), managers).await,
    }
}
