//! Tests of invalid input.

use serde_json::{Value, json};

use crate::testing::{Fixture, GROUP, PATCH, ScimResponse, TestResponse, USER};

#[tokio::test]
async fn invalid_users_are_rejected() {
    let fixture = Fixture::new();
    let user_with_email = |value: &str| json!({ "schemas": [USER], "userName": "a", "emails": [{ "value": value }] });
    let user_with_name = |value: &str| json!({ "schemas": [USER], "userName": value });
    let long = "x".repeat(129);
    let many_emails = vec![json!({ "value": "a@x.example" }); 20_000];
    let mut cases = vec![
        (json!({ "schemas": [USER] }), "invalidValue"),
        (json!({ "userName": "a" }), "invalidSyntax"),
        (json!({ "schemas": [USER, USER], "userName": "a" }), "invalidSyntax"),
        (json!({ "schemas": ["urn:x"], "userName": "a" }), "invalidSyntax"),
        (json!({ "schemas": [USER], "userName": 7 }), "invalidValue"),
        (json!({ "schemas": [USER], "userName": "a", "emails": many_emails }), "invalidValue"),
        (
            json!({ "schemas": [USER], "userName": "a", "emails": [
            { "value": "a@x.example", "primary": true }, { "value": "b@x.example", "primary": true },
        ] }),
            "invalidValue",
        ),
        (json!({ "schemas": [USER], "userName": "a", "nickName": "e\u{301}".repeat(500) }), "invalidValue"),
        (json!({ "schemas": [USER], "userName": "a", "nickName": "a\u{202e}b" }), "invalidValue"),
    ];
    for bad in [
        "",
        " ",
        " a",
        "a ",
        "a\u{0}",
        "a\nb",
        "a\u{202e}b",
        "a\u{200b}b",
        "a\u{e0061}",
        "аdmin",
        "👩\u{200d}🚀",
        &long,
    ] {
        cases.push((user_with_name(bad), "invalidValue"));
    }
    for bad in ["a", "a@b@c", "a@x.example\r\nBcc: b@x.example", "@x.example", "a b@x.example"] {
        cases.push((user_with_email(bad), "invalidValue"));
    }
    for (body, kind) in cases {
        let response = fixture.call("POST", "/Users", &body).await;
        assert_eq!(response.error(), (400, kind.into()), "{:.120}", body.to_string());
    }
    // Text that looks like a template, a formula or markup is taken literally.
    for name in ["{{7*7}}", "%s", "=1+1", "<b>x</b>"] {
        let created = fixture.create_user("literal", json!({ "displayName": name })).await;
        assert_eq!(created.json()["displayName"], name);
        fixture.call("DELETE", &format!("/Users/{}", created.id()), &Value::Null).await;
    }
}

#[tokio::test]
async fn invalid_groups_are_rejected() {
    let fixture = Fixture::new();
    let unknown = "00000000-0000-4000-8000-000000000000";
    let indigo = "urn:indigo-dc:scim:schemas:IndigoGroup";
    let subgroup_of = |id: &str| json!({ "schemas": [GROUP, indigo], "displayName": "a", indigo: { "parentGroup": { "value": id } } });
    let mut cases = vec![
        (json!({ "schemas": [GROUP] }), "invalidValue"),
        (json!({ "schemas": [USER], "displayName": "a" }), "invalidSyntax"),
        (subgroup_of(unknown), "invalidValue"),
        (subgroup_of("x"), "invalidValue"),
        (json!({ "schemas": [GROUP], "displayName": "a", "members": [{ "value": unknown }] }), "invalidValue"),
        (json!({ "schemas": [GROUP], "displayName": "a", "members": [{ "value": "x" }] }), "invalidValue"),
        (json!({ "schemas": [GROUP], "displayName": "a", "members": [{}] }), "invalidValue"),
    ];
    for bad in ["", " ", "a/b", "..", "a\u{202e}b", &"x".repeat(256)] {
        cases.push((json!({ "schemas": [GROUP], "displayName": bad }), "invalidValue"));
    }
    for (body, kind) in cases {
        assert_eq!(fixture.call("POST", "/Groups", &body).await.error(), (400, kind.into()), "{body}");
    }
    assert_eq!(fixture.get("/Groups").await.json()["totalResults"], 0, "a rejected request creates no group");
}

