//! HTTP tests for roles.

use serde_json::{Value, json};

use crate::testing::TestNode;

const ROLES: &str = "/v1/realms/vo/roles";

async fn setup_with_users() -> TestNode {
    let node = TestNode::with_realm().await;
    for name in ["alice", "bob"] {
        node.post("/v1/realms/vo/users", &json!({ "user_name": name }).to_string()).await;
    }
    for name in ["team", "team/leads"] {
        node.post("/v1/realms/vo/groups", &json!({ "full_name": name }).to_string()).await;
    }
    node
}

/// Returns a summary of each role assignment: the role, the managed group, the user and the group.
async fn list_roles(node: &TestNode, query: &str) -> Vec<String> {
    let response = node.get(&format!("{ROLES}{query}")).await.json();
    let summarise = |role: &Value| {
        let names = ["role", "of_name", "user_name", "group_name"].map(|name| role[name].as_str().unwrap_or("-"));
        names.join(" ")
    };
    let mut summaries: Vec<String> = response["roles"].as_array().unwrap().iter().map(summarise).collect();
    summaries.sort();
    summaries
}

#[tokio::test]
async fn roles_are_granted_listed_and_revoked() {
    let node = setup_with_users().await;
    for (role, response) in [
        (json!({"role": "administrator", "user": "alice"}), "administrator - alice -"),
        (
            json!({"role": "people-administrator", "user": "bob", "ends_ms": 1_900_000_000_000_u64}),
            "people-administrator - bob -",
        ),
        (json!({"role": "auditor", "group": "team"}), "auditor - - team"),
        (json!({"role": "manager", "of": "team", "group": "team/leads"}), "manager team - team/leads"),
    ] {
        let granted = node.post(ROLES, &role.to_string()).await;
        assert_eq!(granted.status, 200, "{}", granted.text);
        assert!(list_roles(&node, "").await.contains(&response.to_owned()), "{response}");
    }
    let member = "/v1/realms/vo/groups/name:team%2Fleads/members/name:bob";
    assert_eq!(node.call("PUT", member, &[], "").await.status, 200);
    let bob_roles = ["auditor - bob team", "manager team bob team/leads", "people-administrator - bob -"];
    assert_eq!(list_roles(&node, "?user=bob").await, bob_roles);
    assert_eq!(list_roles(&node, "?group=team").await, ["auditor - - team"]);
    let revoke = async |query: &str| node.call("DELETE", &format!("{ROLES}{query}"), &[], "").await;
    assert_eq!(revoke("?role=auditor&user=bob").await.problem(), (409, "held-by-group".to_owned()));
    assert_eq!(revoke("?role=auditor&group=team").await.status, 204);
    assert_eq!(revoke("?role=auditor&group=team").await.problem(), (404, "no-such-role".to_owned()));
    assert_eq!(revoke("?role=administrator&user=alice").await.problem(), (409, "last-administrator".to_owned()));
    assert_eq!(list_roles(&node, "?user=bob").await, bob_roles[1..]);
}

#[tokio::test]
async fn invalid_role_is_rejected() {
    let node = setup_with_users().await;
    for (role, status, kind) in [
        (json!({"role": "root", "user": "alice"}), 400, "invalid-role"),
        (json!({"role": "manager", "user": "alice"}), 400, "invalid-role"),
        (json!({"role": "reader", "of": "team", "user": "alice"}), 400, "invalid-role"),
        (json!({"role": "reader"}), 400, "invalid-role"),
        (json!({"role": "reader", "user": "alice", "group": "team"}), 400, "invalid-role"),
        (json!({"role": "reader", "user": "unknown"}), 404, "no-such-user"),
        (json!({"role": "reader", "group": "none"}), 404, "no-such-group"),
        (json!({"role": "reader", "user": "alice", "ends_ms": 1}), 400, "invalid-role"),
        (json!({"role": "reader", "user": "alice", "until": 1}), 400, "about:blank"),
    ] {
        assert_eq!(node.post(ROLES, &role.to_string()).await.problem(), (status, kind.to_owned()), "{role}");
    }
    assert_eq!(node.get(&format!("{ROLES}?user=alice&group=team")).await.status, 400);
}
