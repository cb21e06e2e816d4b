//! Tests of `/iam/aup…`, as INDIGO IAM's clients use it.

use serde_json::{Value, json};
use woad_identity::lifecycle::aup::{self, AupPatch};
use woad_identity::{Caller, UserId};
use woad_test_realm::vo;

use crate::testing::{ADMIN, Fixture, MANAGER, MIRA, TestCaller, USER};

const AUP: &str = "/iam/aup";

fn new_aup() -> Value {
    json!({ "url": "https://example.org/aup", "signatureValidityInDays": 365, "aupRemindersInDays": "30, 15,1" })
}

async fn get_json(fixture: &Fixture, caller: TestCaller, path: &str) -> (u16, Value) {
    let response = fixture.send(caller, "GET", path, &[], "").await;
    (response.status, serde_json::from_str(&response.text).unwrap_or_default())
}

#[tokio::test]
async fn aup_is_created_updated_touched_and_deleted() {
    let fixture = Fixture::new();
    let undefined = (404, json!({ "error": "AUP is not defined for this organization" }));
    assert_eq!(get_json(&fixture, TestCaller::Anonymous, AUP).await, undefined);
    for (method, path) in [("PATCH", AUP), ("DELETE", AUP), ("POST", "/iam/aup/touch")] {
        let body = if method == "PATCH" { new_aup() } else { Value::Null };
        assert_eq!(fixture.send_change(method, path, body).await, undefined, "{method} {path}");
    }
    assert_eq!(fixture.send_change("POST", AUP, new_aup()).await.0, 201);
    let already_exists_error = json!({ "error": "AUP already exists" });
    assert_eq!(fixture.send_change("POST", AUP, json!({})).await, (409, already_exists_error));
    let (status, fetched) = get_json(&fixture, TestCaller::Anonymous, AUP).await;
    assert_eq!(status, 200);
    assert_eq!(
        (&fetched["url"], &fetched["aupRemindersInDays"]),
        (&json!("https://example.org/aup"), &json!("30,15,1"))
    );
    assert_eq!((&fetched["description"], &fetched["creationTime"]), (&Value::Null, &fetched["lastUpdateTime"]));

    fixture.advance_time(std::time::Duration::from_secs(60));
    let change = json!({ "url": "https://example.org/new", "signatureValidityInDays": 0, "aupRemindersInDays": "" });
    let (status, changed) = fixture.send_change("PATCH", AUP, change).await;
    assert_eq!((status, &changed["url"]), (200, &json!("https://example.org/new")));
    assert_eq!(changed["lastUpdateTime"], fetched["lastUpdateTime"], "no user has to sign again");
    let (status, touched) = fixture.send_change("POST", "/iam/aup/touch", Value::Null).await;
    assert_eq!((status, touched["lastUpdateTime"] == fetched["lastUpdateTime"]), (200, false));
    assert_eq!(fixture.send_change("DELETE", AUP, Value::Null).await.0, 204);
    assert_eq!(get_json(&fixture, TestCaller::Anonymous, AUP).await, undefined);
}

/// The dashboard's form sends back the URL that it was shown.
#[tokio::test]
async fn aup_on_builtin_page_keeps_no_external_url() {
    let fixture = Fixture::new();
    let text = AupPatch { text: Some("Be kind.".into()), ..AupPatch::default() };
    fixture.run_operation(|tx| aup::set(tx, &vo(), &text, &Caller::system()));
    let (_, fetched) = get_json(&fixture, TestCaller::Anonymous, AUP).await;
    assert_eq!((&fetched["url"], &fetched["text"]), (&json!("https://iam.example.org/rules"), &json!("Be kind.")));
    assert_eq!(fixture.send_change("PATCH", AUP, fetched.clone()).await, (200, fetched));
    let stored = fixture.memory_store.with_view(|view| aup::get(view, &vo())).unwrap().unwrap();
    assert_eq!(stored.document.url, "");
}

#[tokio::test]
async fn invalid_aup_is_rejected_with_indigo_iam_messages() {
    let fixture = Fixture::new();
    for (change, reason) in [
        (json!({ "url": " " }), "the AUP URL cannot be blank"),
        (json!({ "url": "example.org" }), "the AUP URL is not valid"),
        (json!({ "url": "https://example.org/?a=b" }), "query string not allowed in the AUP URL"),
        (json!({ "description": "x".repeat(129) }), "the description string must be at most 128 characters long"),
        (json!({ "signatureValidityInDays": null }), "signatureValidityInDays is required"),
        (json!({ "signatureValidityInDays": -1 }), "signatureValidityInDays must be >= 0"),
        (json!({ "signatureValidityInDays": 0 }), "aupRemindersInDays cannot be set if signatureValidityInDays is 0"),
        (
            json!({ "aupRemindersInDays": null }),
            "aupRemindersInDays must be set when signatureValidityInDays is greater than 0",
        ),
        (json!({ "aupRemindersInDays": "" }), "non-integer value found for aupRemindersInDays"),
        (json!({ "aupRemindersInDays": "1,0" }), "zero or negative values for reminders are not allowed"),
        (json!({ "aupRemindersInDays": "365" }), "aupRemindersInDays must be smaller than signatureValidityInDays"),
        (json!({ "aupRemindersInDays": "2,2" }), "duplicate values for reminders are not allowed"),
    ] {
        let mut body = new_aup();
        body.as_object_mut().unwrap().extend(change.as_object().unwrap().clone());
        let expected = (400, json!({ "error": format!("Invalid AUP: {reason}") }));
        assert_eq!(fixture.send_change("POST", AUP, body).await, expected, "{change}");
    }
}

