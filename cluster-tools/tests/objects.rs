//! Tests of `create`, `show` and `update` for objects that the API can only list and replace.

#![cfg(test)]

#[expect(dead_code, reason = "this file needs only some of the fake node's constructors")]
mod fake_node;

use std::process::{Command, Stdio};

use fake_node::FakeNode;
use serde_json::{Value, json};

const NO_AUP: (u16, &str) = (404, r#"{"type":"urn:woad:problem:no-rules","detail":"none"}"#);
const EMPTY: (u16, &str) = (200, "{}");
const GROUP: (u16, &str) = (200, r#"{"id":"g1"}"#);
const SUBSCRIPTIONS: (u16, &str) = (
    200,
    r#"{"receivers":[{"id":"hr","kind":"scim","url":"https://a.example/v2","events":[],"application":"wiki",
        "groups":["cms"],"state":"on"}]}"#,
);
const ROLES: (u16, &str) =
    (200, r#"{"roles":[{"role":"wiki/admin","includes":["wiki/editor"],"needs_approval":true}]}"#);
const ORGANISATIONS: (u16, &str) = (
    200,
    r#"{"organisations":[{"id":"g1","group":"acme","name":"Acme","domains":["a.example"],"identity_manager":"corp"}]}"#,
);
const EXCHANGE_POLICIES: (u16, &str) = (
    200,
    r#"{"exchange_policies":[{"id":1,"revision":7,"created_ms":1,"description":"d","rule":"PERMIT","from":"a",
        "to_scope":"s","scopes":[{"rule":"DENY","matching":"REGEXP","scope":"x.*"}]}]}"#,
);

