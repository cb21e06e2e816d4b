//! Tests of response formats, and of the errors for invalid requests.

use raft_store_core::{DAY, Timestamp};
use serde_json::{Value, json};
use woad_identity::users::user;
use woad_identity::{Caller, UserId};
use woad_test_realm::{NOW_MS, vo};

use crate::testing::{ADMIN, CMS, Fixture, MANAGER, MIRA, PROD, TestCaller};

#[tokio::test]
async fn labels_and_attributes_are_set_listed_and_removed() {
    let fixture = Fixture::new();
    let account_path = |resource: &str| format!("/iam/account/{MIRA}/{resource}");
    let empty = json!("");
    assert_eq!(
        fixture.send_change("PUT", &account_path("labels"), json!({ "name": "voms.test.id", "value": 123 })).await,
        (200, empty.clone())
    );
    assert_eq!(
        fixture.send_change("PUT", &account_path("labels"), json!({ "prefix": "hr.cern", "name": "ignore" })).await,
        (200, empty.clone())
    );
    let labels = json!([{ "name": "voms.test.id", "value": "123" }, { "prefix": "hr.cern", "name": "ignore" }]);
    assert_eq!(fixture.get(&account_path("labels")).await, labels);
    let page = fixture.get("/iam/account/find/bylabel?name=voms.test.id&value=123").await;
    assert_eq!((&page["totalResults"], &page["Resources"][0]["userName"]), (&json!(1), &json!("mira")));
    assert_eq!(fixture.get("/iam/account/find/bylabel?name=voms.test.id&value=124").await["totalResults"], 0);
    // The dashboard specifies a label in a form, even if no such label exists.
    let form = [("content-type", "application/x-www-form-urlencoded")];
    let caller = TestCaller::ClientToken("iam:admin.write");
    for body in ["prefix=hr.cern&name=ignore", "prefix=&name=nothing"] {
        assert_eq!(fixture.send(caller, "DELETE", &account_path("labels"), &form, body).await.status, 204, "{body}");
    }
    assert_eq!(fixture.get(&account_path("labels")).await.as_array().map(Vec::len), Some(1));

    assert_eq!(
        fixture.send_change("PUT", &account_path("attributes"), json!({ "name": "nickname", "value": "mimi" })).await.0,
        200
    );
    assert_eq!(fixture.send_change("PUT", &account_path("attributes"), json!({ "name": "site" })).await.0, 200);
    let attributes = json!([{ "name": "nickname", "value": "mimi" }, { "name": "site", "value": null }]);
    assert_eq!(fixture.get(&account_path("attributes")).await, attributes);
    assert_eq!(fixture.call_as_admin("DELETE", &account_path("attributes?name=site"), &Value::Null).await.status, 204);
}

#[tokio::test]
async fn errors_use_indigo_iam_messages() {
    let fixture = Fixture::new();
    let unknown_id = UserId([9; 16]);
    let account = format!("/iam/account/{MIRA}");
    for (method, path, body, status, error) in [
        (
            "GET",
            format!("/iam/account/{unknown_id}/labels"),
            json!(null),
            404,
            format!("Account not found for id '{unknown_id}'"),
        ),
        ("GET", "/iam/account/x/labels".into(), json!(null), 404, "Account not found for id 'x'".into()),
        ("PUT", format!("{account}/labels"), json!({ "value": "x" }), 400, "Invalid label: name is required".into()),
        ("PUT", format!("{account}/attributes"), json!({}), 400, "Invalid attribute: must not be blank".into()),
        ("POST", format!("{account}/authorities"), json!(null), 400, "Authority cannot be an empty string".into()),
        ("POST", format!("{account}/authorities?authority=ROOT"), json!(null), 400, "Invalid authority: 'ROOT'".into()),
        (
            "POST",
            format!("{account}/groups/{unknown_id}"),
            json!(null),
            400,
            format!("Group not found for uuid: {unknown_id}"),
        ),
        (
            "POST",
            format!("{account}/managed-groups/{unknown_id}"),
            json!(null),
            400,
            format!("Group '{unknown_id}' not found"),
        ),
        (
            "GET",
            format!("/iam/group/{unknown_id}/labels"),
            json!(null),
            404,
            format!("Group not found for uuid: {unknown_id}"),
        ),
        ("POST", "/iam/group".into(), json!({ "name": "cms" }), 409, "Invalid group: name is already assigned".into()),
        (
            "PUT",
            format!("{account}/endTime"),
            json!({ "endTime": "31.1.2027" }),
            400,
            "`endTime`: a time such as 2027-01-31T12:00:00Z is expected".into(),
        ),
    ] {
        assert_eq!(
            fixture.send_change(method, &path, body).await,
            (status, json!({ "error": error })),
            "{method} {path}"
        );
    }
    let bound = format!("Authority 'ROLE_ADMIN' is already bound to user 'ada' ({ADMIN})");
    let again = fixture
        .send_change("POST", &format!("/iam/account/{ADMIN}/authorities?authority=ROLE_ADMIN"), json!(null))
        .await;
    assert_eq!(again, (400, json!({ "error": bound })));
    // Endpoints with SCIM responses use SCIM errors.
    let bad = fixture.send_change("GET", "/iam/account/find/bygroup/x", json!(null)).await;
    assert_eq!((bad.0, &bad.1["status"], &bad.1["detail"]), (400, &json!("400"), &json!("Group does not exist: x")));
}

