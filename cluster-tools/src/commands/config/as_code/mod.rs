//! `woadctl config export`, `plan`, `apply` and `drift`. The node compares and writes; this module reads the files and
//! prints the results.

mod files;
mod node;
mod shown;

use std::path::PathBuf;

use clap::{Args, Subcommand};
use serde_json::json;
use woad_admin_api::configuration::{Action, Plan, Step};

use crate::commands::Operator;
use crate::failure::Failure;
use crate::output::write;
use files::Files;
use node::Node;

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Print a realm's configuration as YAML, without users, memberships or secrets.
    Export(ExportArgs),
    /// Show what applying the files would change.
    Plan(PlanArgs),
    /// Apply the files to a realm. After an interruption, run it again.
    Apply(ApplyArgs),
    /// Show the manual changes that differ from the files, and who made them. Exits with code 1 if there are any.
    Drift(FileArgs),
}

#[derive(Args)]
pub(crate) struct ExportArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct FileArgs {
    /// Realm ID.
    realm: String,
    /// YAML file; can be repeated. A section that is in no file is left unchanged, and an empty section means "none".
    #[arg(long = "file", value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
}

#[derive(Args)]
pub(crate) struct PlanArgs {
    #[command(flatten)]
    of: FileArgs,
    /// Check each step separately, for a change that is too large to simulate. Applying it can then stop halfway.
    #[arg(long)]
    no_simulation: bool,
}

#[derive(Args)]
pub(crate) struct ApplyArgs {
    #[command(flatten)]
    planning: PlanArgs,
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

fn show(operator: &Operator, steps: &[Step], warnings: &[String], id: &str) -> Result<(), Failure> {
    operator
        .output
        .show(&json!({ "id": id, "steps": steps, "warnings": warnings }), |_| shown::plan(steps, warnings, id))
}

/// Fails if a step is rejected, unless another step may remove the cause.
fn is_possible(steps: &[Step]) -> Result<(), Failure> {
    let has_others = steps.iter().any(|step| step.refusal.is_none() && step.action != Action::Compare);
    let refused =
        steps.iter().find_map(|step| Some((step, step.refusal.as_ref().filter(|why| !(why.may_pass && has_others))?)));
    refused.map_or(Ok(()), |(step, why)| {
        Err(Failure::Stopped(format!("{}: {}; nothing was done", shown::place(step.section, &step.name), why.detail)))
    })
}

fn is_allowed(steps: &[Step], id: &str, args: &ApplyArgs) -> Result<(), Failure> {
    let (deletions, by_hand) =
        (steps.iter().map(|step| step.deletions).sum::<usize>(), steps.iter().filter(|step| step.by_hand).count());
    let why = if args.plan.as_ref().is_some_and(|read| read.trim() != id) {
        "the realm or the files have changed since that plan was created: review this plan".to_owned()
    } else if by_hand != 0 && !args.overwrite {
        format!("manual changes would be undone ({by_hand}): copy them into the files, or add --overwrite")
    } else if deletions != 0 && !args.delete {
        format!("the plan deletes items ({deletions}): add --delete if that is intended")
    } else {
        return is_possible(steps);
    };
    Err(Failure::Stopped(format!("{why}; nothing was done")))
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    let (of, simulates) = match &command {
        Command::Export(ExportArgs { realm }) => {
            let document = Node { operator, realm }.export().await?;
            return if operator.output.is_table() {
                write(&files::text(&document)?)
            } else {
                operator.output.show(&document, |_| String::new())
            };
        }
        Command::Plan(args) | Command::Apply(ApplyArgs { planning: args, .. }) => (&args.of, !args.no_simulation),
        Command::Drift(of) => (of, false),
    };
    let (node, files) = (Node { operator, realm: &of.realm }, Files::read(&of.files)?);
    let items = node.with_deletions(&files).await?;
    let mut plan = node.plan(&items, files.exported_at).await?;
    if simulates {
        node.simulate(&mut plan, &items, files.exported_at).await?;
    }
    let Plan { mut steps, warnings } = plan;
    let id = shown::id(&steps);
    match &command {
        Command::Apply(args) => {
            show(operator, &steps, &warnings, &id)?;
            is_allowed(&steps, &id, args)?;
            node.apply(items, &steps).await
        }
        Command::Drift(_) => {
            steps.retain(|step| {
                step.by_hand || !step.compared.is_empty() || (step.action == Action::Delete && !step.applied)
            });
            operator.output.show(&json!({ "steps": steps }), |_| shown::drift(&steps))?;
            if steps.is_empty() { Ok(()) } else { Err(Failure::Findings(steps.len())) }
        }
        Command::Plan(_) | Command::Export(_) => {
            show(operator, &steps, &warnings, &id).and_then(|()| is_possible(&steps))
        }
    }
}
