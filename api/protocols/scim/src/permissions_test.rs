//! Permission tests: every role with every method on every resource.

use serde_json::{Value, json};
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::{Caller, GroupId, UserId};

use crate::testing::{ADMIN, Fixture, GROUP, INDIGO_GROUP, INDIGO_USER, PATCH, SEARCH, ScimResponse, USER, vo};

const METHODS: [&str; 5] = ["GET", "POST", "PUT", "PATCH", "DELETE"];

/// An action that a role is permitted.
#[derive(Clone, Copy, PartialEq)]
enum Capability {
    Nothing,
    ReadSelf,
    Read,
    Write,
}

#[tokio::test]
async fn each_role_is_limited_to_its_token_scopes() {
    let fixture = Fixture::new();
    let victim = fixture.create_user("victim", json!({})).await.id();
    let group = fixture.create_group("group", json!({})).await.id();
    let roles: [(&str, Option<String>, bool, &[Capability]); 6] = [
        ("anonymous", None, false, &[]),
        ("garbage", Some("abc".into()), false, &[]),
        ("client without scope", Some(fixture.issue_token(None, "storage.read:/")), false, &[Capability::Nothing]),
        ("reading client", Some(fixture.issue_token(None, "scim:read")), false, &[Capability::Read]),
        ("user", Some(fixture.issue_token(Some(ADMIN), "openid")), true, &[Capability::ReadSelf]),
        (
            "reading administrator",
            Some(fixture.issue_token(Some(ADMIN), "openid scim:read")),
            true,
            &[Capability::ReadSelf, Capability::Read],
        ),
    ];
    let user = json!({ "schemas": [USER], "userName": "victim" });
    let body = json!({ "schemas": [GROUP], "displayName": "group" });
    let operation = json!({ "op": "replace", "path": "nickName", "value": "x" });
    let patch = json!({ "schemas": [PATCH], "Operations": [operation] });
    let search = json!({ "schemas": [SEARCH] });
    let resources = [
        ("/Users".to_owned(), &user),
        (format!("/Users/{victim}"), &user),
        ("/Groups".to_owned(), &body),
        (format!("/Groups/{group}"), &body),
        ("/Users/.search".to_owned(), &search),
        ("/.search".to_owned(), &search),
        ("/Me".to_owned(), &user),
    ];
    let mut cells = 0;
    for (role, token, user_id, capabilities) in &roles {
        for (path, body) in &resources {
            for method in METHODS {
                let body = match method {
                    "GET" | "DELETE" => Value::Null,
                    "PATCH" => patch.clone(),
                    _ => (*body).clone(),
                };
                let text = if body.is_null() { String::new() } else { body.to_string() };
                let response = fixture.send(method, path, token.as_deref(), &[], &text).await;
                let search = path.ends_with(".search");
                let me = path == "/Me";
                let is_single_resource = path.matches('/').count() == 2 && !search;
                let offered = match method {
                    "GET" => !search,
                    "POST" => search || (!is_single_resource && !me),
                    _ => is_single_resource || me,
                };
                let reads = method == "GET" || search;
                let allowed = match reads {
                    true if me => capabilities.contains(&Capability::ReadSelf),
                    true => capabilities.contains(&Capability::Read),
                    false => capabilities.contains(&Capability::Write),
                };
                let expected = match () {
                    () if !offered => 405,
                    () if capabilities.is_empty() => 401,
                    () if allowed => 200,
                    () => 403,
                };
                assert_eq!(response.status, expected, "{role} {method} {path}: {}", response.text);
                let challenged = matches!(expected, 401 | 403);
                assert_eq!(response.headers.contains_key("www-authenticate"), challenged, "{role} {method} {path}");
                assert_eq!(response.headers.contains_key("allow"), expected == 405, "{role} {method} {path}");
                if expected != 200 {
                    response.error();
                }
                assert!(*user_id || !me || expected != 200);
                cells += 1;
            }
        }
    }
    assert!(cells >= 60);
}

