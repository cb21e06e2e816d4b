//! `woadctl app-policy`: manages the Cedar policies of applications.

use std::fs;
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use serde_json::{Map, Value, json};
use woad_admin_api::authorisation::{POLICIES, POLICY_VERSIONS, SAVE_POLICIES, TRY_POLICIES};

use super::Operator;
use super::report::{self, Form};
use crate::admin::Call;
use crate::failure::Failure;
use crate::input;
use crate::table::{cell, columns, printable, rows};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Validate files against the schema, run their test cases, and activate them as a new version.
    Save(SaveArgs),
    /// Show the files of a version, or write them to a directory.
    Show(ShowArgs),
    /// List the stored versions.
    Versions(ClientArgs),
    /// Activate the files of an earlier version again, as a new version.
    Rollback(RollbackArgs),
}

#[derive(Args)]
pub(crate) struct ClientArgs {
    /// Realm ID.
    realm: String,
    /// Client ID of the application.
    client: String,
}

#[derive(Args)]
struct Trial {
    /// Save nothing, and list who would gain or lose which access.
    #[arg(long)]
    dry_run: bool,
    /// Requests that the dry run evaluates for every user: a JSON list of objects with action, resource and context.
    /// Default: the requests of the test cases, and those that the changed policies refer to.
    #[arg(long, value_name = "FILE", requires = "dry_run")]
    questions: Option<PathBuf>,
}

#[derive(Args)]
pub(crate) struct SaveArgs {
    #[command(flatten)]
    of: ClientArgs,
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
    trial: Trial,
}

#[derive(Args)]
pub(crate) struct ShowArgs {
    #[command(flatten)]
    of: ClientArgs,
    /// Version to show. Default: the active version.
    #[arg(long = "of-version", value_name = "VERSION")]
    number: Option<u64>,
    /// Write the files to this directory.
    #[arg(long, value_name = "FOLDER")]
    out: Option<PathBuf>,
}

#[derive(Args)]
pub(crate) struct RollbackArgs {
    #[command(flatten)]
    of: ClientArgs,
    /// Version to roll back to.
    #[arg(long, value_name = "VERSION")]
    to: u64,
    #[command(flatten)]
    trial: Trial,
}

async fn change(operator: &Operator, of: &ClientArgs, change: Value, trial: &Trial) -> Result<(), Failure> {
    let parts = [of.realm.as_str(), &of.client];
    if !trial.dry_run {
        let told = |answer: &Value| {
            format!("version {} of the policies of {} is active\n", cell(answer, "version"), of.client)
        };
        return operator.tell(Call::send(&SAVE_POLICIES, &parts, &change), told).await;
    }
    let read = |path: &PathBuf| {
        serde_json::from_str(&input::text(path)?)
            .map_err(|error| Failure::Usage(format!("{}: {error}", path.display())))
    };
    let questions: Vec<Value> = trial.questions.as_ref().map(read).transpose()?.unwrap_or_default();
    let body = json!({ "change": change, "questions": questions });
    report::show(operator, Form::default(), || Call::send(&TRY_POLICIES, &parts, &body)).await
}

fn files(answer: &Value) -> impl Iterator<Item = (&String, &str)> {
    let all = answer.get("files").and_then(Value::as_object).into_iter().flatten();
    all.map(|(name, text)| (name, text.as_str().unwrap_or_default()))
}

fn write_into(folder: &Path, answer: &Value) -> Result<(), Failure> {
    fs::create_dir_all(folder).map_err(|source| Failure::File { path: folder.to_owned(), source })?;
    for (name, text) in files(answer) {
        let path = folder.join(Path::new(name).file_name().ok_or(Failure::Answer)?);
        fs::write(&path, text).map_err(|source| Failure::File { path, source })?;
    }
    Ok(())
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Save(SaveArgs { of, files, remove, only, if_version, trial }) => {
            let mut named: Map<String, Value> = remove.into_iter().map(|name| (name, Value::Null)).collect();
            for path in &files {
                let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
                if named.insert(name.clone(), input::text(path)?.as_str().into()).is_some() {
                    return Err(Failure::Usage(format!("two files are named {name}")));
                }
            }
            change(operator, &of, json!({ "files": named, "only": only, "if_version": if_version }), &trial).await
        }
        Command::Show(ShowArgs { of, number, out }) => {
            let answer =
                operator.call(Call::ask(&POLICIES, &[&of.realm, &of.client]).perhaps("version", number)).await?;
            out.as_deref().map_or(Ok(()), |folder| write_into(folder, &answer))?;
            operator.output.show(&answer, |answer| {
                let mut lines = vec![format!("// version {}", cell(answer, "version"))];
                for (name, text) in files(answer) {
                    lines.push(format!("// {}", printable(name)));
                    lines.extend(
                        text.lines().filter(|_| out.is_none()).map(|line| printable(&line.replace('\t', "    "))),
                    );
                }
                lines.join("\n") + "\n"
            })
        }
        Command::Versions(of) => {
            let table = |answer: &_| {
                let rows = rows(answer, "versions", &["version", "saved_ms", "policies", "tests", "files"]);
                columns(&["VERSION", "SAVED", "POLICIES", "TESTS", "FILES"], &rows)
            };
            operator.tell(Call::ask(&POLICY_VERSIONS, &[&of.realm, &of.client]), table).await
        }
        Command::Rollback(RollbackArgs { of, to, trial }) => {
            change(operator, &of, json!({ "from_version": to }), &trial).await
        }
    }
}
