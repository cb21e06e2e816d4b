//! HTTP tests for groups, scope policies, token explanations and realm settings.

use serde_json::{Value, json};

use crate::testing::TestNode;

const GROUPS: &str = "/v1/realms/vo/groups";

async fn setup_with_tree() -> TestNode {
    let node = TestNode::with_realm().await;
    for name in ["a", "a/b", "a/b/c", "d"] {
        let created = node.post(GROUPS, &json!({ "full_name": name }).to_string()).await;
        assert_eq!((created.status.as_u16(), &created.json()["full_name"]), (201, &json!(name)), "{}", created.text);
    }
    for name in ["alice", "bob"] {
        node.post("/v1/realms/vo/users", &json!({ "user_name": name }).to_string()).await;
    }
    node
}

fn group_path(group: &str, rest: &str) -> String {
    format!("{GROUPS}/name:{}{rest}", group.replace('/', "%2F"))
}

async fn list_member_names(node: &TestNode, group: &str) -> Vec<String> {
    let page = node.get(&group_path(group, "/members")).await.json();
    let user_name = |member: &Value| member["user_name"].as_str().unwrap().to_owned();
    let mut names: Vec<String> = page["members"].as_array().unwrap().iter().map(user_name).collect();
    names.sort();
    names
}

#[tokio::test]
async fn group_is_shown_with_its_members_managers_and_subgroups() {
    let node = setup_with_tree().await;
    for name in ["alice", "bob"] {
        let added = node.call("PUT", &group_path("a/b", &format!("/members/name:{name}")), &[], "").await.json();
        assert_eq!(added["group_name"], "a/b");
    }
    assert_eq!(node.call("PUT", &group_path("a", "/managers/name:bob"), &[], "").await.status, 200);
    let fetched = node.get(&group_path("a", "")).await.json();
    let fields = ["member_count", "members", "subgroups", "managers"].map(|name| fetched[name].clone());
    let mut members: Vec<&str> = fields[1].as_array().unwrap().iter().map(|name| name.as_str().unwrap()).collect();
    members.sort_unstable();
    assert_eq!(members, ["alice", "bob"]);
    assert_eq!((&fields[0], &fields[2], &fields[3]), (&json!(2), &json!(["b"]), &json!(["bob"])));
}

