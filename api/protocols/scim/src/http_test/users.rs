use serde_json::{Value, json};

use crate::testing::{Fixture, INDIGO_USER, PATCH, ScimResponse, USER, vo};

#[tokio::test]
async fn user_is_created_read_updated_and_deleted() {
    let fixture = Fixture::new();
    let full = json!({
        "externalId": "X-1",
        "name": { "givenName": "Alice", "familyName": "Liddell", "formatted": "Alice Liddell", "middleName": "P",
                  "honorificPrefix": "Dr", "honorificSuffix": "III" },
        "displayName": "Alice", "nickName": "Al", "profileUrl": "https://x.example/al", "title": "T", "userType": "U",
        "preferredLanguage": "en", "locale": "en-GB", "timezone": "Europe/Rome",
        "emails": [{ "value": "Al@x.example", "display": "d", "type": "work", "primary": true }],
        "phoneNumbers": [{ "value": "123", "type": "mobile", "primary": false }],
        "photos": [{ "value": "https://x.example/p.png", "type": "photo", "primary": false }],
        "addresses": [{ "formatted": "1 St\nTown", "country": "IT", "type": "home", "primary": false }],
        "schemas": [USER, INDIGO_USER],
        INDIGO_USER: { "affiliation": "CNAF" },
    });
    let created = fixture.create_user("Alice", full.clone()).await;
    assert_eq!((created.status, created.header("content-type")), (201, "application/scim+json"), "{}", created.text);
    let id = created.id();
    let body = created.json();
    let location = format!("https://iam.example.org/scim/v2/Users/{id}");
    assert_eq!(created.header("location"), location);
    assert_eq!(body["meta"]["location"], location);
    assert_eq!(body["meta"]["resourceType"], "User");
    assert_eq!(body["meta"]["version"], created.header("etag"));
    assert_eq!((&body["userName"], &body["active"]), (&json!("Alice"), &json!(true)));
    for (name, value) in full.as_object().unwrap() {
        assert_eq!(&body[name], value, "{name}");
    }
    let path = format!("/Users/{id}");
    let read = fixture.get(&path).await;
    assert_eq!((read.status, read.json()), (200, body));
    let again =
        fixture.call_with_headers("GET", &path, &[("if-none-match", created.header("etag"))], &Value::Null).await;
    assert_eq!((again.status, again.text.as_str(), again.header("etag")), (304, "", created.header("etag")));

    let put =
        fixture.call("PUT", &path, &json!({ "schemas": [USER], "userName": "alice", "id": "x", "groups": [] })).await;
    let replaced = put.json();
    assert_eq!((put.status, &replaced["userName"], &replaced["id"]), (200, &json!("alice"), &json!(id)));
    assert_eq!((&replaced["emails"], &replaced[INDIGO_USER]), (&Value::Null, &Value::Null));
    assert_eq!(replaced["schemas"], json!([USER]));
    assert_ne!(put.header("etag"), created.header("etag"));
    assert_eq!(fixture.call("DELETE", &path, &Value::Null).await.status, 204);
    for method in ["GET", "DELETE"] {
        assert_eq!(fixture.call(method, &path, &Value::Null).await.error().0, 404);
    }
}

#[tokio::test]
async fn suspended_user_stays_suspended_when_put_omits_active() {
    let fixture = Fixture::new();
    let id = fixture.create_user("alice", json!({ "active": false })).await.id();
    let path = format!("/Users/{id}");
    let body = json!({ "schemas": [USER], "userName": "alice" });
    assert_eq!(fixture.call("PUT", &path, &body).await.json()["active"], false);
    let restore = json!({ "op": "replace", "path": "active", "value": true });
    assert_eq!(fixture.patch(&path, restore).await.json()["active"], true);
}

/// RFC 7643 §4.1.1.
#[tokio::test]
async fn password_is_set_and_never_returned() {
    let fixture = Fixture::new();
    let created = fixture.create_user("alice", json!({ "password": "tea-pot at 5" })).await;
    assert!(
        created.status == 201 && !created.text.contains("tea-pot") && !created.text.contains("password"),
        "{}",
        created.text
    );
    let path = format!("/Users/{}", created.id());
    assert!(!fixture.get(&format!("{path}?attributes=password")).await.text.contains("password"));
    for bad in ["password", "short", "Alice1!!"] {
        let response = fixture.patch(&path, json!({ "op": "replace", "path": "password", "value": bad })).await;
        assert_eq!(response.error(), (400, "invalidValue".into()), "{bad}");
        // `Alice1!!` is too similar to the user name only for Alice.
        let others = fixture.create_user(&format!("bob{}", bad.len()), json!({ "password": bad })).await;
        assert_eq!(others.status, if bad.starts_with("Alice") { 201 } else { 400 }, "{bad}: {}", others.text);
    }
    assert_eq!(fixture.create_user("carl", json!({ "password": "" })).await.status, 201);
    for operation in [
        json!({ "op": "replace", "value": { "title": "T", "password": "" } }),
        json!({ "op": "add", "path": "password", "value": "another pot of tea" }),
        json!({ "op": "remove", "path": "password" }),
        json!({ "op": "remove", "path": "password" }),
    ] {
        assert_eq!(fixture.patch(&path, operation.clone()).await.status, 200, "{operation}");
    }
    for filter in ["password sw \"a\"", "password pr"] {
        assert_eq!(fixture.find("/Users", filter).await.error(), (403, "sensitive".into()));
    }
    assert_eq!(fixture.get("/Users?sortBy=password").await.error(), (403, "sensitive".into()));
}

