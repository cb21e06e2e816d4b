//! `woadctl backup extract`: extracts a group or a user from a backup, for import.

use std::collections::BTreeSet;
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::cluster::REALM_EVENTS;
use woad_admin_api::realm::LIST;

use super::Operator;
use super::extract_warnings::warnings;
use crate::admin::Call;
use crate::commands::restore::{How, SourceArgs, with_copy};
use crate::export::Broken;
use crate::export::extract::{Deleted, ExtractSummary, Wanted, extract};
use crate::failure::Failure;
use crate::output::note;
use crate::private_file;
use crate::table::{cell, list};
use crate::units;

/// The environment variable that holds the default realm.
const REALM_VARIABLE: &str = "WOAD_REALM";
/// The number of audit events per page.
const PAGE: u64 = 100;
/// The number of audit events to search for a deletion, newest first.
const SEARCHED: u64 = 20_000;

#[derive(Args)]
#[group(id = "wanted", required = true, multiple = false, args = ["group", "user"])]
pub(crate) struct ExtractArgs {
    #[command(flatten)]
    source: SourceArgs,
    /// Group to extract, by full name, with its subgroups and all their members.
    #[arg(long, value_name = "NAME")]
    group: Option<String>,
    /// User to extract, by user name, with their memberships.
    #[arg(long, alias = "person", value_name = "NAME")]
    user: Option<String>,
    /// Realm ID. Default: the variable `WOAD_REALM`, or the only realm.
    #[arg(long, value_name = "REALM")]
    realm: Option<String>,
    /// Include members of the group who were deleted after the restore point. They are imported as suspended.
    #[arg(long, requires = "group")]
    deleted_people: bool,
    /// Do not reapply this author's later revocations, such as removing the members of a group that has a role. Users
    /// whom the author deleted are restored as active. Can be repeated.
    #[arg(long, value_name = "AUTHOR")]
    leave_out: Vec<String>,
    /// File to create, with mode 0600 because it contains personal data; - for standard output.
    #[arg(long, alias = "to", value_name = "FILE")]
    out: PathBuf,
}

impl ExtractArgs {
    fn wanted(&self) -> Wanted<'_> {
        match (&self.group, &self.user) {
            (Some(group), _) => Wanted::Group(group),
            (None, person) => Wanted::Person(person.as_deref().unwrap_or_default()),
        }
    }
}

pub(crate) async fn run(operator: &Operator, args: ExtractArgs) -> Result<(), Failure> {
    let broken = |broken: Broken| match broken {
        Broken::Node(failure) => failure,
        Broken::Writing(source) => Failure::File { path: args.out.clone(), source },
    };
    let is_stdout = args.out == Path::new("-");
    // Create the file first: a restore can take a long time, and would be wasted if this failed afterwards.
    let file =
        if is_stdout { None } else { Some(private_file::create(&args.out).map_err(|error| broken(error.into()))?) };
    let how = How { leave_out: &args.leave_out, ..How::default() };
    let extracted = with_copy(&args.source, how, operator, async |copy| {
        let realm = realm(&copy.operator, args.realm.as_deref()).await?;
        let ids = list(&copy.report, "deleted_people").iter().filter_map(Value::as_str).map(str::to_owned).collect();
        let deleted = Deleted { ids: &ids, come_back: args.deleted_people };
        let mut out: Box<dyn Write + '_> = match &file {
            Some(file) => Box::new(BufWriter::new(file)),
            None => Box::new(io::stdout()),
        };
        let extracted = extract(&copy.operator.admin, &realm, args.wanted(), &deleted, &mut out).await;
        let at = copy.report.get("time_ms").and_then(Value::as_u64).unwrap_or_default();
        match extracted.map_err(broken) {
            Ok(summary) => {
                let warnings = warnings(&copy.operator.admin, &copy.report, &realm, args.wanted(), &summary).await?;
                Ok((summary, warnings, at, is_deleted(&copy.operator, &realm, &args, &ids).await))
            }
            Err(failure) if failure.is_kind("no-such-group") || failure.is_kind("no-such-user") => {
                Err(Failure::Backup(missing(&copy.operator, &realm, args.wanted(), at).await))
            }
            Err(failure) => Err(failure),
        }
    });
    let extracted = extracted.await;
    let flushed = file.as_ref().map_or(Ok(()), std::fs::File::sync_all);
    let (ExtractSummary { exported, left_out, .. }, warnings, at, was_deleted) = extracted.inspect_err(|_| {
        if !is_stdout {
            // The file was created above, and its content is incomplete.
            let _ = std::fs::remove_file(&args.out);
        }
    })?;
    flushed.map_err(|error| broken(error.into()))?;
    note(&format!(
        "{} groups, {} users, {} memberships and {} managers written as of {}; passwords are never included",
        exported.groups,
        exported.users,
        exported.memberships,
        exported.managers,
        units::moment(at).unwrap_or_default()
    ));
    for warning in &warnings {
        note(warning);
    }
    if !left_out.is_empty() {
        note(&format!(
            "{} members were deleted later and are omitted; --deleted-people includes them as suspended",
            left_out.len()
        ));
    }
    if was_deleted {
        note("the user will be imported as suspended; afterwards, woadctl user resume lets them sign in again");
    }
    if !is_stdout {
        note(&format!("to import it: woadctl import --file {}", args.out.display()));
    }
    Ok(())
}