#[tokio::test]
async fn bodies_that_are_not_json_objects_are_rejected() {
    let fixture = Fixture::new();
    let token = fixture.issue_token(None, "scim:write");
    let send = async |headers: &[(&str, &str)], body: &str| {
        fixture.send("POST", "/Users", Some(&token), headers, body).await.error()
    };
    let deep = format!("{{\"a\":{}{}}}", "[".repeat(100_000), "]".repeat(100_000));
    for body in ["{", "[]", "null", "7", "{\"a\":1,\"A\":2}", "{\"a\":\"\\ud800\"}", &deep, "\u{feff}"] {
        assert_eq!(send(&[], body).await, (400, "invalidSyntax".into()), "{body:.40}");
    }
    let json = json!({ "schemas": [USER], "userName": "a" }).to_string();
    for media in ["text/plain", "application/xml", "application/scim+json; charset=utf-16", ""] {
        assert_eq!(send(&[("content-type", media)], &json).await.0, 415, "{media}");
    }
    assert_eq!(send(&[("content-encoding", "gzip")], &json).await.0, 415);
    assert_eq!(send(&[], &" ".repeat(1024 * 1024 + 1)).await.0, 413);
    let response = fixture.send("POST", "/Users", Some(&token), &[("content-type", "application/json")], &json).await;
    assert_eq!((response.status, response.header("content-type")), (201, "application/scim+json"));
}

#[tokio::test]
async fn unknown_paths_and_invalid_queries_are_rejected() {
    let fixture = Fixture::new();
    for (path, status) in [
        ("/Users/x", 404),
        ("/Users/00000000-0000-4000-8000-000000000000", 404),
        ("/Groups/00000000-0000-4000-8000-000000000000", 404),
        ("/Users/%2e%2e", 400),
        ("/Users/a%2fb", 400),
        ("/Users/%00", 400),
        ("/Users?startIndex=x", 400),
        ("/Users?count=1.5", 400),
        ("/Users?count=1&count=2", 400),
        ("/Users?sortBy=", 200),
        ("/Users?sortBy=shoeSize", 400),
        ("/Users?sortOrder=up", 400),
        ("/Users?filter=%ff", 400),
        ("/Users?filter=pr+pr", 400),
        ("/Users?attributes=shoeSize", 400),
        ("/Users?access_token=x", 400),
        ("/Users?unknown=1", 200),
    ] {
        assert_eq!(fixture.get(path).await.status, status, "{path}");
    }
    let path = format!("/Users/{}", fixture.create_user("alice", json!({})).await.id());
    let operations = vec![json!({ "op": "add", "path": "nickName", "value": "x" }); 201];
    let body = json!({ "schemas": [PATCH], "Operations": operations });
    assert_eq!(fixture.call("PATCH", &path, &body).await.error(), (400, "invalidSyntax".into()));
    // A PATCH is atomic.
    let body = json!({ "schemas": [PATCH], "Operations": [
        { "op": "add", "path": "nickName", "value": "x" },
        { "op": "replace", "path": "emails[type eq \"work\"].value", "value": "a@x.example" },
    ] });
    assert_eq!(fixture.call("PATCH", &path, &body).await.error(), (400, "noTarget".into()));
    assert_eq!(fixture.get(&path).await.json()["nickName"], Value::Null);
}

/// An error response identifies the invalid input, but quotes no more of it than a user would read.
#[tokio::test]
async fn error_identifies_the_attribute_or_path() {
    let fixture = Fixture::new();
    let error_detail = |response: TestResponse| response.json()["detail"].as_str().unwrap_or_default().to_owned();
    let created = fixture.create_user("alice", json!({})).await;
    let path = format!("/Users/{}", created.id());
    let long = "x".repeat(900);
    for (response, attribute) in [
        (fixture.create_user("b", json!({ "name": { "givenName": 7 } })).await, "name.givenName"),
        (fixture.create_user("b", json!({ "phoneNumbers": [{ "display": "x" }] })).await, "phoneNumbers.value"),
        (fixture.patch(&path, json!({ "op": "add", "path": "emails[type", "value": 1 })).await, "emails[type"),
        (fixture.patch(&path, json!({ "op": "remove", "path": "photos[type eq \"x\"]" })).await, "photos"),
        (fixture.patch(&path, json!({ "op": "add", "path": format!("{long} x") })).await, "xxx…"),
        (fixture.find("/Users", "shoeSize eq 45").await, "shoeSize"),
        (fixture.get("/Users?attributes=shoeSize").await, "shoeSize"),
    ] {
        assert_eq!(response.status, 400, "{attribute}");
        let detail = error_detail(response);
        assert!(detail.contains(attribute) && detail.len() < 300, "{attribute}: {detail}");
    }
}

/// Undeclared attributes do not block provisioning, and a metric counts them.
#[tokio::test]
async fn undeclared_attributes_are_ignored_and_counted() {
    let fixture = Fixture::new();
    let created = fixture
        .create_user("alice", json!({ "ims": [{ "value": "al" }], "x509Certificates": [], "title": "Dr" }))
        .await;
    assert_eq!((created.status, &created.json()["title"]), (201, &json!("Dr")), "{}", created.text);
    let path = format!("/Users/{}", created.id());
    let changed = fixture.patch(&path, json!({ "op": "replace", "value": { "shoeSize": 45, "title": "Prof" } })).await;
    assert_eq!((changed.status, &changed.json()["title"]), (200, &json!("Prof")), "{}", changed.text);
    assert_eq!(fixture.ignored_count("User"), 3);
}
