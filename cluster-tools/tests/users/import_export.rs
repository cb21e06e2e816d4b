//! Tests of `woadctl import` and `woadctl export` with JSON Lines files.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use serde_json::{Value, json};

use crate::fake_node::FakeNode;
use crate::{PROBLEM, exit_code, request_body, run, stderr_of, stdout_of};

#[test]
fn import_stops_immediately_if_every_line_would_be_rejected() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("users.jsonl");
    fs::write(&file, "{\"kind\":\"user\",\"user_name\":\"a\"}\n".repeat(1000)).unwrap();
    for (status, kind, message) in [
        (404, "no-such-realm", "woadctl: there is no realm vo; "),
        (401, "unauthorized", "woadctl: in plain words"),
        (403, "forbidden", "woadctl: in plain words"),
    ] {
        let node = FakeNode::with_response(status, &PROBLEM.replace("KIND", kind));
        let output = run(node.socket(), &format!("import --realm vo --file {} --parallel 4", file.display()));
        assert_eq!(exit_code(&output), 1, "{}", stderr_of(&output));
        assert!(stderr_of(&output).contains(message) && node.requests().len() < 10, "{}", stderr_of(&output));
    }
}

#[test]
fn import_creates_groups_before_memberships_and_reports_errors_by_line() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("users.jsonl");
    let lines = [
        r#"{"kind":"membership","user":"alice","group":"a/b","ends":"2027-01-31T12:00:00Z"}"#,
        r#"{"kind":"user","user_name":"alice","password":"s3cret"}"#,
        r#"{"kind":"what"}"#,
        r#"{"kind":"group","full_name":"a/b"}"#,
        r#"{"kind":"group","full_name":"a"}"#,
        r#"{"kind":"membership","user":"alice","group":"a"}"#,
        r#"{"kind":"manager","user":"alice"}"#,
        r#"{"kind":"membership","user":"alice","group":"a","until":5}"#,
    ];
    fs::write(&file, lines.join("\n")).unwrap();
    let exists = PROBLEM.replace("KIND", "exists");
    let error = PROBLEM.replace("KIND", "invalid-user");
    let node = FakeNode::with_responses(&[
        (201, "{}"),
        (409, &exists),
        (400, &error),
        (200, r#"{"added":false}"#),
        (200, r#"{"added":true}"#),
    ]);
    let output = run(node.socket(), &format!("import --realm vo --file {} --output json", file.display()));
    assert_eq!(exit_code(&output), 1, "{}", stderr_of(&output));
    assert_eq!(
        node.requests(),
        [
            "POST /v1/realms/vo/groups",
            "POST /v1/realms/vo/groups",
            "POST /v1/realms/vo/users",
            "PUT /v1/realms/vo/groups/name%3Aa/members/name%3Aalice",
            "PUT /v1/realms/vo/groups/name%3Aa%2Fb/members/name%3Aalice",
        ]
    );
    let full_names: Vec<Value> = [0, 1].map(|index| request_body(&node, index)["full_name"].clone()).to_vec();
    assert_eq!(full_names, ["a", "a/b"]);
    assert_eq!(node.bodies()[4], r#"{"ends_ms":1801396800000}"#);
    let names = "its kind must be one of group, user, membership, manager";
    let expected = json!({
        "group": {"created": 1, "existed": 1}, "user": {"created": 0, "existed": 0},
        "membership": {"created": 1, "existed": 1}, "manager": {"created": 0, "existed": 0},
        "errors": [
            {"line": 2, "kind": "user", "why": "in plain words"},
            {"line": 3, "kind": null, "why": names},
            {"line": 7, "kind": "manager", "why": "user and group are required, each as a name or id"},
            {"line": 8, "kind": "membership", "why": "unknown field `until`: a membership has user, group, starts and ends"},
        ]
    });
    assert_eq!(serde_json::from_str::<Value>(&stdout_of(&output)).unwrap(), expected);
    assert!(
        stderr_of(&output).contains("groups: 2 of 2") && stderr_of(&output).contains("4 lines"),
        "{}",
        stderr_of(&output)
    );
    assert!(!stderr_of(&output).contains("s3cret") && !stdout_of(&output).contains("s3cret"));
}

#[test]
fn import_reports_an_erased_user_in_one_line_without_the_name() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("users.jsonl");
    let lines = [
        r#"{"kind":"user","user_name":"mvogt","id":"6f1d2c3b-0a9e-4d57-8c11-000000000001","password":"s3cret"}"#,
        r#"{"kind":"membership","user":"MVogt","group":"a"}"#,
        r#"{"kind":"manager","user":"6f1d2c3b-0a9e-4d57-8c11-000000000001","group":"a"}"#,
    ];
    fs::write(&file, lines.join("\n")).unwrap();
    let node = FakeNode::with_response(409, &PROBLEM.replace("KIND", "erased"));
    let output = run(node.socket(), &format!("import --realm vo --file {} --output json", file.display()));
    assert_eq!(exit_code(&output), 1, "{}", stderr_of(&output));
    assert_eq!(node.requests(), ["POST /v1/realms/vo/users"]);
    let message = stdout_of(&output) + &stderr_of(&output);
    let errors = &serde_json::from_str::<Value>(&stdout_of(&output)).unwrap()["errors"];
    assert_eq!(errors.as_array().unwrap().len(), 1, "{message}");
    assert!(errors[0]["why"].as_str().unwrap().starts_with("erased, not created"), "{message}");
    assert!(!message.to_lowercase().contains("mvogt"), "{message}");
}

#[test]
fn import_retries_until_the_outcome_is_known() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("users.jsonl");
    fs::write(&file, r#"{"kind":"user","user_name":"alice"}"#).unwrap();
    let unknown = PROBLEM.replace("KIND", "outcome-unknown");
    let unavailable = PROBLEM.replace("KIND", "unavailable");
    // The ID belongs to a user who has just been deleted.
    let being_removed = PROBLEM.replace("KIND", "being-removed");
    let node = FakeNode::with_responses(&[(503, &unavailable), (503, &unknown), (409, &being_removed), (201, "{}")]);
    let output = run(node.socket(), &format!("import --realm vo --file {}", file.display()));
    assert_eq!(exit_code(&output), 0, "{}", stderr_of(&output));
    assert_eq!(node.requests().len(), 4);

    // If the node cannot be reached at all, the import stops immediately.
    let output = run(&dir.path().join("none"), &format!("import --realm vo --file {}", file.display()));
    assert_eq!(exit_code(&output), 3, "{}", stderr_of(&output));
    assert!(stderr_of(&output).contains("resumes from there"), "{}", stderr_of(&output));
}

#[test]
fn an_export_is_private_and_can_be_imported() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("users.jsonl");
    let unavailable = PROBLEM.replace("KIND", "unavailable");
    let node = FakeNode::with_responses(&[
        (200, r#"{"groups":[{"id":"2","full_name":"a/b","leaf":"b"},{"id":"1","full_name":"a","leaf":"a"}]}"#),
        (200, r#"{"users":[{"id":"7","user_name":"alice","active":true}],"next":"7"}"#),
        // The cluster is electing a leader.
        (503, &unavailable),
        (200, r#"{"users":[{"id":"8","user_name":"bob","active":false}]}"#),
        (200, r#"{"members":[{"user":"7","user_name":"alice"},{"user":"9"}]}"#),
        (200, r#"{"managers":[]}"#),
        (200, r#"{"members":[{"user":"7","ends_ms":5}]}"#),
        (200, r#"{"managers":[{"user":"8"}]}"#),
    ]);
    let line = format!("export --realm vo --file {}", file.display());
    let output = run(node.socket(), &line);
    assert_eq!(exit_code(&output), 0, "{}", stderr_of(&output));
    let expected = [
        r#"{"kind":"group","id":"1","full_name":"a"}"#,
        r#"{"kind":"group","id":"2","full_name":"a/b"}"#,
        r#"{"kind":"user","id":"7","user_name":"alice"}"#,
        r#"{"kind":"user","id":"8","user_name":"bob","active":false}"#,
        r#"{"kind":"membership","user":"alice","group":"a"}"#,
        r#"{"kind":"membership","user":"alice","group":"a/b","ends_ms":5}"#,
        r#"{"kind":"manager","user":"bob","group":"a/b"}"#,
    ];
    assert_eq!(fs::read_to_string(&file).unwrap().lines().collect::<Vec<_>>(), expected);
    assert_eq!(fs::metadata(&file).unwrap().permissions().mode() & 0o777, 0o600);
    // An existing file is not overwritten.
    assert_eq!(exit_code(&run(node.socket(), &line)), 1);

    // Both users are sent in one request.
    let created = (200, "{}");
    let users = (200, r#"{"outcomes":["created","exists"]}"#);
    let node = FakeNode::with_responses(&[created, created, users, created, created, created]);
    let output = run(node.socket(), &format!("import --realm vo --file {}", file.display()));
    assert_eq!((exit_code(&output), node.requests().len()), (0, 6), "{}", stderr_of(&output));
    assert!(node.requests()[2].ends_with("/v1/realms/vo/users/batch"), "{:?}", node.requests());
}
