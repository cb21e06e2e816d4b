//! Compatibility tests for real provisioning services: requests with every attribute that their default mappings send,
//! and the resulting user. The requests follow the documentation that each file cites.

mod entra;
mod jumpcloud;
mod okta;
mod onelogin;

use serde_json::{Value, json};

use crate::testing::{Fixture, GROUP, PATCH, ScimResponse};

const ENTERPRISE: &str = "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User";

/// An HTTP method, and a function that builds the request body from the current resource.
type UpdateRequest = (&'static str, fn(Value) -> Value);
/// A service's name, and a function that builds its scenario for a user whose manager has the given ID.
type ProvisioningService = (&'static str, fn(&str) -> UserScenario);

/// The requests that a service sends for one user, and the expected results.
struct UserScenario {
    /// The body of its `POST /Users`.
    create: Value,
    /// The expected user after creation, without the fields that the server adds.
    expected_created: Value,
    /// The update requests.
    updates: Vec<UpdateRequest>,
    /// The expected differences after all updates; `null` means removed.
    expected_changes: Value,
}

/// Builds a PATCH body with these operations.
fn patch_body(operations: &Value) -> Value {
    json!({ "schemas": [PATCH], "Operations": operations })
}

/// Returns a user's client-supplied attributes, without those that the server adds.
fn client_attributes(user: &Value) -> Value {
    let mut attributes: Value = user.to_string().replace("/idm/hr/", "/").parse().unwrap();
    attributes.as_object_mut().unwrap().retain(|name, _| !["schemas", "id", "meta"].contains(&name.as_str()));
    attributes
}

#[tokio::test]
async fn each_service_creates_and_updates_users_with_all_its_attributes() {
    check_user_provisioning(Fixture::new).await;
}

#[tokio::test]
async fn each_service_also_works_on_an_identity_source_endpoint() {
    let new_fixture = || {
        let mut fixture = Fixture::new();
        fixture.act_as_source("hr");
        fixture
    };
    check_user_provisioning(new_fixture).await;
    check_group_provisioning(&new_fixture()).await;
}

async fn check_user_provisioning(fixture: fn() -> Fixture) {
    let services: [ProvisioningService; 5] = [
        ("Entra ID", entra::user_scenario),
        ("Okta", okta::user_scenario),
        ("OneLogin", onelogin::user_scenario),
        ("OneLogin, with the names of SCIM 1.1", onelogin::legacy_user_scenario),
        ("JumpCloud", jumpcloud::user_scenario),
    ];
    for (service, user) in services {
        let fixture = fixture();
        let manager = fixture.create_user("manager", json!({})).await.id();
        let UserScenario { create, expected_created, updates, expected_changes } = user(&manager);
        let response = fixture.call("POST", "/Users", &create).await;
        assert_eq!(response.status, 201, "{service}: {}", response.text);
        assert_eq!(client_attributes(&response.json()), expected_created, "{service}");
        let path = format!("/Users/{}", response.id());
        for (method, body) in updates {
            let before = fixture.get(&path).await.json();
            let response = fixture.call(method, &path, &body(before)).await;
            assert_eq!(response.status, 200, "{service}: {}", response.text);
        }
        let mut expected = expected_created;
        let fields = expected.as_object_mut().unwrap();
        for (name, value) in expected_changes.as_object().unwrap() {
            fields.insert(name.clone(), value.clone());
        }
        fields.retain(|_, value| !value.is_null());
        assert_eq!(client_attributes(&fixture.get(&path).await.json()), expected, "{service}");
    }
}

/// Covers how the services create groups and change their members.
#[tokio::test]
async fn each_service_creates_groups_and_changes_members() {
    check_group_provisioning(&Fixture::new()).await;
}

async fn check_group_provisioning(fixture: &Fixture) {
    // Entra ID specifies a schema of its own.
    let entra = "http://schemas.microsoft.com/2006/11/ResourceManagement/ADSCIM/2.0/Group";
    let expected_created = json!({ "schemas": [GROUP, entra], "displayName": "a", "externalId": "1", "meta": { "resourceType": "Group" } });
    let member_operation =
        |op: &str, id: &str| json!([{ "op": op, "path": "members", "value": [{ "$ref": null, "value": id }] }]);
    let remove_by_filter = |id: &str| json!([{ "op": "remove", "path": format!("members[value eq \"{id}\"]") }]);
    let user = fixture.create_user("alice", json!({})).await.id();
    let group = fixture.call("POST", "/Groups", &expected_created).await;
    assert_eq!(group.status, 201, "{}", group.text);
    let path = format!("/Groups/{}", group.id());
    // Microsoft's own test requests repeat the ID, and specify a member as a plain string.
    let mut by_text = patch_body(&json!([{ "op": "add", "path": "members", "value": user }]));
    by_text["id"] = group.id().into();
    for (body, members) in [
        (patch_body(&member_operation("Add", &user)), 1),
        (patch_body(&member_operation("Remove", &user)), 0),
        (by_text, 1),
        (patch_body(&remove_by_filter(&user)), 0),
        // Okta repeats the group's ID with each rename.
        (patch_body(&json!([{ "op": "replace", "value": { "id": group.id(), "displayName": "b" } }])), 0),
    ] {
        let response = fixture.call("PATCH", &path, &body).await;
        assert_eq!(response.status, 200, "{body}: {}", response.text);
        assert_eq!(response.json()["members"].as_array().map_or(0, Vec::len), members, "{body}");
    }
    let found = fixture.get("/Groups/?excludedAttributes=members&filter=displayName+eq+%22b%22").await;
    assert_eq!(found.json()["totalResults"], 1, "{}", found.text);
}