#[tokio::test]
async fn photo_that_is_not_a_web_url_does_not_block_provisioning() {
    let fixture = Fixture::new();
    let data_url = "data:image/svg+xml;base64,PHN2Zy8+";
    let page = "https://x.example/p.png";
    let sent = json!({
        "photos": [{ "type": "photo", "display": "Pia", "value": data_url }, { "type": "thumbnail", "value": page }],
        "profileUrl": "javascript:alert(1)",
    });
    let created = fixture.create_user("pia", sent).await;
    let photos = json!([{ "type": "thumbnail", "value": page, "primary": false }]);
    assert_eq!(
        (created.status, &created.json()["photos"], &created.json()["profileUrl"]),
        (201, &photos, &Value::Null)
    );
    let path = format!("/Users/{}", created.id());
    for operation in [
        json!({ "op": "add", "path": "photos", "value": [{ "type": "photo", "value": data_url }] }),
        json!({ "op": "add", "path": "photos[type eq \"photo\"].value", "value": data_url }),
        json!({ "op": "replace", "path": "photos[type eq \"thumbnail\"]", "value": { "value": data_url } }),
        json!({ "op": "replace", "value": { "profileUrl": "intranet/pia", "title": "T" } }),
    ] {
        let response = fixture.patch(&path, operation.clone()).await;
        assert_eq!((response.status, &response.json()["photos"]), (200, &photos), "{operation}: {}", response.text);
    }
}

#[tokio::test]
async fn user_names_and_emails_are_unique_when_folded() {
    let fixture = Fixture::new();
    let email_fields = |value: &str| json!({ "emails": [{ "value": value }] });
    fixture.create_user("straße", email_fields("a@x.example")).await;
    for (name, extra) in [("STRASSE", json!({})), ("ｓtrasse", json!({})), ("b", email_fields("Ａ@X.example"))] {
        assert_eq!(fixture.create_user(name, extra).await.error(), (409, "uniqueness".into()), "{name}");
    }
    let id = fixture.create_user("b", json!({})).await.id();
    let conflicting_rename = json!({ "op": "replace", "path": "userName", "value": "Strasse" });
    assert_eq!(fixture.patch(&format!("/Users/{id}"), conflicting_rename).await.error(), (409, "uniqueness".into()));
}

/// If two clients change the same version, only one succeeds.
#[tokio::test]
async fn no_update_is_lost() {
    let fixture = Fixture::new();
    let created = fixture.create_user("alice", json!({})).await;
    let path = format!("/Users/{}", created.id());
    let etag = created.header("etag").to_owned();
    let nickname_patch = |value: &str| {
        let operation = json!({ "op": "replace", "path": "nickName", "value": value });
        json!({ "schemas": [PATCH], "Operations": [operation] })
    };
    let headers = [("if-match", etag.as_str())];
    let first = nickname_patch("one");
    let second = nickname_patch("other");
    let (first, second) = tokio::join!(
        fixture.call_with_headers("PATCH", &path, &headers, &first),
        fixture.call_with_headers("PATCH", &path, &headers, &second)
    );
    let mut statuses = [first.status, second.status];
    statuses.sort_unstable();
    assert_eq!(statuses, [200, 412]);
    for (value, status) in [("*", 200), ("W/\"0\"", 412), ("nonsense", 400), (etag.as_str(), 412)] {
        let response = fixture.call_with_headers("PATCH", &path, &[("if-match", value)], &nickname_patch(value)).await;
        assert_eq!(response.status, status, "{value}");
    }
    assert_eq!(fixture.call_with_headers("DELETE", &path, &headers, &Value::Null).await.status, 412);
    let now = fixture.get(&path).await.header("etag").to_owned();
    for (method, header, value, status) in [
        ("GET", "if-match", etag.as_str(), 412),
        ("GET", "if-match", &now, 200),
        ("GET", "if-none-match", &etag, 200),
        ("GET", "if-none-match", "*", 304),
        ("GET", "if-none-match", now.trim_start_matches("W/"), 304),
        ("HEAD", "if-none-match", &now, 304),
        ("DELETE", "if-none-match", "*", 412),
        ("DELETE", "if-none-match", &now, 412),
    ] {
        let response = fixture.call_with_headers(method, &path, &[(header, value)], &Value::Null).await;
        assert_eq!(response.status, status, "{method} {header}: {value}");
    }
    let head = fixture.call_with_headers("HEAD", &path, &[], &Value::Null).await;
    assert_eq!((head.status, head.text.as_str(), head.header("etag")), (200, "", now.as_str()));
    let unknown = "/Users/00000000-0000-4000-8000-000000000000";
    let body = json!({ "schemas": [USER], "userName": "x" });
    assert_eq!(fixture.call_with_headers("PUT", unknown, &[("if-match", "*")], &body).await.status, 404);
}

