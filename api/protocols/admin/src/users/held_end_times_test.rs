//! HTTP tests for held end times.

use raft_store_core::TxDecision;
use serde_json::json;
use woad_identity::restore::{EndTimeScanner, hold_end_times};

use crate::testing::TestNode;

const USERS: &str = "/v1/realms/vo/users";
const HELD: &str = "/v1/realms/vo/held-end-dates";
const END: u64 = 1_800_000_000_001;

/// Creates users whose accounts have the held end time [`END`]. Anna is the realm's administrator.
async fn setup() -> TestNode {
    let node = TestNode::with_realm().await;
    for name in ["anna", "ben", "carol"] {
        let body = json!({ "user_name": name, "end_time_ms": END });
        let created = node.post(USERS, &body.to_string()).await;
        assert_eq!(created.status, 201, "{}", created.text);
    }
    let granted = node.call("PUT", &format!("{USERS}/name:anna/authorities/administrator"), &[], "").await;
    assert_eq!(granted.status, 200, "{}", granted.text);
    let step = node.store.with_view(|view| EndTimeScanner::new(view).next_step()).unwrap().unwrap();
    assert_eq!(node.store.run(|tx| hold_end_times(tx, &step).map(TxDecision::Commit)), Ok(3));
    node
}

async fn get_end_time(node: &TestNode, name: &str) -> Option<u64> {
    node.get(&format!("{USERS}/name:{name}")).await.json()["end_time_ms"].as_u64().filter(|end| *end != 0)
}

#[tokio::test]
async fn held_dates_are_listed_in_pages_and_counted() {
    let node = setup().await;
    assert_eq!(node.get("/v1/cluster").await.json()["held_end_dates"], 3);
    let mut names = Vec::new();
    let mut path = format!("{HELD}?count=2");
    loop {
        let page = node.get(&path).await.json();
        for entry in page["held"].as_array().unwrap() {
            assert_eq!((&entry["end_ms"], entry.get("group")), (&json!(END), None));
            names.push(entry["user_name"].as_str().unwrap().to_owned());
        }
        let Some(next) = page.get("next") else { break };
        path = format!("{HELD}?count=2&after={}", next.as_str().unwrap());
    }
    names.sort();
    assert_eq!(names, ["anna", "ben", "carol"]);
    for bad in ["after=x", "count=0", "count=101", "usr=a"] {
        assert_eq!(node.get(&format!("{HELD}?{bad}")).await.status, 400, "{bad}");
    }
    assert_eq!(node.get(&format!("{HELD}?user=unknown")).await.problem(), (404, "no-such-user".to_owned()));
    assert_eq!(node.get("/v1/realms/none/held-end-dates").await.problem(), (404, "no-such-realm".to_owned()));
}

#[tokio::test]
async fn held_dates_are_reapplied_or_dropped() {
    let node = setup().await;
    let listed = node.get(&format!("{HELD}?user=carol")).await.json();
    let dropped = node.post(&format!("{HELD}/drop?user=CAROL"), "").await.json();
    assert_eq!(dropped, json!({ "applied": 0, "dropped": 1, "dropped_dates": listed["held"], "kept": [] }));
    let applied = node.post(&format!("{HELD}/apply"), "").await.json();
    assert_eq!((&applied["applied"], &applied["dropped"]), (&json!(1), &json!(0)));
    assert_eq!(applied["kept"][0]["user_name"], "anna");
    assert!(applied["kept"][0]["why"].as_str().unwrap().contains("administrator"), "{applied}");
    let ends =
        [get_end_time(&node, "anna").await, get_end_time(&node, "ben").await, get_end_time(&node, "carol").await];
    assert_eq!(ends, [None, Some(END), None]);
    assert_eq!(node.get(HELD).await.json()["held"].as_array().unwrap().len(), 1);
}
