//! Tests of group requests in INDIGO IAM's format.

use serde_json::{Value, json};

use crate::testing::{ADMIN, By, CMS, MANAGER, MIRA, PERSON, READER, World};

const ALL: &str = "/iam/group_requests";

async fn sent(world: &World, by: By, method: &str, path: &str, body: &Value) -> (u16, Value) {
    let body = if body.is_null() { String::new() } else { body.to_string() };
    let answer = world.send(by, method, path, &[], &body).await;
    (answer.status, serde_json::from_str(&answer.text).unwrap_or_default())
}

#[tokio::test]
async fn a_request_has_indigo_iams_shape_from_its_beginning_to_its_end() {
    let world = World::new();
    let (pat, max) = (By::Person(PERSON, "openid profile iam:self.write"), By::Session(MANAGER));
    let new = json!({ "groupName": "/CMS", "notes": " I run the shifts. " });
    let (status, made) = sent(&world, pat, "POST", ALL, &new).await;
    assert_eq!(status, 200, "{made}");
    let at = made["creationTime"].clone();
    assert!(at.as_u64().is_some());
    let wanted = json!({
        "uuid": made["uuid"], "userUuid": PERSON.to_string(), "userFullName": "pat", "username": "pat",
        "groupName": "cms", "groupUuid": CMS.to_string(), "status": "PENDING", "notes": "I run the shifts.",
        "creationTime": at, "lastUpdateTime": at,
    });
    assert_eq!(made, wanted);
    let list = json!({ "totalResults": 1, "itemsPerPage": 1, "startIndex": 1, "Resources": [made] });
    for (by, query) in [(pat, ""), (max, "?status=PENDING"), (max, "?username=pat&groupName=cms&status=pending")] {
        assert_eq!(
            sent(&world, by, "GET", &format!("{ALL}{query}"), &Value::Null).await,
            (200, list.clone()),
            "{query}"
        );
    }
    let one = format!("{ALL}/{}", made["uuid"].as_str().unwrap());
    assert_eq!(sent(&world, By::Session(MIRA), "GET", &one, &Value::Null).await.0, 403);
    let said = |text: &str| (400, json!({ "error": text }));
    assert_eq!(sent(&world, pat, "POST", ALL, &new).await, said("Group request already exists for [pat, CMS]"));
    let refuse = async |why: &str| sent(&world, max, "POST", &format!("{one}/reject{why}"), &Value::Null).await;
    assert_eq!(refuse("").await, said("Reject motivation cannot be empty"));
    assert_eq!(sent(&world, pat, "POST", &format!("{one}/approve"), &Value::Null).await.0, 403);
    let (status, approved) = sent(&world, max, "POST", &format!("{one}/approve"), &Value::Null).await;
    assert_eq!((status, &approved["status"]), (200, &json!("APPROVED")));
    assert_eq!(refuse("?motivation=late").await, said("Invalid group request transition: APPROVED -> REJECTED"));
    assert_eq!(sent(&world, pat, "POST", ALL, &new).await, said("User [pat] is already member of the group [CMS]"));
    assert_eq!(sent(&world, pat, "DELETE", &one, &Value::Null).await.0, 403, "it waits no more");
    assert_eq!(world.call("DELETE", &one, &Value::Null).await.status, 204);
    let gone = format!("Group request with UUID [{}] does not exist", made["uuid"].as_str().unwrap());
    assert_eq!(world.change("GET", &one, Value::Null).await, said(&gone));
}

#[tokio::test]
async fn what_is_refused_says_why() {
    let world = World::new();
    let pat = By::Session(PERSON);
    for (body, error) in [
        (json!({ "groupName": "cms" }), "Invalid membership request: notes cannot be empty"),
        (json!({ "groupName": "cms", "notes": " \n" }), "Invalid membership request: notes cannot be empty"),
        (json!({ "groupName": "nothing", "notes": "x" }), "Invalid membership request: group does not exist"),
        (json!({ "notes": "x" }), "Invalid membership request: group does not exist"),
    ] {
        assert_eq!(sent(&world, pat, "POST", ALL, &body).await, (400, json!({ "error": error })), "{body}");
    }
    assert_eq!(sent(&world, pat, "GET", &format!("{ALL}?status=maybe"), &Value::Null).await.0, 400);
}

#[tokio::test]
async fn who_may_see_a_request_decide_on_it_and_remove_it() {
    let world = World::new();
    let new = json!({ "groupName": "cms", "notes": "I run the shifts." });
    for (by, sees, decides, removes) in [
        (By::Nobody, 401, 401, 401),
        (By::Session(MIRA), 403, 403, 403),
        (By::Session(PERSON), 200, 403, 204),
        (By::Session(MANAGER), 200, 200, 204),
        (By::Session(READER), 200, 403, 403),
        (By::Session(ADMIN), 200, 200, 204),
        (By::Client("openid"), 403, 403, 403),
        // INDIGO IAM lets this caller reject requests.
        (By::Client("iam:admin.read"), 200, 403, 403),
        (By::Client("iam:admin.write"), 200, 200, 204),
    ] {
        for (method, what, status) in [
            ("GET", "", sees),
            ("POST", "/reject?motivation=No", decides),
            ("POST", "/approve", decides),
            ("DELETE", "", removes),
        ] {
            let (_, made) = sent(&world, By::Session(PERSON), "POST", ALL, &new).await;
            let one = format!("{ALL}/{}", made["uuid"].as_str().unwrap());
            let answer = world.send(by, method, &format!("{one}{what}"), &[], "").await;
            assert_eq!(answer.status, status, "{method} {what} by {by:?}: {}", answer.text);
            // Reset for the next caller: no request exists, and the user is not a member.
            world.call("DELETE", &one, &Value::Null).await;
            world.call("DELETE", &format!("/iam/account/{PERSON}/groups/{CMS}"), &Value::Null).await;
        }
    }
}
