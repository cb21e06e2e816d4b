//! `woadctl user certificate move-issuer`: changes the issuer of users' linked certificates.

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::realm::SHOW;
use woad_admin_api::voms::{MOVE_ISSUER, MoveIssuerRequest};

use crate::admin::ApiCall;
use crate::commands::OperatorContext;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::table::{array_field, format_cell};
use crate::units::pluralise;

#[derive(Args)]
pub(crate) struct MoveIssuerArgs {
    /// Realm ID.
    realm: String,
    /// Current name of the certificate authority (CA), as `/C=IT/CN=CA` or CN=CA,C=IT.
    #[arg(long, value_name = "DN")]
    from: String,
    /// New name of the CA.
    #[arg(long, value_name = "DN")]
    to: String,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

pub(crate) async fn run(operator: &OperatorContext, args: MoveIssuerArgs) -> Result<(), CliError> {
    let MoveIssuerArgs { realm, from, to, confirmation } = args;
    let prompt = format!("Change the issuer of all users' certificates from {from} to {to}?");
    operator.confirm(&confirmation, ApiCall::new(&SHOW, &[&realm]), &prompt).await?;
    let body = MoveIssuerRequest { from, to };
    let mut moved = 0;
    let mut kept = Vec::new();
    let mut after: Option<String> = None;
    loop {
        let call = ApiCall::with_body(&MOVE_ISSUER, &[&realm], &body);
        let response = operator.call(after.iter().fold(call, |call, after| call.query("after", after))).await?;
        moved += response.get("moved").and_then(Value::as_u64).unwrap_or_default();
        kept.extend(array_field(&response, "kept").iter().cloned());
        let next = response.get("next").and_then(Value::as_str).map(str::to_owned);
        // Stop on a repeated cursor, which would otherwise loop forever.
        if next.is_none() || next == after {
            break;
        }
        after = next;
    }
    operator.output.print(&json!({ "moved": moved, "kept": kept }), |_| {
        let format_kept = |entry: &Value| {
            format!("{} is unchanged: {}\n", format_cell(entry, "user_name"), format_cell(entry, "why"))
        };
        let unchanged: String = kept.iter().map(format_kept).collect();
        format!("{} moved to the new issuer\n{unchanged}", pluralise(moved, "certificate"))
    })
}
