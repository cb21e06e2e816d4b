//! Tests for held end times whose account, membership or role has changed since the restore.

use serde_json::json;

use super::AuditLog;
use crate::testing::TestNode;

const END: u64 = 1_800_000_001_000;
const EXTENDED: u64 = END + 9_000;
const RENEWED: u64 = END + 5_000;

/// Returns the requests that set the end times of a user's membership, account and role.
fn set_dates(user: &str, end: u64) -> String {
    format!(
        "PUT /groups/name:desk/members/name:{user} {{\"ends_ms\":{end}}}\n\
         PUT /users/name:{user}/end-time {{\"end_time_ms\":{end}}}\n\
         POST /roles {{\"role\":\"auditor\",\"user\":\"{user}\",\"ends_ms\":{end}}}"
    )
}

#[tokio::test]
async fn the_list_marks_the_dates_that_apply_drops() {
    let restore_point = TestNode::with_realm().await;
    restore_point.run("POST /groups {\"full_name\":\"desk\"}").await;
    for user in ["ann", "bob"] {
        restore_point.run(&format!("POST /users {{\"user_name\":\"{user}\"}}\n{}", set_dates(user, END))).await;
    }
    let last = restore_point.fork(None).await;
    for user in ["ann", "bob"] {
        last.run(&set_dates(user, EXTENDED)).await;
    }
    let restored = restore_point.restore(&last, AuditLog::Complete).await;
    restored.run(&set_dates("bob", RENEWED)).await;

    let held_dates =
        async |user: &str| restored.request(&format!("GET /held-end-dates?user={user}")).await.json()["held"].clone();
    let unchanged = held_dates("ann").await;
    let renewed = held_dates("bob").await;
    for (dates, expected) in [(&unchanged, json!([false, EXTENDED])), (&renewed, json!([true, RENEWED]))] {
        let statuses = dates.as_array().unwrap().iter().map(|date| json!([date["superseded"], date["extended_ms"]]));
        assert_eq!(statuses.collect::<Vec<_>>(), vec![expected; 3], "{dates}");
    }
    let result = restored.request("POST /held-end-dates/apply").await.json();
    assert_eq!(result, json!({ "applied": 3, "dropped": 3, "dropped_dates": renewed, "kept": [] }));
}