#[tokio::test]
async fn discovery_documents_are_public() {
    let fixture = Fixture::new();
    for path in ["/ServiceProviderConfig", "/Schemas", "/ResourceTypes", "/ResourceTypes/User", "/openapi.json"] {
        let response = fixture.send("GET", path, None, &[], "").await;
        assert_eq!(response.status, 200, "{path}");
        for method in ["POST", "PUT", "PATCH", "DELETE"] {
            let response = fixture.send(method, path, None, &[], "").await;
            assert_eq!((response.error().0, response.header("allow")), (405, "GET,HEAD"), "{method} {path}");
        }
    }
    for path in ["/Schemas/urn:x", "/ResourceTypes/Robot", "/Bulk", "/Users/x/y", "/nothing"] {
        assert_eq!(fixture.send("GET", path, None, &[], "").await.error().0, 404, "{path}");
    }
    assert_eq!(fixture.send("GET", "/Schemas?filter=id+pr", None, &[], "").await.error().0, 403);
}

/// The token is checked again in the transaction.
#[tokio::test]
async fn users_can_change_only_their_own_unprivileged_attributes() {
    let fixture = Fixture::new();
    let token = fixture.issue_token(Some(ADMIN), "openid scim:read scim:write");
    let me = fixture.send("GET", "/Me", Some(&token), &[], "").await;
    assert_eq!((me.status, me.id()), (200, ADMIN.to_string()));
    assert!(me.json()["meta"]["location"].as_str().unwrap().ends_with(&format!("/scim/v2/Users/{ADMIN}")));
    for path in [
        "active",
        "userName",
        "externalId",
        "emails",
        "userType",
        "title",
        "password",
        "urn:indigo-dc:scim:schemas:IndigoUser:affiliation",
        "urn:indigo-dc:scim:schemas:IndigoUser:authorities",
        "urn:indigo-dc:scim:schemas:IndigoUser:labels",
        "groups",
        "id",
        "meta",
    ] {
        let operation = json!({ "op": "replace", "path": path, "value": "x" });
        let body = json!({ "schemas": [PATCH], "Operations": [operation] }).to_string();
        let response = fixture.send("PATCH", "/Me", Some(&token), &[], &body).await;
        assert_eq!(response.error(), (400, "mutability".into()), "{path}");
    }
    let operation = json!({ "op": "add", "value": { "nickName": "Al", "name": { "givenName": "Alice" } } });
    let body = json!({ "schemas": [PATCH], "Operations": [operation] }).to_string();
    let response = fixture.send("PATCH", "/Me", Some(&token), &[], &body).await;
    assert_eq!((response.status, &response.json()["nickName"]), (200, &json!("Al")));
    let body = json!({ "schemas": [USER], "userName": "other", "active": false, "displayName": "Alice" }).to_string();
    let response = fixture.send("PUT", "/Me", Some(&token), &[], &body).await.json();
    assert_eq!(response["userName"], "admin");
    assert_eq!(response["active"], true);
    assert_eq!(response["displayName"], "Alice");
    assert_eq!(response["nickName"], Value::Null);
    // The last administrator cannot be deleted.
    assert_eq!(fixture.send("DELETE", "/Me", Some(&token), &[], "").await.error().0, 409);
}

#[tokio::test]
async fn suspended_users_token_is_rejected() {
    let fixture = Fixture::new();
    let other = woad_identity::UserId([2; 16]);
    fixture.insert_user(other, "other");
    let token = fixture.issue_token(Some(other), "openid");
    assert_eq!(fixture.send("GET", "/Me", Some(&token), &[], "").await.status, 200);
    let body = json!({ "op": "replace", "path": "active", "value": false });
    assert_eq!(fixture.patch(&format!("/Users/{other}"), body).await.status, 200);
    assert_eq!(fixture.send("GET", "/Me", Some(&token), &[], "").await.status, 401);
    assert_eq!(fixture.call("DELETE", &format!("/Users/{other}"), &Value::Null).await.status, 204);
    assert_eq!(fixture.get(&format!("/Users/{other}")).await.status, 404);
}

