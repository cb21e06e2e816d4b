use serde_json::{Value, json};

use crate::testing::{Fixture, SEARCH, ScimResponse, TestResponse};

fn resource_names(response: &TestResponse) -> Vec<String> {
    let body = response.json();
    let resource_name = |resource: &Value| {
        let name = resource.get("userName").or_else(|| resource.get("displayName"));
        name.and_then(Value::as_str).unwrap_or_default().to_owned()
    };
    body["Resources"].as_array().unwrap_or_else(|| panic!("{}", response.text)).iter().map(resource_name).collect()
}

async fn fixture_with_users() -> Fixture {
    let fixture = Fixture::new();
    for (name, given_name) in [("bob", "Zoe"), ("Carol", "Yan"), ("dave", "Xia")] {
        let extra = json!({ "externalId": format!("X-{name}"), "name": { "givenName": given_name }, "emails": [{ "value": format!("{name}@x.example") }] });
        assert_eq!(fixture.create_user(name, extra).await.status, 201);
    }
    fixture.create_group("staff", json!({})).await;
    fixture
}

#[tokio::test]
async fn filters_find_users_with_and_without_an_index() {
    let fixture = fixture_with_users().await;
    for (filter, expected) in [
        ("userName eq \"BOB\"", &["bob"][..]),
        ("externalId eq \"X-bob\"", &["bob"]),
        ("externalId eq \"x-bob\"", &[]),
        ("emails eq \"Dave@x.example\"", &["dave"]),
        ("emails.value ew \"x.example\" and not (userName eq \"dave\")", &["bob", "Carol"]),
        ("groups.value eq \"x\"", &[]),
        ("name.givenName gt \"x\" and active eq true", &["bob", "Carol", "dave"]),
        ("userName eq \"unknown\"", &[]),
    ] {
        let response = fixture.find("/Users", filter).await;
        let mut found = resource_names(&response);
        found.sort_by_key(|name| name.to_lowercase());
        assert_eq!(found, expected, "{filter}");
        assert_eq!(response.json()["totalResults"], expected.len(), "{filter}");
    }
    assert_eq!(resource_names(&fixture.find("/Groups", "displayName eq \"STAFF\"").await), ["staff"]);
}

#[tokio::test]
async fn lists_are_sorted_and_paginated() {
    let fixture = fixture_with_users().await;
    let ascending = fixture.get("/Users?sortBy=userName").await;
    assert_eq!(resource_names(&ascending), ["admin", "bob", "Carol", "dave"]);
    assert_eq!(
        resource_names(&fixture.get("/Users?sortBy=userName&sortOrder=descending").await),
        ["dave", "Carol", "bob", "admin"]
    );
    // A resource without a value sorts last, or first in descending order.
    assert_eq!(resource_names(&fixture.get("/Users?sortBy=name.givenName").await), ["dave", "Carol", "bob", "admin"]);
    assert_eq!(resource_names(&fixture.get("/Users?sortBy=name.givenName&sortOrder=descending").await)[0], "admin");
    for (query, expected, start, total) in [
        ("startIndex=2&count=2", &["bob", "Carol"][..], 2, 4),
        ("startIndex=0&count=1", &["admin"], 1, 4),
        ("startIndex=-1&count=1", &["admin"], 1, 4),
        ("startIndex=18446744073709551616", &[], i64::MAX, 4),
        ("startIndex=5", &[], 5, 4),
        ("count=0", &[], 1, 4),
        ("count=-1", &[], 1, 4),
        ("count=1000000000", &["admin", "bob", "Carol", "dave"], 1, 4),
    ] {
        let response = fixture.get(&format!("/Users?sortBy=userName&{query}")).await;
        let body = response.json();
        assert_eq!(resource_names(&response), expected, "{query}");
        assert_eq!((&body["startIndex"], &body["totalResults"]), (&json!(start), &json!(total)), "{query}");
        assert_eq!(body["itemsPerPage"], expected.len(), "{query}");
    }
}

