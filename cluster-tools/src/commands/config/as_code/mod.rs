//! `woadctl config export`, `plan`, `apply` and `drift`. The node compares and writes; this module reads the files and
//! prints the results.

mod client;
mod drift;
mod files;
mod view;
mod yaml_quoting;

use std::path::PathBuf;

use clap::{Args, Subcommand};
use serde_json::json;
use woad_admin_api::configuration::{ConfigPlan, PlanAction, PlanStep};

use crate::commands::OperatorContext;
use crate::error::CliError;
use crate::output::write_stdout;
use client::ConfigClient;
use files::ConfigFiles;

#[derive(Subcommand)]
pub(crate) enum AsCodeCommand {
    /// Print a realm's configuration as YAML, without users, memberships or secrets.
    Export(ExportConfigArgs),
    /// Show what applying the files would change.
    Plan(PlanConfigArgs),
    /// Apply the files to a realm. After an interruption, run it again.
    Apply(ApplyConfigArgs),
    /// Show the manual changes that differ from the files, and who made them. Exits with code 1 if there are any.
    Drift(ConfigFilesArgs),
}

#[derive(Args)]
pub(crate) struct ExportConfigArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct ConfigFilesArgs {
    /// Realm ID.
    realm: String,
    /// YAML file; can be repeated. A section that is in no file is left unchanged, and an empty section means "none".
    #[arg(long = "file", value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
}

#[derive(Args)]
pub(crate) struct PlanConfigArgs {
    #[command(flatten)]
    config_files: ConfigFilesArgs,
    /// Check each step separately, for a change that is too large to simulate. Applying it can then stop halfway.
    #[arg(long)]
    no_simulation: bool,
}

#[derive(Args)]
pub(crate) struct ApplyConfigArgs {
    #[command(flatten)]
    planning: PlanConfigArgs,
    /// Fail unless the plan still has this ID.
    #[arg(long, value_name = "ID")]
    plan: Option<String>,
    /// Delete the items that are missing from the files' sections.
    #[arg(long)]
    delete: bool,
    /// Overwrite manual changes that differ from the files.
    #[arg(long)]
    overwrite: bool,
}

fn show_plan(operator: &OperatorContext, steps: &[PlanStep], warnings: &[String], id: &str) -> Result<(), CliError> {
    operator
        .output
        .print(&json!({ "id": id, "steps": steps, "warnings": warnings }), |_| view::render_plan(steps, warnings, id))
}

/// Fails if a step is rejected, unless another step may remove the cause.
fn ensure_applicable(steps: &[PlanStep]) -> Result<(), CliError> {
    let has_others = steps.iter().any(|step| step.rejection.is_none() && step.action != PlanAction::OperatorOnly);
    let rejected = steps
        .iter()
        .find_map(|step| Some((step, step.rejection.as_ref().filter(|cause| !(cause.retryable && has_others))?)));
    rejected.map_or(Ok(()), |(step, cause)| {
        Err(CliError::Aborted(format!(
            "{}: {}; nothing was done",
            view::format_item_name(step.section, &step.name),
            cause.detail
        )))
    })
}

fn ensure_confirmed(steps: &[PlanStep], id: &str, args: &ApplyConfigArgs) -> Result<(), CliError> {
    let deletions = steps.iter().map(|step| step.deletions).sum::<usize>();
    let manual_changes = steps.iter().filter(|step| step.reverts_manual_change).count();
    let cause = if args.plan.as_ref().is_some_and(|expected_id| expected_id.trim() != id) {
        "the realm or the files have changed since that plan was created: review this plan".to_owned()
    } else if manual_changes != 0 && !args.overwrite {
        format!("manual changes would be undone ({manual_changes}): copy them into the files, or add --overwrite")
    } else if deletions != 0 && !args.delete {
        // The option would not help with a rejected step.
        ensure_applicable(steps)?;
        format!("the plan deletes items ({deletions}): add --delete if that is intended")
    } else {
        return ensure_applicable(steps);
    };
    Err(CliError::Aborted(format!("{cause}; nothing was done")))
}

pub(crate) async fn run(operator: &OperatorContext, command: AsCodeCommand) -> Result<(), CliError> {
    let (target, simulates) = match &command {
        AsCodeCommand::Export(ExportConfigArgs { realm }) => {
            let document = ConfigClient { operator, realm }.export().await?;
            return if operator.output.is_table() {
                write_stdout(&files::to_yaml(&document)?)
            } else {
                operator.output.print(&document, |_| String::new())
            };
        }
        AsCodeCommand::Plan(args) | AsCodeCommand::Apply(ApplyConfigArgs { planning: args, .. }) => {
            (&args.config_files, !args.no_simulation)
        }
        AsCodeCommand::Drift(target) => (target, false),
    };
    let client = ConfigClient { operator, realm: &target.realm };
    let files = ConfigFiles::read(&target.files)?;
    let items = client.list_items_with_deletions(&files).await?;
    let mut plan = client.plan(&items, files.export_position).await?;
    if simulates {
        client.simulate(&mut plan, &items, files.export_position).await?;
    }
    let ConfigPlan { steps, warnings } = plan;
    let id = view::plan_id(&steps);
    match &command {
        AsCodeCommand::Apply(args) => {
            show_plan(operator, &steps, &warnings, &id)?;
            ensure_confirmed(&steps, &id, args)?;
            client.apply(items, &steps).await
        }
        AsCodeCommand::Drift(_) => drift::report(operator, steps),
        AsCodeCommand::Plan(_) | AsCodeCommand::Export(_) => {
            show_plan(operator, &steps, &warnings, &id).and_then(|()| ensure_applicable(&steps))
        }
    }
}
