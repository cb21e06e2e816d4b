//! HTTP tests for cluster settings.

use serde_json::{Value, json};

use crate::testing::{TestNode, TestResponse};

const PATH: &str = "/v1/cluster/settings";

async fn patch(node: &TestNode, body: &Value) -> TestResponse {
    node.call("PATCH", PATH, &[], &body.to_string()).await
}

#[tokio::test]
async fn settings_change_field_by_field() {
    let node = TestNode::new().await;
    let initial_settings = json!({
        "version": 0, "changed_ms": null, "changed_by": "", "settings": { "backup": null }, "revision": 0,
    });
    assert_eq!(node.get(PATH).await.json(), initial_settings);

    let created = patch(&node, &json!({ "backup": { "to": "s3://bucket/woad/", "keep": 3 } })).await;
    assert_eq!(created.status, 200, "{}", created.text);
    let created = created.json();
    let backup = json!({
        "to": "s3://bucket/woad", "every_seconds": 86_400, "keep": 3, "keep_for_seconds": null, "ship_log_seconds": 60,
        "log_cap_bytes": 4_u64 << 30, "drill_every_seconds": null,
        "recipients": [], "credentials_file": "", "mark": "",
    });
    assert_eq!((&created["version"], &created["changed_by"]), (&json!(1), &json!("local:0")));
    assert_eq!((&created["settings"]["backup"], &node.get(PATH).await.json()), (&backup, &created));

    // Null resets a field to its default, and omitted fields stay unchanged.
    let file = "/etc/woad/backup.credentials";
    let retention_patch =
        json!({ "backup": { "keep": null, "keep_for_seconds": 2_592_000, "credentials_file": file } });
    let patched = patch(&node, &retention_patch).await.json();
    let now = &patched["settings"]["backup"];
    assert_eq!((&now["to"], &now["keep"], &now["credentials_file"]), (&backup["to"], &json!(7), &json!(file)));
    let cleared =
        patch(&node, &json!({ "backup": { "keep_for_seconds": null, "credentials_file": null } })).await.json();
    assert_eq!(cleared["settings"]["backup"]["keep_for_seconds"], Value::Null);
    assert_eq!(cleared["settings"]["backup"]["credentials_file"], "");
    assert_eq!(patch(&node, &json!({})).await.json(), cleared, "an empty patch changes nothing");
    assert_eq!(patch(&node, &json!({ "backup": null })).await.json()["settings"], initial_settings["settings"]);
}

#[tokio::test]
async fn history_shows_changes_and_allows_rollback() {
    let node = TestNode::new().await;
    patch(&node, &json!({ "backup": { "to": "/srv/backup" } })).await;
    patch(&node, &json!({ "backup": { "keep": 14, "every_seconds": 3600 } })).await;
    let history = node.get("/v1/cluster/settings/history").await.json();
    assert_eq!(history["revision"], node.get(PATH).await.json()["revision"]);
    let versions = history["versions"].as_array().unwrap();
    assert_eq!(versions.iter().map(|one| one["version"].as_u64().unwrap()).collect::<Vec<_>>(), [2, 1]);
    let changes = json!([
        { "name": "backup.every_seconds", "old": 86_400, "new": 3600 },
        { "name": "backup.keep", "old": 7, "new": 14 },
    ]);
    assert_eq!((&versions[0]["changes"], &versions[0]["settings"]["backup"]["keep"]), (&changes, &json!(14)));
    assert_eq!(versions[1]["changes"][0], json!({ "name": "backup.to", "old": null, "new": "/srv/backup" }));

    let rolled_back = node.post("/v1/cluster/settings/roll-back", r#"{"version":1}"#).await.json();
    assert_eq!((&rolled_back["version"], &rolled_back["settings"]), (&json!(3), &versions[1]["settings"]));
    let unknown_version = node.post("/v1/cluster/settings/roll-back", r#"{"version":9}"#).await;
    assert_eq!(unknown_version.problem(), (404, "no-such-version".to_owned()));
}

#[tokio::test]
async fn change_based_on_an_older_revision_is_rejected() {
    let node = TestNode::new().await;
    let patch_if_match = async |revision: &str| {
        let headers = [("if-match", revision)];
        node.call("PATCH", PATH, &headers, r#"{"backup":{"to":"/srv/backup","keep":3}}"#).await
    };
    assert_eq!(patch_if_match("\"0\"").await.status, 200);
    assert_eq!(patch_if_match("\"0\"").await.problem(), (412, "changed".to_owned()));
}

#[tokio::test]
async fn rejected_secret_is_neither_echoed_nor_stored() {
    let node = TestNode::new().await;
    for (body, kind) in [
        (json!({ "backup": { "to": "s3://AKIA:s3cret@bucket/woad" } }), "invalid-settings"),
        (json!({ "backup": { "to": "/srv/backup", "credentials_file": "s3cret" } }), "invalid-settings"),
        (json!({ "backup": { "keep": 3 } }), "invalid-settings"),
        (json!({ "backup": { "to": null } }), "about:blank"),
        (json!({ "backup": { "to": "/srv/backup", "secret_access_key": "s3cret" } }), "about:blank"),
        (json!({ "backup": { "to": "/srv/backup", "mark": "s3cret" } }), "about:blank"),
        (json!({ "backup": { "to": "/srv/backup", "keep": "s3cret" } }), "about:blank"),
        (json!({ "backup": ["s3cret"] }), "about:blank"),
        (json!({ "backups": {} }), "about:blank"),
    ] {
        let response = patch(&node, &body).await;
        assert_eq!(response.problem(), (400, kind.to_owned()), "{body}: {}", response.text);
        assert!(!response.text.contains("s3cret"), "{}", response.text);
    }
    assert_eq!(node.get(PATH).await.json()["version"], 0);
    assert_eq!(node.get("/v1/cluster/audit").await.json()["count"], 0);
}
