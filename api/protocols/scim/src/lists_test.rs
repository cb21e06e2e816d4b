//! Tests list requests with and without the in-memory lists, over users and groups created through requests.

use serde_json::{Value, json};
use woad_identity::UserId;
use woad_identity::listing::{ListCache, RealmLists};
use woad_scim_resources::list::{ListContext, ListError, ListQuery, execute_query_with_limit};
use woad_scim_resources::schema::{RESOURCE_TYPES, ResourceType, USERS};

use crate::testing::{Fixture, SEARCH, ScimResponse};

const USERS_ONLY: &[&ResourceType] = &[&USERS];
const ALL_TYPES: &[&ResourceType] = &RESOURCE_TYPES;

/// Builds the realm's in-memory lists.
fn build_lists(fixture: &Fixture) -> RealmLists {
    let mut lists = ListCache::default();
    while !fixture.memory_store.with_view(|view| lists.sync(view, 100)).unwrap() {}
    fixture.read_as_system(|read_access| Ok(lists.for_realm(read_access)))
}

/// Lists resources of these types, with or without the in-memory lists. At most `limit` records may be scanned.
fn run_query(
    fixture: &Fixture,
    lists: Option<&RealmLists>,
    limit: usize,
    kinds: &[&'static ResourceType],
    extra: &Value,
) -> Result<Value, ListError> {
    let mut body = json!({ "schemas": [SEARCH] });
    body.as_object_mut().unwrap().extend(extra.as_object().cloned().unwrap());
    let query = ListQuery::from_body(body.as_object().cloned().unwrap()).unwrap();
    fixture.read_as_system(|read_access| {
        execute_query_with_limit(
            limit,
            ListContext { access: read_access, lists, base_url: "https://x.example" },
            kinds,
            &query,
        )
    })
}

/// Follows the cursors from the first page to the last, three resources at a time, and returns their IDs.
fn collect_ids_by_cursor(
    fixture: &Fixture,
    lists: Option<&RealmLists>,
    kinds: &[&'static ResourceType],
    extra: &Value,
) -> Vec<String> {
    let mut cursor = Value::from("");
    let mut ids = Vec::new();
    let mut pages = 0;
    while let Some(position) = cursor.as_str() {
        let mut query = json!({ "cursor": position, "count": 3 });
        query.as_object_mut().unwrap().extend(extra.as_object().cloned().unwrap());
        let page = run_query(fixture, lists, 5, kinds, &query).unwrap();
        let returned = page["Resources"].as_array().unwrap().clone();
        assert!(returned.len() <= 3 && page["itemsPerPage"] == returned.len(), "{page}");
        ids.extend(returned.into_iter().map(|resource| resource["id"].to_string()));
        cursor = page["nextCursor"].clone();
        pages += 1;
        assert!(pages < 20, "{extra}");
    }
    ids
}

#[tokio::test]
async fn cursor_pages_through_more_records_than_the_scan_limit() {
    let fixture = Fixture::new();
    for n in 10..30 {
        fixture.insert_user(UserId([n; 16]), &format!("user{n}"));
    }
    let member_value = |n: u8| json!({ "value": UserId([n; 16]).to_string() });
    let group =
        fixture.create_group("g", json!({ "members": (10..22).map(member_value).collect::<Vec<_>>() })).await.id();
    let in_group = format!("groups.value eq \"{group}\"");
    let in_memory = build_lists(&fixture);
    for (kinds, filter, expected_count, without_lists) in [
        (USERS_ONLY, "userName ew \"9\"", 2, ListError::ListsNotReady),
        (USERS_ONLY, "userName sw \"user\"", 20, ListError::ListsNotReady),
        (USERS_ONLY, "title pr", 0, ListError::TooManyToScan),
        (USERS_ONLY, in_group.as_str(), 12, ListError::TooManyToScan),
        (USERS_ONLY, "groups pr and active eq true", 12, ListError::ListsNotReady),
        (ALL_TYPES, "displayName eq \"g\" or userName ew \"9\"", 3, ListError::ListsNotReady),
    ] {
        let filter = json!({ "filter": filter });
        assert_eq!(run_query(&fixture, None, 5, kinds, &filter), Err(without_lists), "{filter}");
        for lists in [None, Some(&in_memory)] {
            let mut ids = collect_ids_by_cursor(&fixture, lists, kinds, &filter);
            let total = ids.len();
            ids.sort();
            ids.dedup();
            assert_eq!((ids.len(), total), (expected_count, expected_count), "{filter}");
        }
    }
    let list_sorted_by = |sort_by: &str| {
        run_query(&fixture, Some(&in_memory), 5, USERS_ONLY, &json!({ "cursor": "", "sortBy": sort_by }))
    };
    assert_eq!(list_sorted_by("title"), Err(ListError::TooManyToScan));
    assert_eq!(list_sorted_by("userName").unwrap()["totalResults"], 21);
    let filtered_page = run_query(&fixture, None, 5, USERS_ONLY, &json!({ "filter": "userName eq \"user10\"" }));
    assert_eq!(filtered_page.unwrap()["totalResults"], 1);
}

/// With the in-memory lists, filtering and sorting by names, email addresses, `active` and timestamps work for any
/// number of records.
#[tokio::test]
async fn in_memory_lists_report_totals_beyond_the_scan_limit() {
    let fixture = Fixture::new();
    for n in 10..30 {
        fixture.insert_user(UserId([n; 16]), &format!("user{n}"));
    }
    let in_memory = build_lists(&fixture);
    for (query, total, returned) in [
        (json!({}), 21, 21),
        (json!({ "startIndex": 20 }), 21, 2),
        (json!({ "sortBy": "userName", "startIndex": 20 }), 21, 2),
        (json!({ "filter": "userName sw \"USER2\"", "count": 3 }), 10, 3),
        (json!({ "filter": "userName co \"er1\"", "sortBy": "meta.created" }), 10, 10),
        (json!({ "filter": "meta.lastModified gt \"2020-01-01T00:00:00Z\"", "count": 0 }), 21, 0),
        (json!({ "filter": "userName co \"19\" and not (title pr)" }), 1, 1),
    ] {
        let response = run_query(&fixture, Some(&in_memory), 5, USERS_ONLY, &query).unwrap();
        assert_eq!(
            (&response["totalResults"], &response["itemsPerPage"]),
            (&json!(total), &json!(returned)),
            "{query}"
        );
    }
}

/// A request gets the same page whether or not its node has built the in-memory lists yet.
#[tokio::test]
async fn in_memory_lists_return_the_same_pages_as_records() {
    let fixture = Fixture::new();
    for (name, extra) in [
        ("anna", json!({ "displayName": "Anna Weiß", "active": true, "emails": [{ "value": "a@x.example" }] })),
        ("Annabel", json!({ "name": { "familyName": "Weiss", "givenName": "Annabel" } })),
        ("ＢＯＢ", json!({ "emails": [{ "value": "z@x.example" }, { "value": "Bob@y.example", "primary": true }] })),
        ("zoë", json!({ "displayName": "zoe", "name": { "formatted": "Zoë" }, "active": false })),
        ("straße", json!({ "title": "Dr" })),
    ] {
        assert_eq!(fixture.create_user(name, extra).await.status, 201, "{name}");
    }
    for group in ["staff", "Anna's friends"] {
        assert_eq!(fixture.create_group(group, json!({})).await.status, 201);
    }
    let created = fixture.get("/Users?sortBy=userName").await.json()["Resources"][1]["meta"]["created"].clone();
    let created_filter = |op: &str| format!("meta.created {op} {created}");
    let filters = [
        "",
        "userName sw \"ann\"",
        "userName sw \"\"",
        "userName co \"NN\"",
        "userName ew \"STRASSE\"",
        "not (userName co \"n\")",
        "userName ne \"bob\"",
        "userName gt \"bob\"",
        "userName le \"BOB\"",
        "emails co \"x.example\"",
        "emails ew \"y.example\"",
        "emails pr",
        "not (emails pr)",
        "emails[value co \"x.ex\" and primary eq true]",
        "emails ne \"a@x.example\"",
        "active eq true",
        "active ne true",
        "displayName pr",
        "displayName sw \"z\"",
        "displayName lt \"z\"",
        "name.familyName eq \"weiß\"",
        "name.familyName ge \"a\"",
        "name.givenName co \"a\"",
        "userName co \"an\" or displayName co \"an\" or emails co \"an\"",
        "userName co \"s\" and title pr",
        "meta.lastModified gt \"2000-01-01T00:00:00Z\"",
        "meta.created lt \"2020-01-01T00:00:00.0001Z\"",
        &created_filter("eq"),
        &created_filter("ge"),
        &created_filter("gt"),
        "userName sw \"a\" and active eq true",
    ];
    let orders = [
        json!({}),
        json!({ "sortOrder": "descending" }),
        json!({ "sortBy": "userName" }),
        json!({ "sortBy": "name.familyName" }),
        json!({ "sortBy": "emails" }),
    ];
    let descending_query = |sort_by: &str| json!({ "sortBy": sort_by, "sortOrder": "descending" });
    let orders = orders
        .into_iter()
        .chain(["userName", "displayName", "name.familyName", "meta.created", "active", "title"].map(descending_query));
    let orders: Vec<Value> = orders.collect();
    let in_memory = build_lists(&fixture);
    let assert_same_results = |kinds: &[&'static ResourceType], query: &Value| {
        let [records, lists] = [None, Some(&in_memory)].map(|lists| run_query(&fixture, lists, 100, kinds, query));
        assert_eq!(records, lists, "{query}");
        lists.unwrap()
    };
    for kinds in [USERS_ONLY, ALL_TYPES] {
        for filter in filters {
            for order in &orders {
                let mut query = order.clone();
                let fields = query.as_object_mut().unwrap();
                if !filter.is_empty() {
                    fields.insert("filter".into(), filter.into());
                }
                fields.insert("count".into(), 2.into());
                fields.insert("startIndex".into(), 2.into());
                assert_same_results(kinds, &query);
                query.as_object_mut().unwrap().remove("startIndex");
                query["cursor"] = "".into();
                let mut pages = vec![assert_same_results(kinds, &query)];
                while let Some(next) = pages.last().unwrap()["nextCursor"].as_str().map(str::to_owned) {
                    query["cursor"] = next.into();
                    pages.push(assert_same_results(kinds, &query));
                    assert!(pages.len() < 10, "{query}");
                }
                if let Some(previous) = pages.last().unwrap()["previousCursor"].as_str() {
                    query["cursor"] = previous.into();
                    assert_same_results(kinds, &query);
                }
            }
        }
    }
}
