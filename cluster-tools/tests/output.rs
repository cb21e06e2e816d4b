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
    for variable in ["WOAD_OPERATIONS_SOCKET", "WOAD_OPERATOR_TOKEN", "WOAD_REALM", "CLICOLOR_FORCE"] {
        command.env_remove(variable);
    }
    command.env("TZ", "UTC").stdin(Stdio::null()).args(line.split(' '));
    command
}

fn run(node: &FakeNode, line: &str) -> Output {
    command(line).arg("--socket").arg(node.socket()).output().unwrap()
}

fn out(output: &Output) -> String {
    assert!(output.status.success(), "{}", err(output));
    String::from_utf8(output.stdout.clone()).unwrap()
}

fn err(output: &Output) -> String {
    String::from_utf8(output.stderr.clone()).unwrap()
}

#[test]
fn a_realm_that_is_not_named_is_the_usual_or_the_only_one() {
    let node = FakeNode::answering_each(&[(200, r#"{"realms":[{"id":"vo"}]}"#), (200, "{}")]);
    out(&run(&node, "user show alice"));
    assert_eq!(node.requests(), ["GET /v1/realms", "GET /v1/realms/vo/users/name%3Aalice"]);

    let node = FakeNode::answering(200, "{}");
    let mut usual = command("user show alice");
    out(&usual.env("WOAD_REALM", "vo").arg("--socket").arg(node.socket()).output().unwrap());
    assert_eq!(node.requests(), ["GET /v1/realms/vo/users/name%3Aalice"]);

    for (realms, told) in
        [("[]", "there is no realm yet"), (r#"[{"id":"a"},{"id":"b"}]"#, "There are a, b. Say --realm a")]
    {
        let node = FakeNode::answering(200, &format!(r#"{{"realms":{realms}}}"#));
        let output = run(&node, "user delete alice --yes");
        assert_eq!((output.status.code(), node.requests().len()), (Some(2), 1));
        assert!(err(&output).contains(told), "{}", err(&output));
    }
}

#[test]
fn a_single_word_for_a_tree_is_the_realm() {
    let problem = |kind: &str| format!(r#"{{"type":"urn:woad:problem:no-such-{kind}","detail":"No such {kind}"}}"#);
    for (line, kind, told) in [
        ("group tree atlas", "realm", "if atlas is a group: group tree --realm REALM atlas"),
        ("group tree --realm vo atlas", "group", "there is no group atlas in realm vo"),
    ] {
        let output = run(&FakeNode::answering(404, &problem(kind)), line);
        assert!(output.status.code() == Some(1) && err(&output).contains(told), "{line}: {}", err(&output));
    }
}

#[test]
fn a_list_of_people_is_asked_for_as_far_as_it_is_shown() {
    let user = |name: &str| json!({"id": ALICE, "user_name": name, "status": "active", "emails": [{"value": "a@x"}]});
    let page = json!({"users": [user("alice"), user("bob")], "next": "bob", "total": 7});
    let node = FakeNode::answering(200, &page.to_string());
    let output = run(&node, "user list vo --search do --status active --limit 2 --after al");
    assert_eq!(
        out(&output),
        "USER NAME  NAME  STATUS  E-MAIL\nalice      -     active  a@x\nbob        -     active  a@x\n"
    );
    assert!(err(&output).contains("2 of 7 people; for the next ones, add --after bob"), "{}", err(&output));
    let path = "/v1/realms/vo/users?sort=user%2Dname&status=active&search=do&count=2&after=al";
    assert_eq!(node.requests(), [format!("GET {path}")]);

    let wide = out(&run(&node, "user list vo --limit 2 -o wide"));
    assert!(wide.contains(ALICE), "{wide}");
    let yaml = out(&run(&node, "user list vo --limit 1 -o YAML"));
    assert!(yaml.starts_with("users:\n- id: ") && yaml.ends_with("next: bob\ntotal: 7\n"), "{yaml}");
    assert_eq!(run(&node, "user list vo --email a@x --limit 1").status.code(), Some(2));
}

#[test]
fn events_and_policies_name_people_and_groups() {
    let event = |number: u64, what: &str, object: &str, changes: Value| {
        let event = json!({"what": what, "actor": {"kind": "user", "id": ALICE}, "object": object, "changes": changes});
        json!({"number": number, "at_ms": 60_000, "event": event})
    };
    let events = json!({"events": [event(1, "group.add_member", ATLAS, json!({"user": ALICE}))]});
    let named = r#"{"user_name":"alice","full_name":"atlas/production"}"#;
    let node = FakeNode::answering_each(&[(200, &events.to_string()), (200, named), (200, named)]);
    let table = out(&run(&node, "audit list --realm vo --from 1"));
    assert_eq!(
        table,
        "NUMBER  AT                         WHO         WHAT              ON\n\
         1       1970-01-01 00:01:00+00:00  user alice  group.add_member  atlas/production: alice\n"
    );
    assert_eq!(node.requests().len(), 3, "each is asked for once");

    let policies = json!({"scope_policies": [{"id": 2, "rule": "DENY", "matching": "EQ", "group": ATLAS}]});
    let node = FakeNode::answering_each(&[(200, &policies.to_string()), (200, named)]);
    let table = out(&run(&node, "policy list vo"));
    assert!(table.contains("2   DENY  group atlas/production  all "), "{table}");
}

#[test]
fn a_session_is_told_by_its_browser() {
    let agent = "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0";
    let session = json!({
        "id": "s1", "address": "192.0.2.7", "user_agent": agent, "device": "Firefox, Linux", "created_ms": 60_000,
        "last_seen_ms": 60_000, "ends_ms": 120_000
    });
    let node = FakeNode::answering(200, &json!({ "sessions": [session] }).to_string());
    let table = out(&run(&node, "user sessions vo alice"));
    assert!(table.contains("s1       Firefox, Linux  192.0.2.7  ") && table.contains(" days ago"), "{table}");
    assert!(!table.contains(agent), "{table}");
    let wide = out(&run(&node, "user sessions vo alice --output wide"));
    assert!(wide.contains(agent) && wide.contains("1970-01-01 00:01:00+00:00"), "{wide}");
}

#[test]
fn a_program_is_told_in_json_what_is_wrong_with_its_command() {
    for (line, told) in [
        (
            "user grant vo alice root -o json",
            "invalid value 'root' for '<AUTHORITY>' [possible values: administrator, reader]",
        ),
        ("--output=JSON user show", "the following required arguments were not provided: <USER>"),
        ("-ojson burn", "unrecognized subcommand 'burn'"),
    ] {
        let output = command(line).output().unwrap();
        let expected = json!({"error": told, "exit_code": 2, "status": null, "kind": null});
        assert_eq!(serde_json::from_str::<Value>(&err(&output)).unwrap(), expected, "{line}");
        assert_eq!(output.status.code(), Some(2), "{line}");
    }
}

#[test]
fn colours_are_for_those_who_see_them() {
    let node = FakeNode::answering(200, r#"{"realms":[{"id":"vo"}]}"#);
    assert!(!out(&run(&node, "realm list")).contains('\u{1b}'));
    assert!(out(&run(&node, "realm list --color always")).starts_with("\u{1b}[1mID"));
}

#[test]
fn a_shell_completes_commands() {
    let folder = tempfile::tempdir().unwrap();
    let script = folder.path().join("woadctl.bash");
    fs::write(&script, out(&command("completion bash").output().unwrap())).unwrap();
    for (words, last, expected) in [("woadctl", "us", "user"), ("woadctl user", "sus", "suspend")] {
        let line = format!(
            ". {}; COMP_WORDS=({words} {last}); COMP_CWORD={}; _woadctl woadctl {last} ''; echo \"${{COMPREPLY[@]}}\"",
            script.display(),
            words.split(' ').count(),
        );
        let completed = Command::new("bash").args(["--norc", "-c", &line]).output().unwrap();
        assert!(out(&completed).split_whitespace().any(|word| word == expected), "{words}: {completed:?}");
    }
    for shell in ["zsh", "fish", "elvish", "powershell"] {
        assert!(out(&command(&format!("completion {shell}")).output().unwrap()).contains("set-end-time"), "{shell}");
    }
}

#[test]
fn each_command_has_a_manual_page() {
    let folder = tempfile::tempdir().unwrap();
    let manual = folder.path().join("share/man1");
    out(&command(&format!("man {}", manual.display())).output().unwrap());
    let page = fs::read_to_string(manual.join("woadctl-user-show.1")).unwrap();
    assert!(page.contains("woadctl user show alice") && page.contains("WOAD_REALM"), "{page}");
}