/// Returns whether the selected user was deleted after the restore point.
async fn is_deleted(operator: &Operator, realm: &str, args: &ExtractArgs, deleted: &BTreeSet<String>) -> bool {
    let Wanted::Person(name) = args.wanted() else { return false };
    let call = Call::ask(&woad_admin_api::user::SHOW, &[realm, &crate::admin::reference(name)]);
    operator.call(call).await.is_ok_and(|person| deleted.contains(&cell(&person, "id")))
}

async fn realm(operator: &Operator, named: Option<&str>) -> Result<String, Failure> {
    let named = named.map(str::to_owned).or_else(|| std::env::var(REALM_VARIABLE).ok());
    if let Some(named) = named.filter(|named| !named.is_empty()) {
        return Ok(named);
    }
    let answer = operator.call(Call::ask(&LIST, &[])).await?;
    let realms: Vec<String> = list(&answer, "realms").iter().map(|realm| cell(realm, "id")).collect();
    match realms.as_slice() {
        [only] => Ok(only.clone()),
        [] => Err(Failure::Backup("the backup has no realm".to_owned())),
        several => Err(Failure::Usage(format!("specify the realm: --realm {}", several.join(" or --realm ")))),
    }
}

/// Returns the message for an object that does not exist at the restore point, with its deletion time if known.
async fn missing(operator: &Operator, realm: &str, wanted: Wanted<'_>, at: u64) -> String {
    let at = units::moment(at).unwrap_or_default();
    let (what, name) = match wanted {
        Wanted::Group(name) => ("group", name),
        Wanted::Person(name) => ("person", name),
    };
    let told = format!("there is no {what} {name} as of {at}; choose a time before the deletion: --until");
    let Wanted::Group(name) = wanted else {
        return format!("{told} TIME. An erased user cannot be recovered from any backup");
    };
    match deletion(operator, realm, name).await {
        Ok(Some((index, when))) => {
            let when = units::moment(when).unwrap_or_default();
            format!(
                "{told} {} is just before the deletion at {when}. If its members and subgroups were removed \
                 before that, choose an earlier point",
                index.saturating_sub(1)
            )
        }
        _ => format!("{told} TIME"),
    }
}

/// Returns the log index and time of the latest deletion of a group with this name.
async fn deletion(operator: &Operator, realm: &str, name: &str) -> Result<Option<(u64, u64)>, Failure> {
    let leaf = name.trim_matches('/').rsplit('/').next().unwrap_or_default().to_lowercase();
    let page = |from: u64| {
        operator
            .call(Call::ask(&REALM_EVENTS, &[realm]).with("from", &from.to_string()).with("count", &PAGE.to_string()))
    };
    let count = page(1).await?.get("count").and_then(Value::as_u64).unwrap_or_default();
    let mut end = count;
    while end > 0 && count - end < SEARCHED {
        let from = end.saturating_sub(PAGE - 1).max(1);
        let answer = page(from).await?;
        let deleted = list(&answer, "events").iter().rev().find(|event| {
            let named = event.pointer("/event/changes/name").and_then(Value::as_str).map(str::to_lowercase);
            event.pointer("/event/what") == Some(&json!("group.delete")) && named.as_deref() == Some(&leaf)
        });
        if let Some(event) = deleted {
            let number = |name: &str| event.get(name).and_then(Value::as_u64).unwrap_or_default();
            return Ok(Some((number("index"), number("at_ms"))));
        }
        end = from - 1;
    }
    Ok(None)
}
