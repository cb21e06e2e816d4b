//! `woadctl backup extract`: extracts a group or a user from a backup, for import.

use std::collections::BTreeSet;
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::audit::REALM_EVENTS;
use woad_admin_api::realm::{LIST, RECOVER};

use super::OperatorContext;
use super::extract_warnings::collect_warnings;
use super::restore_source::RestoreSourceArgs;
use super::restored_copy::{CopyOptions, with_restored_copy};
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::output::print_note;
use crate::private_file;
use crate::realm_export::ExportError;
use crate::realm_export::extract::{DeletedUsers, ExtractSummary, ExtractTarget, extract};
use crate::table::{array_field, format_cell};
use crate::units;

/// The environment variable that holds the default realm.
const REALM_VARIABLE: &str = "WOAD_REALM";
/// The number of audit events per page.
const PAGE_SIZE: u64 = 100;
/// The number of audit events to search for a deletion, newest first.
const MAX_SEARCHED_EVENTS: u64 = 20_000;

#[derive(Args)]
#[group(id = "wanted", required = true, multiple = false, args = ["group", "user"])]
pub(crate) struct ExtractBackupArgs {
    #[command(flatten)]
    source: RestoreSourceArgs,
    /// Group to extract, by full name, with its subgroups and all their members.
    #[arg(long, value_name = "NAME")]
    group: Option<String>,
    /// User to extract, by user name, with their memberships.
    #[arg(long, alias = "person", value_name = "NAME")]
    user: Option<String>,
    /// Realm ID, which can also be the first argument. Default: the variable `WOAD_REALM`, or the only realm.
    #[arg(long, value_name = "REALM")]
    realm: Option<String>,
    /// Include members of the group who were deleted after the restore point. They are imported as suspended.
    #[arg(long, alias = "deleted-people", requires = "group")]
    deleted_users: bool,
    /// Do not reapply this author's later revocations, such as removing the members of a group that has a role. Users
    /// whom the author deleted are restored as active. Can be given more than once.
    #[arg(long = "exclude-author", alias = "leave-out", value_name = "AUTHOR")]
    excluded_authors: Vec<String>,
    /// File to create, with mode 0600 because it contains personal data; - for standard output.
    #[arg(long, alias = "to", value_name = "FILE")]
    out: PathBuf,
}

impl ExtractBackupArgs {
    fn selection(&self) -> ExtractTarget<'_> {
        match (&self.group, &self.user) {
            (Some(group), _) => ExtractTarget::Group(group),
            (None, user) => ExtractTarget::User(user.as_deref().unwrap_or_default()),
        }
    }
}

pub(crate) async fn run(operator: &OperatorContext, args: ExtractBackupArgs) -> Result<(), CliError> {
    let to_failure = |to_failure: ExportError| match to_failure {
        ExportError::Node(failure) => failure,
        ExportError::Write(source) => CliError::File { path: args.out.clone(), source },
    };
    let is_stdout = args.out == Path::new("-");
    // Create the file first: a restore can take a long time, and would be wasted if this failed afterwards.
    let file =
        if is_stdout { None } else { Some(private_file::create(&args.out).map_err(|error| to_failure(error.into()))?) };
    let options = CopyOptions { excluded_authors: &args.excluded_authors, ..CopyOptions::default() };
    let extracted = with_restored_copy(&args.source, options, operator, async |copy| {
        recover_deleted_realms(&copy.operator).await?;
        let realm = resolve_realm(&copy.operator, args.realm.as_deref()).await?;
        let ids =
            array_field(&copy.report, "deleted_people").iter().filter_map(Value::as_str).map(str::to_owned).collect();
        let deleted = DeletedUsers { ids: &ids, include: args.deleted_users };
        let mut out: Box<dyn Write + '_> = match &file {
            Some(file) => Box::new(BufWriter::new(file)),
            None => Box::new(io::stdout()),
        };
        let extracted = extract(&copy.operator.admin, &realm, args.selection(), &deleted, &mut out).await;
        let restore_point = copy.report.get("time_ms").and_then(Value::as_u64).unwrap_or_default();
        match extracted.map_err(to_failure) {
            Ok(summary) => {
                let warnings =
                    collect_warnings(&copy.operator.admin, &copy.report, &realm, args.selection(), &summary).await?;
                Ok((summary, warnings, restore_point, is_deleted(&copy.operator, &realm, &args, &ids).await))
            }
            Err(failure) if failure.is_kind("no-such-group") || failure.is_kind("no-such-user") => {
                Err(CliError::Backup(not_found_message(&copy.operator, &realm, args.selection(), restore_point).await))
            }
            Err(failure) => Err(failure),
        }
    });
    let extracted = extracted.await;
    let flushed = file.as_ref().map_or(Ok(()), std::fs::File::sync_all);
    let (ExtractSummary { counts: exported, omitted_user_ids: left_out, .. }, warnings, restore_point, was_deleted) =
        extracted.inspect_err(|_| {
            if !is_stdout {
                // The file was created above, and its content is incomplete.
                let _ = std::fs::remove_file(&args.out);
            }
        })?;
    flushed.map_err(|error| to_failure(error.into()))?;
    print_note(&format!(
        "{}, {}, {} and {} written as of {}; passwords are never included",
        units::pluralise(exported.groups, "group"),
        units::pluralise(exported.users, "user"),
        units::pluralise(exported.memberships, "membership"),
        units::pluralise(exported.managers, "manager"),
        units::format_timestamp(restore_point).unwrap_or_default()
    ));
    for warning in &warnings {
        print_note(warning);
    }
    if !left_out.is_empty() {
        print_note(&format!(
            "omitted {} deleted later; --deleted-users includes them as suspended",
            units::pluralise(left_out.len(), "member")
        ));
    }
    if was_deleted {
        print_note("the user will be imported as suspended; afterwards, woadctl user resume lets them sign in again");
    }
    if !is_stdout {
        print_note(&format!("to import it: woadctl import --file {}", args.out.display()));
    }
    Ok(())
}

