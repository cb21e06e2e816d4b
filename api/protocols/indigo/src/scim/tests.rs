//! Tests of the requests that INDIGO IAM's SCIM clients send, and the responses that they get.

use axum::Router;
use prometheus::Registry;
use serde_json::{Value, json};
use woad_http::{ErrorFormat, Metrics, Services, middleware};
use woad_identity::realms::realm;
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::users::user::{self, Authority, NewUser, Provenance, UserPatch};
use woad_identity::{Caller, UserId};
use woad_test_realm::{TestRealm, TestResponse, call, cheap_password_hash, vo};

const USER_SCHEMA: &str = "urn:ietf:params:scim:schemas:core:2.0:User";
const INDIGO_USER: &str = "urn:indigo-dc:scim:schemas:IndigoUser";
const INDIGO_GROUP: &str = "urn:indigo-dc:scim:schemas:IndigoGroup";
const PATCH_SCHEMA: &str = "urn:ietf:params:scim:api:messages:2.0:PatchOp";
const ANNA: UserId = woad_test_realm::ANNA;
const SSH_KEY: &str = "AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl";

struct Fixture {
    realm: TestRealm,
    router: Router,
    token: String,
}

impl Fixture {
    fn new() -> Self {
        let realm = TestRealm::new(woad_http::tables());
        realm.insert_robot_client();
        let token = realm.issue_robot_token(None, "scim:read scim:write", &[]);
        let services = Services::new(realm.store(), Metrics::register(&Registry::new()).unwrap());
        let metrics = services.metrics.clone();
        let router = super::routes().into_router(services);
        Self { realm, router: middleware::wrap(router, ErrorFormat::Scim, metrics), token }
    }

    async fn send(&self, method: &str, path: &str, headers: &[(&str, &str)], body: &Value) -> TestResponse {
        let mut headers = headers.to_vec();
        let body = if body.is_null() { String::new() } else { body.to_string() };
        if !body.is_empty() {
            headers.push(("content-type", "application/scim+json"));
        }
        let response = call(&self.router, method, path, &headers, &body).await;
        assert!(response.status < 500, "{method} {path}: {} {}", response.status, response.text);
        response
    }

    async fn call(&self, method: &str, path: &str, body: Value) -> (u16, Value) {
        let bearer = format!("Bearer {}", self.token);
        let response = self.send(method, path, &[("authorization", &bearer)], &body).await;
        (response.status, serde_json::from_str(&response.text).unwrap_or(Value::Null))
    }

    async fn get(&self, path: &str) -> Value {
        let (status, body) = self.call("GET", path, Value::Null).await;
        assert_eq!(status, 200, "{path}: {body}");
        body
    }

    /// Creates a user, and returns its path.
    async fn create_user(&self, name: &str) -> String {
        let (status, created) = self.call("POST", "/scim/Users", user_body(name)).await;
        assert_eq!(status, 201, "{created}");
        format!("/scim/Users/{}", created["id"].as_str().unwrap())
    }

    async fn patch(&self, path: &str, op: &str, value: Value) -> (u16, Value) {
        self.call("PATCH", path, patch_body(op, value)).await
    }
}

fn user_body(name: &str) -> Value {
    json!({
        "schemas": [USER_SCHEMA, INDIGO_USER],
        "userName": name,
        "active": true,
        "name": { "givenName": "Mira", "familyName": "Nowak" },
        "emails": [{ "type": "work", "value": format!("{name}@lab.example"), "primary": true }],
    })
}

fn patch_body(op: &str, value: Value) -> Value {
    let operation = Value::from_iter([("op", Value::from(op)), ("value", value)]);
    json!({ "schemas": [PATCH_SCHEMA], "operations": [operation] })
}

