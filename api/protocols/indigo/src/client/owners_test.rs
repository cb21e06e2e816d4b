//! Tests of client ownership.

use serde_json::{Value, json};

use crate::testing::{CLIENT_ADMIN, Fixture, MANAGER, MIRA, TestCaller, USER};

impl Fixture {
    /// Returns the IDs of the clients that a user owns.
    async fn owned_client_ids(&self, user: woad_identity::UserId) -> Vec<Value> {
        let page = self.get(&format!("/iam/account/{user}/clients")).await;
        page["Resources"].as_array().unwrap().iter().map(|client| client["client_id"].clone()).collect()
    }
}

/// `oidc-agent` registers without a signed-in user. An owner may change the client, so later approvers must not become
/// owners.
#[tokio::test]
async fn self_registered_client_is_owned_by_its_first_approver() {
    let fixture = Fixture::new();
    let agent = fixture.register_public_client("oidc-agent:laptop");
    assert_eq!(fixture.get(&format!("/iam/api/clients/{agent}/owners")).await["totalResults"], 0);
    fixture.approve_device(MIRA, &agent);
    fixture.approve_device(USER, &agent);
    assert_eq!(fixture.owned_client_ids(MIRA).await, [json!(agent.as_str())]);
    assert_eq!(fixture.owned_client_ids(USER).await, Vec::<Value>::new());
    let owners = fixture.get(&format!("/iam/api/clients/{agent}/owners")).await;
    assert_eq!((&owners["totalResults"], &owners["Resources"][0]["userName"]), (&json!(1), &json!("mira")));
}

#[tokio::test]
async fn administrators_add_and_remove_owners() {
    let fixture = Fixture::new();
    fixture.create_other_client("other");
    let owner_path = |user: &str| format!("/iam/api/clients/other/owners/{user}");
    for _ in 0..2 {
        assert_eq!(fixture.send_change("POST", &owner_path(&MANAGER.to_string()), json!(null)).await, (201, json!("")));
    }
    let fetched = fixture.get(&format!("/iam/account/{MANAGER}/clients")).await;
    let client = json!({
        "client_id": "other", "client_name": "Another", "scope": "openid profile email address phone",
        "created_at": fetched["Resources"][0]["created_at"], "active": true, "up_scoping_enabled": false,
    });
    assert_eq!(fetched["Resources"], json!([client]));
    let page = fixture.get(&format!("/iam/api/search/clients?accountId={MANAGER}")).await;
    assert_eq!(page["totalResults"], 1);
    for _ in 0..2 {
        assert_eq!(fixture.send_change("DELETE", &owner_path(&MANAGER.to_string()), json!(null)).await.0, 204);
    }
    assert_eq!(fixture.owned_client_ids(MANAGER).await, Vec::<Value>::new());
    let unknown = fixture.send_change("POST", &owner_path("unknown"), json!(null)).await;
    assert_eq!(unknown, (404, json!({ "error": "Account not found for id 'unknown'" })));
    assert_eq!(fixture.get("/iam/api/clients/nothing/owners").await["totalResults"], 0);
}

/// They can make any user an owner, which would otherwise expose every user's record.
#[tokio::test]
async fn client_administrators_see_only_the_identity_of_owners() {
    let fixture = Fixture::with_roles();
    fixture.create_other_client("other");
    let path = "/iam/api/clients/other/owners";
    let caller = TestCaller::Session(CLIENT_ADMIN);
    assert_eq!(fixture.send(caller, "POST", &format!("{path}/{MIRA}"), &[], "").await.status, 201);
    let owner_names = |owners: &Value| {
        let mut names: Vec<&str> = owners["Resources"][0].as_object().unwrap().keys().map(String::as_str).collect();
        names.sort_unstable();
        names.join(" ")
    };
    let owners = fixture.send(caller, "GET", path, &[], "").await.json();
    assert_eq!(owner_names(&owners), "active displayName emails id meta name userName");
    assert_eq!(owners["Resources"][0]["emails"][0]["value"], format!("{MIRA}@no-address.invalid"));
    assert!(owner_names(&fixture.get(path).await).contains("groups"), "administrators see the full user record");
}