#[tokio::test]
async fn an_end_time_is_set_and_cleared() {
    let fixture = Fixture::new();
    let path = format!("/iam/account/{MIRA}/endTime");
    let end_time = || fixture.read_as_system(|reader| Ok(reader.user(MIRA)?.unwrap().row.end_time_ms));
    for (input, stored) in [
        (json!("2027-01-31T12:00:00"), 1_801_396_800_000_u64),
        (json!("2027-01-31T13:00:00.000+01:00"), 1_801_396_800_000),
        (json!(""), 0),
        (json!(1_801_396_800_000_u64), 1_801_396_800_000),
        (json!(null), 0),
    ] {
        assert_eq!(fixture.send_change("PUT", &path, json!({ "endTime": input })).await.0, 200, "{input}");
        assert_eq!(end_time(), stored, "{input}");
    }
    assert_eq!(fixture.send_change("PUT", &path, json!({})).await.0, 200);
    assert_eq!(end_time(), 0);
}

/// Replays the script that INDIGO IAM's operators use to restore a user whose account has expired.
#[tokio::test]
async fn restored_user_is_not_suspended_again() {
    let fixture = Fixture::new();
    let is_active_after = |days: u32| {
        let now = Timestamp(NOW_MS + u64::try_from((DAY * days).as_millis()).unwrap());
        fixture.read_as_system(|reader| Ok(user::is_active(&reader.user(MIRA)?.unwrap().row, now)))
    };
    let account = format!("/iam/account/{MIRA}");
    for name in ["lifecycle.status", "lifecycle.timestamp"] {
        let label = json!({ "name": name, "value": "suspended" });
        assert_eq!(fixture.send_change("PUT", &format!("{account}/labels"), label).await.0, 200);
    }
    let end_time = json!({ "endTime": NOW_MS + 1_000 });
    assert_eq!(fixture.send_change("PUT", &format!("{account}/endTime"), end_time).await.0, 200);
    fixture.advance_time(DAY);
    assert!(!is_active_after(1));
    for name in ["lifecycle.timestamp", "lifecycle.status"] {
        let form = [("content-type", "application/x-www-form-urlencoded")];
        let caller = TestCaller::ClientToken("iam:admin.write");
        let response =
            fixture.send(caller, "DELETE", &format!("{account}/labels"), &form, &format!("name={name}")).await;
        assert_eq!(response.status, 204, "{}", response.text);
    }
    assert_eq!(fixture.send_change("PUT", &format!("{account}/endTime"), json!({ "endTime": "" })).await.0, 200);
    fixture.advance_time(DAY * 2);
    assert!(is_active_after(3));
    assert_eq!(fixture.get(&format!("{account}/labels")).await, json!([]));
}

#[tokio::test]
async fn groups_of_a_user_are_paged() {
    let fixture = Fixture::new();
    for n in 0..11 {
        let (status, created) = fixture.send_change("POST", "/iam/group", json!({ "name": format!("g{n:02}") })).await;
        assert_eq!(status, 201, "{created}");
        let joined = format!("/iam/account/{MIRA}/groups/{}", created["id"].as_str().unwrap());
        assert_eq!(fixture.send_change("POST", &joined, json!(null)).await.0, 201);
    }
    let mut collected = Vec::new();
    for start in [1, 6, 11] {
        let page = fixture.get(&format!("/iam/account/{MIRA}/groups?startIndex={start}&count=5")).await;
        assert_eq!((&page["totalResults"], &page["startIndex"]), (&json!(12), &json!(start - 1)));
        collected.extend(
            page["Resources"].as_array().unwrap().iter().map(|group| group["name"].as_str().unwrap().to_owned()),
        );
    }
    let mut deduplicated = collected.clone();
    deduplicated.sort();
    deduplicated.dedup();
    assert_eq!((collected.len(), deduplicated.len(), collected[0].as_str()), (12, 12, "cms"));
    assert_eq!(
        fixture.send_change("GET", &format!("/iam/account/{MIRA}/groups?startIndex=0"), json!(null)).await.0,
        400
    );
}