#[tokio::test]
async fn user_is_created_and_returned_in_indigo_iam_format() {
    let fixture = Fixture::new();
    let (status, created) = fixture.call("POST", "/scim/Users", user_body("mira")).await;
    assert_eq!(status, 201);
    let id = created["id"].as_str().unwrap();
    let time = created["meta"]["created"].as_str().unwrap();
    assert_eq!(time, "2027-01-15T08:00:00.000Z");
    let expected = json!({
        "id": id,
        "meta": {
            "created": time,
            "lastModified": time,
            "location": format!("https://iam.example.org/scim/Users/{id}"),
            "resourceType": "User",
        },
        "schemas": [USER_SCHEMA, INDIGO_USER],
        "userName": "mira",
        "name": { "familyName": "Nowak", "formatted": "Mira Nowak", "givenName": "Mira" },
        "displayName": "mira",
        "active": true,
        "emails": [{ "type": "work", "value": "mira@lab.example", "primary": true }],
        INDIGO_USER: { "serviceAccount": false },
    });
    // Compare as text, to check the order of the members too.
    assert_eq!(created.to_string(), expected.to_string());
    assert_eq!(fixture.get(&format!("/scim/Users/{id}")).await, created);
    // A user is inactive unless the request says otherwise.
    let mut inactive = user_body("ben");
    inactive.as_object_mut().unwrap().remove("active");
    assert_eq!(fixture.call("POST", "/scim/Users", inactive).await.1["active"], false);
}

#[tokio::test]
async fn conflicts_and_missing_fields_use_indigo_iam_messages() {
    let fixture = Fixture::new();
    fixture.create_user("mira").await;
    let mut same_email = user_body("other");
    same_email["emails"][0]["value"] = "MIRA@lab.example".into();
    let error_body = |status: &str, detail: &str| json!({ "status": status, "detail": detail, "schemas": ["urn:ietf:params:scim:api:messages:2.0:Error"] });
    for (method, path, body, status, detail) in [
        ("POST", "/scim/Users", user_body("Mira"), 409, "A user with username 'Mira' already exists"),
        ("POST", "/scim/Users", same_email, 409, "A user linked with email 'MIRA@lab.example' already exists"),
        (
            "POST",
            "/scim/Users",
            json!({ "userName": "x", "name": { "givenName": "A", "familyName": "B" } }),
            400,
            "Invalid Scim User: [scimUser.emails : must not be empty]",
        ),
        ("GET", "/scim/Users/x", Value::Null, 404, "No user mapped to id 'x'"),
        ("GET", "/scim/Groups/x", Value::Null, 404, "No group mapped to id 'x'"),
        (
            "GET",
            "/scim/Users?filters=password%20eq%20a",
            Value::Null,
            400,
            "the filter \"password eq a\" does not fulfill the filtering convention",
        ),
    ] {
        let expected = (status, error_body(&status.to_string(), detail));
        assert_eq!(fixture.call(method, path, body).await, expected, "{method} {path}");
    }
}