/// Cursor pagination (RFC 9865).
#[tokio::test]
async fn cursors_page_forwards_and_backwards() {
    let fixture = fixture_with_users().await;
    for query in ["count=3", "count=3&sortBy=userName", "count=3&filter=userName+pr"] {
        let first = fixture.get(&format!("/Users?{query}&cursor")).await.json();
        let next = first["nextCursor"].as_str().unwrap_or_else(|| panic!("{first}"));
        assert_eq!(first["startIndex"], Value::Null);
        let second = fixture.get(&format!("/Users?{query}&cursor={next}")).await.json();
        assert_eq!(second["Resources"].as_array().unwrap().len(), 1, "{query}");
        assert_eq!(second["nextCursor"], Value::Null);
        if let Some(previous) = second["previousCursor"].as_str() {
            let previous_page = fixture.get(&format!("/Users?{query}&cursor={previous}")).await.json();
            assert_eq!(previous_page["Resources"], first["Resources"], "{query}");
            assert_eq!(previous_page["totalResults"], 4);
        } else {
            assert_eq!(query, "count=3");
        }
    }
    for (query, kind) in [
        ("cursor=x", "invalidCursor"),
        ("cursor=e30", "invalidCursor"),
        ("cursor&count=0", "invalidCount"),
        ("cursor&count=-1", "invalidCount"),
        ("cursor&startIndex=1", "invalidValue"),
    ] {
        assert_eq!(fixture.get(&format!("/Users?{query}")).await.error(), (400, kind.into()), "{query}");
    }
}

#[tokio::test]
async fn post_search_lists_one_resource_type_or_all() {
    let fixture = fixture_with_users().await;
    let search_body = |extra: Value| {
        let mut body = json!({ "schemas": [SEARCH] });
        body.as_object_mut().unwrap().extend(extra.as_object().cloned().unwrap());
        body
    };
    let by_name =
        search_body(json!({ "filter": "userName sw \"b\"", "attributes": ["userName"], "startIndex": 1, "count": 10 }));
    let response = fixture.call("POST", "/Users/.search", &by_name).await.json();
    let found = &response["Resources"][0];
    assert_eq!(found.as_object().unwrap().keys().collect::<Vec<_>>(), ["schemas", "id", "userName"]);
    let cross_type_search = search_body(json!({ "filter": "userName eq \"bob\" or displayName eq \"staff\"" }));
    assert_eq!(resource_names(&fixture.call("POST", "/.search", &cross_type_search).await), ["bob", "staff"]);
    let groups = search_body(json!({ "filter": "meta.resourceType eq \"Group\"" }));
    assert_eq!(resource_names(&fixture.call("POST", "/.search", &groups).await), ["staff"]);
    let unfiltered_search = search_body(json!({ "cursor": "", "count": 2 }));
    let first = fixture.call("POST", "/.search", &unfiltered_search).await.json();
    let mut result_count = first["Resources"].as_array().unwrap().len();
    let mut next = first["nextCursor"].clone();
    while let Some(cursor) = next.as_str() {
        let page = fixture.call("POST", "/.search", &search_body(json!({ "cursor": cursor, "count": 2 }))).await.json();
        result_count += page["Resources"].as_array().unwrap().len();
        next = page["nextCursor"].clone();
    }
    assert_eq!(result_count, 5);
    for (body, kind) in [
        (json!({}), "invalidSyntax"),
        (json!({ "schemas": ["urn:x"] }), "invalidSyntax"),
        (search_body(json!({ "shoeSize": 45 })), "invalidSyntax"),
        (search_body(json!({ "filter": 7 })), "invalidValue"),
        (search_body(json!({ "count": "x" })), "invalidValue"),
        (search_body(json!({ "count": 1.5 })), "invalidValue"),
        (search_body(json!({ "sortOrder": "upward" })), "invalidValue"),
        (search_body(json!({ "sortBy": "shoeSize" })), "invalidValue"),
        (search_body(json!({ "sortBy": "name" })), "invalidValue"),
        (search_body(json!({ "attributes": [7] })), "invalidValue"),
        (search_body(json!({ "attributes": ["id"], "excludedAttributes": ["meta"] })), "invalidValue"),
        (search_body(json!({ "filter": "shoeSize eq 45" })), "invalidFilter"),
        (search_body(json!({ "filter": "x".repeat(9000) })), "tooMany"),
        (
            search_body(json!({ "filter": format!("userName eq {}\"a\"{}", "(".repeat(33), ")".repeat(33)) })),
            "invalidFilter",
        ),
    ] {
        assert_eq!(fixture.call("POST", "/.search", &body).await.error(), (400, kind.into()), "{body}");
    }
}
