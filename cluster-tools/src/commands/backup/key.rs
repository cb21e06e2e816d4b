//! `woadctl backup key`: prints the private keys that decrypt backups.

use serde_json::json;

use super::OperatorContext;
use super::target::BackupKeyArgs;
use crate::error::CliError;

pub(crate) async fn run(operator: &OperatorContext, args: BackupKeyArgs) -> Result<(), CliError> {
    let keys = args.load_keys(operator).await?;
    let keys: Vec<_> = std::iter::once(keys.current).chain(keys.previous).collect();
    let entries = keys.iter().map(|key| json!({ "id": key.id(), "identity": *key.export_age_identity() }));
    operator.output.print(&json!({ "keys": entries.collect::<Vec<_>>() }), |_| {
        // The format of age identity files.
        let lines = keys.iter().map(|key| format!("# {}\n{}\n", key.id(), *key.export_age_identity()));
        lines.collect::<Vec<_>>().concat()
    })
}
