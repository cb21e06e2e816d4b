//! Compatibility tests for real provisioning services: requests with every attribute that their default mappings send,
//! and the resulting user. The requests follow the documentation that each file cites.

mod entra;
mod jumpcloud;
mod okta;
mod onelogin;

use serde_json::{Value, json};

use crate::testing::{GROUP, PATCH, ScimAnswer, World};

const ENTERPRISE: &str = "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User";

/// An HTTP method, and a function that builds the request body from the current resource.
type Change = (&'static str, fn(Value) -> Value);
/// A service's name, and a function that builds its scenario for a user whose manager has the given ID.
type Service = (&'static str, fn(&str) -> Person);

/// The requests that a service sends for one user, and the expected results.
struct Person {
    /// The body of its `POST /Users`.
    create: Value,
    /// The expected user after creation, without the fields that the server adds.
    made: Value,
    /// The update requests.
    changes: Vec<Change>,
    /// The expected differences after all updates; `null` means removed.
    changed: Value,
}

/// Builds a PATCH body with these operations.
fn patch(operations: &Value) -> Value {
    json!({ "schemas": [PATCH], "Operations": operations })
}

/// Returns a user's client-supplied attributes, without those that the server adds.
fn said(person: &Value) -> Value {
    let mut said: Value = person.to_string().replace("/idm/hr/", "/").parse().unwrap();
    said.as_object_mut().unwrap().retain(|name, _| !["schemas", "id", "meta"].contains(&name.as_str()));
    said
}

#[tokio::test]
async fn each_service_makes_and_changes_people_with_all_that_it_sends() {
    people(World::new).await;
}

#[tokio::test]
async fn each_service_does_the_same_at_an_identity_managers_address() {
    let world = || {
        let mut world = World::new();
        world.become_manager("hr");
        world
    };
    people(world).await;
    groups(&world()).await;
}

async fn people(world: fn() -> World) {
    let services: [Service; 5] = [
        ("Entra ID", entra::person),
        ("Okta", okta::person),
        ("OneLogin", onelogin::person),
        ("OneLogin, with the names of SCIM 1.1", onelogin::earlier_person),
        ("JumpCloud", jumpcloud::person),
    ];
    for (service, person) in services {
        let world = world();
        let manager = world.user("manager", json!({})).await.id();
        let Person { create, made, changes, changed } = person(&manager);
        let answer = world.call("POST", "/Users", &create).await;
        assert_eq!(answer.status, 201, "{service}: {}", answer.text);
        assert_eq!(said(&answer.json()), made, "{service}");
        let path = format!("/Users/{}", answer.id());
        for (method, body) in changes {
            let before = world.get(&path).await.json();
            let answer = world.call(method, &path, &body(before)).await;
            assert_eq!(answer.status, 200, "{service}: {}", answer.text);
        }
        let mut expected = made;
        let fields = expected.as_object_mut().unwrap();
        for (name, value) in changed.as_object().unwrap() {
            fields.insert(name.clone(), value.clone());
        }
        fields.retain(|_, value| !value.is_null());
        assert_eq!(said(&world.get(&path).await.json()), expected, "{service}");
    }
}

/// Covers how the services create groups and change their members.
#[tokio::test]
async fn each_service_makes_groups_and_moves_members() {
    groups(&World::new()).await;
}

async fn groups(world: &World) {
    // Entra ID specifies a schema of its own.
    let entra = "http://schemas.microsoft.com/2006/11/ResourceManagement/ADSCIM/2.0/Group";
    let made = json!({ "schemas": [GROUP, entra], "displayName": "a", "externalId": "1", "meta": { "resourceType": "Group" } });
    let by_value =
        |op: &str, id: &str| json!([{ "op": op, "path": "members", "value": [{ "$ref": null, "value": id }] }]);
    let by_filter = |id: &str| json!([{ "op": "remove", "path": format!("members[value eq \"{id}\"]") }]);
    let person = world.user("alice", json!({})).await.id();
    let group = world.call("POST", "/Groups", &made).await;
    assert_eq!(group.status, 201, "{}", group.text);
    let path = format!("/Groups/{}", group.id());
    // Microsoft's own test requests repeat the ID, and specify a member as a plain string.
    let mut by_text = patch(&json!([{ "op": "add", "path": "members", "value": person }]));
    by_text["id"] = group.id().into();
    for (body, members) in [
        (patch(&by_value("Add", &person)), 1),
        (patch(&by_value("Remove", &person)), 0),
        (by_text, 1),
        (patch(&by_filter(&person)), 0),
        // Okta repeats the group's ID with each rename.
        (patch(&json!([{ "op": "replace", "value": { "id": group.id(), "displayName": "b" } }])), 0),
    ] {
        let answer = world.call("PATCH", &path, &body).await;
        assert_eq!(answer.status, 200, "{body}: {}", answer.text);
        assert_eq!(answer.json()["members"].as_array().map_or(0, Vec::len), members, "{body}");
    }
    let found = world.get("/Groups/?excludedAttributes=members&filter=displayName+eq+%22b%22").await;
    assert_eq!(found.json()["totalResults"], 1, "{}", found.text);
}
