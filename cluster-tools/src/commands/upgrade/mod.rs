//! `woadctl upgrade …`: restarts the nodes with a newer binary, then raises the cluster level, which determines what
//! they may write.

mod nodes;
mod run;

use clap::Subcommand;
use serde_json::Value;
use woad_admin_api::cluster::{FINALISE_UPGRADE, PLAN_UPGRADE};

use super::Operator;
use crate::admin::Call;
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::table::{cell, fields, list};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Restart the nodes whose binary has been replaced, one at a time, each only when all other nodes are healthy.
    Run(run::RunArgs),
    /// Show how far the cluster level can be raised, and what blocks it.
    Plan,
    /// Raise the cluster level to the highest that every node supports. Older versions can no longer serve this cluster
    /// afterwards.
    Finalise(Confirmation),
}

const FIELDS: [(&str, &str); 3] = [("level", "level"), ("possible now", "possible"), ("newest", "newest")];

fn table(plan: &Value) -> String {
    let next: String = list(plan, "next")
        .iter()
        .map(|next| ["level ", &cell(next, "level"), " brings ", &cell(next, "brings"), "\n"].concat())
        .collect();
    let hindrances = list(plan, "hindrances").iter().filter_map(Value::as_str).map(|why| format!("- {why}\n"));
    let hindrances: String = hindrances.collect();
    let number = |name: &str| plan.get(name).and_then(Value::as_u64);
    let advice = if number("level") == number("newest") {
        "Nothing to do: the cluster is at the newest level that this node knows.\n".to_owned()
    } else if number("possible") > number("level") {
        "When you no longer need to roll any node back to an older version, run: woadctl upgrade finalise\n".to_owned()
    } else {
        format!("Blocked by:\n{hindrances}")
    };
    format!("{}\n{next}{advice}", fields(plan, &FIELDS))
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Run(args) => run::run(operator, &args).await,
        Command::Plan => operator.tell(Call::ask(&PLAN_UPGRADE, &[]), table).await,
        Command::Finalise(confirmation) => {
            let plan = operator.call(Call::ask(&PLAN_UPGRADE, &[])).await?;
            if plan.get("possible") != plan.get("level") {
                let question = format!(
                    "Raise the cluster from level {} to {}? Older versions can no longer serve it afterwards.",
                    cell(&plan, "level"),
                    cell(&plan, "possible")
                );
                confirmation.ask(&question)?;
            }
            let call = Call::ask(&FINALISE_UPGRADE, &[]);
            operator.tell(call, |answer| format!("the cluster is at level {}\n", cell(answer, "level"))).await
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_plan_ends_with_what_to_do() {
        let plan = |possible: u64, hindrances: &[&str]| {
            let next = json!([{ "level": 2, "brings": "more" }]);
            table(&json!({ "level": 1, "possible": possible, "newest": 2, "next": next, "hindrances": hindrances }))
        };
        assert!(plan(2, &[]).ends_with("woadctl upgrade finalise\n"));
        let held = plan(1, &["node 3 is old"]);
        assert!(held.ends_with("level 2 brings more\nIn the way:\n- node 3 is old\n"), "{held}");
        let newest = table(&json!({ "level": 2, "possible": 2, "newest": 2, "next": [], "hindrances": [] }));
        assert!(newest.contains("Nothing to do"), "{newest}");
    }
}
