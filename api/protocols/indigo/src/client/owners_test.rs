//! Tests of client ownership.

use serde_json::{Value, json};

use crate::testing::{By, CLIENT_ADMIN, MANAGER, MIRA, PERSON, World};

impl World {
    /// Returns the IDs of the clients that a user owns.
    async fn owned(&self, who: woad_identity::UserId) -> Vec<Value> {
        let page = self.get(&format!("/iam/account/{who}/clients")).await;
        page["Resources"].as_array().unwrap().iter().map(|client| client["client_id"].clone()).collect()
    }
}

/// `oidc-agent` registers without a signed-in user. An owner may change the client, so later approvers must not become
/// owners.
#[tokio::test]
async fn a_program_that_registered_itself_belongs_to_whom_first_approves_it() {
    let world = World::new();
    let agent = world.registers_itself("oidc-agent:laptop");
    assert_eq!(world.get(&format!("/iam/api/clients/{agent}/owners")).await["totalResults"], 0);
    world.approves(MIRA, &agent);
    world.approves(PERSON, &agent);
    assert_eq!(world.owned(MIRA).await, [json!(agent.as_str())]);
    assert_eq!(world.owned(PERSON).await, Vec::<Value>::new());
    let owners = world.get(&format!("/iam/api/clients/{agent}/owners")).await;
    assert_eq!((&owners["totalResults"], &owners["Resources"][0]["userName"]), (&json!(1), &json!("mira")));
}

#[tokio::test]
async fn administrators_add_and_remove_owners() {
    let world = World::new();
    world.other_client("other");
    let owner = |who: &str| format!("/iam/api/clients/other/owners/{who}");
    for _ in 0..2 {
        assert_eq!(world.change("POST", &owner(&MANAGER.to_string()), json!(null)).await, (201, json!("")));
    }
    let shown = world.get(&format!("/iam/account/{MANAGER}/clients")).await;
    let client = json!({
        "client_id": "other", "client_name": "Another", "scope": "openid profile email address phone",
        "created_at": shown["Resources"][0]["created_at"], "active": true, "up_scoping_enabled": false,
    });
    assert_eq!(shown["Resources"], json!([client]));
    let found = world.get(&format!("/iam/api/search/clients?accountId={MANAGER}")).await;
    assert_eq!(found["totalResults"], 1);
    for _ in 0..2 {
        assert_eq!(world.change("DELETE", &owner(&MANAGER.to_string()), json!(null)).await.0, 204);
    }
    assert_eq!(world.owned(MANAGER).await, Vec::<Value>::new());
    let unknown = world.change("POST", &owner("nobody"), json!(null)).await;
    assert_eq!(unknown, (404, json!({ "error": "Account not found for id 'nobody'" })));
    assert_eq!(world.get("/iam/api/clients/nothing/owners").await["totalResults"], 0);
}

/// They can make any user an owner, which would otherwise expose every user's record.
#[tokio::test]
async fn clients_administrators_see_of_an_owner_who_it_is() {
    let world = World::with_roles();
    world.other_client("other");
    let path = "/iam/api/clients/other/owners";
    let by = By::Session(CLIENT_ADMIN);
    assert_eq!(world.send(by, "POST", &format!("{path}/{MIRA}"), &[], "").await.status, 201);
    let told = |owners: &Value| {
        let mut names: Vec<&str> = owners["Resources"][0].as_object().unwrap().keys().map(String::as_str).collect();
        names.sort_unstable();
        names.join(" ")
    };
    let owners = world.send(by, "GET", path, &[], "").await.json();
    assert_eq!(told(&owners), "active displayName emails id meta name userName");
    assert_eq!(owners["Resources"][0]["emails"][0]["value"], format!("{MIRA}@no-address.invalid"));
    assert!(told(&world.get(path).await).contains("groups"), "administrators see all of it");
}
