//! Tests of `woadctl settings`: the requests it sends and its output.

#![cfg(test)]

#[expect(dead_code, reason = "other tests use the rest")]
mod fake_node;

use std::process::{Command, Output, Stdio};

use fake_node::FakeNode;
use serde_json::{Value, json};

fn run(node: &FakeNode, args: &[&str]) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_woadctl"));
    command.env_remove("WOAD_OPERATOR_TOKEN").stdin(Stdio::null());
    command.arg("--socket").arg(node.socket()).arg("settings").args(args).output().unwrap()
}

fn stdout_of(output: &Output) -> String {
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout.clone()).unwrap()
}

fn exit_code_and_stderr(output: &Output) -> (i32, String) {
    (output.status.code().unwrap(), String::from_utf8(output.stderr.clone()).unwrap())
}

fn settings_response(version: u64, keep: Option<u64>) -> Value {
    let backup = keep.map(|keep| {
        json!({
            "to": "s3://bucket/woad", "every_seconds": 86_400, "keep": keep, "keep_for_seconds": null,
            "ship_log_seconds": 60, "log_cap_bytes": 4_u64 << 30, "recipients": [], "credentials_file": "", "mark": "m",
        })
    });
    let settings = json!({ "backup": backup });
    json!({
        "version": version, "changed_ms": 1, "changed_by": "local:0", "settings": settings, "revision": 40 + version,
    })
}

#[test]
fn several_values_are_one_change() {
    let node = FakeNode::with_response(200, &settings_response(1, Some(7)).to_string());
    let printed = stdout_of(&run(
        &node,
        &["update", "backup.to=s3://bucket/woad", "backup.every=24h", "backup.keep_for=30 days"],
    ));
    assert_eq!(node.requests(), ["PATCH /v1/cluster/settings"]);
    let sent: Value = serde_json::from_str(&node.bodies()[0]).unwrap();
    let backup = json!({ "to": "s3://bucket/woad", "every_seconds": 86_400, "keep_for_seconds": 2_592_000 });
    assert_eq!(sent, json!({ "backup": backup }));
    let lines: Vec<&str> = printed.lines().collect();
    assert!(lines[0].starts_with("version 1, created 19") && lines[0].ends_with(" by local:0"), "{printed}");
    let expected = [
        "backup.to        s3://bucket/woad",
        "backup.every     1 day",
        "backup.keep      7",
        "backup.ship_log  1 minute",
        "backup.log_cap   4 GiB",
    ];
    assert_eq!(lines[1..], expected);
}

#[test]
fn change_without_response_has_unknown_outcome() {
    let (code, text) = exit_code_and_stderr(&run(&FakeNode::without_response(), &["update", "backup.keep=7"]));
    assert!(code == 4 && text.contains("outcome of the request is unknown"), "{text}");
}

#[test]
fn unsetting_the_backup_schedule_needs_confirmation_and_is_conditional() {
    let node = FakeNode::with_response(200, &settings_response(3, Some(7)).to_string());
    let (code, text) = exit_code_and_stderr(&run(&node, &["unset", "backup"]));
    assert!(code == 2 && text.contains("to s3://bucket/woad?") && text.contains("--yes"), "{text}");
    assert_eq!(node.requests(), ["GET /v1/cluster/settings"], "nothing is changed");
    stdout_of(&run(&node, &["unset", "backup", "--yes"]));
    assert_eq!(node.bodies()[2], r#"{"backup":null}"#);
    stdout_of(&run(&node, &["unset", "backup.keep", "backup.every"]));
    assert_eq!(node.bodies()[4], r#"{"backup":{"keep":null,"every_seconds":null}}"#);

    let error = r#"{"type":"urn:woad:problem:changed","detail":"The settings were changed concurrently"}"#;
    let node = FakeNode::with_responses(&[(200, &settings_response(3, Some(7)).to_string()), (412, error)]);
    let (code, text) = exit_code_and_stderr(&run(&node, &["unset", "backup", "--yes"]));
    assert_eq!((code, text.as_str()), (1, "woadctl: the settings were changed concurrently\n"));
}

#[test]
fn settings_history_is_listed_and_rolled_back() {
    let with_changes = |mut version: Value, changes: Value| {
        version["changes"] = changes;
        version
    };
    let keep = json!([{ "name": "backup.keep", "old": 7, "new": 14 }]);
    let interval_change = json!([{ "name": "backup.every_seconds", "old": null, "new": 3600 }]);
    let versions = [
        with_changes(settings_response(4, Some(14)), keep),
        with_changes(settings_response(3, Some(7)), interval_change),
        with_changes(settings_response(2, None), Value::Null),
    ];
    let history = json!({ "versions": versions, "revision": 44 }).to_string();
    let node = FakeNode::with_response(200, &history);
    let table = stdout_of(&run(&node, &["history"]));
    let lines: Vec<&str> = table.lines().collect();
    assert!(lines[1].starts_with("4 ") && lines[1].ends_with("local:0  backup.keep: 7 → 14"), "{table}");
    assert!(lines[2].ends_with("local:0  backup.every: - → 1 hour"), "{table}");
    assert!(lines[3].ends_with("the previous version is no longer stored"), "{table}");

    let (code, text) = exit_code_and_stderr(&run(&node, &["rollback", "2"]));
    assert!(code == 2 && text.contains("Version 2 has no backup schedule"), "{text}");
    let node = FakeNode::with_responses(&[(200, &history), (200, &settings_response(5, Some(7)).to_string())]);
    assert!(stdout_of(&run(&node, &["rollback", "3"])).starts_with("version 5, "));
    let path = "/v1/cluster/settings";
    assert_eq!(node.requests(), [format!("GET {path}/history"), format!("POST {path}/roll-back")]);
    assert_eq!(node.bodies()[1], r#"{"version":3}"#);
}

#[test]
fn empty_settings_show_how_to_set_the_first_one() {
    let empty =
        json!({ "version": 0, "changed_ms": null, "changed_by": "", "settings": { "backup": null }, "revision": 0 });
    let node = FakeNode::with_response(200, &empty.to_string());
    assert!(stdout_of(&run(&node, &["show"])).contains("woadctl settings update backup.to="));
    assert!(stdout_of(&run(&node, &["unset", "backup.keep"])).contains("woadctl settings update backup.to="));
    assert_eq!(node.requests().len(), 2, "unsetting an absent setting sends no update");
    assert_eq!(serde_json::from_str::<Value>(&stdout_of(&run(&node, &["show", "-o", "json"]))).unwrap(), empty);
}
