//! HTTP tests for outbox messages.

use serde_json::json;

use crate::testing::TestNode;

const PATH: &str = "/v1/cluster/messages";

#[tokio::test]
async fn operators_test_read_and_drop_messages() {
    let node = TestNode::with_realm().await;
    let created = node.post(PATH, r#"{"kind":"mail","to":"ann@example.org"}"#).await;
    assert_eq!(created.status, 201, "{}", created.text);
    let created = created.json();
    let id = created["id"].as_str().unwrap();
    assert_eq!(
        (&created["state"], &created["realm"], &created["attempts"]),
        (&json!("waiting"), &json!(null), &json!(0))
    );
    let fetched = node.get(&format!("{PATH}/{id}")).await.json();
    assert!(fetched["mail"]["text"].as_str().unwrap().starts_with("A Woad operator"), "{fetched}");
    assert_eq!(node.get(PATH).await.json()["messages"], json!([created]));
    for unmatched_query in ["?kind=webhook", "?state=sent"] {
        assert_eq!(
            node.get(&format!("{PATH}{unmatched_query}")).await.json()["messages"],
            json!([]),
            "{unmatched_query}"
        );
    }
    assert_eq!(node.post(&format!("{PATH}/{id}/retry"), "").await.json()["state"], "waiting");
    let delete_message = async || node.call("DELETE", &format!("{PATH}/{id}"), &[], "").await;
    assert_eq!(delete_message().await.status, 204);
    assert_eq!(delete_message().await.problem(), (409, "settled".to_owned()));
    assert_eq!(node.get(&format!("{PATH}/{id}")).await.json()["mail"], json!(null));
    let events = node.get("/v1/cluster/audit").await.json().to_string();
    assert!(events.contains("message.test") && !events.contains("ann@"), "{events}");
}

#[tokio::test]
async fn invalid_message_is_rejected() {
    let node = TestNode::new().await;
    let secret = format!("whsec_{}", "QUJD".repeat(8));
    let webhook_body = |to: &str, secret: &str| json!({ "kind": "webhook", "to": to, "secret": secret }).to_string();
    for (body, kind) in [
        (r#"{"kind":"fax","to":"1"}"#.to_owned(), "about:blank"),
        (r#"{"kind":"mail","to":"ann"}"#.to_owned(), "invalid-message"),
        (webhook_body("http://127.0.0.1/", &secret), "invalid-message"),
        (webhook_body("https://127.0.0.1/", "s3cret"), "invalid-message"),
    ] {
        let response = node.post(PATH, &body).await;
        assert_eq!(response.problem(), (400, kind.to_owned()), "{body}");
        assert!(!response.text.contains("s3cret"));
    }
    assert_eq!(node.post(PATH, &webhook_body("https://127.0.0.1/", &secret)).await.status, 201);
    for path in [format!("{PATH}/x"), format!("{PATH}/00000000-0000-0000-0000-000000000000")] {
        assert_eq!(node.get(&path).await.problem(), (404, "no-such-message".to_owned()));
    }
    for query in ["?state=lost", "?kind=fax", "?count=0"] {
        assert_eq!(node.get(&format!("{PATH}{query}")).await.status, 400, "{query}");
    }
}