#[tokio::test]
async fn user_is_updated_by_partial_patches() {
    let fixture = Fixture::new();
    let path = fixture.create_user("mira").await;
    let other = fixture.create_user("ben").await;
    let extension = |extra: Value| json!({ INDIGO_USER: extra });
    let certificate = json!({ "label": "grid", "subjectDn": "CN=Mira,O=Lab,C=IT", "issuerDn": "CN=CA,C=IT" });
    let key = json!({ "display": "laptop", "value": SSH_KEY });
    for (op, value) in [
        ("replace", json!({ "active": false })),
        ("replace", json!({ "name": { "familyName": "Kowal" }, "displayName": "ignored" })),
        ("replace", json!({ "emails": [{ "type": "work", "value": "mk@lab.example", "primary": true }] })),
        ("replace", extension(json!({ "serviceAccount": true, "affiliation": "INFN" }))),
        ("add", json!({ "photos": [{ "type": "photo", "value": "https://lab.example/mira.png" }] })),
        ("add", extension(json!({ "certificates": [certificate] }))),
        ("add", extension(json!({ "sshKeys": [key] }))),
        // The importer sends these outside the extension.
        ("add", json!({ "oidcIds": [{ "issuer": "https://auth.cern.ch/auth/realms/cern", "subject": "mira" }] })),
        (
            "add",
            extension(json!({ "samlIds": [{ "idpId": "https://idp", "userId": "m", "attributeId": "urn:oid:1" }] })),
        ),
    ] {
        assert_eq!(fixture.patch(&path, op, value.clone()).await, (204, Value::Null), "{value}");
    }
    let fetched = fixture.get(&path).await;
    assert_eq!((&fetched["active"], &fetched["name"]["formatted"]), (&json!(false), &json!("Mira Kowal")));
    assert_eq!(fetched["emails"], json!([{ "type": "work", "value": "mk@lab.example", "primary": true }]));
    assert_eq!(fetched["photos"], json!([{ "value": "https://lab.example/mira.png", "type": "photo" }]));
    let extra = &fetched[INDIGO_USER];
    assert_eq!((&extra["serviceAccount"], &extra["affiliation"]), (&json!(true), &json!("INFN")));
    assert_eq!(extra["certificates"][0]["subjectDn"], "CN=Mira,O=Lab,C=IT");
    assert_eq!(extra["sshKeys"][0]["value"], format!("ssh-ed25519 {SSH_KEY}"));
    assert_eq!(extra["sshKeys"][0]["fingerprint"].as_str().map(str::len), Some(44));
    assert_eq!(extra["oidcIds"], json!([{ "issuer": "https://auth.cern.ch/auth/realms/cern", "subject": "mira" }]));
    assert_eq!(extra["samlIds"], json!([{ "idpId": "https://idp", "userId": "m", "attributeId": "urn:oid:1" }]));

    // Adding another user's credential is rejected, and removing one that the user does not have succeeds silently.
    let conflict = fixture.patch(&other, "add", extension(json!({ "certificates": [certificate] }))).await;
    assert_eq!(conflict.0, 409);
    assert_eq!(
        conflict.1["detail"],
        "X509 certificate with subject 'CN=Mira,O=Lab,C=IT' is already bound to another user"
    );
    assert_eq!(fixture.patch(&other, "remove", extension(json!({ "certificates": [certificate] }))).await.0, 204);
    assert_eq!(fixture.get(&path).await[INDIGO_USER]["certificates"].as_array().map(Vec::len), Some(1));

    for value in [
        extension(json!({ "certificates": [certificate] })),
        extension(json!({ "sshKeys": [{ "value": format!("ssh-ed25519 {SSH_KEY} me") }] })),
        json!({ "oidcIds": [{ "issuer": "https://auth.cern.ch/auth/realms/cern", "subject": "mira" }] }),
        json!({ "photos": [{ "value": "whatever" }] }),
    ] {
        assert_eq!(fixture.patch(&path, "remove", value.clone()).await.0, 204, "{value}");
    }
    let fetched = fixture.get(&path).await;
    assert!(fetched.get("photos").is_none() && fetched[INDIGO_USER].get("certificates").is_none(), "{fetched}");
    for (body, detail) in [
        (patch_body("replace", json!({ "displayName": "x" })), "replace operation not supported"),
        (patch_body("remove", json!({ "userName": "x" })), "remove operation not supported"),
        (patch_body("remove", json!({ "photos": [], "userName": "x" })), "remove operation not supported"),
    ] {
        assert_eq!(fixture.call("PATCH", &path, body).await.1["detail"], detail);
    }
}

#[tokio::test]
async fn returned_user_can_be_sent_back() {
    let fixture = Fixture::new();
    let path = fixture.create_user("mira").await;
    let key = json!({ INDIGO_USER: { "sshKeys": [{ "display": "laptop", "value": SSH_KEY }] } });
    assert_eq!(fixture.patch(&path, "add", key).await.0, 204);
    let before = fixture.get(&path).await;
    assert_eq!(fixture.call("PUT", &path, before.clone()).await, (200, before.clone()));
    let mut changed = before.clone();
    changed["name"]["givenName"] = "Mirka".into();
    changed[INDIGO_USER]["sshKeys"] = json!([]);
    let (status, after) = fixture.call("PUT", &path, changed).await;
    assert_eq!((status, &after["name"]["formatted"]), (200, &json!("Mirka Nowak")));
    assert!(after[INDIGO_USER].get("sshKeys").is_none());
}

