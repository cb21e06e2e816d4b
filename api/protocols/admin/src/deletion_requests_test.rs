//! HTTP tests for deletion requests.

use woad_enrolment::deletion_request;
use woad_identity::authentication::session;
use woad_identity::realms::realm;
use woad_identity::{Caller, UserId};
use woad_test_realm::{TestRealm, cheap_password_hash, vo};

use crate::testing::TestNode;

const REQUESTS: &str = "/v1/realms/vo/deletion-requests";

#[tokio::test]
async fn deletion_requests_are_listed_approved_and_rejected() {
    let node = TestNode::with_realm().await;
    let test_realm = TestRealm { memory_store: node.store.clone() };
    for (n, name) in [(1, "alice"), (2, "bob")] {
        test_realm.insert_user(UserId([n; 16]), name, "", Some(&cheap_password_hash()));
        let session = test_realm.sign_in_user(name);
        test_realm.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let caller = Caller::session(&session::validate(tx, &vo(), &session.hash())?.unwrap(), None, "r1");
            assert!(deletion_request::create(tx, &realm, UserId([n; 16]), [n; 10], &Caller::system()).is_err());
            deletion_request::create(tx, &realm, UserId([n; 16]), [n; 10], &caller)
        });
    }
    assert_eq!(node.get(REQUESTS).await.json()["requests"][1]["user_name"], "bob");
    let decide = async |path: &str, body: &str| node.post(&format!("{REQUESTS}/name:{path}"), body).await;
    assert_eq!(decide("alice/approve", "").await.status, 204);
    assert_eq!(node.get("/v1/realms/vo/users/name:alice").await.status, 404);
    assert_eq!(decide("bob/reject", r#"{"reason":" "}"#).await.problem(), (400, "invalid-reason".to_owned()));
    assert_eq!(decide("bob/reject", r#"{"reason":"Not yet."}"#).await.status, 204);
    assert_eq!(decide("bob/approve", "").await.problem(), (404, "no-such-request".to_owned()));
    assert_eq!(node.get("/v1/realms/vo/users/name:bob").await.status, 200);
    assert!(node.get(REQUESTS).await.json()["requests"].as_array().unwrap().is_empty());
}

#[tokio::test]
async fn administrators_hear_of_a_request_while_emails_are_on_hold() {
    let node = TestNode::with_realm().await;
    let settings = r#"{"settings":{"mail_language":"en","requests_mail":"office@lab.example","hold_emails":true}}"#;
    assert_eq!(node.call("PATCH", "/v1/realms/vo", &[], settings).await.status, 200);
    let test_realm = TestRealm { memory_store: node.store.clone() };
    test_realm.insert_user(UserId([1; 16]), "alice", "", Some(&cheap_password_hash()));
    let session = test_realm.sign_in_user("alice");
    test_realm.run_operation(|tx| {
        let caller = Caller::session(&session::validate(tx, &vo(), &session.hash())?.unwrap(), None, "r1");
        deletion_request::create(tx, &realm::get(tx, &vo())?.unwrap(), UserId([1; 16]), [1; 10], &caller)
    });
    assert_eq!(node.get("/v1/cluster/messages").await.json()["messages"][0]["about"], "deletion-requested");
}
