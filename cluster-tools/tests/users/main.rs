//! Tests of `woadctl`'s user and group commands: the requests they send, their output and their exit codes.

#![cfg(test)]

#[expect(dead_code, reason = "other tests use the rest")]
#[path = "../fake_node/mod.rs"]
mod fake_node;
mod import_export;
mod superseded_commands;

use std::fs;
use std::io::Write as _;
use std::path::Path;
use std::process::{Command, Output, Stdio};

use fake_node::FakeNode;
use serde_json::{Value, json};

const ID: &str = "6f1d2c3b-0a9e-4d57-8c11-000000000001";
const PROBLEM: &str = r#"{"type":"urn:woad:problem:KIND","title":"t","status":0,"detail":"in plain words"}"#;

fn command(socket: &Path, line: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_woadctl"));
    command
        .env("WOADCTL_LOGIN_FILE", "/nonexistent/login.json")
        .env_remove("WOAD_OPERATIONS_SOCKET")
        .env_remove("WOAD_OPERATOR_TOKEN")
        .env_remove("WOAD_REALM")
        .stdin(Stdio::null());
    command.arg("--socket").arg(socket).args(line.split(' '));
    command
}

fn run(socket: &Path, line: &str) -> Output {
    command(socket, line).output().unwrap()
}

fn run_with(socket: &Path, line: &str, input: &str) -> Output {
    let mut child =
        command(socket, line).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    child.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
    child.wait_with_output().unwrap()
}

fn exit_code(output: &Output) -> i32 {
    output.status.code().unwrap()
}

fn stdout_of(output: &Output) -> String {
    String::from_utf8(output.stdout.clone()).unwrap()
}

fn stderr_of(output: &Output) -> String {
    String::from_utf8(output.stderr.clone()).unwrap()
}

fn request_body(node: &FakeNode, index: usize) -> Value {
    serde_json::from_str(&node.bodies()[index]).unwrap()
}

/// Returns whether a body has the expected fields, and no others except empty ones (`""`, `false` or 0).
fn body_matches(actual: &Value, expected: &Value) -> bool {
    match (actual, expected) {
        (Value::Object(actual), Value::Object(expected)) => {
            let is_empty = |value: &Value| value == "" || value == false || value == 0;
            let matches_field = |(name, value): (&String, &Value)| {
                expected.get(name).map_or(is_empty(value), |expected_value| body_matches(value, expected_value))
            };
            actual.iter().all(matches_field) && expected.keys().all(|name| actual.contains_key(name))
        }
        (Value::Array(actual), Value::Array(expected)) => {
            actual.len() == expected.len() && actual.iter().zip(expected).all(|(one, other)| body_matches(one, other))
        }
        _ => actual == expected,
    }
}

