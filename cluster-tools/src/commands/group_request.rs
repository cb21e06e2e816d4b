//! `woadctl group request`: manages users' requests to join a group.

use clap::{Args, Subcommand, ValueEnum};
use serde_json::Value;
use woad_admin_api::group_request::{APPROVE, ApproveGroupRequest, LIST, REJECT, RejectGroupRequest};

use super::OperatorContext;
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::table::{extract_rows, render_columns, render_key_values};
use crate::timestamp::{EpochMillis, parse_end};

#[derive(Subcommand)]
pub(crate) enum GroupRequestCommand {
    /// List the pending requests, or all requests of a user, for a group, or with a status.
    List(ListGroupRequestsArgs),
    /// Approve a request. The user joins the group and all its parent groups, and is notified by email.
    Approve(ApproveGroupRequestArgs),
    /// Reject a request. The user gets an email with the reason.
    #[command(alias = "refuse")]
    Reject(RejectGroupRequestArgs),
}

/// The state of a request to join a group.
#[derive(Clone, Copy, Debug, ValueEnum)]
enum GroupRequestState {
    /// Awaiting a decision.
    Pending,
    /// Approved: the user was added to the group.
    Approved,
    /// Rejected. Shown as `refused` in output, and can also be given that way.
    #[value(alias = "refused")]
    Rejected,
}

impl GroupRequestState {
    const fn api_name(self) -> &'static str {
        match self {
            Self::Pending => "pending",
            Self::Approved => "approved",
            Self::Rejected => "refused",
        }
    }
}

#[derive(Args)]
pub(crate) struct ListGroupRequestsArgs {
    /// Realm ID.
    realm: String,
    /// Only the requests of this user, by ID or user name.
    #[arg(long, value_name = "USER")]
    user: Option<String>,
    /// Only the requests for this group, by ID or full name.
    #[arg(long, value_name = "GROUP")]
    group: Option<String>,
    /// Only the requests with this status.
    #[arg(long = "status", alias = "state", value_enum, value_name = "STATUS")]
    state: Option<GroupRequestState>,
}

#[derive(Args)]
struct GroupRequestArgs {
    /// Realm ID.
    realm: String,
    /// Request ID.
    id: String,
}

#[derive(Args)]
pub(crate) struct ApproveGroupRequestArgs {
    #[command(flatten)]
    request: GroupRequestArgs,
    /// End time of the membership; a date includes that whole day. Default: never.
    #[arg(long, value_name = "TIME", value_parser = parse_end)]
    ends: Option<EpochMillis>,
}

#[derive(Args)]
pub(crate) struct RejectGroupRequestArgs {
    #[command(flatten)]
    request: GroupRequestArgs,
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

fn render_request(request: &Value) -> String {
    render_key_values(request, &FIELDS)
}

fn render_list(response: &Value) -> String {
    let keys = ["user_name", "group_name", "state", "created_ms", "notes", "id"];
    render_columns(&["USER", "GROUP", "STATE", "SINCE", "NOTES", "ID"], &extract_rows(response, "requests", &keys))
}

pub(crate) async fn run(operator: &OperatorContext, command: GroupRequestCommand) -> Result<(), CliError> {
    match command {
        GroupRequestCommand::List(ListGroupRequestsArgs { realm, user, group, state }) => {
            let state = state.map(|state| state.api_name().to_owned());
            let filters = [("user", user), ("group", group), ("state", state)].into_iter();
            let filters = filters.filter_map(|(name, value)| Some((name, value?)));
            let call = filters.fold(ApiCall::new(&LIST, &[&realm]), |call, (name, value)| call.query(name, &value));
            operator.call_and_show(call, render_list).await
        }
        GroupRequestCommand::Approve(ApproveGroupRequestArgs { request: GroupRequestArgs { realm, id }, ends }) => {
            let body = ApproveGroupRequest { expires_ms: ends.map(|EpochMillis(millis)| millis) };
            operator.call_and_show(ApiCall::with_body(&APPROVE, &[&realm, &id], &body), render_request).await
        }
        GroupRequestCommand::Reject(RejectGroupRequestArgs { request: GroupRequestArgs { realm, id }, reason }) => {
            operator
                .call_and_show(
                    ApiCall::with_body(&REJECT, &[&realm, &id], &RejectGroupRequest { reason }),
                    render_request,
                )
                .await
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejected_is_sent_as_refused() {
        for spelling in ["rejected", "refused"] {
            assert_eq!(GroupRequestState::from_str(spelling, false).unwrap().api_name(), "refused");
        }
    }
}
