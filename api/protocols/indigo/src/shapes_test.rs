//! Tests of response formats, and of the errors for invalid requests.

use std::time::Duration;

use raft_store_core::Timestamp;
use serde_json::{Value, json};
use woad_identity::user;
use woad_identity::{Caller, UserId};
use woad_test_realm::{NOW_MS, vo};

use crate::testing::{ADMIN, By, CMS, MANAGER, MIRA, PROD, World};

#[tokio::test]
async fn labels_and_attributes_are_set_shown_and_removed() {
    let world = World::new();
    let at = |what: &str| format!("/iam/account/{MIRA}/{what}");
    let empty = json!("");
    assert_eq!(
        world.change("PUT", &at("labels"), json!({ "name": "voms.test.id", "value": 123 })).await,
        (200, empty.clone())
    );
    assert_eq!(
        world.change("PUT", &at("labels"), json!({ "prefix": "hr.cern", "name": "ignore" })).await,
        (200, empty.clone())
    );
    let labels = json!([{ "name": "voms.test.id", "value": "123" }, { "prefix": "hr.cern", "name": "ignore" }]);
    assert_eq!(world.get(&at("labels")).await, labels);
    let found = world.get("/iam/account/find/bylabel?name=voms.test.id&value=123").await;
    assert_eq!((&found["totalResults"], &found["Resources"][0]["userName"]), (&json!(1), &json!("mira")));
    assert_eq!(world.get("/iam/account/find/bylabel?name=voms.test.id&value=124").await["totalResults"], 0);
    // The dashboard specifies a label in a form, even if no such label exists.
    let form = [("content-type", "application/x-www-form-urlencoded")];
    let by = By::Client("iam:admin.write");
    for body in ["prefix=hr.cern&name=ignore", "prefix=&name=nothing"] {
        assert_eq!(world.send(by, "DELETE", &at("labels"), &form, body).await.status, 204, "{body}");
    }
    assert_eq!(world.get(&at("labels")).await.as_array().map(Vec::len), Some(1));

    assert_eq!(world.change("PUT", &at("attributes"), json!({ "name": "nickname", "value": "mimi" })).await.0, 200);
    assert_eq!(world.change("PUT", &at("attributes"), json!({ "name": "site" })).await.0, 200);
    let attributes = json!([{ "name": "nickname", "value": "mimi" }, { "name": "site", "value": null }]);
    assert_eq!(world.get(&at("attributes")).await, attributes);
    assert_eq!(world.call("DELETE", &at("attributes?name=site"), &Value::Null).await.status, 204);
}

#[tokio::test]
async fn faults_are_told_in_indigo_iams_words() {
    let world = World::new();
    let (nobody, account) = (UserId([9; 16]), format!("/iam/account/{MIRA}"));
    for (method, path, body, status, error) in [
        (
            "GET",
            format!("/iam/account/{nobody}/labels"),
            json!(null),
            404,
            format!("Account not found for id '{nobody}'"),
        ),
        ("GET", "/iam/account/x/labels".into(), json!(null), 404, "Account not found for id 'x'".into()),
        ("PUT", format!("{account}/labels"), json!({ "value": "x" }), 400, "Invalid label: name is required".into()),
        ("PUT", format!("{account}/attributes"), json!({}), 400, "Invalid attribute: must not be blank".into()),
        ("POST", format!("{account}/authorities"), json!(null), 400, "Authority cannot be an empty string".into()),
        ("POST", format!("{account}/authorities?authority=ROOT"), json!(null), 400, "Invalid authority: 'ROOT'".into()),
        ("POST", format!("{account}/groups/{nobody}"), json!(null), 400, format!("Group not found for uuid: {nobody}")),
        ("POST", format!("{account}/managed-groups/{nobody}"), json!(null), 400, format!("Group '{nobody}' not found")),
        ("GET", format!("/iam/group/{nobody}/labels"), json!(null), 404, format!("Group not found for uuid: {nobody}")),
        ("POST", "/iam/group".into(), json!({ "name": "cms" }), 409, "Invalid group: name is already assigned".into()),
        (
            "PUT",
            format!("{account}/endTime"),
            json!({ "endTime": "31.1.2027" }),
            400,
            "`endTime`: a time such as 2027-01-31T12:00:00Z is expected".into(),
        ),
    ] {
        assert_eq!(world.change(method, &path, body).await, (status, json!({ "error": error })), "{method} {path}");
    }
    let bound = format!("Authority 'ROLE_ADMIN' is already bound to user 'ada' ({ADMIN})");
    let again =
        world.change("POST", &format!("/iam/account/{ADMIN}/authorities?authority=ROLE_ADMIN"), json!(null)).await;
    assert_eq!(again, (400, json!({ "error": bound })));
    // Endpoints with SCIM responses use SCIM errors.
    let bad = world.change("GET", "/iam/account/find/bygroup/x", json!(null)).await;
    assert_eq!((bad.0, &bad.1["status"], &bad.1["detail"]), (400, &json!("400"), &json!("Group does not exist: x")));
}