#[test]
fn every_command_is_one_request() {
    let table = [
        ("user show vo alice", "GET /v1/realms/vo/users/name%3Aalice"),
        (&format!("user show vo {ID}"), "GET /v1/realms/vo/users/6f1d2c3b-0a9e-4d57-8c11-000000000001"),
        ("user delete vo alice --yes", "DELETE /v1/realms/vo/users/name%3Aalice"),
        ("user export vo alice", "GET /v1/realms/vo/users/name%3Aalice/data"),
        ("user suspend vo alice", "POST /v1/realms/vo/users/name%3Aalice/suspend"),
        ("user restore vo alice", "POST /v1/realms/vo/users/name%3Aalice/restore"),
        ("user set-end-time vo alice never", "DELETE /v1/realms/vo/users/name%3Aalice/end-time"),
        ("user grant vo alice reader", "PUT /v1/realms/vo/users/name%3Aalice/authorities/reader"),
        ("user revoke vo alice administrator", "DELETE /v1/realms/vo/users/name%3Aalice/authorities/administrator"),
        ("user sign-in list vo alice", "GET /v1/realms/vo/users/name%3Aalice/sign-ins"),
        ("user session list vo alice", "GET /v1/realms/vo/users/name%3Aalice/sessions"),
        ("user device list vo alice", "GET /v1/realms/vo/users/name%3Aalice/trusted-devices"),
        ("user device remove vo alice --device 0f", "DELETE /v1/realms/vo/users/name%3Aalice/trusted-devices/0f"),
        ("user session terminate vo alice --all", "DELETE /v1/realms/vo/users/name%3Aalice/sessions"),
        ("user session terminate vo alice --session x/y", "DELETE /v1/realms/vo/users/name%3Aalice/sessions/x%2Fy"),
        ("group show vo a/b", "GET /v1/realms/vo/groups/name%3Aa%2Fb"),
        ("group delete vo a/b --yes", "DELETE /v1/realms/vo/groups/name%3Aa%2Fb"),
        ("member add vo a/b alice", "PUT /v1/realms/vo/groups/name%3Aa%2Fb/members/name%3Aalice"),
        ("member remove vo a/b alice", "DELETE /v1/realms/vo/groups/name%3Aa%2Fb/members/name%3Aalice"),
        ("manager add vo a alice", "PUT /v1/realms/vo/groups/name%3Aa/managers/name%3Aalice"),
        ("manager remove vo a alice", "DELETE /v1/realms/vo/groups/name%3Aa/managers/name%3Aalice"),
        ("manager list vo a", "GET /v1/realms/vo/groups/name%3Aa/managers"),
        ("policy list vo", "GET /v1/realms/vo/scope-policies"),
        ("policy ls vo", "GET /v1/realms/vo/scope-policies"),
        ("users get vo alice", "GET /v1/realms/vo/users/name%3Aalice"),
        ("member rm alice --realm vo a/b", "DELETE /v1/realms/vo/groups/name%3Aalice/members/name%3Aa%2Fb"),
        ("policy show vo 2", "GET /v1/realms/vo/scope-policies/2"),
        ("group move vo a/b --top", "DELETE /v1/realms/vo/groups/name%3Aa%2Fb/parent"),
        ("user attribute remove vo alice a/b", "DELETE /v1/realms/vo/users/name%3Aalice/attributes/a%2Fb"),
        ("user label remove vo alice hr.x/a=1", "DELETE /v1/realms/vo/users/name%3Aalice/labels/hr%2Ex%2Fa"),
        ("policy delete vo 2 --yes", "DELETE /v1/realms/vo/scope-policies/2"),
    ];
    let node = FakeNode::with_response(200, "{}");
    for (index, (line, expected)) in table.iter().enumerate() {
        let output = run(node.socket(), line);
        assert_eq!(exit_code(&output), 0, "{line}: {}", stderr_of(&output));
        assert_eq!(node.requests()[index], *expected, "{line}");
        assert_eq!(node.bodies()[index], "", "{line}");
    }
}