/// A client cannot read here what its scopes do not release at the userinfo endpoint.
#[tokio::test]
async fn me_returns_only_attributes_released_by_scopes() {
    let fixture = Fixture::new();
    let path = format!("/Users/{ADMIN}");
    for operation in [
        json!({ "op": "add", "path": "emails", "value": [{ "value": "a@x.example" }] }),
        json!({ "op": "add", "path": "phoneNumbers", "value": [{ "value": "1" }] }),
        json!({ "op": "add", "path": "addresses", "value": [{ "country": "IT" }] }),
        json!({ "op": "add", "path": "nickName", "value": "Al" }),
        json!({ "op": "add", "path": format!("{INDIGO_USER}:affiliation"), "value": "CNAF" }),
    ] {
        assert_eq!(fixture.patch(&path, operation).await.status, 200);
    }
    for (scopes, visible_attributes) in [
        ("openid", &["active"][..]),
        ("openid profile", &["userName", "nickName", "active"]),
        ("openid email phone", &["active", "emails", "phoneNumbers"]),
        ("openid address", &["active", "addresses"]),
        ("openid scim:read", &["userName", "nickName", "active", "emails", "phoneNumbers", "addresses", INDIGO_USER]),
        ("iam:self.write", &["userName", "nickName", "active", "emails", "phoneNumbers", "addresses", INDIGO_USER]),
    ] {
        let token = fixture.issue_token(Some(ADMIN), scopes);
        for query in [
            "",
            "?attributes=active,userName,nickName,emails,phoneNumbers,addresses,urn:indigo-dc:scim:schemas:IndigoUser",
        ] {
            let me = fixture.send("GET", &format!("/Me{query}"), Some(&token), &[], "").await.json();
            let names: Vec<&str> = me.as_object().unwrap().keys().map(String::as_str).collect();
            let names: Vec<&str> = names.into_iter().filter(|name| !["schemas", "id", "meta"].contains(name)).collect();
            assert_eq!(names, visible_attributes, "{scopes} {query}");
            assert_eq!(
                me["schemas"].as_array().unwrap().len(),
                if visible_attributes.contains(&INDIGO_USER) { 2 } else { 1 }
            );
        }
        // The response to a write reveals no more than a read.
        let token = fixture.issue_token(Some(ADMIN), &format!("{scopes} iam:self.write"));
        let operation = json!({ "op": "replace", "path": "nickName", "value": "Al" });
        let body = json!({ "schemas": [PATCH], "Operations": [operation] }).to_string();
        let changed = fixture.send("PATCH", "/Me", Some(&token), &[], &body).await;
        assert_eq!(changed.status, 200, "{}", changed.text);
        let field_names = |record: &Value| record.as_object().unwrap().keys().cloned().collect::<Vec<_>>();
        assert_eq!(
            field_names(&changed.json()),
            field_names(&fixture.send("GET", "/Me", Some(&token), &[], "").await.json())
        );
    }
}