#[tokio::test]
async fn an_end_time_is_set_and_cleared() {
    let world = World::new();
    let path = format!("/iam/account/{MIRA}/endTime");
    let ends = || world.seen(|seen| Ok(seen.user(MIRA)?.unwrap().row.end_time_ms));
    for (given, stored) in [
        (json!("2027-01-31T12:00:00"), 1_801_396_800_000_u64),
        (json!("2027-01-31T13:00:00.000+01:00"), 1_801_396_800_000),
        (json!(""), 0),
        (json!(1_801_396_800_000_u64), 1_801_396_800_000),
        (json!(null), 0),
    ] {
        assert_eq!(world.change("PUT", &path, json!({ "endTime": given })).await.0, 200, "{given}");
        assert_eq!(ends(), stored, "{given}");
    }
    assert_eq!(world.change("PUT", &path, json!({})).await.0, 200);
    assert_eq!(ends(), 0);
}

/// Replays the script that INDIGO IAM's operators use to restore a user whose account has expired.
#[tokio::test]
async fn whoever_is_restored_is_not_suspended_again() {
    let world = World::new();
    let day = Duration::from_secs(86_400);
    let is_active_after = |days: u32| {
        let now = Timestamp(NOW_MS + u64::try_from((day * days).as_millis()).unwrap());
        world.seen(|seen| Ok(user::is_active(&seen.user(MIRA)?.unwrap().row, now)))
    };
    let account = format!("/iam/account/{MIRA}");
    for name in ["lifecycle.status", "lifecycle.timestamp"] {
        let label = json!({ "name": name, "value": "suspended" });
        assert_eq!(world.change("PUT", &format!("{account}/labels"), label).await.0, 200);
    }
    let ends = json!({ "endTime": NOW_MS + 1_000 });
    assert_eq!(world.change("PUT", &format!("{account}/endTime"), ends).await.0, 200);
    world.pass(day);
    assert!(!is_active_after(1));
    for name in ["lifecycle.timestamp", "lifecycle.status"] {
        let form = [("content-type", "application/x-www-form-urlencoded")];
        let by = By::Client("iam:admin.write");
        let answer = world.send(by, "DELETE", &format!("{account}/labels"), &form, &format!("name={name}")).await;
        assert_eq!(answer.status, 204, "{}", answer.text);
    }
    assert_eq!(world.change("PUT", &format!("{account}/endTime"), json!({ "endTime": "" })).await.0, 200);
    world.pass(day * 2);
    assert!(is_active_after(3));
    assert_eq!(world.get(&format!("{account}/labels")).await, json!([]));
}

#[tokio::test]
async fn groups_of_a_person_are_had_page_by_page() {
    let world = World::new();
    for n in 0..11 {
        let (status, made) = world.change("POST", "/iam/group", json!({ "name": format!("g{n:02}") })).await;
        assert_eq!(status, 201, "{made}");
        let joined = format!("/iam/account/{MIRA}/groups/{}", made["id"].as_str().unwrap());
        assert_eq!(world.change("POST", &joined, json!(null)).await.0, 201);
    }
    let mut all = Vec::new();
    for start in [1, 6, 11] {
        let page = world.get(&format!("/iam/account/{MIRA}/groups?startIndex={start}&count=5")).await;
        assert_eq!((&page["totalResults"], &page["startIndex"]), (&json!(12), &json!(start - 1)));
        all.extend(
            page["Resources"].as_array().unwrap().iter().map(|group| group["name"].as_str().unwrap().to_owned()),
        );
    }
    let mut once = all.clone();
    once.sort();
    once.dedup();
    assert_eq!((all.len(), once.len(), all[0].as_str()), (12, 12, "cms"));
    assert_eq!(world.change("GET", &format!("/iam/account/{MIRA}/groups?startIndex=0"), json!(null)).await.0, 400);
}