#[test]
fn request_bodies_match_the_options() {
    let end_ms = 1_801_396_800_000_u64;
    let table = [
        (
            "user create vo alice --given Alice --email a@x --suspended --end-time 2027-01-31T12:00:00Z",
            json!({
                "name": {"given": "Alice"}, "emails": [{"value": "a@x", "kind": "", "display": "", "primary": true, "verified": true}], "user_name": "alice",
                "active": false, "end_time_ms": end_ms
            }),
        ),
        ("user update vo alice --user-name bob --display-name B", json!({"display_name": "B", "user_name": "bob"})),
        ("user set-end-time vo alice 2027-01-31T12:00:00Z", json!({"end_time_ms": end_ms})),
        ("user password-link create vo alice --ttl 10m", json!({"valid_seconds": 600})),
        (
            "group create vo a/b --description d --label wlcg.optional-group",
            json!({
                "full_name": "a/b", "description": "d",
                "labels": [{"prefix": "", "name": "wlcg.optional-group", "value": ""}]
            }),
        ),
        ("group move vo a/b --to c", json!({"parent": "c"})),
        ("user attribute set vo alice a=b=c", json!({"value": "b=c"})),
        ("user label set vo alice a.b/c", json!({"value": ""})),
        ("user ssh-key remove vo alice SHA256:x/y", json!({"fingerprint": "SHA256:x/y"})),
        (
            "user certificate add vo alice --subject CN=a --issuer CN=b --label l --primary",
            json!({
                "subject": "CN=a", "issuer": "CN=b", "label": "l", "primary": true
            }),
        ),
        ("user certificate remove vo alice --subject CN=a --issuer CN=b", json!({"subject": "CN=a", "issuer": "CN=b"})),
        (
            "user linked-account add vo alice --kind oidc --issuer https://idp --subject 1",
            json!({"kind": "oidc", "issuer": "https://idp", "subject": "1"}),
        ),
        ("group update vo a --leaf b --no-labels", json!({"leaf": "b", "labels": []})),
        ("member add vo a alice --ends 2027-01-31T12:00:00Z", json!({"ends_ms": end_ms})),
        (
            "policy create vo --rule deny --scope storage.modify:/ --matching path --group a/b",
            json!({"rule": "DENY", "matching": "PATH", "scopes": ["storage.modify:/"], "group": "a/b"}),
        ),
        (
            "explain token --realm vo --client c --user alice --scope openid --aud a --aud b",
            json!({"client": "c", "user": "alice", "scope": "openid", "audience": ["a", "b"]}),
        ),
        (
            "realm update vo --display-name VO --password-min-length 12 --email-unique false",
            json!({"display_name": "VO", "settings": {"password_min_length": 12, "email_unique": false}}),
        ),
    ];
    let node = FakeNode::with_response(200, "{}");
    for (index, (line, expected)) in table.iter().enumerate() {
        let output = run(node.socket(), line);
        assert_eq!(exit_code(&output), 0, "{line}: {}", stderr_of(&output));
        assert!(body_matches(&request_body(&node, index), expected), "{line}: {}", node.bodies()[index]);
    }
}

#[test]
fn held_end_times_are_listed_applied_and_dropped() {
    let held_dates = json!({
        "held": [
            {"user": ID, "user_name": "alice", "end_ms": 1_801_396_800_000_u64, "held_ms": 1},
            {"user": ID, "user_name": "alice", "group": ID, "group_name": "atlas", "end_ms": 1, "held_ms": 1},
            {"user": ID, "end_ms": 1, "held_ms": 1},
        ]
    });
    let node = FakeNode::with_response(200, &held_dates.to_string());
    let listed = stdout_of(&run(node.socket(), "user held-end-time list vo --user alice"));
    assert!(node.requests()[0].starts_with("GET /v1/realms/vo/held-end-dates?user=alice"), "{:?}", node.requests());
    for printed in ["alice", "account", "member of atlas", ID] {
        assert!(listed.contains(printed), "{printed}: {listed}");
    }
    let kept_date = json!({ "user": ID, "user_name": "alice", "end_ms": 1, "held_ms": 1, "why": "the reason" });
    let settled = json!({ "applied": 2, "dropped": 1, "kept": [kept_date] });
    let node = FakeNode::with_response(200, &settled.to_string());
    let unasked = run(node.socket(), "user held-end-time apply vo");
    assert!(exit_code(&unasked) != 0 && stderr_of(&unasked).contains("--yes"), "{}", stderr_of(&unasked));
    let node = FakeNode::with_response(200, &settled.to_string());
    let applied = stdout_of(&run(node.socket(), "user held-end-time apply --realm vo --yes"));
    assert_eq!(applied, "end times: 2 applied, 1 dropped\nalice remains on hold: the reason\n");
    assert_eq!(exit_code(&run(node.socket(), "user held-end-time drop vo --yes")), 0);
    assert_eq!(node.requests(), ["POST /v1/realms/vo/held-end-dates/apply", "POST /v1/realms/vo/held-end-dates/drop"]);
}

