//! Tests for a user's linked accounts, individual attributes and labels, and which email addresses are treated as
//! verified.

use serde_json::{Value, json};

use crate::testing::{TestNode, TestResponse};

const USERS: &str = "/v1/realms/vo/users";
const KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f";
const PEM: &str = include_str!("../../../domain/identity/testdata/user.pem");

async fn setup_with_users(names: &[&str]) -> TestNode {
    let node = TestNode::with_realm().await;
    for name in names {
        assert_eq!(node.post(USERS, &json!({ "user_name": name }).to_string()).await.status, 201);
    }
    node
}

fn user_path(user: &str, rest: &str) -> String {
    format!("{USERS}/name:{user}/{rest}")
}

async fn post(node: &TestNode, user: &str, rest: &str, body: Value) -> TestResponse {
    node.post(&user_path(user, rest), &body.to_string()).await
}

/// Returns the identity kinds in the audit events with this name.
async fn list_audited_kinds(node: &TestNode, event_name: &str) -> Vec<Value> {
    let events = node.get("/v1/realms/vo/audit").await.json();
    let events = events["events"].as_array().unwrap().iter().map(|event| &event["event"]);
    events.filter(|event| event["what"] == event_name).map(|event| event["changes"]["kind"].clone()).collect()
}

#[tokio::test]
async fn an_identity_is_added_once_and_removed_once() {
    let names = json!({"subject": "CN=Alice,O=Grid", "issuer": "CN=CA,O=Grid"});
    let account = json!({"kind": "saml", "issuer": "https://idp.example.org", "subject": "42"});
    for (list, member, added, removed) in [
        ("certificates", "certificates", names.clone(), names),
        ("certificates", "certificates", json!({ "pem": PEM }), json!({ "pem": PEM })),
        ("ssh-keys", "ssh_keys", json!({ "value": KEY }), Value::Null),
        ("linked", "linked", account.clone(), account),
    ] {
        let node = setup_with_users(&["alice", "bob"]).await;
        for _ in 0..2 {
            let fetched = post(&node, "alice", list, added.clone()).await;
            assert_eq!(fetched.status, 200, "{list}: {}", fetched.text);
            assert_eq!(fetched.json()[member].as_array().unwrap().len(), 1, "{list}: {}", fetched.text);
        }
        let conflict = post(&node, "bob", list, added.clone()).await;
        assert_eq!(conflict.problem(), (409, "identity-taken".to_owned()), "{list}");
        assert!(conflict.text.contains("it belongs to alice"), "{}", conflict.text);

        let identity = match &removed {
            Value::Null => {
                let fetched = node.get(&format!("{USERS}/name:alice")).await.json();
                let fingerprint = fetched["ssh_keys"][0]["fingerprint"].as_str().unwrap();
                json!({ "fingerprint": format!("SHA256:{fingerprint}") })
            }
            identity => identity.clone(),
        };
        let not_theirs = post(&node, "bob", &format!("{list}/remove"), identity.clone()).await;
        assert_eq!(not_theirs.problem(), (404, "no-such-identity".to_owned()), "{list}");
        let fetched = post(&node, "alice", &format!("{list}/remove"), identity.clone()).await;
        assert_eq!((fetched.status.as_u16(), &fetched.json()[member]), (200, &json!([])), "{list}: {}", fetched.text);
        let again = post(&node, "alice", &format!("{list}/remove"), identity).await;
        assert_eq!(again.problem(), (404, "no-such-identity".to_owned()), "{list}");
        assert_eq!(post(&node, "bob", list, added).await.status, 200, "{list}");

        assert_eq!(list_audited_kinds(&node, "user.link_identity").await.len(), 2, "{list}");
        assert_eq!(list_audited_kinds(&node, "user.unlink_identity").await.len(), 1, "{list}");
    }
}

#[tokio::test]
async fn primary_identity_can_be_chosen() {
    let node = setup_with_users(&["alice"]).await;
    let certificate_for = |name: &str| json!({"subject": format!("CN={name}"), "issuer": "CN=CA", "label": name});
    post(&node, "alice", "certificates", certificate_for("one")).await;
    let mut second_certificate = certificate_for("two");
    second_certificate["primary"] = json!(true);
    let fetched = post(&node, "alice", "certificates", second_certificate.clone()).await.json();
    let primary_flags = |fetched: &Value| -> Vec<bool> {
        fetched["certificates"]
            .as_array()
            .unwrap()
            .iter()
            .map(|certificate| certificate["primary"].as_bool().unwrap())
            .collect()
    };
    assert_eq!(primary_flags(&fetched), [false, true]);
    let fetched = post(&node, "alice", "certificates/remove", second_certificate).await.json();
    assert_eq!(primary_flags(&fetched), [true]);
}

