//! Tests of group requests in INDIGO IAM's format.

use serde_json::{Value, json};

use crate::testing::{ADMIN, CMS, Fixture, MANAGER, MIRA, READER, TestCaller, USER};

const PATH: &str = "/iam/group_requests";

async fn send_json(fixture: &Fixture, caller: TestCaller, method: &str, path: &str, body: &Value) -> (u16, Value) {
    let body = if body.is_null() { String::new() } else { body.to_string() };
    let response = fixture.send(caller, method, path, &[], &body).await;
    (response.status, serde_json::from_str(&response.text).unwrap_or_default())
}

#[tokio::test]
async fn request_has_indigo_iam_format_throughout_its_lifecycle() {
    let fixture = Fixture::new();
    let pat = TestCaller::UserToken(USER, "openid profile iam:self.write");
    let max = TestCaller::Session(MANAGER);
    let new = json!({ "groupName": "/CMS", "notes": " I run the shifts. " });
    let (status, created) = send_json(&fixture, pat, "POST", PATH, &new).await;
    assert_eq!(status, 200, "{created}");
    let creation_time = created["creationTime"].clone();
    assert!(creation_time.as_u64().is_some());
    let expected = json!({
        "uuid": created["uuid"], "userUuid": USER.to_string(), "userFullName": "pat", "username": "pat",
        "groupName": "cms", "groupUuid": CMS.to_string(), "status": "PENDING", "notes": "I run the shifts.",
        "creationTime": creation_time, "lastUpdateTime": creation_time,
    });
    assert_eq!(created, expected);
    let list = json!({ "totalResults": 1, "itemsPerPage": 1, "startIndex": 1, "Resources": [created] });
    for (caller, query) in [(pat, ""), (max, "?status=PENDING"), (max, "?username=pat&groupName=cms&status=pending")] {
        assert_eq!(
            send_json(&fixture, caller, "GET", &format!("{PATH}{query}"), &Value::Null).await,
            (200, list.clone()),
            "{query}"
        );
    }
    let item_path = format!("{PATH}/{}", created["uuid"].as_str().unwrap());
    assert_eq!(send_json(&fixture, TestCaller::Session(MIRA), "GET", &item_path, &Value::Null).await.0, 403);
    let bad_request = |text: &str| (400, json!({ "error": text }));
    assert_eq!(
        send_json(&fixture, pat, "POST", PATH, &new).await,
        bad_request("Group request already exists for [pat, CMS]")
    );
    let reject = async |reason: &str| {
        send_json(&fixture, max, "POST", &format!("{item_path}/reject{reason}"), &Value::Null).await
    };
    assert_eq!(reject("").await, bad_request("Reject motivation cannot be empty"));
    assert_eq!(send_json(&fixture, pat, "POST", &format!("{item_path}/approve"), &Value::Null).await.0, 403);
    let (status, approved) = send_json(&fixture, max, "POST", &format!("{item_path}/approve"), &Value::Null).await;
    assert_eq!((status, &approved["status"]), (200, &json!("APPROVED")));
    assert_eq!(reject("?motivation=late").await, bad_request("Invalid group request transition: APPROVED -> REJECTED"));
    assert_eq!(
        send_json(&fixture, pat, "POST", PATH, &new).await,
        bad_request("User [pat] is already member of the group [CMS]")
    );
    assert_eq!(
        send_json(&fixture, pat, "DELETE", &item_path, &Value::Null).await.0,
        403,
        "the requester cannot delete a request that is no longer pending"
    );
    assert_eq!(fixture.call_as_admin("DELETE", &item_path, &Value::Null).await.status, 204);
    let not_found_message = format!("Group request with UUID [{}] does not exist", created["uuid"].as_str().unwrap());
    assert_eq!(fixture.send_change("GET", &item_path, Value::Null).await, bad_request(&not_found_message));
}

#[tokio::test]
async fn invalid_request_is_rejected_with_a_reason() {
    let fixture = Fixture::new();
    let pat = TestCaller::Session(USER);
    for (body, error) in [
        (json!({ "groupName": "cms" }), "Invalid membership request: notes cannot be empty"),
        (json!({ "groupName": "cms", "notes": " \n" }), "Invalid membership request: notes cannot be empty"),
        (json!({ "groupName": "nothing", "notes": "x" }), "Invalid membership request: group does not exist"),
        (json!({ "notes": "x" }), "Invalid membership request: group does not exist"),
    ] {
        assert_eq!(send_json(&fixture, pat, "POST", PATH, &body).await, (400, json!({ "error": error })), "{body}");
    }
    assert_eq!(send_json(&fixture, pat, "GET", &format!("{PATH}?status=maybe"), &Value::Null).await.0, 400);
}

#[tokio::test]
async fn only_permitted_callers_read_decide_and_delete_requests() {
    let fixture = Fixture::new();
    let new = json!({ "groupName": "cms", "notes": "I run the shifts." });
    for (caller, sees, decides, removes) in [
        (TestCaller::Anonymous, 401, 401, 401),
        (TestCaller::Session(MIRA), 403, 403, 403),
        (TestCaller::Session(USER), 200, 403, 204),
        (TestCaller::Session(MANAGER), 200, 200, 204),
        (TestCaller::Session(READER), 200, 403, 403),
        (TestCaller::Session(ADMIN), 200, 200, 204),
        (TestCaller::ClientToken("openid"), 403, 403, 403),
        // INDIGO IAM lets this caller reject requests.
        (TestCaller::ClientToken("iam:admin.read"), 200, 403, 403),
        (TestCaller::ClientToken("iam:admin.write"), 200, 200, 204),
    ] {
        for (method, suffix, status) in [
            ("GET", "", sees),
            ("POST", "/reject?motivation=No", decides),
            ("POST", "/approve", decides),
            ("DELETE", "", removes),
        ] {
            let (_, created) = send_json(&fixture, TestCaller::Session(USER), "POST", PATH, &new).await;
            let item_path = format!("{PATH}/{}", created["uuid"].as_str().unwrap());
            let response = fixture.send(caller, method, &format!("{item_path}{suffix}"), &[], "").await;
            assert_eq!(response.status, status, "{method} {suffix} by {caller:?}: {}", response.text);
            // Reset for the next caller: no request exists, and the user is not a member.
            fixture.call_as_admin("DELETE", &item_path, &Value::Null).await;
            fixture.call_as_admin("DELETE", &format!("/iam/account/{USER}/groups/{CMS}"), &Value::Null).await;
        }
    }
}