#[tokio::test]
async fn user_without_email_gets_a_placeholder() {
    let fixture = Fixture::new();
    let bare = NewUser {
        id: ANNA,
        fields: UserPatch { user_name: Some("bare".into()), ..UserPatch::default() },
        provenance: Provenance::Administrator,
    };
    fixture.realm.run_operation(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        user::create(tx, &realm, &bare, None, &Caller::system())
    });
    let page = fixture.get("/scim/Users?count=100").await;
    let bare = &page["Resources"][0];
    let address = bare["emails"][0]["value"].as_str().unwrap();
    assert!(address.ends_with("@no-address.invalid"), "{address}");
    // Sending the placeholder back does not store it.
    let path = format!("/scim/Users/{}", bare["id"].as_str().unwrap());
    let mut replacement = user_body("bare");
    replacement["emails"][0]["value"] = address.into();
    assert_eq!(fixture.call("PUT", &path, replacement).await.0, 200);
    let stored_user = fixture.realm.read_as_system(|reader| reader.user(ANNA)).unwrap();
    assert_eq!(stored_user.row.emails, []);
}

#[tokio::test]
async fn paging_terminates_and_returns_each_user_once() {
    let fixture = Fixture::new();
    for n in 0..25 {
        let path = fixture.create_user(&format!("p{n:02}")).await;
        if n % 5 == 0 {
            assert_eq!(fixture.patch(&path, "replace", json!({ "active": false })).await.0, 204);
        }
    }
    // Both paging loops that clients use: advancing by the number of entries returned, and by the number requested.
    for by_entries in [true, false] {
        let mut start = 1;
        let mut seen = Vec::new();
        loop {
            let page = fixture.get(&format!("/scim/Users?startIndex={start}&count=10")).await;
            let items = page["itemsPerPage"].as_u64().unwrap();
            let users = page["Resources"].as_array().unwrap();
            seen.extend(users.iter().map(|user| user["userName"].as_str().unwrap().to_owned()));
            start += if by_entries { items } else { 10 };
            if start > page["totalResults"].as_u64().unwrap() {
                break;
            }
        }
        seen.sort();
        seen.dedup();
        assert_eq!(seen.len(), 25);
    }
    let past_end = fixture.get("/scim/Users?startIndex=201&count=100").await;
    assert_eq!(
        (&past_end["totalResults"], &past_end["Resources"], &past_end["startIndex"]),
        (&json!(25), &json!([]), &json!(201))
    );
    let counted = fixture.get("/scim/Users?count=0").await;
    assert_eq!(counted.as_object().unwrap().len(), 3, "{counted}");
    for (filter, total) in [
        ("filters=active%20eq%20false", 5),
        ("filters=userName%20eq%20P07", 1),
        ("filters=emails%20co%20%22p1%22", 10),
        ("filter=userName%20sw%20%22p0%22", 10),
    ] {
        assert_eq!(fixture.get(&format!("/scim/Users?{filter}")).await["totalResults"], total, "{filter}");
    }
    let partial_list = fixture.get("/scim/Users?count=1&attributes=userName,name.givenName").await;
    let names: Vec<&String> = partial_list["Resources"][0].as_object().unwrap().keys().collect();
    assert_eq!(names, ["id", "schemas", "userName", "name"]);
}