#[tokio::test]
async fn groups_form_a_tree() {
    let node = setup_with_tree().await;
    let fetched = node.get(&group_path("A/b", "")).await.json();
    assert_eq!((&fetched["full_name"], &fetched["leaf"]), (&json!("a/b"), &json!("b")));
    let by_id = node.get(&format!("{GROUPS}/{}", fetched["id"].as_str().unwrap())).await.json();
    assert_eq!(by_id, fetched);

    let labels = json!([{"prefix": "", "name": "wlcg.optional-group", "value": ""}]);
    let change = json!({"leaf": "x", "description": "d", "labels": labels});
    let changed = node.call("PATCH", &group_path("a/b", ""), &[], &change.to_string()).await.json();
    assert_eq!(
        (&changed["full_name"], &changed["optional"], &changed["labels"]),
        (&json!("a/x"), &json!(true), &labels)
    );
    assert_eq!(node.get(&group_path("a/x/c", "")).await.json()["full_name"], "a/x/c");
    let get_subtree = async |group: &str| node.get(&format!("/v1/realms/vo/group-tree?below={group}")).await;
    let tree = get_subtree("a").await.json();
    let names = ["/groups/0/leaf", "/groups/0/groups/0/leaf"].map(|pointer| tree.pointer(pointer).cloned());
    assert_eq!(names, [Some(json!("x")), Some(json!("c"))], "{tree}");
    assert_eq!(get_subtree("none").await.problem(), (404, "no-such-group".to_owned()));

    for (body, status, kind) in [
        (json!({"full_name": "a"}), 409, "exists"),
        (json!({"full_name": "A/X"}), 409, "exists"),
        (json!({"full_name": "a", "id": "6f1d2c3b-0a9e-4d57-8c11-000000000001"}), 409, "name-taken"),
        (json!({"full_name": "q", "id": fetched["id"]}), 409, "id-in-use"),
        (json!({"full_name": "A/X", "id": fetched["id"]}), 409, "exists"),
        (json!({"full_name": "none/b"}), 409, "no-such-parent"),
        (json!({"full_name": "a/"}), 400, "invalid-group"),
        (json!({"full_name": "/a"}), 409, "exists"),
        (json!({"full_name": "//a"}), 409, "no-such-parent"),
        (json!({"full_name": ".a"}), 400, "invalid-group"),
        (json!({"full_name": ""}), 400, "invalid-group"),
        (json!({"full_name": "q", "id": "x"}), 400, "invalid-group"),
        (json!({"full_name": "q", "parent": "a"}), 400, "about:blank"),
        (json!({}), 400, "about:blank"),
    ] {
        let response = node.post(GROUPS, &body.to_string()).await;
        assert_eq!(response.problem(), (status, kind.to_owned()), "{body}: {}", response.text);
    }
    let stale = node.call("PATCH", &group_path("a", ""), &[("if-match", "\"1\"")], r#"{"description":"x"}"#).await;
    assert_eq!(stale.problem(), (412, "changed".to_owned()));
    assert_eq!(node.call("DELETE", &group_path("a", ""), &[], "").await.problem(), (409, "not-empty".to_owned()));
    for group in ["a/x/c", "a/x", "a"] {
        assert_eq!(node.call("DELETE", &group_path(group, ""), &[], "").await.status, 204, "{group}");
    }
    assert_eq!(node.get(&group_path("a", "")).await.problem(), (404, "no-such-group".to_owned()));
    let remaining_groups = node.get(GROUPS).await.json();
    assert_eq!(remaining_groups["groups"].as_array().unwrap().len(), 1);
}

/// Tokens contain full names with a leading slash, so requests may use one too.
#[tokio::test]
async fn group_name_may_have_a_leading_slash() {
    let node = setup_with_tree().await;
    let created = node.post(GROUPS, r#"{"full_name":"/a/x"}"#).await;
    assert_eq!((created.status.as_u16(), &created.json()["full_name"]), (201, &json!("a/x")), "{}", created.text);
    let added = node.call("PUT", &group_path("/a/x", "/members/name:alice"), &[], "").await;
    assert_eq!(added.status, 200, "{}", added.text);
    assert_eq!(list_member_names(&node, "a").await, ["alice"]);
    let moved = node.call("PUT", &group_path("/a/x", "/parent"), &[], r#"{"parent":"/d"}"#).await;
    assert_eq!(moved.json()["full_name"], "d/x", "{}", moved.text);
}

#[tokio::test]
async fn membership_propagates_to_parents_and_removal_to_subgroups() {
    let node = setup_with_tree().await;
    let added = node.call("PUT", &group_path("a/b/c", "/members/name:alice"), &[], "").await.json();
    assert_eq!((&added["user_name"], &added["added"]), (&json!("alice"), &json!(true)));
    assert_eq!(node.call("PUT", &group_path("a/b", "/members/name:alice"), &[], "").await.json()["added"], false);
    let period = r#"{"starts_ms":1700000000000,"ends_ms":1900000000000}"#;
    let bob = node.call("PUT", &group_path("a/b", "/members/name:bob"), &[], period).await.json();
    assert_eq!((&bob["ends_ms"], bob.get("starts_ms").is_some()), (&json!(1_900_000_000_000_u64), true));
    for group in ["a", "a/b"] {
        assert_eq!(list_member_names(&node, group).await, ["alice", "bob"], "{group}");
    }
    let fetched = node.get("/v1/realms/vo/users/name:alice").await.json();
    let names: Vec<_> = fetched["groups"].as_array().unwrap().iter().map(|group| group["full_name"].clone()).collect();
    assert_eq!(names, ["a", "a/b", "a/b/c"]);

    let page = node.get(&group_path("a", "/members?count=1")).await.json();
    let next = page["next"].as_str().unwrap();
    let rest = node.get(&group_path("a", &format!("/members?count=1&after={next}"))).await.json();
    assert_ne!(page["members"][0]["user"], rest["members"][0]["user"]);

    assert_eq!(node.call("DELETE", &group_path("a/b", "/members/name:alice"), &[], "").await.status, 204);
    assert_eq!((list_member_names(&node, "a").await.len(), list_member_names(&node, "a/b/c").await.len()), (2, 0));
    for (method, path, body, status, kind) in [
        ("PUT", group_path("a", "/members/name:none"), "", 404, "no-such-user"),
        ("PUT", group_path("none", "/members/name:bob"), "", 404, "no-such-group"),
        ("PUT", group_path("d", "/members/name:bob"), r#"{"ends_ms":5}"#, 400, "invalid-membership"),
        (
            "PUT",
            group_path("d", "/members/name:bob"),
            r#"{"starts_ms":1900000000001,"ends_ms":1900000000000}"#,
            400,
            "invalid-membership",
        ),
        ("PUT", group_path("d", "/members/name:bob"), r#"{"ends_ms":-5}"#, 400, "about:blank"),
        ("DELETE", group_path("a", "/members/name:none"), "", 404, "no-such-user"),
        ("GET", group_path("a", "/members?count=1001"), "", 400, "about:blank"),
    ] {
        let response = node.call(method, &path, &[], body).await;
        assert_eq!(response.problem(), (status, kind.to_owned()), "{method} {path}: {}", response.text);
    }
}

#[tokio::test]
async fn moved_group_keeps_its_subgroups_and_its_members_join_the_new_parents() {
    let node = setup_with_tree().await;
    node.call("PUT", &group_path("a/b/c", "/members/name:alice"), &[], "").await;
    let moved = node.call("PUT", &group_path("a/b", "/parent"), &[], r#"{"parent":"d"}"#).await;
    assert_eq!((moved.status.as_u16(), &moved.json()["full_name"]), (200, &json!("d/b")), "{}", moved.text);
    assert_eq!(node.get(&group_path("d/b/c", "")).await.json()["full_name"], "d/b/c");
    for group in ["a", "d", "d/b", "d/b/c"] {
        assert_eq!(list_member_names(&node, group).await, ["alice"], "{group}");
    }
    let top = node.call("DELETE", &group_path("d/b/c", "/parent"), &[], "").await.json();
    assert_eq!((&top["full_name"], top.get("parent")), (&json!("c"), None));
    let id = node.get(&group_path("a", "")).await.json()["id"].clone();
    let by_id = node.call("PUT", &group_path("c", "/parent"), &[], &json!({ "parent": id }).to_string()).await.json();
    assert_eq!(by_id["full_name"], "a/c");
    let events = node.get("/v1/realms/vo/audit").await.json();
    let event_names = events["events"].as_array().unwrap().iter().map(|event| event["event"]["what"].as_str().unwrap());
    assert_eq!(event_names.filter(|what| *what == "group.move").count(), 3);

    assert_eq!(node.post(GROUPS, r#"{"full_name":"a/d"}"#).await.status, 201);
    assert_eq!(node.post(GROUPS, r#"{"full_name":"a/c/e"}"#).await.status, 201);
    for (group, body, status, kind) in [
        ("none", r#"{"parent":"d"}"#, 404, "no-such-group"),
        ("a", r#"{"parent":"none"}"#, 409, "no-such-parent"),
        ("a", r#"{"parent":"a/c/e"}"#, 409, "cycle"),
        ("a", r#"{"parent":"a"}"#, 409, "cycle"),
        ("d", r#"{"parent":"a"}"#, 409, "exists"),
        ("a", r#"{"parent":null}"#, 400, "about:blank"),
        ("a", "{}", 400, "about:blank"),
    ] {
        let response = node.call("PUT", &group_path(group, "/parent"), &[], body).await;
        assert_eq!(response.problem(), (status, kind.to_owned()), "{group} {body}: {}", response.text);
    }
    let mut path = "d".to_owned();
    for _ in 1..15 {
        path.push_str("/d");
        assert_eq!(node.post(GROUPS, &json!({ "full_name": path }).to_string()).await.status, 201, "{path}");
    }
    let body = json!({ "parent": path }).to_string();
    let too_deep = node.call("PUT", &group_path("a", "/parent"), &[], &body).await;
    assert_eq!(too_deep.problem(), (400, "invalid-group".to_owned()), "{}", too_deep.text);

    for n in 0..21 {
        node.post("/v1/realms/vo/users", &json!({ "user_name": format!("u{n}") }).to_string()).await;
        node.call("PUT", &group_path("a/c", &format!("/members/name:u{n}")), &[], "").await;
    }
    let crowd = node.call("PUT", &group_path("a/c", "/parent"), &[], r#"{"parent":"d"}"#).await;
    assert_eq!(crowd.problem(), (409, "too-many-members".to_owned()));
}

#[tokio::test]
async fn managers_are_added_and_removed() {
    let node = setup_with_tree().await;
    let added = node.call("PUT", &group_path("a/b", "/managers/name:alice"), &[], "").await.json();
    assert_eq!((&added["managers"][0]["user_name"], &added["added"]), (&json!("alice"), &json!(true)));
    assert_eq!(node.call("PUT", &group_path("a/b", "/managers/name:alice"), &[], "").await.json()["added"], false);
    assert_eq!(node.get(&group_path("a/b", "/managers")).await.json()["managers"].as_array().unwrap().len(), 1);
    assert_eq!(node.get(&group_path("a", "/managers")).await.json(), json!({"managers": []}));
    assert_eq!(node.call("DELETE", &group_path("a/b", "/managers/name:alice"), &[], "").await.status, 204);
    assert_eq!(node.get(&group_path("a/b", "/managers")).await.json(), json!({"managers": []}));
}

#[tokio::test]
async fn policies_are_created_replaced_and_deleted() {
    let node = setup_with_tree().await;
    let path = "/v1/realms/vo/scope-policies";
    let seeded = node.get(path).await.json();
    assert_eq!(
        (&seeded["scope_policies"][0]["id"], &seeded["scope_policies"][0]["rule"]),
        (&json!(1), &json!("PERMIT"))
    );
    let deny =
        json!({"rule": "DENY", "matching": "PATH", "scopes": ["storage.read:/x"], "group": "a/b", "description": "d"});
    let key = [("idempotency-key", "k")];
    for replayed in [false, true] {
        let created = node.call("POST", path, &key, &deny.to_string()).await;
        assert_eq!((created.status.as_u16(), created.headers.contains_key("idempotency-replayed")), (201, replayed));
        assert_eq!(
            (&created.json()["id"], &created.headers["location"]),
            (&json!(2), &format!("{path}/2").parse().unwrap())
        );
        assert_eq!(created.json()["scopes"], json!(["storage.read:/x"]));
    }
    for (body, status, kind) in [
        (deny.clone(), 409, "exists"),
        (json!({"rule": "MAYBE"}), 400, "invalid-policy"),
        (json!({"rule": "DENY", "matching": "GLOB"}), 400, "invalid-policy"),
        (json!({"rule": "DENY", "matching": "PATH", "scopes": ["storage.read"]}), 400, "invalid-policy"),
        (json!({"rule": "DENY", "matching": "REGEXP", "scopes": ["("]}), 400, "invalid-policy"),
        (json!({"rule": "DENY", "scopes": []}), 400, "invalid-policy"),
        (json!({"rule": "DENY", "user": "alice", "group": "a"}), 400, "invalid-policy"),
        (json!({"rule": "DENY", "user": "unknown"}), 404, "no-such-user"),
        (json!({"rule": "DENY", "group": "unknown"}), 404, "no-such-group"),
        (json!({"scopes": ["x"]}), 400, "about:blank"),
    ] {
        let response = node.post(path, &body.to_string()).await;
        assert_eq!(response.problem(), (status, kind.to_owned()), "{body}: {}", response.text);
    }
    let policy_path = format!("{path}/2");
    let replaced =
        node.call("PUT", &policy_path, &[], r#"{"rule":"PERMIT","user":"alice","scopes":["x"]}"#).await.json();
    assert_eq!(
        (&replaced["rule"], replaced["user"].is_string(), replaced.get("group")),
        (&json!("PERMIT"), true, None)
    );
    let stale = node.call("DELETE", &policy_path, &[("if-match", "\"1\"")], "").await;
    assert_eq!(stale.problem(), (412, "changed".to_owned()));
    assert_eq!(node.call("DELETE", &policy_path, &[], "").await.status, 204);
    for (method, path) in [("GET", &policy_path), ("DELETE", &policy_path), ("GET", &format!("{path}/x"))] {
        assert_eq!(node.call(method, path, &[], "").await.problem(), (404, "no-such-policy".to_owned()), "{path}");
    }
}

#[tokio::test]
async fn a_withheld_username_is_explained_for_forward_authentication() {
    let node = setup_with_tree().await;
    for (id, redirect_uris) in [("proxy", json!([])), ("both", json!(["https://a/cb"]))] {
        let client = json!({"client_id": id, "client": {
            "client_name": id, "grant_types": ["authorization_code"], "scope": "openid profile",
            "redirect_uris": redirect_uris, "forward_auth_origins": ["https://wiki.example"],
        }});
        assert_eq!(node.post("/v1/realms/vo/clients", &client.to_string()).await.status, 201);
    }
    let explain = async |client: &str| {
        node.post("/v1/realms/vo/explain-token", &json!({"client": client, "user": "alice"}).to_string()).await.json()
    };
    assert_eq!(explain("proxy").await["verdict"], "issued");

    node.post("/v1/realms/vo/scope-policies", &json!({"rule": "DENY", "scopes": ["profile"]}).to_string()).await;
    for (client, verdict, field) in [("proxy", "refused", "why"), ("both", "issued", "warning")] {
        let explained = explain(client).await;
        assert_eq!(explained["verdict"], verdict);
        assert!(explained[field].as_str().unwrap().contains("needs for the username"), "{explained}");
    }
}

#[tokio::test]
async fn a_token_is_explained_scope_by_scope() {
    let node = setup_with_tree().await;
    let client = json!({"client_id": "c", "client": {
        "client_name": "explained", "grant_types": ["authorization_code", "client_credentials"], "redirect_uris": ["https://a/cb"],
        "scope": "openid profile storage.read:/ scim:read"
    }});
    let created = node.post("/v1/realms/vo/clients", &client.to_string()).await;
    assert_eq!(created.status, 201, "{}", created.text);
    node.call("PUT", &group_path("a/b", "/members/name:alice"), &[], "").await;
    let deny = json!({"rule": "DENY", "matching": "PATH", "scopes": ["storage.read:/x"], "group": "a/b"});
    node.post("/v1/realms/vo/scope-policies", &deny.to_string()).await;

    let path = "/v1/realms/vo/explain-token";
    let request =
        json!({"client": "c", "user": "alice", "scope": "openid storage.read:/x scim:read profile", "audience": ["a"]});
    let response = node.post(path, &request.to_string()).await.json();
    assert_eq!(
        (&response["verdict"], &response["scope"], &response["audience"]),
        (&json!("issued"), &json!("openid profile"), &json!(["a"]))
    );
    let scopes = response["scopes"].as_array().unwrap();
    let scope_outcome =
        |index: usize| (scopes[index]["scope"].as_str().unwrap(), scopes[index]["outcome"].as_str().unwrap());
    assert_eq!(scope_outcome(0), ("openid", "granted"));
    assert_eq!(scope_outcome(1), ("storage.read:/x", "dropped"));
    assert_eq!(
        (&scopes[1]["policy"], &scopes[1]["rule"], &scopes[1]["level"]),
        (&json!(2), &json!("DENY"), &json!("group"))
    );
    assert_eq!(scope_outcome(2), ("scim:read", "dropped"));
    assert_eq!(scope_outcome(3), ("profile", "granted"));
    assert_eq!((&scopes[3]["policy"], &scopes[3]["rule"]), (&json!(1), &json!("PERMIT")));

    let rejection = node.post(path, r#"{"client":"c","user":"alice","scope":"openid other"}"#).await.json();
    assert_eq!(rejection["verdict"], "refused");
    assert_eq!((&rejection["scopes"][1]["outcome"], rejection.get("scope")), (&json!("refused"), None));
    let client_only_explanation = node.post(path, r#"{"client":"c","scope":"scim:read"}"#).await.json();
    assert_eq!(
        (&client_only_explanation["verdict"], &client_only_explanation["scope"]),
        (&json!("issued"), &json!("scim:read"))
    );

    for (body, status, kind) in [
        (json!({"client": "none"}), 404, "no-such-client"),
        (json!({"client": "c", "user": "none"}), 404, "no-such-user"),
        (json!({"client": "c", "grant": "magic"}), 400, "invalid-request"),
        (json!({"client": "c", "scope": "a\"b"}), 400, "invalid-request"),
        (json!({"scope": "a"}), 400, "about:blank"),
    ] {
        assert_eq!(node.post(path, &body.to_string()).await.problem(), (status, kind.to_owned()), "{body}");
    }
}

#[tokio::test]
async fn realm_is_updated() {
    let node = TestNode::with_realm().await;
    let realm_path = "/v1/realms/vo";
    let before = node.get(realm_path).await.json();
    assert_eq!(
        (&before["settings"]["email_unique"], &before["settings"]["password_min_length"]),
        (&json!(true), &json!(8))
    );
    let change = r#"{"display_name":"VO","settings":{"session_idle_seconds":600,"default_profile":"wlcg"}}"#;
    let after = node.call("PATCH", realm_path, &[], change).await.json();
    assert_eq!((&after["display_name"], &after["settings"]["session_idle_seconds"]), (&json!("VO"), &json!(600)));
    assert_eq!(after["settings"]["default_profile"], "wlcg");
    assert_eq!(after["settings"]["access_token_seconds"], before["settings"]["access_token_seconds"]);
    let fresh = format!("\"{}\"", after["revision"]);
    assert_eq!(node.call("PATCH", realm_path, &[("if-match", &fresh)], r#"{"display_name":"W"}"#).await.status, 200);
    let stale = node.call("PATCH", realm_path, &[("if-match", &fresh)], r#"{"display_name":"X"}"#).await;
    assert_eq!(stale.problem(), (412, "changed".to_owned()));
    // The start of a one-pixel PNG file, and the empty string, which removes the logo.
    for logo in ["iVBORw0KGgoAAAANSUhEUgAAAAEAAAABAAAAAElFTkQ=", ""] {
        let response = node.call("PATCH", realm_path, &[], &json!({ "logo_png": logo }).to_string()).await;
        assert_eq!(response.status, 200, "{}", response.text);
    }
    for (body, kind) in [
        (r#"{"settings":{"session_idle_seconds":0}}"#, "invalid-realm"),
        (r#"{"settings":{"password_pattern":"("}}"#, "invalid-realm"),
        (r#"{"settings":{"access_token_alg":"none"}}"#, "invalid-realm"),
        (r#"{"logo_png":"AAAA"}"#, "invalid-realm"),
        (r#"{"logo_png":"*"}"#, "invalid-realm"),
        (r#"{"display_name":null}"#, "about:blank"),
        (r#"{"issuer":"https://b.example"}"#, "about:blank"),
        (r#"{"settings":{"unknown":1}}"#, "about:blank"),
    ] {
        let response = node.call("PATCH", realm_path, &[], body).await;
        assert_eq!(response.problem(), (400, kind.to_owned()), "{body}: {}", response.text);
    }
    let unknown_realm = node.call("PATCH", "/v1/realms/none", &[], r#"{"display_name":"x"}"#).await;
    assert_eq!(unknown_realm.problem(), (404, "no-such-realm".to_owned()));
}
