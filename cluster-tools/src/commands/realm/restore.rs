//! `woadctl realm cancel-restore`, and the list of running restores. `woad restore --realm` starts them.

use clap::Args;
use serde_json::Value;
use woad_admin_api::realm_restore::CANCEL;

use crate::admin::ApiCall;
use crate::commands::OperatorContext;
use crate::error::CliError;
use crate::table::{array_field, format_cell, render_columns};

#[derive(Args)]
pub(crate) struct CancelRestoreArgs {
    /// ID of the realm that is being restored.
    id: String,
}

/// Renders the running restores of a list of realms as a table. Returns nothing if there are none.
pub(super) fn render_restoring(response: &Value) -> String {
    let to_row = |restore: &Value| {
        let [realm, started, phase, imported, batches] =
            ["realm", "started_ms", "phase", "imported_batches", "batches"].map(|name| format_cell(restore, name));
        let problem = restore.get("problem").and_then(Value::as_str);
        let phase = problem.map_or(phase, |problem| format!("blocked: {problem}"));
        vec![realm, started, format!("{imported} of {batches}"), phase]
    };
    let rows: Vec<Vec<String>> = array_field(response, "restoring").iter().map(to_row).collect();
    if rows.is_empty() {
        return String::new();
    }
    format!("\nRealms being restored:\n{}", render_columns(&["ID", "STARTED", "BATCHES IMPORTED", "PHASE"], &rows))
}

pub(super) async fn cancel(operator: &OperatorContext, args: CancelRestoreArgs) -> Result<(), CliError> {
    let render = |restore: &Value| format!("the restore of realm {} is cancelled\n", format_cell(restore, "realm"));
    operator.call_and_show(ApiCall::new(&CANCEL, &[&args.id]), render).await
}
