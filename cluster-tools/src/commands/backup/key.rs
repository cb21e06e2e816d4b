//! `woadctl backup key`: prints the private keys that decrypt backups.

use serde_json::json;

use super::Operator;
use super::target::KeyArgs;
use crate::failure::Failure;

pub(crate) async fn run(operator: &Operator, args: KeyArgs) -> Result<(), Failure> {
    let keys = args.keys(operator).await?;
    let keys: Vec<_> = std::iter::once(keys.sealing).chain(keys.earlier).collect();
    let shown = keys.iter().map(|key| json!({ "id": key.id(), "identity": *key.identity_text() }));
    operator.output.show(&json!({ "keys": shown.collect::<Vec<_>>() }), |_| {
        // The format of age identity files.
        let lines = keys.iter().map(|key| format!("# {}\n{}\n", key.id(), *key.identity_text()));
        lines.collect::<Vec<_>>().concat()
    })
}
