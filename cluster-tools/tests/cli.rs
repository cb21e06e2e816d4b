//! Tests of the `woadctl` binary: the requests it sends, its output and its exit codes.

#![cfg(test)]

mod fake_node;

use std::fs;
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::thread;

use fake_node::FakeNode;
use serde_json::{Value, json};

fn command() -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_woadctl"));
    command
        .env("WOADCTL_LOGIN_FILE", "/nonexistent/login.json")
        .env_remove("WOAD_OPERATIONS_SOCKET")
        .env_remove("WOAD_OPERATOR_TOKEN")
        .env_remove("WOAD_REALM")
        .stdin(Stdio::null());
    command
}

fn run(socket: &Path, line: &str) -> Output {
    command().arg("--socket").arg(socket).args(line.split(' ')).output().unwrap()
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

const PROBLEM: &str = r#"{"type":"urn:woad:problem:KIND","title":"t","status":0,"detail":"in plain words"}"#;

#[test]
fn exit_code_reflects_the_outcome() {
    let table = [(409, "unsafe", 1), (404, "no-such-member", 1), (503, "unavailable", 3), (503, "outcome-unknown", 4)];
    for (status, kind, expected) in table {
        let node = FakeNode::with_response(status, &PROBLEM.replace("KIND", kind));
        let output = run(node.socket(), "cluster remove 3 --yes");
        assert_eq!(exit_code(&output), expected, "{kind}: {}", stderr_of(&output));
        assert!(
            stderr_of(&output).contains("in plain words") && stdout_of(&output).is_empty(),
            "{kind}: {}",
            stderr_of(&output)
        );
        assert_eq!(node.requests(), ["DELETE /v1/cluster/members/3"]);
    }
}

#[test]
fn unreachable_node_and_missing_response_have_different_exit_codes() {
    let dir = tempfile::tempdir().unwrap();
    let output = run(&dir.path().join("none"), "cluster status");
    assert_eq!(exit_code(&output), 3, "{}", stderr_of(&output));

    let node = FakeNode::without_response();
    let output = run(node.socket(), "cluster status");
    assert_eq!(exit_code(&output), 3, "a read without a response has no effect: {}", stderr_of(&output));
    let output = run(node.socket(), "cluster transfer");
    assert_eq!(exit_code(&output), 4, "a change without a response may have been applied: {}", stderr_of(&output));
    let output = run(node.socket(), "realm create vo --issuer https://a.example --idempotency-key abc");
    assert_eq!(exit_code(&output), 4);
    assert!(stderr_of(&output).contains("--idempotency-key abc"), "{}", stderr_of(&output));
}

#[test]
fn destructive_commands_look_up_the_target_before_confirming() {
    const LINES: [&str; 9] = [
        "cluster remove 3",
        "client delete vo c",
        "client rotate-secret vo c",
        "user delete vo alice",
        "user erase vo alice",
        "group delete vo atlas",
        "exchange delete vo 3",
        "key revoke vo k3",
        "audit erase 3",
    ];
    let entries = json!([{"id": 3, "kid": "k3", "number": 3}]);
    let existing = json!({"members": entries, "exchange_policies": entries, "keys": entries, "events": entries});
    let node = FakeNode::with_response(200, &existing.to_string());
    for line in LINES {
        let output = run(node.socket(), line);
        assert!(exit_code(&output) == 2 && stderr_of(&output).contains("--yes"), "{line}: {}", stderr_of(&output));
    }
    assert!(node.requests().iter().all(|request| request.starts_with("GET ")), "{:?}", node.requests());

    let not_found_node = FakeNode::with_response(404, &PROBLEM.replace("KIND", "no-such-thing"));
    let empty = FakeNode::with_response(200, "{}");
    for line in LINES {
        let is_listed = ["cluster", "exchange", "key", "audit"].iter().any(|noun| line.starts_with(noun));
        let output = run(if is_listed { empty.socket() } else { not_found_node.socket() }, line);
        assert!(exit_code(&output) == 1 && !stderr_of(&output).contains("--yes"), "{line}: {}", stderr_of(&output));
    }

    let node = FakeNode::with_response(204, "");
    assert_eq!(exit_code(&run(node.socket(), "client delete vo a/b --yes")), 0);
    assert_eq!(node.requests(), ["GET /v1/realms/vo/hooks", "DELETE /v1/realms/vo/clients/a%2Fb"]);
}

#[test]
fn json_output_is_the_nodes_response() {
    let status = json!({
        "cluster_id": "c", "node": 1, "state": "leader", "term": 2, "leader": 1, "last_log": 9, "applied": 9,
        "members": [
            {"id": 1, "peer_address": "a:1", "voter": true, "leader": true},
            {"id": 2, "peer_address": "b:1", "voter": true, "leader": false, "matched": 9, "last_ack_ms": 20}
        ]
    });
    let node = FakeNode::with_response(200, &status.to_string());
    let output = run(node.socket(), "cluster status --output json");
    assert_eq!(serde_json::from_str::<Value>(&stdout_of(&output)).unwrap(), status);
    assert!(stderr_of(&output).contains("2 voters tolerate 0 failures"), "{}", stderr_of(&output));

    let table = stdout_of(&run(node.socket(), "cluster status"));
    assert!(table.contains("node state        leader\n"), "{table}");
    assert!(table.contains("NODE  STATE   PEER ADDRESS  VOTES  VERSION  LOG COPIED  DISK\n"), "{table}");
    assert!(table.contains("2     up      b:1           yes    -        up to date  -\n"), "{table}");
    let wide = stdout_of(&run(node.socket(), "status -o wide"));
    assert!(wide.contains("2     up      b:1           yes    -        9           -\n"), "{wide}");
}

#[test]
fn a_client_is_found_by_its_name() {
    let missing = PROBLEM.replace("KIND", "no-such-client");
    let client_list =
        r#"{"clients":[{"client_id":"c1","client_name":"Data portal"},{"client_id":"c2","client_name":"Job"}]}"#;
    let node = FakeNode::with_responses(&[(404, &missing), (200, client_list), (200, r#"{"client_id":"c2"}"#)]);
    let output = run(node.socket(), "client suspend vo job");
    assert_eq!(exit_code(&output), 0, "{}", stderr_of(&output));
    assert_eq!(
        node.requests(),
        [
            "POST /v1/realms/vo/clients/job/disable",
            "GET /v1/realms/vo/clients",
            "POST /v1/realms/vo/clients/c2/disable"
        ]
    );
}

#[test]
fn stale_response_shows_its_age() {
    let node = FakeNode::with_stale_response(42, r#"{"user_name":"alice"}"#);
    let output = run(node.socket(), "user show vo alice --stale");
    assert_eq!(node.requests(), ["GET /v1/realms/vo/users/name%3Aalice?stale=true"]);
    assert!(
        stdout_of(&output).contains("alice") && stderr_of(&output).contains("42 seconds ago"),
        "{}",
        stderr_of(&output)
    );
    let message: Value =
        serde_json::from_str(&stdout_of(&run(node.socket(), "user show vo alice --stale -o json"))).unwrap();
    assert_eq!(message, json!({"user_name": "alice", "age_seconds": 42}));
    for line in
        ["user suspend vo alice --stale", "user session list vo alice --stale", "cluster remove 3 --yes --stale"]
    {
        assert_eq!(exit_code(&run(node.socket(), line)), 2, "{line}");
    }
    assert_eq!(node.requests().len(), 2);
}

#[test]
fn backup_list_defaults_to_the_scheduled_target() {
    let node = FakeNode::with_response(200, r#"{"settings":{"backup":{"to":"/no/such/place"}}}"#);
    let output = run(node.socket(), "backup list");
    assert!(exit_code(&output) == 1 && stderr_of(&output).contains("/no/such/place"), "{}", stderr_of(&output));
    let node = FakeNode::with_response(200, r#"{"settings":{"backup":null}}"#);
    for (line, option) in [("backup list", "--from TARGET"), ("backup create", "--to TARGET")] {
        let output = run(node.socket(), line);
        assert!(exit_code(&output) == 2 && stderr_of(&output).contains(option), "{line}: {}", stderr_of(&output));
    }
}

#[test]
fn a_list_of_clients_follows_its_pages() {
    let node = FakeNode::with_responses(&[
        (200, r#"{"clients":[{"client_id":"a b"}],"next":"a b"}"#),
        (200, r#"{"clients":[{"client_id":"c"}]}"#),
    ]);
    let output = run(node.socket(), "client list vo --output json");
    assert_eq!(
        serde_json::from_str::<Value>(&stdout_of(&output)).unwrap(),
        json!({"clients": [{"client_id": "a b"}, {"client_id": "c"}]})
    );
    assert_eq!(node.requests(), ["GET /v1/realms/vo/clients", "GET /v1/realms/vo/clients?after=a%20b"]);
}

#[test]
fn the_recovery_bundle_goes_to_a_private_new_file() {
    const RESPONSE: &str = r#"{"recovery_bundle":{"cluster_id":"c1","cluster_key":"s3cret"}}"#;
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("bundle.json");
    let line = format!("cluster init --bundle {}", path.display());

    let node = FakeNode::with_response(201, RESPONSE);
    let output = run(node.socket(), &line);
    assert_eq!(exit_code(&output), 0, "{}", stderr_of(&output));
    assert!(
        stdout_of(&output).contains("c1")
            && !stdout_of(&output).contains("s3cret")
            && !stderr_of(&output).contains("s3cret")
    );
    assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
    let bundle: Value = serde_json::from_str(&fs::read_to_string(&path).unwrap()).unwrap();
    assert_eq!(bundle, json!({"cluster_id": "c1", "cluster_key": "s3cret"}));

    // On a second run, the file is not touched and no request is sent to the node.
    let before = node.requests();
    let output = run(node.socket(), &line);
    assert_eq!((exit_code(&output), node.requests()), (1, before), "{}", stderr_of(&output));
    assert_eq!(serde_json::from_str::<Value>(&fs::read_to_string(&path).unwrap()).unwrap(), bundle);

    // Without a file, the bundle goes to standard output, with a warning.
    let output = run(node.socket(), "cluster init");
    assert_eq!(serde_json::from_str::<Value>(&stdout_of(&output)).unwrap(), bundle);
    assert!(stderr_of(&output).contains("shown only once"));
}

#[test]
fn rejected_init_leaves_no_file() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("bundle.json");
    let node = FakeNode::with_response(409, &PROBLEM.replace("KIND", "initialised"));
    let output = run(node.socket(), &format!("cluster init --bundle {}", path.display()));
    assert_eq!((exit_code(&output), path.exists()), (1, false));
}

#[test]
fn unparsable_response_is_not_printed() {
    for response in [r#"{"token":"s3cret""#, r#"["s3cret"]"#, "s3cret"] {
        let node = FakeNode::with_response(200, response);
        let output = run(node.socket(), "cluster init");
        assert_eq!(exit_code(&output), 1, "{response}");
        assert!(!stdout_of(&output).contains("s3cret") && !stderr_of(&output).contains("s3cret"), "{response}");
    }
}

#[test]
fn client_is_created_and_its_secret_shown_once() {
    let node = FakeNode::with_response(201, r#"{"client":{"client_id":"c","scope":"wlcg"},"client_secret":"s3cret"}"#);
    let output = run(node.socket(), "client create vo --name job --scope wlcg");
    assert_eq!(exit_code(&output), 0, "{}", stderr_of(&output));
    assert_eq!(stdout_of(&output).matches("s3cret").count(), 1);
    let body: Value = serde_json::from_str(&node.bodies()[0]).unwrap();
    let expected = json!({"client_name": "job", "scope": "wlcg", "grant_types": ["client_credentials"]});
    assert_eq!(body, json!({ "client": expected }));
}

#[test]
fn only_the_join_token_is_printed() {
    let node = FakeNode::with_responses(&[
        (201, r#"{"token":"t0ken","expires_ms":60000}"#),
        (200, r#"{"members":[{"voter":true},{"voter":true},{"voter":true}]}"#),
    ]);
    let output = run(node.socket(), "token create join --ttl 2h");
    assert_eq!(stdout_of(&output), "t0ken\n");
    assert!(stderr_of(&output).contains("even number"), "{}", stderr_of(&output));
    assert_eq!(node.bodies()[0], r#"{"valid_seconds":7200}"#);
}

#[test]
fn remote_access_requires_an_operator_token() {
    // A local listener that closes the connection. URLs that are rejected without a request are tested where they are
    // parsed.
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let listener_thread = thread::spawn(move || listener.accept().map(drop).is_ok());
    let run_status = |command: &mut Command| command.args(["--url", &url, "cluster", "status"]).output().unwrap();
    let output = run_status(&mut command());
    assert_eq!(exit_code(&output), 2, "{}", stderr_of(&output));
    assert!(!listener_thread.is_finished(), "no request is sent without a token");
    let output = run_status(command().env("WOAD_OPERATOR_TOKEN", "0123456789abcdef0123456789abcdef"));
    assert_eq!(exit_code(&output), 3, "{}", stderr_of(&output));
    assert!(listener_thread.join().unwrap());
}

#[test]
fn an_empty_token_file_is_reported_as_empty() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let output =
        command().args(["cluster", "status", "--url", &url, "--token-file"]).arg(file.path()).output().unwrap();
    assert_eq!(exit_code(&output), 2, "{}", stderr_of(&output));
    assert!(stderr_of(&output).contains("is empty"), "{}", stderr_of(&output));
}

#[test]
fn an_error_about_a_source_setting_names_its_option() {
    for (detail, hint) in [
        ("base: is required", Some("--base-dn")),
        ("group_base: is required", Some("--group-base-dn")),
        ("This kind of identity source has no setting institutes", Some("--idps")),
        ("servers: is required", None),
    ] {
        let problem = json!({ "type": "about:blank", "status": 400, "detail": detail }).to_string();
        let node = FakeNode::with_responses(&[(400, &problem)]);
        let message = stderr_of(&run(node.socket(), "source create vo corp --preset openldap"));
        let option = message.trim_end().split_once(" (option ").and_then(|(_, rest)| rest.strip_suffix(')'));
        assert_eq!(option, hint, "{message}");
    }
}

#[test]
fn a_demo_whose_nodes_do_not_run_fails_and_leaves_nothing() {
    let dir = tempfile::tempdir().unwrap();
    let write_script = |name: &str, script: &str| {
        let path = dir.path().join(name);
        fs::write(&path, script).unwrap();
        fs::set_permissions(&path, fs::Permissions::from_mode(0o700)).unwrap();
        path
    };
    let run_demo = |binary: &Path| {
        let temporary = dir.path().join("tmp");
        fs::create_dir_all(&temporary).unwrap();
        let output = command()
            .args(["demo", "--check", "--node-binary"])
            .arg(binary)
            .env("TMPDIR", &temporary)
            .output()
            .unwrap();
        assert_eq!(fs::read_dir(&temporary).unwrap().count(), 0, "the temporary directory is removed");
        output
    };
    let output = run_demo(&dir.path().join("none"));
    assert_eq!(exit_code(&output), 1);
    assert!(stderr_of(&output).contains("does not exist"), "{}", stderr_of(&output));

    let output = run_demo(&write_script("dies", "#!/bin/sh\necho last words, folder $(stat -c %a ..) >&2\nexit 7\n"));
    assert_eq!(exit_code(&output), 1);
    assert!(stdout_of(&output).contains("last words, folder 700"), "{}", stdout_of(&output));
    assert!(
        stderr_of(&output).contains("“Three nodes form a cluster”: node 1 exited unexpectedly (exit status: 7)"),
        "{}",
        stderr_of(&output)
    );
}