#[tokio::test]
async fn membership_change_updates_user_and_group_etags() {
    let fixture = Fixture::new();
    let user = fixture.create_user("alice", json!({})).await;
    let group = fixture.create_group("a", json!({})).await;
    let path = format!("/Groups/{}", group.id());
    let joined =
        fixture.patch(&path, json!({ "op": "add", "path": "members", "value": [{ "value": user.id() }] })).await;
    assert_eq!(joined.status, 200, "{}", joined.text);
    assert_ne!(joined.header("etag"), group.header("etag"));
    let now = fixture.get(&format!("/Users/{}", user.id())).await;
    assert_ne!(now.header("etag"), user.header("etag"));
    let expected = json!([{
        "value": group.id(),
        "$ref": format!("https://iam.example.org/scim/v2/Groups/{}", group.id()),
        "display": "a",
        "type": "direct",
    }]);
    assert_eq!(now.json()["groups"], expected);
}

#[tokio::test]
async fn repeated_create_with_idempotency_key_creates_one_user() {
    let fixture = Fixture::new();
    let body = json!({ "schemas": [USER], "userName": "alice", "password": "tea-pot at 5" });
    let headers = [("idempotency-key", "k")];
    let first = fixture.call_with_headers("POST", "/Users", &headers, &body).await;
    let second = fixture.call_with_headers("POST", "/Users", &headers, &body).await;
    assert_eq!((first.status, second.status, second.header("idempotency-replayed")), (201, 201, "true"));
    assert_eq!(first.id(), second.id());
    let changed = json!({ "schemas": [USER], "userName": "bob" });
    assert_eq!(fixture.call_with_headers("POST", "/Users", &headers, &changed).await.error().0, 422);
    assert_eq!(
        fixture.call_with_headers("POST", "/Users", &[("idempotency-key", "a b")], &changed).await.error().0,
        400
    );
}

/// A client that sends the record back does not thereby verify an unverified email address.
#[tokio::test]
async fn unverified_email_stays_unverified() {
    use woad_identity::users::user::{self, Email, Provenance, UserPatch};
    let fixture = Fixture::new();
    let created = fixture.create_user("alice", json!({ "emails": [{ "value": "a@x.example" }] })).await;
    let id = woad_identity::UserId::parse(&created.id()).unwrap();
    let path = format!("/Users/{}", created.id());
    let verified_flags = |fixture: &Fixture| -> Vec<bool> {
        let found = fixture.read_as_system(|reader| reader.user(id)).unwrap();
        found.row.emails.iter().map(|email| email.verified).collect()
    };
    assert_eq!(verified_flags(&fixture), [true]);
    let doubted = Email { value: "b@x.example".into(), ..Email::default() };
    let fields = UserPatch { emails: Some(vec![doubted]), ..UserPatch::default() };
    fixture.run_operation(|tx| {
        let realm = woad_identity::realms::realm::get(tx, &vo())?.unwrap();
        user::update(tx, &realm, id, &fields, None, Provenance::Administrator, &woad_identity::Caller::system())
    });
    assert_eq!(verified_flags(&fixture), [false]);
    fixture.patch(&path, json!({ "op": "add", "path": "nickName", "value": "Al" })).await;
    fixture.patch(&path, json!({ "op": "add", "path": "emails", "value": [{ "value": "c@x.example" }] })).await;
    assert_eq!(verified_flags(&fixture), [false, true]);
    let body = json!({ "schemas": [USER], "userName": "alice", "emails": [{ "value": "B@x.example" }] });
    assert_eq!(fixture.call("PUT", &path, &body).await.status, 200);
    assert_eq!(verified_flags(&fixture), [false]);
}
