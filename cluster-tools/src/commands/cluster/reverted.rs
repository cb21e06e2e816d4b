//! `woadctl cluster reverted`: lists and acknowledges the access restrictions that a restore has reverted.

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::cluster::{ACKNOWLEDGE_REVERTED, REVERTED};

use crate::admin::{Call, Pages};
use crate::commands::Operator;
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::table::{columns, rows};

#[derive(Args)]
pub(crate) struct RevertedArgs {
    /// Clear the list, after you have reapplied the changes that should stay. This does not change any access.
    #[arg(long)]
    acknowledge: bool,
    #[command(flatten)]
    confirmation: Confirmation,
}

pub(crate) async fn run(operator: &Operator, args: &RevertedArgs) -> Result<(), Failure> {
    if args.acknowledge {
        return acknowledge(operator, &args.confirmation).await;
    }
    let all = Pages::new(&operator.admin, "restrictions", || Call::ask(&REVERTED, &[])).all().await?;
    operator.output.show(&json!({ "restrictions": all }), |shown| {
        let rows = rows(shown, "restrictions", &["realm", "user_name", "change"]);
        columns(&["REALM", "USER NAME", "REVERTED CHANGE"], &rows)
    })
}

async fn acknowledge(operator: &Operator, confirmation: &Confirmation) -> Result<(), Failure> {
    let question = "Clear the list of reverted restrictions? The access that the restore reinstated will remain.";
    operator.confirm(confirmation, Call::ask(&REVERTED, &[]), question).await?;
    let mut total = 0;
    loop {
        let answer = operator.call(Call::ask(&ACKNOWLEDGE_REVERTED, &[])).await?;
        match answer.get("acknowledged").and_then(Value::as_u64).ok_or(Failure::Answer)? {
            0 => break,
            count => total += count,
        }
    }
    operator.output.show(&json!({ "acknowledged": total }), |_| format!("{total} acknowledged\n"))
}
