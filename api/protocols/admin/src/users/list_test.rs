//! Tests for sorted user lists: each page continues the previous one, for any query.

use serde_json::{Value, json};

use crate::testing::TestNode;

/// More users than a search examines in one batch.
const MANY: usize = 130;

async fn setup() -> TestNode {
    let node = TestNode::with_realm().await;
    let users = [
        ("Zoe", "Zo\u{eb}", "Adams", "zoe@example.org"),
        ("bob", "Bob", "Young", "bob@cern.example"),
        ("alice", "Alice", "Young", "a@example.org"),
        ("carol", "Carol", "", "carol@example.org"),
    ];
    for (name, given_name, family, email) in users {
        let body =
            json!({"user_name": name, "name": {"given": given_name, "family": family}, "emails": [{"value": email}]});
        let created = node.post("/v1/realms/vo/users", &body.to_string()).await;
        assert_eq!(created.status, 201, "{}", created.text);
    }
    assert_eq!(node.post("/v1/realms/vo/users/name:bob/suspend", "").await.status, 200);
    node
}

fn user_names(page: &Value) -> Vec<String> {
    page["users"].as_array().unwrap().iter().map(|user| user["user_name"].as_str().unwrap().to_owned()).collect()
}

async fn get_page(node: &TestNode, query: &str) -> Value {
    let response = node.get(&format!("/v1/realms/vo/users?{query}")).await;
    assert_eq!(response.status, 200, "{query}: {}", response.text);
    response.json()
}

/// Returns the user names from all pages, with two users per page.
async fn collect_all_pages(node: &TestNode, query: &str) -> Vec<String> {
    let mut out = Vec::new();
    let mut after = String::new();
    loop {
        let page = get_page(node, &format!("{query}&count=2&after={after}")).await;
        out.extend(user_names(&page));
        match page["next"].as_str() {
            Some(next) => next.clone_into(&mut after),
            None => return out,
        }
    }
}

#[tokio::test]
async fn users_are_sorted_searched_and_paginated() {
    let node = setup().await;
    for (query, expected) in [
        ("sort=user-name", &["alice", "bob", "carol", "Zoe"][..]),
        ("sort=USER_NAME&reverse=true", &["Zoe", "carol", "bob", "alice"]),
        ("status=active", &["alice", "carol", "Zoe"]),
        ("status=suspended", &["bob"]),
        ("search=ZO%C3%8B+adams", &["Zoe"]),
        ("search=example.org&status=active&reverse=true", &["Zoe", "carol", "alice"]),
        ("search=unknown", &[]),
    ] {
        assert_eq!(collect_all_pages(&node, query).await, expected, "{query}");
    }
    // Two users have the same family name; one has none and comes last.
    let by_family = collect_all_pages(&node, "sort=family-name").await;
    assert_eq!((by_family[0].as_str(), by_family[3].as_str()), ("Zoe", "carol"));
    // All users were created at the same time. Each still appears on exactly one page, and `reverse` reverses their
    // order.
    for order in ["created", "modified", "family-name"] {
        let mut users = collect_all_pages(&node, &format!("sort={order}")).await;
        let reversed_users: Vec<String> =
            collect_all_pages(&node, &format!("sort={order}&reverse=true")).await.into_iter().rev().collect();
        assert_eq!(users, reversed_users, "{order}");
        users.sort();
        assert_eq!(users, ["Zoe", "alice", "bob", "carol"], "{order}");
    }
    for (query, total) in [("sort=created", 4), ("status=active", 3), ("status=suspended", 1)] {
        assert_eq!(get_page(&node, &format!("{query}&count=1")).await["total"], total, "{query}");
    }
}

#[tokio::test]
async fn administrators_and_readers_are_found() {
    let node = setup().await;
    for (name, authority) in [("alice", "administrator"), ("Zoe", "administrator"), ("carol", "reader")] {
        let path = format!("/v1/realms/vo/users/name:{name}/authorities/{authority}");
        assert_eq!(node.call("PUT", &path, &[], "").await.status, 200);
    }
    assert_eq!(collect_all_pages(&node, "authority=administrator").await, ["alice", "Zoe"]);
    assert_eq!(collect_all_pages(&node, "authority=reader").await, ["carol"]);
    assert_eq!(collect_all_pages(&node, "authority=administrator&search=adams").await, ["Zoe"]);
}

#[tokio::test]
async fn deleting_the_cursor_user_does_not_end_the_listing() {
    let node = setup().await;
    let first = get_page(&node, "sort=user-name&count=2").await;
    assert_eq!((user_names(&first), &first["next"]), (vec!["alice".to_owned(), "bob".to_owned()], &json!("bob")));
    assert_eq!(node.call("DELETE", "/v1/realms/vo/users/name:bob", &[], "").await.status, 204);
    assert_eq!(user_names(&get_page(&node, "sort=user-name&after=bob").await), ["carol", "Zoe"]);
}

#[tokio::test]
async fn search_continues_until_its_page_is_full() {
    let node = setup().await;
    for number in 0..MANY {
        let created =
            node.post("/v1/realms/vo/users", &json!({ "user_name": format!("m{number:03}") }).to_string()).await;
        assert_eq!(created.status, 201, "{}", created.text);
    }
    assert_eq!(collect_all_pages(&node, "search=example").await, ["alice", "bob", "carol", "Zoe"]);
    assert_eq!(collect_all_pages(&node, "sort=user-name&reverse=true").await.len(), MANY + 4);
}

#[tokio::test]
async fn invalid_list_query_is_rejected() {
    let node = setup().await;
    for (query, message) in [
        ("sort=age", "sort must be one of user-name, family-name, created, modified"),
        ("status=ended", "status must be one of active, suspended"),
        ("authority=root", "authority must be one of administrator, reader"),
        ("reverse=perhaps", "reverse must be true or false"),
        ("sort=created&after=bob", "after must be the value of next in an earlier page"),
        ("sort=created&email=a@example.org", "cannot be combined with search"),
    ] {
        let response = node.get(&format!("/v1/realms/vo/users?{query}")).await;
        assert!(response.status == 400 && response.text.contains(message), "{query}: {}", response.text);
    }
    assert_eq!(node.get("/v1/realms/none/users?sort=created").await.problem(), (404, "no-such-realm".to_owned()));
}
