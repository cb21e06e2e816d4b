//! `woadctl backup extract --bundle FILE --group NAME --out FILE`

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

/// The variable that names the realm of commands that don't.
const REALM_VARIABLE: &str = "WOAD_REALM";
/// Events of a page.
const PAGE: u64 = 100;
/// Events that are searched for a deletion, the newest first.
const SEARCHED: u64 = 20_000;

#[derive(Args)]
#[group(id = "wanted", required = true, multiple = false, args = ["group", "user"])]
pub(crate) struct ExtractArgs {
    #[command(flatten)]
    source: SourceArgs,
    /// A group by its full name, with all groups below it and everybody in them.
    #[arg(long, value_name = "NAME")]
    group: Option<String>,
    /// A person by their user name, with their memberships.
    #[arg(long, alias = "person", value_name = "NAME")]
    user: Option<String>,
    /// The realm's id. Default: that of the variable `WOAD_REALM`, or the only one there is.
    #[arg(long, value_name = "REALM")]
    realm: Option<String>,
    /// Write members of the group as well who were deleted since. They come back suspended.
    #[arg(long, requires = "group")]
    deleted_people: bool,
    /// Do not repeat this author's later revocations, such as removing the members of a group that has a role. Users whom
    /// the author deleted return active. May be given several times.
    #[arg(long, value_name = "AUTHOR")]
    leave_out: Vec<String>,
    /// A new file, mode 0600, for it holds personal data; - for standard output.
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
    // Made first: a restore may take long, and would be for nothing.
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
            // We created it, and what is in it is not whole.
            let _ = std::fs::remove_file(&args.out);
        }
    })?;
    flushed.map_err(|error| broken(error.into()))?;
    note(&format!(
        "{} groups, {} people, {} memberships and {} managers written as of {}; passwords never are",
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
            "{} members were deleted since and are left out; with --deleted-people they come back, suspended",
            left_out.len()
        ));
    }
    if was_deleted {
        note("they come back suspended: after the import, woadctl user resume lets them sign in again");
    }
    if !is_stdout {
        note(&format!("to bring it back: woadctl import --file {}", args.out.display()));
    }
    Ok(())
}

/// Whether the person that is wanted was deleted since.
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
        several => Err(Failure::Usage(format!("name the realm: --realm {}", several.join(" or --realm ")))),
    }
}

/// Says that something is not there at that moment, and when it was deleted if that is known.
async fn missing(operator: &Operator, realm: &str, wanted: Wanted<'_>, at: u64) -> String {
    let at = units::moment(at).unwrap_or_default();
    let (what, name) = match wanted {
        Wanted::Group(name) => ("group", name),
        Wanted::Person(name) => ("person", name),
    };
    let told = format!("there is no {what} {name} as of {at}; name a moment before it was deleted: --until");
    let Wanted::Group(name) = wanted else {
        return format!("{told} TIME. Somebody who was erased comes back from no backup");
    };
    match deletion(operator, realm, name).await {
        Ok(Some((index, when))) => {
            let when = units::moment(when).unwrap_or_default();
            format!(
                "{told} {} is just before the deletion at {when}. Its members and what lay below it may have gone before that: then name an earlier one",
                index.saturating_sub(1)
            )
        }
        _ => format!("{told} TIME"),
    }
}

/// Log entry and time of the last deletion of a group with this name.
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