#[test]
fn terminating_sessions_needs_one_session_or_all() {
    let node = FakeNode::with_response(200, "{}");
    for line in ["user session terminate vo alice", "user session terminate vo alice --session s1 --all"] {
        let output = run(node.socket(), line);
        assert!(exit_code(&output) == 2 && stderr_of(&output).contains("--all"), "{line}: {}", stderr_of(&output));
    }
    assert!(node.requests().is_empty());
}

#[test]
fn keys_and_certificates_come_from_files() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("file");
    fs::write(&file, "some text\n").unwrap();
    let node = FakeNode::with_response(200, "{}");
    let file = file.display();
    for (index, (line, request, expected)) in [
        (
            format!("user ssh-key add vo alice --file {file} --primary"),
            "ssh-keys",
            json!({"value": "some text", "label": "", "primary": true}),
        ),
        (format!("user certificate add vo alice --pem-file {file}"), "certificates", json!({"pem": "some text\n"})),
        (
            format!("user certificate remove vo alice --pem-file {file}"),
            "certificates/remove",
            json!({"pem": "some text\n"}),
        ),
    ]
    .into_iter()
    .enumerate()
    {
        assert_eq!(exit_code(&run(node.socket(), &line)), 0, "{line}");
        assert_eq!(node.requests()[index], format!("POST /v1/realms/vo/users/name%3Aalice/{request}"));
        assert!(body_matches(&request_body(&node, index), &expected), "{line}: {}", node.bodies()[index]);
    }
    let output = run(node.socket(), "user ssh-key add vo alice --file /none");
    assert_eq!((exit_code(&output), node.requests().len()), (1, 3));
}

#[test]
fn policy_update_changes_only_the_specified_fields() {
    let policy = json!({
        "id": 2, "description": "d", "rule": "DENY", "matching": "PATH", "group": "g-id", "scopes": ["a:/"],
        "created_ms": 1, "modified_ms": 2, "revision": 7
    });
    let all_fields =
        json!({"description": "d", "rule": "DENY", "matching": "PATH", "group": "g-id", "scopes": ["a:/"]});
    for (options, changed) in [
        ("--rule permit", json!({"rule": "PERMIT"})),
        ("--scope b --scope c --matching eq", json!({"scopes": ["b", "c"], "matching": "EQ"})),
        ("--all-scopes", json!({"scopes": null})),
        ("--user alice", json!({"group": null, "user": "alice"})),
        ("--all-users", json!({"group": null})),
    ] {
        let node = FakeNode::with_response(200, &policy.to_string());
        let output = run(node.socket(), &format!("policy update vo 2 {options}"));
        assert_eq!(exit_code(&output), 0, "{options}: {}", stderr_of(&output));
        assert_eq!(node.requests(), ["GET /v1/realms/vo/scope-policies/2", "PUT /v1/realms/vo/scope-policies/2"]);
        let mut expected = all_fields.clone();
        for (name, value) in changed.as_object().unwrap() {
            match value {
                Value::Null => drop(expected.as_object_mut().unwrap().remove(name)),
                value => expected[name] = value.clone(),
            }
        }
        assert_eq!(request_body(&node, 1), expected, "{options}");
    }
    let node = FakeNode::with_response(200, "{}");
    assert_eq!(exit_code(&run(node.socket(), "policy update vo 2")), 2);
    assert!(node.requests().is_empty());
}

#[test]
fn rejection_is_json_when_json_output_is_requested() {
    let node = FakeNode::with_response(404, &PROBLEM.replace("KIND", "no-such-user"));
    let not_found = "there is no user alice in realm vo; woadctl user list --search TEXT finds users";
    for (line, error) in [
        ("user show vo alice", not_found),
        ("user suspend vo alice", not_found),
        ("user set-end-time vo alice never", not_found),
        ("member list vo a", "group a: in plain words"),
    ] {
        let output = run(node.socket(), &format!("{line} --output json"));
        let message: Value = serde_json::from_str(&stderr_of(&output)).unwrap();
        let expected = json!({ "error": error, "exit_code": 1, "status": 404, "kind": "no-such-user" });
        assert_eq!((exit_code(&output), stdout_of(&output).as_str(), message), (1, "", expected), "{line}");
    }
}