#[tokio::test]
async fn invalid_identity_is_rejected() {
    let node = setup_with_users(&["alice"]).await;
    for (list, body, kind) in [
        ("certificates", json!({}), "invalid-user"),
        ("certificates", json!({"subject": "CN=a"}), "invalid-user"),
        ("certificates", json!({"pem": "s3cret"}), "invalid-user"),
        ("certificates", json!({"pem": PEM, "subject": "CN=a", "issuer": "CN=b"}), "invalid-user"),
        ("certificates", json!({"subject": "CN=a", "issuer": "CN=b", "label": "x".repeat(37)}), "invalid-user"),
        ("certificates/remove", json!({"subject": ""}), "invalid-user"),
        ("ssh-keys", json!({"value": "s3cret"}), "invalid-user"),
        ("ssh-keys", json!({"value": format!("command=\"rm\" {KEY}")}), "invalid-user"),
        ("ssh-keys", json!({}), "about:blank"),
        ("ssh-keys/remove", json!({ "value": KEY }), "about:blank"),
        ("linked", json!({"kind": "oidc", "issuer": "", "subject": "1"}), "invalid-user"),
        ("linked", json!({"kind": "ldap", "issuer": "i", "subject": "1"}), "about:blank"),
        ("linked", json!({"kind": "oidc", "issuer": "i"}), "about:blank"),
    ] {
        let response = post(&node, "alice", list, body.clone()).await;
        assert_eq!(response.problem(), (400, kind.to_owned()), "{list} {body}: {}", response.text);
        assert!(!response.text.contains("s3cret"), "{}", response.text);
    }
    let unknown = post(&node, "bob", "ssh-keys", json!({ "value": KEY })).await;
    assert_eq!(unknown.problem(), (404, "no-such-user".to_owned()));
    let full = (0..20).map(|n| json!({"kind": "oidc", "issuer": "i", "subject": n.to_string()}));
    for account in full {
        assert_eq!(post(&node, "alice", "linked", account).await.status, 200);
    }
    let one_more = post(&node, "alice", "linked", json!({"kind": "oidc", "issuer": "i", "subject": "x"})).await;
    assert_eq!(one_more.problem(), (400, "invalid-user".to_owned()));
}

#[tokio::test]
async fn setting_one_attribute_or_label_keeps_the_others() {
    let node = setup_with_users(&["alice"]).await;
    let put = async |rest: &str, body: &str| node.call("PUT", &user_path("alice", rest), &[], body).await;
    for (rest, value) in [("attributes/shell", "sh"), ("attributes/site", "x"), ("attributes/shell", "zsh")] {
        let response = put(rest, &json!({ "value": value }).to_string()).await;
        assert_eq!(response.status, 200, "{}", response.text);
    }
    for (rest, value) in [("labels/hr.cern%2Fstatus", "ok"), ("labels/plain", ""), ("labels/hr.cern%2Fstatus", "left")]
    {
        let response = put(rest, &json!({ "value": value }).to_string()).await;
        assert_eq!(response.status, 200, "{}", response.text);
    }
    let fetched = node.get(&format!("{USERS}/name:alice")).await.json();
    assert_eq!(fetched["attributes"], json!([{"name": "shell", "value": "zsh"}, {"name": "site", "value": "x"}]));
    let labels = json!([
        {"prefix": "hr.cern", "name": "status", "value": "left"}, {"prefix": "", "name": "plain", "value": ""}
    ]);
    assert_eq!(fetched["labels"], labels);

    // Removing an entry that does not exist is not an error.
    for rest in ["attributes/shell", "attributes/shell", "labels/hr.cern%2Fstatus", "labels/hr.cern%2Fstatus"] {
        assert_eq!(node.call("DELETE", &user_path("alice", rest), &[], "").await.status, 200, "{rest}");
    }
    let fetched = node.get(&format!("{USERS}/name:alice")).await.json();
    assert_eq!((fetched["attributes"].as_array().unwrap().len(), fetched["labels"].as_array().unwrap().len()), (1, 1));

    for (rest, body, kind) in [
        ("attributes/1", r#"{"value":"x"}"#, "invalid-user"),
        ("attributes/a", r#"{"value":null}"#, "about:blank"),
        ("attributes/a", "{}", "about:blank"),
        ("attributes/a", "", "about:blank"),
        ("labels/-%2Fa", r#"{"value":"x"}"#, "invalid-user"),
        ("labels/a%2F", r#"{"value":"x"}"#, "invalid-user"),
    ] {
        let response = put(rest, body).await;
        assert_eq!(response.problem(), (400, kind.to_owned()), "{rest} {body}: {}", response.text);
    }
    let unknown = node.call("DELETE", &user_path("bob", "attributes/a"), &[], "").await;
    assert_eq!(unknown.problem(), (404, "no-such-user".to_owned()));
}

/// As in INDIGO IAM, an email address supplied by an administrator or an import is treated as already checked.
#[tokio::test]
async fn email_addresses_from_an_administrator_or_an_import_are_verified() {
    let node = TestNode::with_realm().await;
    let verified_flags = |fetched: &Value| -> Vec<bool> {
        fetched["emails"].as_array().unwrap().iter().map(|email| email["verified"].as_bool().unwrap()).collect()
    };
    for (name, provenance) in [("alice", "administrator"), ("bob", "import")] {
        let email = json!([{"value": format!("{name}@example.org"), "primary": true}]);
        let body = json!({"user_name": name, "provenance": provenance, "emails": email});
        assert_eq!(verified_flags(&node.post(USERS, &body.to_string()).await.json()), [true], "{name}");
    }
    // An address that is explicitly marked as unverified stays unverified.
    let emails = json!({"emails": [{"value": "new@example.org"}, {"value": "x@example.org", "verified": false}]});
    let changed = node.call("PATCH", &format!("{USERS}/name:alice"), &[], &emails.to_string()).await;
    assert_eq!(verified_flags(&changed.json()), [true, false], "{}", changed.text);
    let first = r#"{"user_name":"root","email":"root@example.org"}"#;
    let created = node.post("/v1/realms/vo/administrators", first).await;
    assert_eq!(verified_flags(&created.json()["user"]), [true], "{}", created.text);
}
