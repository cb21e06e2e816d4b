//! Tests of `woadctl voms`: the requests it sends and its output.

#![cfg(test)]

#[expect(dead_code, reason = "other tests use the rest")]
mod fake_node;

use std::fs;
use std::process::{Command, Output, Stdio};

use fake_node::FakeNode;
use serde_json::{Value, json};

fn run(node: &FakeNode, args: &[&str]) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_woadctl"));
    command.env_remove("WOAD_OPERATOR_TOKEN").env_remove("WOAD_REALM").stdin(Stdio::null());
    command.arg("--socket").arg(node.socket()).args(args).output().unwrap()
}

fn stdout_of(output: &Output) -> String {
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout.clone()).unwrap()
}

fn sample_vo() -> Value {
    let signer =
        |issuer: &str| json!({"subject": "/CN=v", "issuer": issuer, "ends_ms": 1, "lsc": format!("/CN=v\n{issuer}\n")});
    json!({
        "name": "cms", "host": "v.example", "port": 15000, "settings": {}, "lsc_path": "cms/v.example.lsc",
        "members": [], "vomses": "\"cms\" \"v.example\" \"15000\" \"/CN=v\" \"cms\"\n", "warnings": ["it waits"],
        "signer": signer("/CN=CA 1"), "other_signer": signer("/CN=CA 2"),
    })
}

#[test]
fn every_command_is_one_request() {
    let node = FakeNode::with_response(200, &sample_vo().to_string());
    for (line, request, body) in [
        ("voms list vo", "GET /v1/realms/vo/vos", ""),
        ("voms show vo cms", "GET /v1/realms/vo/vos/cms", ""),
        ("voms set vo cms --port 1", "PATCH /v1/realms/vo/vos/cms", r#"{"port":1}"#),
        ("voms set vo cms --member-list", "PATCH /v1/realms/vo/vos/cms", r#"{"settings":{"member_list":true}}"#),
        ("voms delete vo cms --yes", "DELETE /v1/realms/vo/vos/cms", ""),
        (
            "voms request vo cms --new-key --subject /CN=v",
            "POST /v1/realms/vo/vos/cms/request-certificate",
            r#"{"new_key":true,"subject":"/CN=v"}"#,
        ),
        ("voms switch vo cms --yes", "POST /v1/realms/vo/vos/cms/switch", ""),
        ("voms member list vo cms --fqan /cms/a", "GET /v1/realms/vo/vos/cms/members?fqan=%2Fcms%2Fa", ""),
        ("explain voms vo alice", "GET /v1/realms/vo/users/name%3Aalice/voms", ""),
        (
            "user certificate move-issuer vo --from /CN=a --to CN=b --yes",
            "POST /v1/realms/vo/certificates/move-issuer",
            r#"{"from":"/CN=a","to":"CN=b"}"#,
        ),
    ] {
        stdout_of(&run(&node, &line.split(' ').collect::<Vec<_>>()));
        assert_eq!((node.requests().last().unwrap().as_str(), node.bodies().last().unwrap().as_str()), (request, body));
    }
    let idle = run(&node, &["voms", "set", "vo", "cms"]);
    assert_eq!(idle.status.code(), Some(2));
}

#[test]
fn vomses_and_lsc_files_are_printed_verbatim() {
    let node = FakeNode::with_response(200, &sample_vo().to_string());
    for (args, text) in [
        (&["voms", "vomses", "vo", "cms"][..], "\"cms\" \"v.example\" \"15000\" \"/CN=v\" \"cms\"\n"),
        (&["voms", "lsc", "vo", "cms"], "/CN=v\n/CN=CA 1\n"),
        (&["voms", "lsc", "vo", "cms", "--other"], "/CN=v\n/CN=CA 2\n"),
    ] {
        assert_eq!(stdout_of(&run(&node, args)), text);
    }
    let node = FakeNode::with_response(200, r#"{"name":"cms"}"#);
    let no_lsc_output = run(&node, &["voms", "lsc", "vo", "cms"]);
    assert!(String::from_utf8_lossy(&no_lsc_output.stderr).contains("woadctl voms show cms"), "{no_lsc_output:?}");
}

#[test]
fn signer_files_are_sent_and_pending_certificate_shows_its_lsc_file() {
    let node = FakeNode::with_response(200, &sample_vo().to_string());
    let dir = tempfile::tempdir().unwrap();
    let [certificate, key] = ["c.pem", "k.pem"].map(|name| {
        let path = dir.path().join(name);
        fs::write(&path, format!("{name}\r\n")).unwrap();
        path.to_str().unwrap().to_owned()
    });
    let address_args = ["--host", "v.example", "--port", "15000"];
    let files = ["--certificate", &certificate, "--key", &key];
    stdout_of(&run(&node, &[&["voms", "create", "vo", "cms"][..], &address_args, &files].concat()));
    let sent: Value = serde_json::from_str(&node.bodies()[0]).unwrap();
    let expected = json!({
        "name": "cms", "host": "v.example", "port": 15000, "settings": {}, "certificate": "c.pem\r\n", "key": "k.pem\r\n",
    });
    assert_eq!(sent, expected);
    let no_key_output = run(&node, &[&["voms", "create", "vo", "cms"][..], &address_args, &files[..2]].concat());
    assert_eq!(no_key_output.status.code(), Some(2), "a certificate without its key");

    let printed = stdout_of(&run(&node, &["voms", "import-certificate", "vo", "cms", "--certificate", &certificate]));
    let lsc = "/etc/grid-security/vomsdir/cms/v.example.lsc for the pending certificate:\n/CN=v\n/CN=CA 2\n";
    assert!(printed.ends_with(lsc) && printed.contains("! it waits"), "{printed}");
}

#[test]
fn vo_creation_without_response_has_unknown_outcome() {
    let line = ["voms", "create", "vo", "cms", "--host", "v.example", "--port", "15000", "--idempotency-key", "k1"];
    let failed = run(&FakeNode::without_response(), &line);
    let text = String::from_utf8_lossy(&failed.stderr);
    assert!(failed.status.code() == Some(4) && text.contains("--idempotency-key k1 creates no duplicate"), "{text}");
}