/// A user administrator cannot gain more permissions than they hold. The domain crate's role tests cover each
/// escalation path.
#[tokio::test]
async fn user_administrator_cannot_manage_more_privileged_users() {
    let fixture = Fixture::new();
    let [pia, ben] = [2, 3].map(|n| UserId([n; 16]));
    fixture.insert_user(pia, "pia");
    fixture.insert_user(ben, "ben");
    let ours = fixture.create_group("ours", json!({})).await.id();
    let staff = fixture.create_group("staff", json!({})).await.id();
    let auditors = RoleHolder::Group(GroupId::parse(&staff).unwrap());
    for (role, holder) in [(Role::UserAdministrator, RoleHolder::User(pia)), (Role::Auditor, auditors)] {
        fixture.run_operation(|tx| admin_role::grant(tx, &vo(), role, holder, None, &Caller::system()));
    }
    let token = fixture.issue_token(Some(pia), "openid scim:read scim:write");
    let patch_body = |op: &str, path: &str, value: Value| json!({ "schemas": [PATCH], "Operations": [{ "op": op, "path": path, "value": value }] });
    let add_member_patch = |id: UserId| patch_body("add", "members", json!([{ "value": id.to_string() }]));
    let address = json!([{ "value": "pia@elsewhere.example" }]);
    let user_body = |name: &str| json!({ "schemas": [USER], "userName": name });
    let parent_extension = |parent: &str| json!({ "parentGroup": { "value": parent } });
    let group_body =
        |name: &str, members: Value| json!({ "schemas": [GROUP], "displayName": name, "members": members });
    for (method, path, body, status) in [
        ("GET", "/Users".to_owned(), Value::Null, 200),
        ("POST", "/Users".to_owned(), user_body("new"), 201),
        ("PATCH", format!("/Users/{ben}"), patch_body("replace", "emails", address.clone()), 200),
        ("PATCH", format!("/Users/{ADMIN}"), patch_body("replace", "emails", address), 403),
        ("PATCH", format!("/Users/{ADMIN}"), patch_body("replace", "active", json!(false)), 403),
        ("PATCH", format!("/Users/{ADMIN}"), patch_body("replace", "password", json!("correct horse battery")), 403),
        ("PUT", format!("/Users/{ADMIN}"), user_body("ada"), 403),
        ("DELETE", format!("/Users/{ADMIN}"), Value::Null, 403),
        ("PATCH", format!("/Groups/{ours}"), add_member_patch(ben), 200),
        ("PATCH", format!("/Groups/{staff}"), add_member_patch(ben), 403),
        ("PATCH", format!("/Groups/{staff}"), add_member_patch(pia), 403),
        ("PUT", format!("/Groups/{staff}"), group_body("staff", json!([{ "value": pia.to_string() }])), 403),
        ("PATCH", format!("/Groups/{ours}"), patch_body("replace", INDIGO_GROUP, parent_extension(&staff)), 403),
        ("DELETE", format!("/Groups/{staff}"), Value::Null, 403),
        ("DELETE", format!("/Users/{ben}"), Value::Null, 204),
    ] {
        let text = if body.is_null() { String::new() } else { body.to_string() };
        let response = fixture.send(method, &path, Some(&token), &[], &text).await;
        assert_eq!(response.status, status, "{method} {path} {text}: {}", response.text);
        if status == 403 {
            assert!(response.text.contains("more permissions"), "{}", response.text);
        }
    }
    let fetched = fixture.get(&format!("/Users/{pia}?attributes={INDIGO_USER}:authorities")).await.json();
    assert_eq!(fetched[INDIGO_USER]["authorities"], json!(["ROLE_USER", "ROLE_PEOPLE_ADMIN"]));
    assert_eq!(
        fixture.find("/Users", &format!("{INDIGO_USER}:authorities eq \"ROLE_PEOPLE_ADMIN\"")).await.json()["totalResults"],
        1
    );
}

#[tokio::test]
async fn group_managers_create_subgroups_of_their_groups() {
    let fixture = Fixture::new();
    let max = UserId([2; 16]);
    fixture.insert_user(max, "max");
    let ours = fixture.create_group("ours", json!({})).await.id();
    let theirs = fixture.create_group("theirs", json!({})).await.id();
    let managed = GroupId::parse(&ours).unwrap();
    fixture.run_operation(|tx| woad_identity::users::group::add_manager(tx, &vo(), managed, max, &Caller::system()));
    let token = fixture.issue_token(Some(max), "openid iam:self.write");
    let create_group = async |parent: Option<&str>| {
        let mut body = json!({ "schemas": [GROUP, INDIGO_GROUP], "displayName": "night" });
        if let Some(parent) = parent {
            body[INDIGO_GROUP] = json!({ "parentGroup": { "value": parent } });
        }
        fixture.send("POST", "/Groups", Some(&token), &[], &body.to_string()).await
    };
    assert_eq!(create_group(None).await.status, 403);
    assert_eq!(create_group(Some(&theirs)).await.status, 403);
    let created = create_group(Some(&ours)).await;
    assert_eq!(created.status, 201, "{}", created.text);
    assert_eq!(fixture.send("DELETE", &format!("/Groups/{}", created.id()), Some(&token), &[], "").await.status, 204);
}