#[tokio::test]
async fn users_sign_and_administrators_sign_on_their_behalf() {
    let fixture = Fixture::new();
    let signature_path = |id: UserId| format!("/iam/aup/signature/{id}");
    assert_eq!(fixture.send_change("PATCH", &signature_path(MIRA), Value::Null).await.0, 404, "the realm has no AUP");
    fixture.send_change("POST", AUP, new_aup()).await;
    let own_path = "/iam/aup/signature";
    let not_found_error = json!({ "error": "AUP signature not found for user 'mira'" });
    assert_eq!(get_json(&fixture, TestCaller::Session(MIRA), own_path).await, (404, not_found_error));
    // The dashboard sends a time, which is ignored.
    let body = r#"{"signatureTime":"2020-01-01T00:00:00Z"}"#;
    assert_eq!(
        fixture.send(TestCaller::UserToken(MIRA, "openid iam:self.write"), "POST", own_path, &[], body).await.status,
        201
    );
    let (status, signature) = get_json(&fixture, TestCaller::Session(MIRA), own_path).await;
    assert_eq!(status, 200);
    assert_eq!(
        signature["account"],
        json!({ "uuid": MIRA.to_string(), "username": "mira", "name": signature["account"]["name"] })
    );
    assert_eq!(signature["signatureTime"], signature["aup"]["lastUpdateTime"]);

    let past_signature = json!({ "signatureTime": "2026-08-24T11:42:22.463+02:00" });
    let (status, signed) = fixture.send_change("PATCH", &signature_path(MIRA), past_signature.clone()).await;
    assert_eq!((status, &signed["signatureTime"]), (201, &json!("2026-08-24T09:42:22.463Z")));
    let revision = fixture.revision();
    assert_eq!(fixture.send_change("PATCH", &signature_path(MIRA), past_signature).await, (201, signed));
    assert_eq!(fixture.revision(), revision, "recording the same signature again writes nothing");
    let future_signature = json!({ "signatureTime": "2030-01-01T00:00:00Z" });
    assert_eq!(fixture.send_change("PATCH", &signature_path(MIRA), future_signature).await.0, 400);
    let unknown_user = UserId([9; 16]);
    let unknown = json!({ "error": format!("Account not found for id: {unknown_user}") });
    for (method, body) in [("GET", Value::Null), ("PATCH", Value::Null), ("DELETE", Value::Null)] {
        assert_eq!(
            fixture.send_change(method, &signature_path(unknown_user), body).await,
            (404, unknown.clone()),
            "{method}"
        );
    }
    assert_eq!(fixture.send_change("DELETE", &signature_path(MIRA), Value::Null).await.0, 204);
    assert_eq!(fixture.send_change("GET", &signature_path(MIRA), Value::Null).await.0, 404);
}

#[tokio::test]
async fn only_administrators_change_the_aup_and_others_signatures() {
    let fixture = Fixture::new();
    fixture.send_change("POST", AUP, new_aup()).await;
    fixture.send_change("PATCH", &format!("/iam/aup/signature/{MIRA}"), Value::Null).await;
    let signature = format!("/iam/aup/signature/{MIRA}");
    for caller in [
        TestCaller::Session(USER),
        TestCaller::Session(MANAGER),
        TestCaller::UserToken(ADMIN, "openid"),
        TestCaller::ClientToken("iam:admin.read"),
    ] {
        for (method, path) in [
            ("POST", AUP),
            ("PATCH", AUP),
            ("DELETE", AUP),
            ("POST", "/iam/aup/touch"),
            ("PATCH", signature.as_str()),
            ("DELETE", signature.as_str()),
        ] {
            let body = if path == AUP && method != "DELETE" { "{}" } else { "" };
            assert_eq!(fixture.send(caller, method, path, &[], body).await.status, 403, "{caller:?} {method} {path}");
        }
    }
    for (caller, status) in [
        (TestCaller::Session(MANAGER), 200),
        (TestCaller::Session(MIRA), 200),
        (TestCaller::ClientToken("iam:admin.read"), 200),
        (TestCaller::Session(USER), 403),
        (TestCaller::Anonymous, 401),
    ] {
        assert_eq!(fixture.send(caller, "GET", &signature, &[], "").await.status, status, "{caller:?}");
    }
}