/// Returns whether the selected user was deleted after the restore point.
async fn is_deleted(
    operator: &OperatorContext,
    realm: &str,
    args: &ExtractBackupArgs,
    deleted: &BTreeSet<String>,
) -> bool {
    let ExtractTarget::User(name) = args.selection() else { return false };
    let call = ApiCall::new(&woad_admin_api::user::SHOW, &[realm, &crate::admin::format_reference(name)]);
    operator.call(call).await.is_ok_and(|user| deleted.contains(&format_cell(&user, "id")))
}

/// Recovers the deleted realms in the temporary copy, so that their users and groups can be extracted too.
async fn recover_deleted_realms(copy: &OperatorContext) -> Result<(), CliError> {
    let response = copy.call(ApiCall::new(&LIST, &[])).await?;
    for realm in array_field(&response, "deleted") {
        if realm.get("purging") == Some(&Value::Bool(false)) {
            copy.call(ApiCall::new(&RECOVER, &[&format_cell(realm, "id")])).await?;
        }
    }
    Ok(())
}

async fn resolve_realm(operator: &OperatorContext, requested: Option<&str>) -> Result<String, CliError> {
    let requested = requested.map(str::to_owned).or_else(|| std::env::var(REALM_VARIABLE).ok());
    if let Some(requested) = requested.filter(|requested| !requested.is_empty()) {
        return Ok(requested);
    }
    let response = operator.call(ApiCall::new(&LIST, &[])).await?;
    let realms: Vec<String> = array_field(&response, "realms").iter().map(|realm| format_cell(realm, "id")).collect();
    match realms.as_slice() {
        [only] => Ok(only.clone()),
        [] => Err(CliError::Backup("the backup has no realm".to_owned())),
        several => Err(CliError::Usage(format!("specify the realm: --realm {}", several.join(" or --realm ")))),
    }
}

/// Returns the message for an object that does not exist at the restore point, with its deletion time if known.
async fn not_found_message(
    operator: &OperatorContext,
    realm: &str,
    selection: ExtractTarget<'_>,
    restore_point: u64,
) -> String {
    let restore_point = units::format_timestamp(restore_point).unwrap_or_default();
    let (kind, name) = match selection {
        ExtractTarget::Group(name) => ("group", name),
        ExtractTarget::User(name) => ("person", name),
    };
    let message =
        format!("there is no {kind} {name} as of {restore_point}; choose a time before the deletion: --until");
    let ExtractTarget::Group(name) = selection else {
        return format!("{message} TIME. An erased user cannot be recovered from any backup");
    };
    match find_deletion(operator, realm, name).await {
        Ok(Some((index, deleted_at))) => {
            let deleted_at = units::format_timestamp(deleted_at).unwrap_or_default();
            format!(
                "{message} {} is just before the deletion at {deleted_at}. If its members and subgroups were removed \
                 before that, choose an earlier point",
                index.saturating_sub(1)
            )
        }
        _ => format!("{message} TIME"),
    }
}

/// Returns the log index and time of the latest deletion of a group with this name.
async fn find_deletion(operator: &OperatorContext, realm: &str, name: &str) -> Result<Option<(u64, u64)>, CliError> {
    let leaf = name.trim_matches('/').rsplit('/').next().unwrap_or_default().to_lowercase();
    let fetch_page = |from: u64| {
        operator.call(
            ApiCall::new(&REALM_EVENTS, &[realm])
                .query("from", &from.to_string())
                .query("count", &PAGE_SIZE.to_string()),
        )
    };
    let count = fetch_page(1).await?.get("count").and_then(Value::as_u64).unwrap_or_default();
    let mut end = count;
    while end > 0 && count - end < MAX_SEARCHED_EVENTS {
        let from = end.saturating_sub(PAGE_SIZE - 1).max(1);
        let response = fetch_page(from).await?;
        let deleted = array_field(&response, "events").iter().rev().find(|event| {
            let deleted_name = event.pointer("/event/changes/name").and_then(Value::as_str).map(str::to_lowercase);
            event.pointer("/event/what") == Some(&json!("group.delete")) && deleted_name.as_deref() == Some(&leaf)
        });
        if let Some(event) = deleted {
            let number_field = |name: &str| event.get(name).and_then(Value::as_u64).unwrap_or_default();
            return Ok(Some((number_field("index"), number_field("at_ms"))));
        }
        end = from - 1;
    }
    Ok(None)
}
