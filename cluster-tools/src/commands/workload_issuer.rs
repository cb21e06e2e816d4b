//! `woadctl workload-issuer`: manages the platforms whose tokens can authenticate clients.

use std::path::PathBuf;

use clap::builder::{OsStringValueParser, TypedValueParser as _};
use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::duration::parse_seconds;
use woad_admin_api::workload_issuer::{DELETE, LIST, SET, SetWorkloadIssuerRequest};

use super::client::read_public_keys;
use super::{OperatorContext, not_found_error};
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::table::{array_field, format_cell, render_columns, render_key_values};

#[derive(Subcommand)]
pub(crate) enum WorkloadIssuerCommand {
    /// Create a workload issuer, or update the given fields of an existing one.
    Set(SetWorkloadIssuerArgs),
    /// List the workload issuers of a realm.
    List(ListWorkloadIssuersArgs),
    /// Delete a workload issuer that no client uses.
    Delete(DeleteWorkloadIssuerArgs),
}

#[derive(Args)]
pub(crate) struct SetWorkloadIssuerArgs {
    /// Realm ID.
    realm: String,
    /// Name by which clients refer to the issuer, such as github.
    name: String,
    /// The exact iss claim of the platform's tokens. Required for a new issuer.
    #[arg(long, value_name = "URL")]
    issuer: Option<String>,
    /// File with the platform's public keys, as a JSON Web Key Set or in PEM; - for standard input. By default, or
    /// with an empty value, the keys are found by OpenID Connect discovery.
    #[arg(long, value_name = "FILE", value_parser = OsStringValueParser::new().map(PathBuf::from))]
    jwks: Option<PathBuf>,
    /// Longest token lifetime that is accepted, up to 7d. Default: 1h.
    #[arg(long, value_name = "DURATION", value_parser = parse_seconds)]
    max_lifetime: Option<u32>,
}

#[derive(Args)]
pub(crate) struct ListWorkloadIssuersArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct DeleteWorkloadIssuerArgs {
    /// Realm ID.
    realm: String,
    /// Name of the workload issuer.
    name: String,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

const LIST_FIELD: &str = "workload_issuers";
const FIELDS: [(&str, &str); 4] =
    [("name", "name"), ("issuer", "issuer"), ("maximum lifetime", "max_lifetime_seconds"), ("keys", "jwks")];

fn render_list(response: &Value) -> String {
    let to_row = |issuer: &Value| {
        let keys = match issuer.get("jwks").and_then(Value::as_str) {
            None | Some("") => "discovery",
            Some(r#"{"keys":[]}"#) => "none",
            Some(_) => "stored",
        };
        let cells = ["name", "issuer", "max_lifetime_seconds"].map(|field| format_cell(issuer, field));
        cells.into_iter().chain([keys.to_owned()]).collect()
    };
    let rows: Vec<Vec<String>> = array_field(response, LIST_FIELD).iter().map(to_row).collect();
    render_columns(&["NAME", "ISSUER", "MAXIMUM LIFETIME", "KEYS"], &rows)
}

pub(crate) async fn run(operator: &OperatorContext, command: WorkloadIssuerCommand) -> Result<(), CliError> {
    match command {
        WorkloadIssuerCommand::Set(args) => set(operator, args).await,
        WorkloadIssuerCommand::List(args) => {
            operator.call_and_show(ApiCall::new(&LIST, &[&args.realm]), render_list).await
        }
        WorkloadIssuerCommand::Delete(DeleteWorkloadIssuerArgs { realm, name, confirmation }) => {
            let question = format!("Delete workload issuer {name} of realm {realm}?");
            let not_found =
                not_found_error(&format!("workload issuer {name} in realm {realm}"), "workload-issuer list");
            let is_target = |issuer: &Value| format_cell(issuer, "name") == name;
            let list = ApiCall::new(&LIST, &[&realm]);
            operator.confirm_listed(&confirmation, list, LIST_FIELD, is_target, not_found, &question).await?;
            operator.delete(ApiCall::new(&DELETE, &[&realm, &name]), "workload issuer", name.as_str()).await
        }
    }
}

async fn set(operator: &OperatorContext, args: SetWorkloadIssuerArgs) -> Result<(), CliError> {
    let SetWorkloadIssuerArgs { realm, name, issuer, jwks, max_lifetime } = args;
    let keys = jwks.as_deref().map(read_public_keys).transpose()?;
    if keys.as_deref() == Some("") && jwks.is_some_and(|path| !path.as_os_str().is_empty()) {
        return Err(CliError::Usage("the file for --jwks is empty".to_owned()));
    }
    let issuers = operator.call(ApiCall::new(&LIST, &[&realm])).await?;
    let current = array_field(&issuers, LIST_FIELD).iter().find(|issuer| format_cell(issuer, "name") == name);
    let current_text = |field| current?.get(field)?.as_str().map(str::to_owned);
    let current_lifetime = || current?.get("max_lifetime_seconds")?.as_u64()?.try_into().ok();
    let missing_issuer = || CliError::Usage("a new workload issuer needs --issuer URL".to_owned());
    let body = SetWorkloadIssuerRequest {
        issuer: issuer.or_else(|| current_text("issuer")).ok_or_else(missing_issuer)?,
        jwks: keys.or_else(|| current_text("jwks")).unwrap_or_default(),
        max_lifetime_seconds: max_lifetime.or_else(current_lifetime).unwrap_or_default(),
    };
    operator
        .call_and_show(ApiCall::with_body(&SET, &[&realm, &name], &body), |issuer| render_key_values(issuer, &FIELDS))
        .await
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::render_list;

    #[test]
    fn empty_key_set_is_listed_as_none() {
        let list = render_list(&json!({"workload_issuers": [{"name": "ci", "jwks": r#"{"keys":[]}"#}]}));
        assert!(list.trim_end().ends_with("none"), "{list}");
    }
}