#[tokio::test]
async fn groups_are_made_described_and_found() {
    let world = World::new();
    let (status, made) =
        world.change("POST", "/iam/group", json!({ "name": "test", "parent": { "uuid": CMS.to_string() } })).await;
    let parent = json!({ "uuid": CMS.to_string(), "name": "cms" });
    assert_eq!(status, 201);
    assert_eq!(made, json!({ "name": "cms/test", "id": made["id"], "description": null, "parent": parent }));
    let found = world.get("/iam/group/find/byname?name=cms/test").await;
    assert_eq!(found["Resources"][0]["displayName"], "cms/test");
    assert_eq!(world.get("/iam/group/find/byname?name=cms/nothing").await["totalResults"], 0);
    let searched = world.get("/iam/group/search?filter=S/T").await;
    assert_eq!(searched["Resources"][0]["urn:indigo-dc:scim:schemas:IndigoGroup"]["parentGroup"]["display"], "cms");
    let managed = world.get(&format!("/iam/account/{MANAGER}/managed-groups")).await;
    assert_eq!(
        managed["managedGroups"],
        json!([{ "name": "cms", "id": CMS.to_string(), "description": null, "parent": null }])
    );
    assert_eq!(managed["unmanagedGroups"].as_array().map(Vec::len), Some(2));
    let managers = world.get(&format!("/iam/group/{CMS}/group-managers")).await;
    assert_eq!(managers[0]["userName"], "max");
    // Joining a group also joins its parent groups, and leaving one also leaves its subgroups.
    let member = |group| format!("/iam/account/{ADMIN}/groups/{group}");
    assert_eq!(world.change("POST", &member(PROD), json!(null)).await.0, 201);
    assert_eq!(world.get(&format!("/iam/account/{ADMIN}/groups")).await["totalResults"], 2);
    assert_eq!(world.change("DELETE", &member(CMS), json!(null)).await.0, 204);
    assert_eq!(world.get(&format!("/iam/account/{ADMIN}/groups")).await["totalResults"], 0);
}

#[tokio::test]
async fn people_are_searched_for() {
    let world = World::new();
    let page = world.get("/iam/account/search?count=2&startIndex=2&sortBy=email").await;
    assert_eq!((&page["totalResults"], &page["itemsPerPage"], &page["startIndex"]), (&json!(5), &json!(2), &json!(2)));
    let names: Vec<&str> =
        page["Resources"].as_array().unwrap().iter().map(|one| one["userName"].as_str().unwrap()).collect();
    assert_eq!(names, ["max", "mira"]);
    let person = &page["Resources"][1];
    assert_eq!(person["emails"], json!([{ "type": "work", "value": "mira@example.org", "primary": true }]));
    assert_eq!(person["groups"][0]["display"], "cms");
    assert!(person.get("schemas").is_none() && person.get("urn:indigo-dc:scim:schemas:IndigoUser").is_none());
    assert_eq!(world.get("/iam/account/search?filter=MIRA@").await["totalResults"], 1);
    assert_eq!(world.get("/iam/account/search?count=0").await, json!({ "totalResults": 5, "Resources": [] }));
    let behind = world.get("/iam/account/search?startIndex=100").await;
    assert_eq!((&behind["totalResults"], &behind["Resources"]), (&json!(5), &json!([])));
    assert_eq!(world.get(&format!("/iam/account/find/bygroup/{CMS}")).await["Resources"][0]["id"], MIRA.to_string());
    assert_eq!(world.get(&format!("/iam/account/find/notingroup/{CMS}")).await["totalResults"], 4);
    assert_eq!(world.get("/iam/account/find/byauthority?authority=admin").await["Resources"][0]["userName"], "ada");
}

#[tokio::test]
async fn anybody_may_know_how_many_there_are_unless_the_realm_keeps_it() {
    let world = World::new();
    world.decided(|tx| user::set_status(tx, &vo(), MIRA, false, &Caller::system()));
    let answer = world.send(By::Nobody, "GET", "/stats", &[], "").await;
    assert_eq!(answer.json(), json!({ "numberOfUsers": 5, "totalUsers": 5, "activeUsers": 4 }));
}

#[tokio::test]
async fn two_slashes_at_the_start_count_as_one() {
    let world = World::new();
    let by = By::Client("iam:admin.read");
    assert_eq!(world.send(by, "GET", "//iam/account/search?count=1", &[], "").await.status, 200);
    assert_eq!(world.send(by, "GET", "/iam//account/search", &[], "").await.status, 400);
    assert_eq!(world.send(by, "GET", "/iam/account/search/", &[], "").await.status, 200);
}

#[tokio::test]
async fn each_schema_has_a_name_of_its_own() {
    let world = World::new();
    let document = world.send(By::Nobody, "GET", "/iam/openapi.json", &[], "").await.json();
    let names = document["components"]["schemas"].as_object().unwrap();
    // Two types with the same name get numeric suffixes, which would change when another is added.
    let numbered: Vec<&String> =
        names.keys().filter(|name| name.ends_with(|last: char| last.is_ascii_digit())).collect();
    assert!(names.len() > 20 && numbered.is_empty(), "{numbered:?}");
}
