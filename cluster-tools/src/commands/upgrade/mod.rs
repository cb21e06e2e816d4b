//! `woadctl upgrade …`: restarts the nodes with a newer binary, then raises the cluster level, which determines what
//! they may write.

mod nodes;
mod run;

use clap::Subcommand;
use serde_json::Value;
use woad_admin_api::cluster::{FINALISE_UPGRADE, PLAN_UPGRADE};

use super::OperatorContext;
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::table::{array_field, format_cell, render_key_values};

#[derive(Subcommand)]
pub(crate) enum UpgradeCommand {
    /// Restart the nodes whose binary has been replaced, one at a time, each only when all other nodes are healthy.
    Run(run::RunUpgradeArgs),
    /// Show how far the cluster level can be raised, and what blocks it.
    Plan,
    /// Raise the cluster level to the highest that every node supports. Older versions can no longer serve this cluster
    /// afterwards.
    Finalise(ConfirmationArgs),
}

const PLAN_FIELDS: [(&str, &str); 3] = [("level", "level"), ("can be raised to", "possible"), ("newest", "newest")];

fn render_plan(plan: &Value) -> String {
    let next: String = array_field(plan, "next")
        .iter()
        .map(|next| ["level ", &format_cell(next, "level"), ": ", &format_cell(next, "brings"), "\n"].concat())
        .collect();
    let blockers =
        array_field(plan, "hindrances").iter().filter_map(Value::as_str).map(|reason| format!("- {reason}\n"));
    let blockers: String = blockers.collect();
    let number_field = |name: &str| plan.get(name).and_then(Value::as_u64);
    let advice = if number_field("level") == number_field("newest") {
        "Nothing to do: the cluster is at the newest level that this node knows.\n".to_owned()
    } else if number_field("possible") > number_field("level") {
        "When you no longer need to roll any node back to an older version, run: woadctl upgrade finalise\n".to_owned()
    } else {
        format!("Blocked by:\n{blockers}")
    };
    format!("{}\n{next}{advice}", render_key_values(plan, &PLAN_FIELDS))
}

pub(crate) async fn run(operator: &OperatorContext, command: UpgradeCommand) -> Result<(), CliError> {
    match command {
        UpgradeCommand::Run(args) => run::run(operator, &args).await,
        UpgradeCommand::Plan => operator.call_and_show(ApiCall::new(&PLAN_UPGRADE, &[]), render_plan).await,
        UpgradeCommand::Finalise(confirmation) => {
            let plan = operator.call(ApiCall::new(&PLAN_UPGRADE, &[])).await?;
            if plan.get("possible") != plan.get("level") {
                let prompt = format!(
                    "Raise the cluster from level {} to {}? Older versions can no longer serve it afterwards.",
                    format_cell(&plan, "level"),
                    format_cell(&plan, "possible")
                );
                confirmation.confirm(&prompt)?;
            }
            let call = ApiCall::new(&FINALISE_UPGRADE, &[]);
            operator
                .call_and_show(call, |response| format!("the cluster is at level {}\n", format_cell(response, "level")))
                .await
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn plan_ends_with_the_next_step() {
        let render_test_plan = |possible: u64, blockers: &[&str]| {
            let next = json!([{ "level": 2, "brings": "more" }]);
            render_plan(&json!({ "level": 1, "possible": possible, "newest": 2, "next": next, "hindrances": blockers }))
        };
        assert!(render_test_plan(2, &[]).ends_with("woadctl upgrade finalise\n"));
        let blocked = render_test_plan(1, &["node 3 is old"]);
        assert!(blocked.ends_with("level 2: more\nBlocked by:\n- node 3 is old\n"), "{blocked}");
        let newest = render_plan(&json!({ "level": 2, "possible": 2, "newest": 2, "next": [], "hindrances": [] }));
        assert!(newest.contains("Nothing to do"), "{newest}");
    }
}
