//! `woadctl access` and `woadctl report …`, and how every report is fetched and shown.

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
    /// Write CSV, for a spreadsheet.
    #[arg(long)]
    csv: bool,
}

#[derive(Args)]
#[group(required = true, multiple = false)]
struct About {
    /// The groups, roles and scopes of this person, by id or user name.
    #[arg(long, value_name = "USER")]
    user: Option<String>,
    /// Everybody in this group, by id or full name.
    #[arg(long, value_name = "GROUP")]
    group: Option<String>,
    /// Everybody with a role in this client.
    #[arg(long, value_name = "CLIENT")]
    application: Option<String>,
    /// Everybody with this role, as wiki/editor.
    #[arg(long, value_name = "ROLE")]
    role: Option<String>,
    /// Everybody who may have this scope.
    #[arg(long, value_name = "SCOPE")]
    scope: Option<String>,
}

#[derive(Args)]
pub(crate) struct AccessArgs {
    /// The realm's id.
    realm: String,
    #[command(flatten)]
    about: About,
    /// Groups and roles of applications as they were then, or at the end of that day.
    #[arg(long, value_name = "MOMENT", value_parser = until)]
    at: Option<Moment>,
    #[command(flatten)]
    form: Form,
}

#[derive(Args)]
pub(crate) struct RealmArgs {
    /// The realm's id.
    realm: String,
    #[command(flatten)]
    form: Form,
}

#[derive(Args)]
pub(crate) struct DaysArgs {
    #[command(flatten)]
    of: RealmArgs,
    /// Over how many days. Default: 30, and 180 for what is unused.
    #[arg(long, value_name = "DAYS")]
    days: Option<u32>,
}

#[derive(Subcommand)]
pub(crate) enum Command {
    /// People who signed in, sign-ins and tokens, day by day.
    Usage(DaysArgs),
    /// Tokens by client. Nodes write their counts once an hour.
    Tokens(DaysArgs),
    /// Accounts that nobody has used.
    UnusedAccounts(DaysArgs),
    /// Clients that nobody has used.
    UnusedClients(DaysArgs),
    /// Clients and settings that are weaker than they need to be, each with its cure.
    Weak(RealmArgs),
}

/// All pages of a report as one.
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

/// Shows a report. One that is not complete ends with exit code 1, so that no script takes it for the whole.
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
        return Err(Failure::Stopped(format!("the report is not complete: {why}")));
    }
    if operator.output.is_table() {
        note(&format!("{} in all", rows.len()));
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
