//! Tests for sorted user lists: each page continues the previous one, for any query.

use serde_json::{Value, json};

use crate::testing::World;

/// More users than a search examines in one batch.
const MANY: usize = 130;

async fn world() -> World {
    let world = World::with_realm().await;
    let people = [
        ("Zoe", "Zo\u{eb}", "Adams", "zoe@example.org"),
        ("bob", "Bob", "Young", "bob@cern.example"),
        ("alice", "Alice", "Young", "a@example.org"),
        ("carol", "Carol", "", "carol@example.org"),
    ];
    for (name, given, family, email) in people {
        let body = json!({"user_name": name, "name": {"given": given, "family": family}, "emails": [{"value": email}]});
        let made = world.post("/v1/realms/vo/users", &body.to_string()).await;
        assert_eq!(made.status, 201, "{}", made.text);
    }
    assert_eq!(world.post("/v1/realms/vo/users/name:bob/suspend", "").await.status, 200);
    world
}

fn names(page: &Value) -> Vec<String> {
    page["users"].as_array().unwrap().iter().map(|user| user["user_name"].as_str().unwrap().to_owned()).collect()
}

async fn page(world: &World, query: &str) -> Value {
    let answer = world.get(&format!("/v1/realms/vo/users?{query}")).await;
    assert_eq!(answer.status, 200, "{query}: {}", answer.text);
    answer.json()
}

/// Returns the user names from all pages, with two users per page.
async fn all(world: &World, query: &str) -> Vec<String> {
    let (mut out, mut after) = (Vec::new(), String::new());
    loop {
        let page = page(world, &format!("{query}&count=2&after={after}")).await;
        out.extend(names(&page));
        match page["next"].as_str() {
            Some(next) => next.clone_into(&mut after),
            None => return out,
        }
    }
}

#[tokio::test]
async fn people_are_ordered_searched_and_paged() {
    let world = world().await;
    for (query, expected) in [
        ("sort=user-name", &["alice", "bob", "carol", "Zoe"][..]),
        ("sort=USER_NAME&reverse=true", &["Zoe", "carol", "bob", "alice"]),
        ("status=active", &["alice", "carol", "Zoe"]),
        ("status=suspended", &["bob"]),
        ("search=ZO%C3%8B+adams", &["Zoe"]),
        ("search=example.org&status=active&reverse=true", &["Zoe", "carol", "alice"]),
        ("search=nobody", &[]),
    ] {
        assert_eq!(all(&world, query).await, expected, "{query}");
    }
    // Two users have the same family name; one has none and comes last.
    let by_family = all(&world, "sort=family-name").await;
    assert_eq!((by_family[0].as_str(), by_family[3].as_str()), ("Zoe", "carol"));
    // All users were created at the same time. Each still appears on exactly one page, and `reverse` reverses their
    // order.
    for order in ["created", "modified", "family-name"] {
        let mut people = all(&world, &format!("sort={order}")).await;
        let turned: Vec<String> = all(&world, &format!("sort={order}&reverse=true")).await.into_iter().rev().collect();
        assert_eq!(people, turned, "{order}");
        people.sort();
        assert_eq!(people, ["Zoe", "alice", "bob", "carol"], "{order}");
    }
    for (query, total) in [("sort=created", 4), ("status=active", 3), ("status=suspended", 1)] {
        assert_eq!(page(&world, &format!("{query}&count=1")).await["total"], total, "{query}");
    }
}

#[tokio::test]
async fn administrators_and_readers_are_found() {
    let world = world().await;
    for (name, authority) in [("alice", "administrator"), ("Zoe", "administrator"), ("carol", "reader")] {
        let path = format!("/v1/realms/vo/users/name:{name}/authorities/{authority}");
        assert_eq!(world.call("PUT", &path, &[], "").await.status, 200);
    }
    assert_eq!(all(&world, "authority=administrator").await, ["alice", "Zoe"]);
    assert_eq!(all(&world, "authority=reader").await, ["carol"]);
    assert_eq!(all(&world, "authority=administrator&search=adams").await, ["Zoe"]);
}

#[tokio::test]
async fn who_is_deleted_between_two_pages_is_no_end() {
    let world = world().await;
    let first = page(&world, "sort=user-name&count=2").await;
    assert_eq!((names(&first), &first["next"]), (vec!["alice".to_owned(), "bob".to_owned()], &json!("bob")));
    assert_eq!(world.call("DELETE", "/v1/realms/vo/users/name:bob", &[], "").await.status, 204);
    assert_eq!(names(&page(&world, "sort=user-name&after=bob").await), ["carol", "Zoe"]);
}

#[tokio::test]
async fn a_search_goes_on_until_its_page_is_full() {
    let world = world().await;
    for number in 0..MANY {
        let made =
            world.post("/v1/realms/vo/users", &json!({ "user_name": format!("m{number:03}") }).to_string()).await;
        assert_eq!(made.status, 201, "{}", made.text);
    }
    assert_eq!(all(&world, "search=example").await, ["alice", "bob", "carol", "Zoe"]);
    assert_eq!(all(&world, "sort=user-name&reverse=true").await.len(), MANY + 4);
}

#[tokio::test]
async fn what_is_no_list_is_refused() {
    let world = world().await;
    for (query, told) in [
        ("sort=age", "sort must be one of user-name, family-name, created, modified"),
        ("status=ended", "status must be one of active, suspended"),
        ("authority=root", "authority must be one of administrator, reader"),
        ("reverse=perhaps", "reverse must be true or false"),
        ("sort=created&after=bob", "after: no page of this order ended so"),
        ("sort=created&email=a@example.org", "go with none of search"),
    ] {
        let answer = world.get(&format!("/v1/realms/vo/users?{query}")).await;
        assert!(answer.status == 400 && answer.text.contains(told), "{query}: {}", answer.text);
    }
    assert_eq!(world.get("/v1/realms/none/users?sort=created").await.problem(), (404, "no-such-realm".to_owned()));
}
