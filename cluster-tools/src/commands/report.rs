//! `woadctl access` and `woadctl report`, and the code that fetches and prints every report.

use clap::{Args, Subcommand};
use serde_json::{Map, Value, json};
use woad_admin_api::authorisation::REPORT;
use woad_admin_api::csv;

use super::Operator;
use crate::admin::Call;
use crate::failure::Failure;
use crate::moment::{Moment, until};
use crate::output::{note, write};
use crate::table::{columns, list, printable};

#[derive(Args, Clone, Copy, Default)]
pub(crate) struct Form {
    /// Output CSV, for a spreadsheet.
    #[arg(long)]
    csv: bool,
}

#[derive(Args)]
#[group(required = true, multiple = false)]
struct About {
    /// Show the groups, roles and scopes of this user, by ID or user name.
    #[arg(long, value_name = "USER")]
    user: Option<String>,
    /// Show all members of this group, by ID or full name.
    #[arg(long, value_name = "GROUP")]
    group: Option<String>,
    /// Show all users with a role in this client.
    #[arg(long, value_name = "CLIENT")]
    application: Option<String>,
    /// Show all users with this role, such as wiki/editor.
    #[arg(long, value_name = "ROLE")]
    role: Option<String>,
    /// Show all users who may have this scope.
    #[arg(long, value_name = "SCOPE")]
    scope: Option<String>,
}

#[derive(Args)]
pub(crate) struct AccessArgs {
    /// Realm ID.
    realm: String,
    #[command(flatten)]
    about: About,
    /// Show groups and application roles as they were at this time, or at the end of this date.
    #[arg(long, value_name = "MOMENT", value_parser = until)]
    at: Option<Moment>,
    #[command(flatten)]
    form: Form,
}

#[derive(Args)]
pub(crate) struct RealmArgs {
    /// Realm ID.
    realm: String,
    #[command(flatten)]
    form: Form,
}

#[derive(Args)]
pub(crate) struct DaysArgs {
    #[command(flatten)]
    of: RealmArgs,
    /// Number of days to cover. Default: 30, or 180 for unused accounts and clients.
    #[arg(long, value_name = "DAYS")]
    days: Option<u32>,
}

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Report active users, sign-ins and tokens per day.
    Usage(DaysArgs),
    /// Report tokens per client. Nodes save their counts once an hour.
    Tokens(DaysArgs),
    /// Report unused accounts.
    UnusedAccounts(DaysArgs),
    /// Report unused clients.
    UnusedClients(DaysArgs),
    /// Report clients and settings that are less secure than they could be, each with a remedy.
    Weak(RealmArgs),
}

/// Fetches all pages of a report and merges them.
pub(super) async fn whole(operator: &Operator, call: impl Fn() -> Call) -> Result<Value, Failure> {
    let (mut rows, mut after) = (Vec::new(), None);
    loop {
        let page = operator.call(call().perhaps("after", after)).await?;
        let names: Vec<String> = list(&page, "columns").iter().map(csv::text).collect();
        let object = |row: &Value| {
            names.iter().cloned().zip(row.as_array().into_iter().flatten().cloned()).collect::<Map<_, _>>()
        };
        rows.extend(list(&page, "rows").iter().map(object));
        after = page.get("next").and_then(Value::as_str).map(str::to_owned);
        if after.is_none() {
            let (complete, missing) = (page.get("complete"), page.get("missing"));
            return Ok(
                json!({ "complete": complete, "missing": missing, "count": rows.len(), "columns": names, "rows": rows }),
            );
        }
    }
}

/// Prints a report. An incomplete report exits with code 1, so that no script mistakes it for a complete one.
pub(super) async fn show(operator: &Operator, form: Form, call: impl Fn() -> Call) -> Result<(), Failure> {
    let report = whole(operator, call).await?;
    let names: Vec<String> = list(&report, "columns").iter().map(csv::text).collect();
    let cells =
        |row: &Value| names.iter().map(|name| row.get(name).map(csv::text).unwrap_or_default()).collect::<Vec<_>>();
    let rows = list(&report, "rows");
    if form.csv {
        write(
            &std::iter::once(csv::heads(&names)).chain(rows.iter().map(|row| csv::row(cells(row)))).collect::<String>(),
        )?;
    } else {
        operator.output.show(&report, |_| {
            let heads: Vec<String> = names.iter().map(|name| name.to_uppercase().replace('_', " ")).collect();
            let shown = |text: String| if text.is_empty() { "-".to_owned() } else { printable(&text) };
            let rows: Vec<Vec<String>> = rows.iter().map(|row| cells(row).into_iter().map(shown).collect()).collect();
            columns(&heads.iter().map(String::as_str).collect::<Vec<_>>(), &rows)
        })?;
    }
    if let Some(why) = report.get("missing").and_then(Value::as_str) {
        return Err(Failure::Stopped(format!("the report is incomplete: {why}")));
    }
    if operator.output.is_table() {
        note(&format!("{} in total", rows.len()));
    }
    Ok(())
}

pub(crate) async fn access(operator: &Operator, args: AccessArgs) -> Result<(), Failure> {
    let About { user, group, application, role, scope } = &args.about;
    let named = [("user", user), ("group", group), ("application", application), ("role", role), ("scope", scope)];
    let call = || {
        let call = Call::ask(&REPORT, &[&args.realm, "access"])
            .perhaps("at_ms", args.at.map(|Moment(ms)| ms.saturating_sub(1)));
        named.iter().fold(call, |call, (name, value)| call.perhaps(name, value.as_ref()))
    };
    show(operator, args.form, call).await
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    let (name, DaysArgs { of, days }) = match command {
        Command::Usage(args) => ("usage", args),
        Command::Tokens(args) => ("tokens", args),
        Command::UnusedAccounts(args) => ("unused-accounts", args),
        Command::UnusedClients(args) => ("unused-clients", args),
        Command::Weak(of) => ("weak", DaysArgs { of, days: None }),
    };
    show(operator, of.form, || Call::ask(&REPORT, &[&of.realm, name]).perhaps("days", days)).await
}