#[tokio::test]
async fn groups_are_created_renamed_and_given_members() {
    let fixture = Fixture::new();
    let group_body = |name: &str, parent: Option<&Value>| {
        let extra =
            parent.map_or(json!({}), |parent| json!({ "parentGroup": { "value": parent["id"], "display": "any" } }));
        json!({ "displayName": name, "schemas": [INDIGO_GROUP], INDIGO_GROUP: extra })
    };
    let (status, a) = fixture.call("POST", "/scim/Groups", group_body("a", None)).await;
    assert_eq!(status, 201, "{a}");
    assert_eq!(a[INDIGO_GROUP].to_string(), r#"{"parentGroup":null,"description":null,"labels":null}"#);
    let b = fixture.call("POST", "/scim/Groups", group_body("b", Some(&a))).await.1;
    let c = fixture.call("POST", "/scim/Groups", group_body("c", Some(&b))).await.1;
    assert_eq!((&b["displayName"], &c["displayName"]), (&json!("a/b"), &json!("a/b/c")));
    let again = fixture.call("POST", "/scim/Groups", group_body("B", Some(&a))).await;
    assert_eq!((again.0, &again.1["detail"]), (409, &json!("Duplicated group 'a/B'")));

    let group_path = |group: &Value| format!("/scim/Groups/{}", group["id"].as_str().unwrap());
    assert_eq!(fixture.call("PUT", &group_path(&b), b.clone()).await, (200, b.clone()));
    assert_eq!(fixture.call("PUT", &group_path(&b), group_body("x", None)).await.1["displayName"], "a/x");
    assert_eq!(fixture.get(&group_path(&c)).await["displayName"], "a/x/c");

    let mira = fixture.create_user("mira").await.rsplit('/').next().unwrap().to_owned();
    let members_patch = |op: &str, ids: &[&str]| {
        let value: Vec<Value> = ids.iter().map(|id| json!({ "value": id, "display": "any" })).collect();
        json!({ "schemas": [PATCH_SCHEMA], "operations": [{ "op": op, "path": "members", "value": value }] })
    };
    for _ in 0..2 {
        assert_eq!(fixture.call("PATCH", &group_path(&b), members_patch("add", &[&mira])).await.0, 204);
    }
    let listed = fixture.get(&format!("{}/members", group_path(&a))).await;
    let expected =
        json!({ "display": "Mira Nowak", "value": mira, "$ref": format!("https://iam.example.org/scim/Users/{mira}") });
    assert_eq!((&listed["totalResults"], &listed["Resources"]), (&json!(1), &json!([expected])));
    let subgroups = fixture.get(&format!("{}/subgroups", group_path(&a))).await;
    assert_eq!(subgroups["Resources"][0]["display"], "a/x");
    let groups = &fixture.get(&format!("/scim/Users/{mira}")).await["groups"];
    assert_eq!(groups.as_array().unwrap().iter().map(|one| &one["display"]).collect::<Vec<_>>(), ["a", "a/x"]);
    assert_eq!(fixture.call("DELETE", &group_path(&a), Value::Null).await.1["detail"], "Group is not empty");
    assert_eq!(fixture.call("PATCH", &group_path(&a), members_patch("remove", &[])).await.0, 204);
    assert_eq!(fixture.call("PATCH", &group_path(&a), members_patch("remove", &[&mira])).await.0, 204);
    assert!(fixture.get(&format!("/scim/Users/{mira}")).await.get("groups").is_none());
    for (body, status, detail) in [
        (json!({ "operations": [{ "op": "add", "value": [] }] }), 400, "empty path value is not currently supported"),
        (members_patch("add", &["x"]), 404, "User UUID x not found"),
    ] {
        let error = fixture.call("PATCH", &group_path(&a), body).await;
        assert_eq!((error.0, error.1["detail"].as_str()), (status, Some(detail)));
    }
    assert_eq!(fixture.call("DELETE", &group_path(&c), Value::Null).await, (204, Value::Null));
}

#[tokio::test]
async fn bulk_request_creates_several_users() {
    let fixture = Fixture::new();
    let operations = json!([
        { "method": "POST", "path": "/Users", "bulkId": "a", "data": user_body("mira") },
        { "method": "PATCH", "path": "/Users/bulkId:a", "data": patch_body("replace", json!({ "active": false })) },
        { "method": "POST", "path": "/Users", "bulkId": "b", "data": user_body("mira") },
        { "method": "DELETE", "path": "/Users/x" },
    ]);
    let (status, bulk_response) = fixture.call("POST", "/scim/Users/Bulk", json!({ "operations": operations })).await;
    assert_eq!(status, 200, "{bulk_response}");
    let statuses: Vec<&str> = bulk_response["operations"]
        .as_array()
        .unwrap()
        .iter()
        .map(|operation| operation["status"].as_str().unwrap())
        .collect();
    assert_eq!(statuses, ["201", "200", "409", "400"]);
    assert_eq!(bulk_response["operations"][2]["errorResponse"]["detail"], "A user with username 'mira' already exists");
    assert_eq!(fixture.get("/scim/Users?filters=active%20eq%20false").await["totalResults"], 1);
    let too_many_operations: Vec<Value> =
        (0..501).map(|n| json!({ "method": "POST", "path": "/Users", "bulkId": n.to_string() })).collect();
    assert_eq!(fixture.call("POST", "/scim/Users/Bulk", json!({ "operations": too_many_operations })).await.0, 413);
}

#[tokio::test]
async fn users_change_only_their_own_editable_fields() {
    let fixture = Fixture::new();
    fixture.realm.insert_user(ANNA, "anna", "", Some(&cheap_password_hash()));
    fixture
        .realm
        .run_operation(|tx| user::grant_authority(tx, &vo(), ANNA, Authority::Administrator, &Caller::system()));
    let cookie = format!("__Host-woad={}", fixture.realm.sign_in_user("anna").reveal());
    let call_me = async |body: Value| {
        let method = if body.is_null() { "GET" } else { "PATCH" };
        let session_headers = [("cookie", cookie.as_str()), ("sec-fetch-site", "same-origin")];
        let response = fixture.send(method, "/scim/Me", &session_headers, &body).await;
        (response.status, serde_json::from_str::<Value>(&response.text).unwrap_or(Value::Null))
    };
    let address = call_me(Value::Null).await.1["emails"][0]["value"].clone();
    assert_eq!(call_me(Value::Null).await.1["userName"], "anna");
    let key = json!({ INDIGO_USER: { "sshKeys": [{ "value": SSH_KEY }] } });
    for (op, value, expected_error) in [
        ("replace", json!({ "name": { "givenName": "Anna", "familyName": "Kim" } }), None),
        ("add", key.clone(), None),
        ("remove", key, None),
        // Forms send the unchanged email address too.
        ("replace", json!({ "emails": [{ "type": "work", "value": address, "primary": true }] }), None),
        ("replace", json!({ "emails": [{ "value": "x@lab.example" }] }), Some("Replace user email not supported")),
        ("replace", json!({ "active": false }), Some("Replace user active status not supported")),
        ("replace", json!({ "userName": "root" }), Some("Replace user username not supported")),
        ("add", json!({ "oidcIds": [] }), Some("Add OpenID Connect account to user not supported")),
    ] {
        let (status, body) = call_me(patch_body(op, value)).await;
        assert_eq!(
            (status, body["detail"].as_str()),
            (if expected_error.is_some() { 400 } else { 204 }, expected_error)
        );
    }
    assert_eq!(call_me(Value::Null).await.1["name"]["formatted"], "Anna Kim");
    // A page on another site also makes the browser send the cookie.
    let foreign = [("cookie", cookie.as_str()), ("origin", "https://evil.example")];
    assert_eq!(fixture.send("GET", "/scim/Me", &foreign, &Value::Null).await.status, 401);
    // Browsers without fetch metadata send no more than this. A change requires headers that identify one of our own
    // pages.
    let change = patch_body("replace", json!({ "name": { "givenName": "Eve", "familyName": "Kim" } }));
    for (origin, status) in [(Some("null"), 401), (None, 401), (Some("https://iam.example.org"), 204)] {
        let headers = origin.map(|origin| ("origin", origin)).into_iter().chain([("cookie", cookie.as_str())]);
        let headers: Vec<_> = headers.collect();
        assert_eq!(fixture.send("PATCH", "/scim/Me", &headers, &change).await.status, status, "{origin:?}");
        assert_eq!(fixture.send("GET", "/scim/Me", &headers, &Value::Null).await.status, 200, "{origin:?}");
    }
    let unauthenticated = fixture.send("GET", "/scim/Users", &[], &Value::Null).await;
    assert_eq!((unauthenticated.status, unauthenticated.json()["error"].as_str()), (401, Some("unauthorized")));
    let user_bearer = format!("Bearer {}", fixture.realm.issue_robot_token(Some(ANNA), "openid", &[]));
    assert_eq!(fixture.send("GET", "/scim/Me", &[("authorization", &user_bearer)], &Value::Null).await.status, 200);
    assert_eq!(fixture.send("GET", "/scim/Users", &[("authorization", &user_bearer)], &Value::Null).await.status, 403);
}

#[tokio::test]
async fn realm_controls_which_fields_users_may_edit() {
    let fixture = Fixture::new();
    fixture.realm.insert_user(ANNA, "anna", "", Some(&cheap_password_hash()));
    let own_authorization =
        format!("Bearer {}", fixture.realm.issue_robot_token(Some(ANNA), "openid iam:self.write", &[]));
    for (editable, statuses) in [("", [204, 204]), ("picture", [403, 204]), ("none", [403, 403])] {
        let settings =
            realm::SettingsPatch { editable_fields: Some(editable.into()), ..realm::SettingsPatch::default() };
        let fields = realm::RealmPatch { settings, ..realm::RealmPatch::default() };
        fixture.realm.run_operation(|tx| realm::update(tx, &vo(), &fields, None, &Caller::system()));
        // An unchanged value would not count as a change.
        let picture = json!([{ "type": "photo", "value": format!("https://lab.example/{editable}.png") }]);
        let name = json!({ "givenName": "Anna", "familyName": format!("Kim {editable}") });
        let sent = [json!({ "name": name }), json!({ "photos": picture })].map(|value| patch_body("replace", value));
        for (body, status) in sent.iter().zip(statuses) {
            let response = fixture.send("PATCH", "/scim/Me", &[("authorization", &own_authorization)], body).await;
            assert_eq!(response.status, status, "{editable}: {}", response.text);
        }
    }
}

#[tokio::test]
async fn users_can_patch_their_own_record_by_id() {
    let fixture = Fixture::new();
    let ben = UserId([0x4b; 16]);
    for (id, name) in [(ANNA, "anna"), (ben, "ben")] {
        fixture.realm.insert_user(id, name, "", Some(&cheap_password_hash()));
    }
    let user_bearer = format!("Bearer {}", fixture.realm.issue_robot_token(Some(ANNA), "openid iam:self.write", &[]));
    let send = async |method: &str, id: UserId, body: Value| {
        let response =
            fixture.send(method, &format!("/scim/Users/{id}"), &[("authorization", &user_bearer)], &body).await;
        (response.status, serde_json::from_str::<Value>(&response.text).unwrap_or(Value::Null))
    };
    let key = json!({ INDIGO_USER: { "sshKeys": [{ "display": "laptop", "value": SSH_KEY }] } });
    assert_eq!(send("PATCH", ANNA, patch_body("add", key.clone())).await, (204, Value::Null));
    let fetched = send("GET", ANNA, Value::Null).await.1;
    assert_eq!(fetched[INDIGO_USER]["sshKeys"][0]["display"], "laptop");
    assert_eq!(send("PATCH", ANNA, patch_body("remove", key.clone())).await.0, 204);
    let error = send("PATCH", ANNA, patch_body("replace", json!({ "active": false }))).await;
    assert_eq!((error.0, &error.1["detail"]), (400, &json!("Replace user active status not supported")));
    assert_eq!(send("PATCH", ben, patch_body("add", key)).await.0, 403);
}

/// A client cannot read anything here that its scopes do not give it at userinfo.
#[tokio::test]
async fn client_sees_only_user_data_covered_by_its_scopes() {
    let fixture = Fixture::new();
    fixture.realm.insert_user(ANNA, "anna", "", Some(&cheap_password_hash()));
    let always = ["id", "meta", "schemas", "active"];
    for (scopes, extra) in [
        ("openid", &[][..]),
        ("openid email", &["emails"]),
        ("openid profile", &["userName", "name", "displayName"]),
        ("openid iam:self.write", &["userName", "name", "displayName", "emails", INDIGO_USER]),
    ] {
        let token = format!("Bearer {}", fixture.realm.issue_robot_token(Some(ANNA), scopes, &[]));
        let mut expected = [&always[..], extra].concat();
        expected.sort_unstable();
        for path in ["/scim/Me".to_owned(), format!("/scim/Users/{ANNA}")] {
            let fetched = fixture.send("GET", &path, &[("authorization", &token)], &Value::Null).await.json();
            let mut names: Vec<&str> = fetched.as_object().unwrap().keys().map(String::as_str).collect();
            names.sort_unstable();
            assert_eq!(names, expected, "{path} with {scopes}");
        }
    }
}

#[tokio::test]
async fn schema_names_are_unique() {
    let document = Fixture::new().get("/scim/openapi.json").await;
    let names = document["components"]["schemas"].as_object().unwrap();
    // Two types with the same name get numeric suffixes, which would change when another is added.
    let numbered: Vec<&String> =
        names.keys().filter(|name| name.ends_with(|last: char| last.is_ascii_digit())).collect();
    assert!(names.len() > 10 && numbered.is_empty(), "{numbered:?}");
}

/// A user administrator cannot gain more permissions than they have: see the domain's `roles_test.rs` for each indirect
/// route.
#[tokio::test]
async fn user_administrator_cannot_change_more_privileged_users() {
    let fixture = Fixture::new();
    let [ada, pia] = [UserId([0x4c; 16]), UserId([0x4d; 16])];
    for (id, name, role) in [(ada, "ada", Role::Administrator), (pia, "pia", Role::UserAdministrator)] {
        fixture.realm.insert_user(id, name, "", Some(&cheap_password_hash()));
        fixture
            .realm
            .run_operation(|tx| admin_role::grant(tx, &vo(), role, RoleHolder::User(id), None, &Caller::system()));
    }
    let ben = fixture.create_user("ben").await;
    let (_, staff) = fixture.call("POST", "/scim/Groups", json!({ "displayName": "staff" })).await;
    let staff = staff["id"].as_str().unwrap().to_owned();
    let auditors = RoleHolder::Group(woad_identity::GroupId::parse(&staff).unwrap());
    fixture.realm.run_operation(|tx| admin_role::grant(tx, &vo(), Role::Auditor, auditors, None, &Caller::system()));
    let administrator = format!("/scim/Users/{ada}");
    let email_patch = || patch_body("replace", json!({ "emails": [{ "value": "x@lab.example" }] }));
    let ssh_key_patch = || patch_body("add", json!({ INDIGO_USER: { "sshKeys": [{ "value": SSH_KEY }] } }));
    let add_member_patch =
        json!({ "operations": [{ "op": "add", "path": "members", "value": [{ "value": pia.to_string() }] }] });
    let token = format!("Bearer {}", fixture.realm.issue_robot_token(Some(pia), "openid scim:read scim:write", &[]));
    for (method, path, body, status) in [
        ("PATCH", &ben, email_patch(), 204),
        ("PATCH", &ben, ssh_key_patch(), 204),
        ("PATCH", &administrator, email_patch(), 403),
        ("PATCH", &administrator, ssh_key_patch(), 403),
        ("PATCH", &administrator, patch_body("replace", json!({ "active": false })), 403),
        ("PATCH", &administrator, patch_body("replace", json!({ "password": "correct horse battery" })), 403),
        ("PUT", &administrator, user_body("ada"), 403),
        ("DELETE", &administrator, Value::Null, 403),
        ("PATCH", &format!("/scim/Groups/{staff}"), add_member_patch, 403),
        ("DELETE", &format!("/scim/Groups/{staff}"), Value::Null, 403),
        ("DELETE", &ben, Value::Null, 204),
    ] {
        let response = fixture.send(method, path, &[("authorization", &token)], &body).await;
        assert_eq!(response.status, status, "{method} {path} {body}: {}", response.text);
    }
}

#[tokio::test]
async fn discovery_documents_describe_the_attributes_that_users_have() {
    let fixture = Fixture::new();
    let get = async |path: &str| fixture.send("GET", &format!("/scim/{path}"), &[], &Value::Null).await;
    assert_eq!(get("ServiceProviderConfig").await.json()["patch"]["supported"], true);
    assert_eq!(get("ResourceTypes").await.json()["totalResults"], 2);
    assert_eq!(get("Schemas").await.json()["totalResults"], 4);
    assert_eq!(get("Schemas/unknown").await.status, 404);

    let resource_type = get("ResourceTypes/User").await.json();
    let extension = resource_type["schemaExtensions"][0]["schema"].as_str().unwrap();
    let user = fixture.get(&fixture.create_user("mira").await).await;
    for (schema, object) in [(resource_type["schema"].as_str().unwrap(), &user), (extension, &user[extension])] {
        let schema = get(&format!("Schemas/{schema}")).await.json();
        for name in object
            .as_object()
            .unwrap()
            .keys()
            .filter(|name| !["id", "meta", "schemas", extension].contains(&name.as_str()))
        {
            let attribute =
                schema["attributes"].as_array().unwrap().iter().find(|attribute| attribute["name"] == *name);
            assert_eq!(
                attribute.map(|attribute| attribute["multiValued"] == true),
                Some(object[name].is_array()),
                "{name}"
            );
        }
    }
}