#[tokio::test]
async fn groups_are_created_updated_and_found() {
    let fixture = Fixture::new();
    let (status, created) = fixture
        .send_change("POST", "/iam/group", json!({ "name": "test", "parent": { "uuid": CMS.to_string() } }))
        .await;
    let parent = json!({ "uuid": CMS.to_string(), "name": "cms" });
    assert_eq!(status, 201);
    assert_eq!(created, json!({ "name": "cms/test", "id": created["id"], "description": null, "parent": parent }));
    let page = fixture.get("/iam/group/find/byname?name=cms/test").await;
    assert_eq!(page["Resources"][0]["displayName"], "cms/test");
    assert_eq!(fixture.get("/iam/group/find/byname?name=cms/nothing").await["totalResults"], 0);
    let searched = fixture.get("/iam/group/search?filter=S/T").await;
    assert_eq!(searched["Resources"][0]["urn:indigo-dc:scim:schemas:IndigoGroup"]["parentGroup"]["display"], "cms");
    let managed = fixture.get(&format!("/iam/account/{MANAGER}/managed-groups")).await;
    assert_eq!(
        managed["managedGroups"],
        json!([{ "name": "cms", "id": CMS.to_string(), "description": null, "parent": null }])
    );
    assert_eq!(managed["unmanagedGroups"].as_array().map(Vec::len), Some(2));
    let managers = fixture.get(&format!("/iam/group/{CMS}/group-managers")).await;
    assert_eq!(managers[0]["userName"], "max");
    // Joining a group also joins its parent groups, and leaving one also leaves its subgroups.
    let membership_path = |group| format!("/iam/account/{ADMIN}/groups/{group}");
    assert_eq!(fixture.send_change("POST", &membership_path(PROD), json!(null)).await.0, 201);
    assert_eq!(fixture.get(&format!("/iam/account/{ADMIN}/groups")).await["totalResults"], 2);
    assert_eq!(fixture.send_change("DELETE", &membership_path(CMS), json!(null)).await.0, 204);
    assert_eq!(fixture.get(&format!("/iam/account/{ADMIN}/groups")).await["totalResults"], 0);
}

#[tokio::test]
async fn users_can_be_searched() {
    let fixture = Fixture::new();
    let page = fixture.get("/iam/account/search?count=2&startIndex=2&sortBy=email").await;
    assert_eq!((&page["totalResults"], &page["itemsPerPage"], &page["startIndex"]), (&json!(5), &json!(2), &json!(2)));
    let names: Vec<&str> =
        page["Resources"].as_array().unwrap().iter().map(|user| user["userName"].as_str().unwrap()).collect();
    assert_eq!(names, ["max", "mira"]);
    let user = &page["Resources"][1];
    assert_eq!(user["emails"], json!([{ "type": "work", "value": "mira@example.org", "primary": true }]));
    assert_eq!(user["groups"][0]["display"], "cms");
    assert!(user.get("schemas").is_none() && user.get("urn:indigo-dc:scim:schemas:IndigoUser").is_none());
    assert_eq!(fixture.get("/iam/account/search?filter=MIRA@").await["totalResults"], 1);
    assert_eq!(fixture.get("/iam/account/search?count=0").await, json!({ "totalResults": 5, "Resources": [] }));
    let past_end = fixture.get("/iam/account/search?startIndex=100").await;
    assert_eq!((&past_end["totalResults"], &past_end["Resources"]), (&json!(5), &json!([])));
    assert_eq!(fixture.get(&format!("/iam/account/find/bygroup/{CMS}")).await["Resources"][0]["id"], MIRA.to_string());
    assert_eq!(fixture.get(&format!("/iam/account/find/notingroup/{CMS}")).await["totalResults"], 4);
    assert_eq!(fixture.get("/iam/account/find/byauthority?authority=admin").await["Resources"][0]["userName"], "ada");
}

#[tokio::test]
async fn user_count_is_public_unless_the_realm_hides_it() {
    let fixture = Fixture::new();
    fixture.run_operation(|tx| user::suspend(tx, &vo(), MIRA, &Caller::system()));
    let response = fixture.send(TestCaller::Anonymous, "GET", "/stats", &[], "").await;
    assert_eq!(response.json(), json!({ "numberOfUsers": 5, "totalUsers": 5, "activeUsers": 4 }));
}

#[tokio::test]
async fn double_leading_slash_is_treated_as_one() {
    let fixture = Fixture::new();
    let caller = TestCaller::ClientToken("iam:admin.read");
    assert_eq!(fixture.send(caller, "GET", "//iam/account/search?count=1", &[], "").await.status, 200);
    assert_eq!(fixture.send(caller, "GET", "/iam//account/search", &[], "").await.status, 400);
    assert_eq!(fixture.send(caller, "GET", "/iam/account/search/", &[], "").await.status, 200);
}

#[tokio::test]
async fn schema_names_are_unique() {
    let fixture = Fixture::new();
    let document = fixture.send(TestCaller::Anonymous, "GET", "/iam/openapi.json", &[], "").await.json();
    let names = document["components"]["schemas"].as_object().unwrap();
    // Two types with the same name get numeric suffixes, which would change when another is added.
    let numbered: Vec<&String> =
        names.keys().filter(|name| name.ends_with(|last: char| last.is_ascii_digit())).collect();
    assert!(names.len() > 20 && numbered.is_empty(), "{numbered:?}");
}
