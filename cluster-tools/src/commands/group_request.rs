//! `woadctl group request`: manages users' requests to join a group.

use clap::{Args, Subcommand, ValueEnum};
use serde_json::Value;
use woad_admin_api::group_request::{APPROVE, ApproveGroupRequest, LIST, REFUSE, RefuseGroupRequest};

use super::Operator;
use crate::admin::Call;
use crate::failure::Failure;
use crate::moment::{Moment, end};
use crate::table::{columns, fields, rows};

#[derive(Subcommand)]
pub(crate) enum RequestCommand {
    /// List the pending requests, or all requests of a user, for a group, or in a state.
    List(ListArgs),
    /// Approve a request. The user joins the group and all its parent groups, and is notified by email.
    Approve(ApproveArgs),
    /// Reject a request. The user gets an email with the reason.
    Refuse(RefuseArgs),
}

/// The state of a request to join a group.
#[derive(Clone, Copy, Debug, ValueEnum)]
enum State {
    /// Awaiting a decision.
    Pending,
    /// Approved: the user was added to the group.
    Approved,
    /// Rejected.
    Refused,
}

#[derive(Args)]
pub(crate) struct ListArgs {
    /// Realm ID.
    realm: String,
    /// Only the requests of this user, by ID or user name.
    #[arg(long, value_name = "USER")]
    user: Option<String>,
    /// Only the requests for this group, by ID or full name.
    #[arg(long, value_name = "GROUP")]
    group: Option<String>,
    /// Only the requests in this state.
    #[arg(long, value_enum)]
    state: Option<State>,
}

#[derive(Args)]
struct RequestArgs {
    /// Realm ID.
    realm: String,
    /// Request ID.
    id: String,
}

#[derive(Args)]
pub(crate) struct ApproveArgs {
    #[command(flatten)]
    request: RequestArgs,
    /// End time of the membership; a date includes that whole day. Default: never.
    #[arg(long, value_name = "MOMENT", value_parser = end)]
    ends: Option<Moment>,
}

#[derive(Args)]
pub(crate) struct RefuseArgs {
    #[command(flatten)]
    request: RequestArgs,
    /// Reason for the rejection, which is sent to the user.
    #[arg(long, value_name = "TEXT")]
    reason: String,
}

const FIELDS: [(&str, &str); 6] = [
    ("id", "id"),
    ("user", "user_name"),
    ("group", "group_name"),
    ("state", "state"),
    ("notes", "notes"),
    ("reason", "reason"),
];

fn one(request: &Value) -> String {
    fields(request, &FIELDS)
}

fn table(answer: &Value) -> String {
    let members = ["user_name", "group_name", "state", "created_ms", "notes", "id"];
    columns(&["USER", "GROUP", "STATE", "SINCE", "NOTES", "ID"], &rows(answer, "requests", &members))
}

pub(crate) async fn run(operator: &Operator, command: RequestCommand) -> Result<(), Failure> {
    match command {
        RequestCommand::List(ListArgs { realm, user, group, state }) => {
            let state = state.and_then(|state| Some(state.to_possible_value()?.get_name().to_owned()));
            let named = [("user", user), ("group", group), ("state", state)].into_iter();
            let named = named.filter_map(|(name, value)| Some((name, value?)));
            let call = named.fold(Call::ask(&LIST, &[&realm]), |call, (name, value)| call.with(name, &value));
            operator.tell(call, table).await
        }
        RequestCommand::Approve(ApproveArgs { request: RequestArgs { realm, id }, ends }) => {
            let body = ApproveGroupRequest { ends_ms: ends.map(|Moment(millis)| millis) };
            operator.tell(Call::send(&APPROVE, &[&realm, &id], &body), one).await
        }
        RequestCommand::Refuse(RefuseArgs { request: RequestArgs { realm, id }, reason }) => {
            operator.tell(Call::send(&REFUSE, &[&realm, &id], &RefuseGroupRequest { reason }), one).await
        }
    }
}
