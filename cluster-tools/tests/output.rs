//! Tests of `woadctl`'s usability: realm selection, list output, shell completion and manual pages.

#![cfg(test)]

#[expect(dead_code, reason = "other tests use the rest")]
mod fake_node;

use std::fs;
use std::process::{Command, Output, Stdio};

use fake_node::FakeNode;
use serde_json::{Value, json};

const ALICE: &str = "6f1d2c3b-0a9e-4d57-8c11-000000000001";
const ATLAS: &str = "6f1d2c3b-0a9e-4d57-8c11-000000000002";

fn command(line: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_woadctl"));
    command.env("WOADCTL_LOGIN_FILE", "/nonexistent/login.json");
    for variable in ["WOAD_OPERATIONS_SOCKET", "WOAD_OPERATOR_TOKEN", "WOAD_REALM", "CLICOLOR_FORCE"] {
        command.env_remove(variable);
    }
    command.env("TZ", "UTC").stdin(Stdio::null()).args(line.split(' '));
    command
}

fn run(node: &FakeNode, line: &str) -> Output {
    command(line).arg("--socket").arg(node.socket()).output().unwrap()
}

fn stdout_of(output: &Output) -> String {
    assert!(output.status.success(), "{}", stderr_of(output));
    String::from_utf8(output.stdout.clone()).unwrap()
}

fn stderr_of(output: &Output) -> String {
    String::from_utf8(output.stderr.clone()).unwrap()
}

