//! Looks up clients by name. Names need not be unique.

use serde_json::Value;
use woad_admin_api::client::{LIST, SHOW};

use crate::admin::{Call, Pages};
use crate::commands::Operator;
use crate::failure::Failure;
use crate::table::{cell, is};

/// Returns the ID of the only client with this name. `failure` is the error of the lookup by ID, and is returned if no
/// client has the name either.
///
/// A dynamically registered client chose its own name, which may be that of another client. It can therefore be found
/// only by ID.
pub(super) async fn by_name(operator: &Operator, realm: &str, name: &str, failure: Failure) -> Result<String, Failure> {
    let all = Pages::new(&operator.admin, "clients", || Call::ask(&LIST, &[realm])).all().await?;
    only(&all, name, failure)
}

fn only(clients: &[Value], name: &str, failure: Failure) -> Result<String, Failure> {
    let has_name = |client: &&Value| cell(client, "client_name").to_lowercase() == name.trim().to_lowercase();
    let (strange, known): (Vec<&Value>, Vec<&Value>) =
        clients.iter().filter(has_name).partition(|client| is(client, "dynamically_registered"));
    let ids =
        |clients: &[&Value]| clients.iter().map(|client| cell(client, "client_id")).collect::<Vec<_>>().join(", ");
    match (known.as_slice(), strange.as_slice()) {
        ([one], _) => Ok(cell(one, "client_id")),
        ([], []) => Err(failure),
        ([], strange) => Err(Failure::Usage(format!(
            "{name} is the name of a dynamically registered client, which can choose any name; specify its ID: {}",
            ids(strange)
        ))),
        (several, _) => {
            Err(Failure::Usage(format!("{} clients are named {name}; specify the ID: {}", several.len(), ids(several))))
        }
    }
}

/// Resolves a client ID or name to the ID, for requests that refer to the client among other things.
pub(in crate::commands) async fn find_client(operator: &Operator, realm: &str, text: &str) -> Result<String, Failure> {
    match operator.call(Call::ask(&SHOW, &[realm, text])).await {
        Err(failure) if failure.is_kind("no-such-client") => by_name(operator, realm, text, failure).await,
        known => known.map(|_| text.to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_name_counts_if_one_client_has_it_and_did_not_choose_it_itself() {
        let client = |id: &str, name: &str, registered: bool| json!({ "client_id": id, "client_name": name, "dynamically_registered": registered });
        let all = [
            client("1", "Portal", false),
            client("2", "portal", true),
            client("3", "Job", false),
            client("4", "job", false),
            client("5", "Editor", true),
        ];
        let find = |name: &str| only(&all, name, Failure::NotConfirmed).map_err(|failure| failure.to_string());
        assert_eq!(find("portal"), Ok("1".to_owned()));
        assert!(find("Job").unwrap_err().ends_with("say the id: 3, 4"));
        assert!(find("Editor").unwrap_err().ends_with("say its id: 5"));
        assert_eq!(find("Wiki").unwrap_err(), Failure::NotConfirmed.to_string());
    }
}
