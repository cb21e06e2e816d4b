//! `woadctl cluster rotate-key`, `rotate-ca` and `finish-rotation`: rotate the cluster key and the cluster CA.

use serde_json::{Value, json};
use woad_admin_api::Endpoint;
use woad_admin_api::cluster::FINISH_ROTATION;

use super::OperatorContext;
use super::bundle::{BundleDestination, RecoveryBundleArgs};
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::output::print_note;
use crate::table::array_field;

pub(super) async fn start(
    operator: &OperatorContext,
    args: RecoveryBundleArgs,
    endpoint: &Endpoint,
    key_kind: &str,
) -> Result<(), CliError> {
    let label = key_label(key_kind);
    match args.call_and_save(operator, ApiCall::new(endpoint, &[])).await? {
        BundleDestination::None => return Err(CliError::InvalidResponse),
        BundleDestination::Stdout => {}
        BundleDestination::File(path, _) => {
            let file = path.display().to_string();
            let summary = json!({ "rotating": key_kind, "recovery_bundle_file": file });
            operator
                .output
                .print(&summary, |_| format!("the {label} is being rotated; new recovery bundle in {file}\n"))?;
        }
    }
    print_note(&format!("the {label} rotation continues by itself; `woadctl cluster status` shows the pending nodes"));
    Ok(())
}

/// Returns the display name of a rotated key. JSON output calls the CA `authority`.
pub(super) fn key_label(key_kind: &str) -> &str {
    if key_kind == "authority" { "CA" } else { key_kind }
}

pub(super) async fn finish(operator: &OperatorContext, confirmation: &ConfirmationArgs) -> Result<(), CliError> {
    confirmation.confirm(
        "Stop waiting for the nodes that do not respond? They must then be removed before they can join again.",
    )?;
    let render = |response: &Value| -> String {
        let nodes: Vec<String> = array_field(response, "left_behind").iter().map(ToString::to_string).collect();
        format!("nodes without the new keys: {}; remove them, then they can join again\n", nodes.join(", "))
    };
    operator.call_and_show(ApiCall::new(&FINISH_ROTATION, &[]), render).await
}