#[test]
fn omitted_realm_is_the_default_or_the_only_one() {
    let node = FakeNode::with_responses(&[(200, r#"{"realms":[{"id":"vo"}]}"#), (200, "{}")]);
    stdout_of(&run(&node, "user show alice"));
    assert_eq!(node.requests(), ["GET /v1/realms", "GET /v1/realms/vo/users/name%3Aalice"]);

    let node = FakeNode::with_response(200, "{}");
    let mut show_command = command("user show alice");
    stdout_of(&show_command.env("WOAD_REALM", "vo").arg("--socket").arg(node.socket()).output().unwrap());
    assert_eq!(node.requests(), ["GET /v1/realms/vo/users/name%3Aalice"]);

    for (realms, expected_message) in [
        ("[]", "there is no realm yet"),
        (r#"[{"id":"a"},{"id":"b"}]"#, "there are several realms: a, b. Pass --realm a"),
    ] {
        let node = FakeNode::with_response(200, &format!(r#"{{"realms":{realms}}}"#));
        let output = run(&node, "user delete alice --yes");
        assert_eq!((output.status.code(), node.requests().len()), (Some(2), 1));
        assert!(stderr_of(&output).contains(expected_message), "{}", stderr_of(&output));
    }
}

#[test]
fn single_argument_of_group_tree_is_the_realm() {
    let problem = |kind: &str| format!(r#"{{"type":"urn:woad:problem:no-such-{kind}","detail":"No such {kind}"}}"#);
    for (line, kind, expected_message) in [
        ("group tree atlas", "realm", "if atlas is a group: group tree --realm REALM atlas"),
        ("group tree --realm vo atlas", "group", "there is no group atlas in realm vo"),
    ] {
        let output = run(&FakeNode::with_response(404, &problem(kind)), line);
        assert!(
            output.status.code() == Some(1) && stderr_of(&output).contains(expected_message),
            "{line}: {}",
            stderr_of(&output)
        );
    }
}

#[test]
fn user_list_fetches_only_what_is_shown() {
    let user = |name: &str| json!({"id": ALICE, "user_name": name, "status": "active", "emails": [{"value": "a@x"}]});
    let page = json!({"users": [user("alice"), user("bob")], "next": "bob", "total": 7});
    let node = FakeNode::with_response(200, &page.to_string());
    let output = run(&node, "user list vo --search do --status active --limit 2 --after al");
    assert_eq!(
        stdout_of(&output),
        "USER NAME  NAME  STATUS  EMAIL\nalice      -     active  a@x\nbob        -     active  a@x\n"
    );
    assert!(stderr_of(&output).contains("2 of 7 users; for the next page, add --after bob"), "{}", stderr_of(&output));
    let path = "/v1/realms/vo/users?sort=user%2Dname&status=active&search=do&count=2&after=al";
    assert_eq!(node.requests(), [format!("GET {path}")]);

    let wide = stdout_of(&run(&node, "user list vo --limit 2 -o wide"));
    assert!(wide.contains(ALICE), "{wide}");
    let yaml = stdout_of(&run(&node, "user list vo --limit 1 -o YAML"));
    assert!(yaml.starts_with("users:\n- id: ") && yaml.ends_with("next: bob\ntotal: 7\n"), "{yaml}");
    assert_eq!(run(&node, "user list vo --email a@x --limit 1").status.code(), Some(2));
}

#[test]
fn events_and_policies_show_user_and_group_names() {
    let event = |number: u64, event_name: &str, object: &str, changes: Value| {
        let event =
            json!({"what": event_name, "actor": {"kind": "user", "id": ALICE}, "object": object, "changes": changes});
        json!({"number": number, "at_ms": 60_000, "event": event})
    };
    let events = json!({"events": [event(1, "group.add_member", ATLAS, json!({"user": ALICE}))]});
    let names_response = r#"{"user_name":"alice","full_name":"atlas/production"}"#;
    let node = FakeNode::with_responses(&[(200, &events.to_string()), (200, names_response), (200, names_response)]);
    let table = stdout_of(&run(&node, "audit list --realm vo --from 1"));
    assert_eq!(
        table,
        "NUMBER  TIME                       ACTOR       EVENT             TARGET\n\
         1       1970-01-01 00:01:00+00:00  user alice  group.add_member  atlas/production: alice\n"
    );
    assert_eq!(node.requests().len(), 3, "each name is requested only once");

    let policies = json!({"scope_policies": [{"id": 2, "rule": "DENY", "matching": "EQ", "group": ATLAS}]});
    let node = FakeNode::with_responses(&[(200, &policies.to_string()), (200, names_response)]);
    let table = stdout_of(&run(&node, "policy list vo"));
    assert!(table.contains("2   DENY  group atlas/production  all "), "{table}");
}

#[test]
fn session_list_shows_the_browser() {
    let agent = "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0";
    let session = json!({
        "id": "s1", "address": "192.0.2.7", "user_agent": agent, "device": "Firefox, Linux", "created_ms": 60_000,
        "last_seen_ms": 60_000, "ends_ms": 120_000
    });
    let node = FakeNode::with_response(200, &json!({ "sessions": [session] }).to_string());
    let table = stdout_of(&run(&node, "user session list vo alice"));
    assert!(table.contains("s1       Firefox, Linux  192.0.2.7  ") && table.contains(" days ago"), "{table}");
    assert!(!table.contains(agent), "{table}");
    let wide = stdout_of(&run(&node, "user session list vo alice --output wide"));
    assert!(wide.contains(agent) && wide.contains("1970-01-01 00:01:00+00:00"), "{wide}");
}

#[test]
fn usage_errors_are_json_when_json_output_is_requested() {
    for (line, expected_message) in [
        (
            "user grant vo alice root -o json",
            "invalid value 'root' for '<AUTHORITY>' [possible values: administrator, reader]",
        ),
        ("--output=JSON user show", "the following required arguments were not provided: <USER>"),
        ("-ojson burn", "unrecognized subcommand 'burn'"),
    ] {
        let output = command(line).output().unwrap();
        let expected = json!({"error": expected_message, "exit_code": 2, "status": null, "kind": null});
        assert_eq!(serde_json::from_str::<Value>(&stderr_of(&output)).unwrap(), expected, "{line}");
        assert_eq!(output.status.code(), Some(2), "{line}");
    }
}

#[test]
fn piped_output_has_colours_only_on_request() {
    let node = FakeNode::with_response(200, r#"{"realms":[{"id":"vo"}]}"#);
    assert!(!stdout_of(&run(&node, "realm list")).contains('\u{1b}'));
    assert!(stdout_of(&run(&node, "realm list --color always")).starts_with("\u{1b}[1mID"));
}

#[test]
fn a_shell_completes_commands() {
    let dir = tempfile::tempdir().unwrap();
    let script = dir.path().join("woadctl.bash");
    fs::write(&script, stdout_of(&command("completion bash").output().unwrap())).unwrap();
    for (args, last, expected) in [("woadctl", "us", "user"), ("woadctl user", "sus", "suspend")] {
        let line = format!(
            ". {}; COMP_WORDS=({args} {last}); COMP_CWORD={}; _woadctl woadctl {last} ''; echo \"${{COMPREPLY[@]}}\"",
            script.display(),
            args.split(' ').count(),
        );
        let completed = Command::new("bash").args(["--norc", "-c", &line]).output().unwrap();
        assert!(stdout_of(&completed).split_whitespace().any(|word| word == expected), "{args}: {completed:?}");
    }
    for shell in ["zsh", "fish", "elvish", "powershell"] {
        assert!(
            stdout_of(&command(&format!("completion {shell}")).output().unwrap()).contains("set-end-time"),
            "{shell}"
        );
    }
}

#[test]
fn each_command_has_a_manual_page() {
    let dir = tempfile::tempdir().unwrap();
    let manual = dir.path().join("share/man1");
    stdout_of(&command(&format!("man {}", manual.display())).output().unwrap());
    let page = fs::read_to_string(manual.join("woadctl-user-show.1")).unwrap();
    assert!(page.contains("woadctl user show alice") && page.contains("WOAD_REALM"), "{page}");
}
