//! `woadctl user certificate move-issuer`

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::realm::SHOW;
use woad_admin_api::voms::{MOVE_ISSUER, MoveIssuer};

use crate::admin::Call;
use crate::commands::Operator;
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::table::{cell, list};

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
    confirmation: Confirmation,
}

pub(crate) async fn run(operator: &Operator, args: MoveIssuerArgs) -> Result<(), Failure> {
    let MoveIssuerArgs { realm, from, to, confirmation } = args;
    let question = format!("Change the issuer of all users' certificates from {from} to {to}?");
    operator.confirm(&confirmation, Call::ask(&SHOW, &[&realm]), &question).await?;
    let body = MoveIssuer { from, to };
    let (mut moved, mut kept) = (0, Vec::new());
    let mut after: Option<String> = None;
    loop {
        let call = Call::send(&MOVE_ISSUER, &[&realm], &body);
        let answer = operator.call(after.iter().fold(call, |call, after| call.with("after", after))).await?;
        moved += answer.get("moved").and_then(Value::as_u64).unwrap_or_default();
        kept.extend(list(&answer, "kept").iter().cloned());
        let next = answer.get("next").and_then(Value::as_str).map(str::to_owned);
        // Stop on a repeated cursor, which would otherwise loop forever.
        if next.is_none() || next == after {
            break;
        }
        after = next;
    }
    operator.output.show(&json!({ "moved": moved, "kept": kept }), |_| {
        let stay = |one: &Value| format!("{} is unchanged: {}\n", cell(one, "user_name"), cell(one, "why"));
        let kept: String = kept.iter().map(stay).collect();
        format!("{moved} certificates have the new issuer\n{kept}")
    })
}
