//! `woadctl app-policy`: manages the Cedar policies of applications.

use std::fs;
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use serde_json::{Map, Value, json};
use woad_admin_api::app_policy::{POLICIES, POLICY_VERSIONS, SAVE_POLICIES, SIMULATE_POLICIES};

use super::OperatorContext;
use super::report::{self, ReportFormatArgs};
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::input;
use crate::table::{extract_rows, format_cell, render_columns, sanitise_text};

#[derive(Subcommand)]
pub(crate) enum AppPolicyCommand {
    /// Validate files against the schema, run their test cases, and activate them as a new version.
    #[command(visible_alias = "create", alias = "save")]
    Update(SaveAppPolicyArgs),
    /// Show the files of a version, or write them to a directory.
    Show(ShowAppPolicyArgs),
    /// List the stored versions of an application's policies.
    #[command(visible_alias = "versions")]
    List(PolicyClientArgs),
    /// Activate the files of an earlier version again, as a new version.
    Rollback(RollbackAppPolicyArgs),
}

#[derive(Args)]
pub(crate) struct PolicyClientArgs {
    /// Realm ID.
    realm: String,
    /// Client ID of the application.
    client: String,
}

#[derive(Args)]
struct DryRunArgs {
    /// Save nothing, and list who would gain or lose which access.
    #[arg(long)]
    dry_run: bool,
    /// Requests that the dry run evaluates for every user: a JSON list of objects with action, resource and context.
    /// Default: the requests of the test cases, and those that the changed policies refer to.
    #[arg(long, alias = "questions", value_name = "FILE", requires = "dry_run")]
    requests: Option<PathBuf>,
}

#[derive(Args)]
pub(crate) struct SaveAppPolicyArgs {
    #[command(flatten)]
    target: PolicyClientArgs,
    /// File with policies (*.cedar), the schema (*.cedarschema) or test cases (*.json); can be repeated. Replaces the
    /// stored file of the same name.
    #[arg(long = "file", value_name = "FILE", required_unless_present_any = ["remove", "only"])]
    files: Vec<PathBuf>,
    /// Stored file to remove; can be repeated.
    #[arg(long, value_name = "NAME")]
    remove: Vec<String>,
    /// Remove every stored file that is not given here.
    #[arg(long)]
    only: bool,
    /// Fail unless this is the active version.
    #[arg(long, value_name = "VERSION")]
    if_version: Option<u64>,
    #[command(flatten)]
    simulation: DryRunArgs,
}

#[derive(Args)]
pub(crate) struct ShowAppPolicyArgs {
    #[command(flatten)]
    target: PolicyClientArgs,
    /// Version to show. Default: the active version.
    #[arg(long = "of-version", value_name = "VERSION")]
    number: Option<u64>,
    /// Write the files to this directory.
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
}

#[derive(Args)]
pub(crate) struct RollbackAppPolicyArgs {
    #[command(flatten)]
    target: PolicyClientArgs,
    /// Version to roll back to.
    #[arg(long, value_name = "VERSION")]
    to: u64,
    #[command(flatten)]
    simulation: DryRunArgs,
}

async fn save_or_simulate(
    operator: &OperatorContext,
    target: &PolicyClientArgs,
    change: Value,
    simulation: &DryRunArgs,
) -> Result<(), CliError> {
    let parts = [target.realm.as_str(), &target.client];
    if !simulation.dry_run {
        let render = |response: &Value| {
            format!("version {} of the policies of {} is active\n", format_cell(response, "version"), target.client)
        };
        return operator.call_and_show(ApiCall::with_body(&SAVE_POLICIES, &parts, &change), render).await;
    }
    let read = |path: &PathBuf| {
        serde_json::from_str(&input::read_text(path)?)
            .map_err(|error| CliError::Usage(format!("{}: {error}", path.display())))
    };
    let requests: Vec<Value> = simulation.requests.as_ref().map(read).transpose()?.unwrap_or_default();
    let body = json!({ "change": change, "questions": requests });
    report::show(operator, ReportFormatArgs::default(), || ApiCall::with_body(&SIMULATE_POLICIES, &parts, &body)).await
}

fn policy_files(response: &Value) -> impl Iterator<Item = (&String, &str)> {
    let file_entries = response.get("files").and_then(Value::as_object).into_iter().flatten();
    file_entries.map(|(name, text)| (name, text.as_str().unwrap_or_default()))
}

fn write_files(dir: &Path, response: &Value) -> Result<(), CliError> {
    fs::create_dir_all(dir).map_err(|source| CliError::File { path: dir.to_owned(), source })?;
    for (name, text) in policy_files(response) {
        let path = dir.join(Path::new(name).file_name().ok_or(CliError::InvalidResponse)?);
        fs::write(&path, text).map_err(|source| CliError::File { path, source })?;
    }
    Ok(())
}

pub(crate) async fn run(operator: &OperatorContext, command: AppPolicyCommand) -> Result<(), CliError> {
    match command {
        AppPolicyCommand::Update(SaveAppPolicyArgs { target, files, remove, only, if_version, simulation }) => {
            let mut changed_files: Map<String, Value> = remove.into_iter().map(|name| (name, Value::Null)).collect();
            for path in &files {
                let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
                if changed_files.insert(name.clone(), input::read_text(path)?.as_str().into()).is_some() {
                    return Err(CliError::Usage(format!("two files are named {name}")));
                }
            }
            save_or_simulate(
                operator,
                &target,
                json!({ "files": changed_files, "only": only, "if_version": if_version }),
                &simulation,
            )
            .await
        }
        AppPolicyCommand::Show(ShowAppPolicyArgs { target, number, out }) => {
            let response = operator
                .call(ApiCall::new(&POLICIES, &[&target.realm, &target.client]).query_opt("version", number))
                .await?;
            out.as_deref().map_or(Ok(()), |dir| write_files(dir, &response))?;
            operator.output.print(&response, |response| {
                let mut lines = vec![format!("// version {}", format_cell(response, "version"))];
                for (name, text) in policy_files(response) {
                    lines.push(format!("// {}", sanitise_text(name)));
                    lines.extend(
                        text.lines().filter(|_| out.is_none()).map(|line| sanitise_text(&line.replace('\t', "    "))),
                    );
                }
                lines.join("\n") + "\n"
            })
        }
        AppPolicyCommand::List(target) => {
            let render_table = |response: &_| {
                let rows = extract_rows(response, "versions", &["version", "saved_ms", "policies", "tests", "files"]);
                render_columns(&["VERSION", "SAVED", "POLICIES", "TESTS", "FILES"], &rows)
            };
            operator.call_and_show(ApiCall::new(&POLICY_VERSIONS, &[&target.realm, &target.client]), render_table).await
        }
        AppPolicyCommand::Rollback(RollbackAppPolicyArgs { target, to, simulation }) => {
            save_or_simulate(operator, &target, json!({ "from_version": to }), &simulation).await
        }
    }
}