#[test]
fn name_conflict_identifies_the_existing_user() {
    let conflict_body = |kind: &str| PROBLEM.replace("KIND", kind);
    let node = FakeNode::with_responses(&[(409, &conflict_body("name-taken")), (200, r#"{"user_name":"marie"}"#)]);
    let output = run(node.socket(), "user create vo Marie");
    assert!(
        stderr_of(&output).contains("the user name Marie is taken by marie; woadctl user show marie"),
        "{}",
        stderr_of(&output)
    );
    let node = FakeNode::with_responses(&[
        (409, &conflict_body("email-taken")),
        (404, &conflict_body("no-such-user")),
        (200, r#"{"users":[{"user_name":"marie"}]}"#),
    ]);
    let output = run(node.socket(), "user update vo ann --email m@x");
    assert!(stderr_of(&output).contains("the email address m@x is taken by marie"), "{}", stderr_of(&output));
}

#[test]
fn non_empty_group_error_lists_its_members() {
    let group = r#"{"full_name":"atlas","member_count":207,"members":["ann","bob"],"subgroups":["production"]}"#;
    let node = FakeNode::with_responses(&[(409, &PROBLEM.replace("KIND", "not-empty")), (200, group)]);
    let output = run(node.socket(), "group delete vo atlas --yes");
    assert!(stderr_of(&output).contains("207: ann, bob, …; subgroups: production"), "{}", stderr_of(&output));
    let table = stdout_of(&run(node.socket(), "group show vo atlas"));
    assert!(table.contains("members    207: ann, bob, …\n"), "{table}");
}

#[test]
fn surplus_argument_is_explained() {
    let node = FakeNode::with_response(404, &PROBLEM.replace("KIND", "no-such-realm"));
    let output = run(node.socket(), "user suspend alice bob");
    let message = stderr_of(&output);
    assert!(message.contains("there is no realm alice") && message.contains("one user at a time"), "{message}");
}

#[test]
fn session_ids_and_positions_can_start_with_a_hyphen() {
    for line in [
        "user session terminate vo alice --session -wgtW9n3",
        "user session terminate alice --session -wgtW9n3 --realm vo",
        "user sessions vo alice --end -wgtW9n3",
        "user list vo --sort created --limit 2 --after -wgtW9n3",
    ] {
        let node = FakeNode::with_response(200, r#"{"users":[]}"#);
        let output = run(node.socket(), line);
        assert_eq!(exit_code(&output), 0, "{line}: {}", stderr_of(&output));
        assert!(node.requests()[0].replace("%2D", "-").contains("-wgtW9n3"), "{line}: {:?}", node.requests());
    }
}

#[test]
fn create_without_response_explains_how_to_check_the_outcome() {
    let node = FakeNode::without_response();
    for line in
        ["user create vo alice", "group create vo a", "policy create vo --rule permit", "admin create --realm vo"]
    {
        let output = run(node.socket(), &format!("{line} --idempotency-key abc"));
        assert_eq!(exit_code(&output), 4, "{line}");
        assert!(stderr_of(&output).contains("--idempotency-key abc"), "{}", stderr_of(&output));
    }
}

#[test]
fn a_password_comes_from_a_file_or_a_pipe_and_is_shown_nowhere() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("password");
    fs::write(&file, "s3cret horse\n").unwrap();
    let node = FakeNode::with_response(204, "");
    let output = run(node.socket(), &format!("user set-password vo alice --file {}", file.display()));
    assert_eq!(exit_code(&output), 0, "{}", stderr_of(&output));
    let piped = run_with(node.socket(), "user set-password vo alice --file -", "s3cret horse\n");
    for output in [&output, &piped] {
        assert!(!stdout_of(output).contains("s3cret") && !stderr_of(output).contains("s3cret"));
    }
    assert_eq!(node.requests(), ["PUT /v1/realms/vo/users/name%3Aalice/password"; 2]);
    assert_eq!(node.bodies(), [r#"{"password":"s3cret horse"}"#; 2]);

    // Without a terminal there is no prompt, and a password is not accepted as an argument.
    for line in
        ["user set-password vo alice", "user set-password vo alice s3cret", "user create vo a --password s3cret"]
    {
        assert_eq!(exit_code(&run(node.socket(), line)), 2, "{line}");
    }
    assert_eq!(node.requests().len(), 2);
}

#[test]
fn only_the_link_is_printed() {
    let response = r#"{"url":"https://iam.example.org/link/t0ken","expires_ms":60000,"user":{"user_name":"root"}}"#;
    let node = FakeNode::with_response(201, response);
    for line in ["admin create --realm vo --user-name root --email a@x", "user password-link create vo root"] {
        let output = run(node.socket(), line);
        assert_eq!(stdout_of(&output), "https://iam.example.org/link/t0ken\n", "{line}");
        assert!(
            stderr_of(&output).contains("valid once") && !stderr_of(&output).contains("t0ken"),
            "{}",
            stderr_of(&output)
        );
    }
    assert_eq!(
        request_body(&node, 0),
        json!({"user_name": "root", "email": "a@x", "given": "", "family": "", "another": false})
    );

    let node = FakeNode::with_response(409, &PROBLEM.replace("KIND", "has-administrator"));
    assert_eq!(exit_code(&run(node.socket(), "admin create --realm vo")), 1);
    assert_eq!(
        request_body(&node, 0),
        json!({"user_name": "admin", "email": "", "given": "", "family": "", "another": false})
    );

    // The response to a request that was repeated with the same idempotency key has no link to show.
    let node = FakeNode::with_response(201, r#"{"user":{"user_name":"root"},"note":"made by an earlier request"}"#);
    let output = run(node.socket(), "admin create --realm vo");
    assert_eq!((exit_code(&output), stdout_of(&output)), (0, String::new()));
    assert!(stderr_of(&output).contains("earlier request"), "{}", stderr_of(&output));
}

#[test]
fn an_explanation_is_a_table_of_scopes() {
    let response = json!({
        "verdict": "issued", "scope": "openid", "profile": "wlcg", "lifetime_seconds": 3600, "audience": [], "groups": [],
        "scopes": [
            {"scope": "openid", "outcome": "granted", "why": "no policy takes openid away"},
            {"scope": "x:/", "outcome": "dropped", "why": "a policy denies it", "level": "group", "policy": 2, "rule": "DENY"},
        ]
    });
    let node = FakeNode::with_response(200, &response.to_string());
    let table = stdout_of(&run(node.socket(), "explain token --realm vo --client c --user alice"));
    assert!(table.contains("openid  granted  -      -       -     no policy takes openid away\n"), "{table}");
    assert!(table.contains("x:/     dropped  group  2       DENY  a policy denies it\n"), "{table}");
}

#[test]
fn erase_waits_for_completion_and_reports_what_was_removed() {
    let in_progress = r#"{"id":"x1","erased_ms":1,"done_ms":null,"removed":[]}"#;
    let completed = r#"{"id":"x1","erased_ms":1,"done_ms":2,"removed":[{"what":"sessions","count":3}]}"#;
    let node = FakeNode::with_responses(&[(200, in_progress), (200, in_progress), (200, completed)]);
    let output = run(node.socket(), "user erase vo alice --yes");
    assert_eq!((exit_code(&output), &*stdout_of(&output)), (0, "erased: 3 sessions\n"), "{}", stderr_of(&output));
    let requests = "GET /v1/realms/vo/erasures/x1";
    assert_eq!(node.requests(), ["DELETE /v1/realms/vo/users/name%3Aalice?erase=true", requests, requests]);
    assert!(stderr_of(&output).contains("the audit log now refers to the user as x1"), "{}", stderr_of(&output));
}
