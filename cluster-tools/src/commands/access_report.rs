//! `woadctl access`: reports the access that a user has, or the users who have a group, role or scope.

use clap::Args;
use woad_admin_api::report::REPORT;

use super::OperatorContext;
use super::report::{self, ReportFormatArgs};
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::timestamp::{EpochMillis, parse_until};

#[derive(Args)]
#[group(required = true, multiple = false)]
struct AccessSubjectArgs {
    /// Show the groups, roles and scopes of this user, by ID or user name.
    #[arg(long, value_name = "USER")]
    user: Option<String>,
    /// Show all members of this group, by ID or full name.
    #[arg(long, value_name = "GROUP")]
    group: Option<String>,
    /// Show all users with a role in this client and, without --at, the members of its access groups.
    #[arg(long, alias = "application", value_name = "CLIENT")]
    client: Option<String>,
    /// Show all users with this role, such as wiki/editor.
    #[arg(long, value_name = "ROLE")]
    role: Option<String>,
    /// Show all users who may have this scope.
    #[arg(long, value_name = "SCOPE")]
    scope: Option<String>,
}

#[derive(Args)]
pub(crate) struct AccessReportArgs {
    /// Realm ID.
    realm: String,
    #[command(flatten)]
    subject: AccessSubjectArgs,
    /// Show groups and application roles as they were at this time, or at the end of this date.
    #[arg(long, value_name = "TIME", value_parser = parse_until)]
    at: Option<EpochMillis>,
    #[command(flatten)]
    report_format: ReportFormatArgs,
}

pub(crate) async fn run(operator: &OperatorContext, args: AccessReportArgs) -> Result<(), CliError> {
    let AccessSubjectArgs { user, group, client, role, scope } = &args.subject;
    let filters = [("user", user), ("group", group), ("application", client), ("role", role), ("scope", scope)];
    let build_call = || {
        let call = ApiCall::new(&REPORT, &[&args.realm, "access"])
            .query_opt("at_ms", args.at.map(|EpochMillis(ms)| ms.saturating_sub(1)));
        filters.iter().fold(call, |call, (name, value)| call.query_opt(name, value.as_ref()))
    };
    report::show(operator, args.report_format, build_call).await
}