/// Runs a command line, and returns its exit code and everything that it printed.
fn run(node: &FakeNode, line: &str) -> (i32, String) {
    let output = Command::new(env!("CARGO_BIN_EXE_woadctl"))
        .env_remove("WOAD_OPERATOR_TOKEN")
        .env("WOAD_REALM", "vo")
        .stdin(Stdio::null())
        .arg("--socket")
        .arg(node.socket())
        .args(line.split(' '))
        .output()
        .unwrap();
    (output.status.code().unwrap(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
}

fn methods(node: &FakeNode) -> String {
    node.requests().iter().map(|line| line.split(' ').next().unwrap()).collect::<Vec<_>>().join(" ")
}

#[test]
fn create_of_an_existing_object_and_update_of_a_missing_one_change_nothing() {
    for (line, responses, expected) in [
        ("subscription create hr --to https://b.example", vec![SUBSCRIPTIONS], "already exists"),
        ("app-role create wiki/admin", vec![ROLES], "already exists"),
        ("organisation create /acme --name A", vec![GROUP, ORGANISATIONS], "already exists"),
        ("aup create --page https://a.example --yes", vec![EMPTY], "already exists"),
        ("subscription update crm --new-key", vec![SUBSCRIPTIONS], "there is no subscription crm"),
        ("app-role update admin --description d", vec![ROLES], "there is no role admin"),
        ("exchange update 2 --to-any", vec![EXCHANGE_POLICIES], "there is no exchange policy 2"),
        ("organisation update cms --name C", vec![GROUP, EMPTY], "there is no organisation cms"),
        ("aup update --page https://a.example --yes", vec![NO_AUP], "has no AUP"),
    ] {
        let node = FakeNode::with_responses(&responses);
        let (code, text) = run(&node, line);
        assert!(code == 1 && text.contains(expected), "{line}: {code} {text}");
        assert!(methods(&node).split(' ').all(|method| method == "GET"), "{line}");
    }
}

#[test]
fn create_checks_first_and_the_superseded_commands_do_not() {
    for (line, responses, expected) in [
        ("subscription create crm --to https://b.example", vec![SUBSCRIPTIONS, EMPTY], "GET PUT"),
        ("app-role create wiki/reader", vec![ROLES, EMPTY], "GET PUT"),
        ("organisation create cms --name C", vec![GROUP, EMPTY], "GET GET PUT"),
        ("aup create --page https://a.example --yes", vec![NO_AUP, EMPTY], "GET PATCH"),
        ("aup update --page https://a.example --yes", vec![EMPTY], "GET PATCH"),
        ("receiver set hr --to https://b.example", vec![EMPTY], "PUT"),
        ("app-role set wiki/admin", vec![EMPTY], "PUT"),
        ("organisation set acme --name A", vec![EMPTY], "PUT"),
        ("rules set --page https://a.example --yes", vec![EMPTY], "PATCH"),
    ] {
        let node = FakeNode::with_responses(&responses);
        let (code, text) = run(&node, line);
        assert_eq!((code, methods(&node).as_str()), (0, expected), "{line}: {text}");
    }
}

#[test]
fn update_changes_only_the_given_fields() {
    for (line, responses, expected) in [
        (
            "subscription update hr --group atlas",
            vec![SUBSCRIPTIONS, EMPTY],
            json!({"kind": "scim", "url": "https://a.example/v2", "events": [], "application": "wiki",
                "groups": ["atlas"], "secret": null, "new_key": false}),
        ),
        (
            "app-role update wiki/admin --description d",
            vec![ROLES, EMPTY],
            json!({"description": "d", "includes": ["wiki/editor"], "needs_approval": true}),
        ),
        (
            "app-role update wiki/admin --includes= --needs-approval false",
            vec![ROLES, EMPTY],
            json!({"description": "", "includes": [], "needs_approval": false}),
        ),
        (
            "organisation update acme --name New",
            vec![GROUP, ORGANISATIONS, EMPTY],
            json!({"name": "New", "domains": ["a.example"], "identity_manager": "corp", "logo": null}),
        ),
        (
            "organisation update acme --source=",
            vec![GROUP, ORGANISATIONS, EMPTY],
            json!({"name": "Acme", "domains": ["a.example"], "identity_manager": null, "logo": null}),
        ),
    ] {
        let node = FakeNode::with_responses(&responses);
        let (code, text) = run(&node, line);
        assert_eq!(code, 0, "{line}: {text}");
        assert_eq!(node.bodies().last().unwrap().parse::<Value>().unwrap(), expected, "{line}");
    }
}

#[test]
fn show_prints_one_entry_of_the_list() {
    for (line, responses, expected) in [
        ("subscription show hr", vec![SUBSCRIPTIONS], "https://a.example/v2"),
        ("app-role show wiki/admin", vec![ROLES], "wiki/editor"),
        ("organisation show acme", vec![GROUP, ORGANISATIONS], "corp"),
        ("exchange show 2", vec![(200, r#"{"exchange_policies":[{"id":1},{"id":2,"rule":"DENY"}]}"#)], "DENY"),
        ("scope show jobs", vec![(200, r#"{"scopes":[{"id":1},{"id":2,"scope":"jobs"}]}"#)], "jobs"),
        ("invitation show i", vec![(200, r#"{"invitations":[{"id":"i","email":"b@x"}]}"#)], "b@x"),
    ] {
        let (code, text) = run(&FakeNode::with_responses(&responses), line);
        assert!(code == 0 && text.contains(expected), "{line}: {text}");
        let (code, text) = run(&FakeNode::with_responses(&[GROUP]), line);
        assert!(code == 1 && text.contains("list shows all"), "{line}: {text}");
    }
}

#[test]
fn scope_is_updated_and_deleted_by_name() {
    const SCOPES: (u16, &str) = (200, r#"{"scopes":[{"id":1,"scope":"data"},{"id":2,"scope":"jobs"}]}"#);
    for (line, method) in [("scope update jobs --default", "PUT"), ("scope delete jobs --yes", "DELETE")] {
        let node = FakeNode::with_responses(&[SCOPES]);
        assert_eq!(run(&node, line).0, 0, "{line}");
        let last = node.requests().pop().unwrap();
        assert!(last.starts_with(method) && last.contains("/scopes/2"), "{last}");
        let (code, text) = run(&FakeNode::with_responses(&[EMPTY]), line);
        assert!(code == 1 && text.contains("there is no custom scope jobs"), "{line}: {text}");
    }
}

#[test]
fn exchange_create_sends_the_same_request_as_permit_and_deny() {
    for rule in ["permit", "deny"] {
        let node = FakeNode::with_responses(&[EMPTY]);
        assert_eq!(run(&node, &format!("exchange create --rule {rule} --from a")).0, 0);
        assert_eq!(run(&node, &format!("exchange {rule} --from a")).0, 0);
        let bodies = node.bodies();
        assert!(bodies[0] == bodies[1] && bodies[0].contains(&rule.to_uppercase()), "{bodies:?}");
    }
}

#[test]
fn exchange_update_keeps_the_fields_that_are_not_given() {
    let scopes = json!([{"rule": "DENY", "matching": "REGEXP", "scope": "x.*"}]);
    let openid = json!([{"rule": "PERMIT", "matching": "EQ", "scope": "openid"}]);
    for (options, expected) in [
        ("--to b", json!({"description": "d", "rule": "PERMIT", "from": "a", "to": "b", "scopes": scopes})),
        ("--from-any --description=", json!({"description": "", "rule": "PERMIT", "to_scope": "s", "scopes": scopes})),
        (
            "--to-any --scope openid --scope openid",
            json!({"description": "d", "rule": "PERMIT", "from": "a", "scopes": openid}),
        ),
        ("--rule deny --all-scopes", json!({"description": "d", "rule": "DENY", "from": "a", "to_scope": "s"})),
    ] {
        let node = FakeNode::with_responses(&[EXCHANGE_POLICIES, (200, r#"{"client_id":"b"}"#)]);
        assert_eq!(run(&node, &format!("exchange update 1 {options}")).0, 0, "{options}");
        assert_eq!(node.requests().pop().unwrap(), "PUT /v1/realms/vo/exchange-policies/1");
        assert_eq!(serde_json::from_str::<Value>(&node.bodies().pop().unwrap()).unwrap(), expected, "{options}");
    }
    let node = FakeNode::with_responses(&[EXCHANGE_POLICIES]);
    let (code, text) = run(&node, "exchange update 1 --rule deny");
    assert!(code == 2 && text.contains("pass --all-scopes") && methods(&node) == "GET", "{text}");
}

#[test]
fn exchange_update_does_not_look_up_a_deleted_client_by_name() {
    let no_client = (409, r#"{"type":"urn:woad:problem:no-such-client","detail":"no such client: a"}"#);
    let node = FakeNode::with_responses(&[EXCHANGE_POLICIES, no_client]);
    let (code, text) = run(&node, "exchange update 1 --description new");
    assert!(code == 1 && text.contains("no such client"), "{text}");
    assert_eq!(methods(&node), "GET PUT");
}

#[test]
fn list_prints_only_that_part_of_a_user_or_source() {
    const OBJECT: &str = r#"{"user_name":"other","attributes":[{"name":"shell","value":"zsh"}],
        "labels":[{"prefix":"hr","name":"status","value":"ok"}],
        "certificates":[{"subject":"CN=a","issuer":"CN=b","label":"laptop","primary":true}],
        "ssh_keys":[{"fingerprint":"abc","label":"desk","primary":true}],
        "linked":[{"kind":"oidc","issuer":"https://idp","subject":"42"}],
        "keys":[{"id":"1a2b","ends_ms":0,"used_ms":0}]}"#;
    let object: Value = serde_json::from_str(OBJECT).unwrap();
    for (noun, field, row) in [
        ("user attribute", "attributes", "shell zsh"),
        ("user label", "labels", "hr status ok"),
        ("user certificate", "certificates", "CN=a CN=b laptop"),
        ("user ssh-key", "ssh_keys", "abc desk"),
        ("user linked-account", "linked", "oidc https://idp 42"),
        ("source key", "keys", "1a2b - - -"),
    ] {
        let node = FakeNode::with_responses(&[(200, OBJECT)]);
        let (code, text) = run(&node, &format!("{noun} list x"));
        let cells: Vec<&str> = text.lines().skip(1).flat_map(str::split_whitespace).collect();
        assert!(code == 0 && cells.join(" ").starts_with(row), "{noun}: {text}");
        let (_, text) = run(&node, &format!("{noun} list x -o json"));
        assert_eq!(serde_json::from_str::<Value>(&text).unwrap(), json!({ field: object[field] }));
    }
}

#[test]
fn usage_errors_say_what_to_do_and_send_nothing() {
    for (line, expected) in [
        ("webhook create crm --to https://a.example", "woadctl subscription create"),
        ("webhook update --to https://a.example", "woadctl subscription update"),
        ("webhook delete", "woadctl subscription delete"),
        ("subscription update hr", "no changes specified"),
        ("app-role update wiki/admin", "no changes specified"),
        ("organisation update acme", "no changes specified"),
        ("exchange update 1", "no changes specified"),
        ("exchange update 1 --scope=", "at least one scope"),
        ("exchange create --rule permit --scope=", "at least one scope"),
        ("exchange update 1 --to=", "a value is required"),
        ("exchange update 1 --from a --from-any", "cannot be used with"),
    ] {
        let node = FakeNode::with_responses(&[EMPTY]);
        let (code, text) = run(&node, line);
        assert!(code == 2 && text.contains(expected) && node.requests().is_empty(), "{line}: {text}");
    }
}

#[test]
fn claim_expression_is_on_one_line_in_tables_and_unchanged_in_json() {
    let claim = json!({ "name": "unit", "scope": "profile", "expression": "'a  b'\r\n  if groups\n\telse none\n" });
    let list = json!({ "claims": [&claim] });
    for (line, response) in [("claim list vo", list), ("claim set vo unit --scope profile --expression 1", claim)] {
        let node = FakeNode::with_response(200, &response.to_string());
        let (code, text) = run(&node, line);
        assert!(code == 0 && text.contains("'a  b' if groups else none\n"), "{line}: {text}");
        let (_, text) = run(&node, &format!("{line} -o json"));
        assert_eq!(serde_json::from_str::<Value>(&text).unwrap(), response);
    }
}

#[test]
fn several_addresses_are_invited_with_a_result_for_each() {
    const INVALID: (u16, &str) = (400, r#"{"type":"urn:woad:problem:invalid-message","detail":"not an address"}"#);
    for line in ["invite create a@x bert Cy<c@x>", "invitation create vo a@x,bert;Cy<c@x> A@x"] {
        let node = FakeNode::with_responses(&[(201, "{}"), INVALID, (201, "{}")]);
        let (code, text) = run(&node, line);
        assert!(code == 1 && text.contains("not an address") && text.contains("2 of 3"), "{line}: {text}");
        assert!(node.requests().iter().all(|request| request.contains("/realms/vo/invitations")), "{line}");
        assert_eq!(serde_json::from_str::<Value>(&node.bodies()[2]).unwrap(), json!({"email": "c@x", "name": "Cy"}));
    }
}
