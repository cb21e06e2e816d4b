//! Looks up clients by name. Names need not be unique.

use serde_json::Value;
use woad_admin_api::client::{LIST, SHOW};

use crate::admin::{ApiCall, Paginator};
use crate::commands::OperatorContext;
use crate::error::CliError;
use crate::table::{format_cell, is_true};

/// Returns the ID of the only client with this name. `failure` is the error of the lookup by ID, and is returned if no
/// client has the name either.
///
/// A dynamically registered client chose its own name, which may be that of another client. It can therefore be found
/// only by ID.
pub(super) async fn find_id_by_name(
    operator: &OperatorContext,
    realm: &str,
    name: &str,
    failure: CliError,
) -> Result<String, CliError> {
    let clients = Paginator::new(&operator.admin, "clients", || ApiCall::new(&LIST, &[realm])).fetch_all().await?;
    select_unique(&clients, name, failure)
}

fn select_unique(clients: &[Value], name: &str, failure: CliError) -> Result<String, CliError> {
    let has_name = |client: &&Value| format_cell(client, "client_name").to_lowercase() == name.trim().to_lowercase();
    let (dynamic, existing): (Vec<&Value>, Vec<&Value>) =
        clients.iter().filter(has_name).partition(|client| is_true(client, "dynamically_registered"));
    let join_ids = |clients: &[&Value]| {
        clients.iter().map(|client| format_cell(client, "client_id")).collect::<Vec<_>>().join(", ")
    };
    match (existing.as_slice(), dynamic.as_slice()) {
        ([one], _) => Ok(format_cell(one, "client_id")),
        ([], []) => Err(failure),
        ([], dynamic) => Err(CliError::Usage(format!(
            "{name} is the name of a dynamically registered client, which can choose any name; specify its ID: {}",
            join_ids(dynamic)
        ))),
        (several, _) => Err(CliError::Usage(format!(
            "{} clients are named {name}; specify the ID: {}",
            several.len(),
            join_ids(several)
        ))),
    }
}

/// Resolves a client ID or name to the ID, for requests that refer to the client among other things.
pub(in crate::commands) async fn resolve_client_id(
    operator: &OperatorContext,
    realm: &str,
    text: &str,
) -> Result<String, CliError> {
    match operator.call(ApiCall::new(&SHOW, &[realm, text])).await {
        Err(failure) if failure.is_kind("no-such-client") => find_id_by_name(operator, realm, text, failure).await,
        existing => existing.map(|_| text.to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn name_must_be_unique_and_not_dynamically_registered() {
        let static_client =
            |id: &str, name: &str| json!({ "client_id": id, "client_name": name, "dynamically_registered": false });
        let dynamic_client =
            |id: &str, name: &str| json!({ "client_id": id, "client_name": name, "dynamically_registered": true });
        let clients = [
            static_client("1", "Portal"),
            dynamic_client("2", "portal"),
            static_client("3", "Job"),
            static_client("4", "job"),
            dynamic_client("5", "Editor"),
        ];
        let find =
            |name: &str| select_unique(&clients, name, CliError::NotConfirmed).map_err(|failure| failure.to_string());
        assert_eq!(find("portal"), Ok("1".to_owned()));
        assert!(find("Job").unwrap_err().ends_with("specify the ID: 3, 4"));
        assert!(find("Editor").unwrap_err().ends_with("specify its ID: 5"));
        assert_eq!(find("Wiki").unwrap_err(), CliError::NotConfirmed.to_string());
    }
}
