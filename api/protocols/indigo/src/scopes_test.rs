use serde_json::json;

use crate::testing::Fixture;

const PATH: &str = "/iam/api/scopes";

#[tokio::test]
async fn scopes_are_created_updated_and_deleted() {
    let fixture = Fixture::new();
    let listing = fixture.get(PATH).await;
    let openid = json!({
        "id": 1, "value": "openid", "description": null, "icon": null, "defaultScope": true, "restricted": false,
        "structured": false,
    });
    assert_eq!(listing[0], openid);
    assert_eq!(fixture.get("/api/scopes").await, listing);

    let (status, jobs) =
        fixture.send_change("POST", PATH, json!({ "id": 3, "value": "jobs:/", "description": "Run jobs" })).await;
    assert_eq!((status, &jobs["id"], &jobs["value"]), (200, &json!(1001), &json!("jobs:/")));
    assert_eq!(fixture.send_change("POST", PATH, json!({ "value": "jobs:/" })).await.0, 409);
    assert_eq!(fixture.send_change("POST", PATH, json!({ "value": "openid" })).await.0, 409);
    let item_path = format!("{PATH}/1001");
    let before = fixture.revision();
    assert_eq!(fixture.send_change("PUT", &item_path, jobs.clone()).await, (200, jobs));
    assert_eq!(fixture.revision(), before, "nothing is written");
    let (status, changed) = fixture.send_change("PUT", &item_path, json!({ "restricted": true })).await;
    assert_eq!((status, &changed["restricted"], &changed["description"]), (200, &json!(true), &json!(null)));
    assert_eq!(fixture.send_change("PUT", &item_path, json!({ "value": "other" })).await.0, 400);

    // Updating a system scope keeps its ID.
    let update = json!({ "value": "profile", "description": "Who you are" });
    let (status, profile) = fixture.send_change("PUT", &format!("{PATH}/2"), update).await;
    assert_eq!((status, &profile["id"], &profile["defaultScope"]), (200, &json!(2), &json!(false)));
    assert_eq!(fixture.get(&format!("{PATH}/2")).await, profile);
    assert_eq!(fixture.send_change("DELETE", &format!("{PATH}/2"), json!(null)).await.0, 400);
    let administration = listing.as_array().unwrap().iter().find(|scope| scope["value"] == "iam:admin.write").unwrap();
    let path = format!("{PATH}/{}", administration["id"]);
    assert_eq!(fixture.send_change("PUT", &path, json!({ "defaultScope": true })).await.0, 400);

    assert_eq!(fixture.send_change("DELETE", &item_path, json!(null)).await, (200, json!("")));
    assert_eq!(fixture.send_change("DELETE", &item_path, json!(null)).await.0, 404);
    assert_eq!(fixture.get(&item_path.replace("1001", "2")).await, profile);
}
