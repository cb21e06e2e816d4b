//! Replays the calls of the importer that migrates a VO from VOMS-Admin, in their original order. It runs every night,
//! so it also processes users who already exist.

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::quick_or_full;

use super::{ApiClient, Fixture, GROUP_SCHEMA, RequestBody, USER_SCHEMA, patch_body};

const CORE_GROUP: &str = "urn:ietf:params:scim:schemas:core:2.0:Group";
const CORE_USER: &str = "urn:ietf:params:scim:schemas:core:2.0:User";
const GROUPS: [&str; 3] = ["test.vo", "test.vo/data", "test.vo/production"];

/// Looks a group up by name with the `find` API. Returns null if there is none.
async fn find_group(importer: &ApiClient, name: &str) -> Result<Value> {
    let path = format!("/iam/group/find/byname?name={name}");
    let results = importer.get("api/group/find/FindGroupController", &path).await?;
    Ok(results["Resources"][0].clone())
}

/// Finds a group or creates it under its parent, and returns its ID.
async fn find_or_create_group(importer: &ApiClient, name: &str) -> Result<String> {
    if find_group(importer, name).await?.is_null() {
        let (parent_name, leaf) = name.rsplit_once('/').unwrap_or(("", name));
        let mut body = json!({ "schemas": [CORE_GROUP, GROUP_SCHEMA], "displayName": leaf });
        if !parent_name.is_empty() {
            let parent = find_group(importer, parent_name).await?;
            let id = &parent["id"];
            let location = &parent["meta"]["location"];
            body[GROUP_SCHEMA] = json!({ "parentGroup": { "value": id, "display": parent_name, "$ref": location } });
        }
        importer
            .call("api/scim/controller/ScimGroupController", 201, "POST", "/scim/Groups", RequestBody::Scim(body))
            .await?;
    }
    // The importer looks the group up again immediately and cannot continue without it.
    let created = find_group(importer, name).await?;
    ensure!(created["displayName"] == name, "{name}: {created}");
    Ok(created["id"].as_str().context("no id")?.to_owned())
}

async fn find_or_create_user(importer: &ApiClient, number: usize) -> Result<Value> {
    let find = "api/account/find/FindAccountController";
    let by_label = format!("/iam/account/find/bylabel?name=voms.test.vo.id&value={number}");
    let results = importer.get(find, &by_label).await?;
    if results["totalResults"] == 1 {
        return Ok(results["Resources"][0].clone());
    }
    let email = format!("user.{number}@example.org");
    let results = importer.get(find, &format!("/iam/account/find/byemail?email={email}")).await?;
    ensure!(results["totalResults"] == 0, "{results}");
    let body = json!({
        "schemas": [CORE_USER, USER_SCHEMA],
        "userName": format!("user.{number}"),
        "active": true,
        "name": { "familyName": format!("Number {number}"), "givenName": "User" },
        "emails": [{ "value": email, "type": "work", "primary": true }],
    });
    importer.call("api/scim/controller/ScimUserController", 201, "POST", "/scim/Users", RequestBody::Scim(body)).await
}

async fn import_user(importer: &ApiClient, number: usize, groups: &[String], is_rerun: bool) -> Result<()> {
    let resource = find_or_create_user(importer, number).await?;
    let id = resource["id"].as_str().context("no id")?;
    let name = &resource["displayName"];
    let labels = format!("/iam/account/{id}/labels");
    let existing = importer.get("api/account/labels/AccountLabelsController", &labels).await?;
    let labelled = existing.as_array().context("no list")?.iter().any(|label| label["name"] == "voms.test.vo.id");
    ensure!(labelled == is_rerun, "{existing}");
    for label in [
        json!({ "name": "voms.test.vo.id", "value": number }),
        json!({ "prefix": "hr.cern", "name": "skip-email-synch" }),
        json!({ "prefix": "hr.cern", "name": "cern_person_id", "value": 1_000_000 + number }),
    ] {
        importer
            .call("api/account/labels/AccountLabelsController", 200, "PUT", &labels, RequestBody::Json(label))
            .await?;
    }
    let user = format!("/scim/Users/{id}");
    let users = "api/scim/controller/ScimUserController";
    importer
        .call(users, 204, "PATCH", &user, patch_body(&json!({ "op": "replace", "value": { "active": true } })))
        .await?;
    // VOMS-Admin stores the time without a time zone.
    let end = RequestBody::Json(json!({ "endTime": "2099-01-31T12:00:00" }));
    let lifecycle = "api/account/lifecycle/AccountLifecycleController";
    importer.call(lifecycle, 200, "PUT", &format!("/iam/account/{id}/endTime"), end).await?;
    let signature = RequestBody::Json(json!({ "signatureTime": "2024-01-31T12:00:00" }));
    let signatures = "api/aup/AupSignatureController";
    importer.call(signatures, 201, "PATCH", &format!("/iam/aup/signature/{id}"), signature).await?;
    for group in groups {
        let add =
            patch_body(&json!({ "op": "add", "path": "members", "value": json!([{ "display": name, "value": id }]) }));
        let path = format!("/scim/Groups/{group}");
        importer.call("api/scim/controller/ScimGroupController", 204, "PATCH", &path, add).await?;
    }
    let attribute = json!({ "name": "nickname", "value": format!("u{number}"), "description": null, "unique": true });
    let path = format!("/iam/account/{id}/attributes");
    let attributes = "api/account/attributes/AccountAttributesController";
    importer.call(attributes, 200, "PUT", &path, RequestBody::Json(attribute)).await?;

    let certificate = json!({
        "label": format!("cert-{number}"),
        "subjectDn": format!("CN=User Number {number},O=Test,C=IT"),
        "issuerDn": "CN=Test CA,O=Test,C=IT",
    });
    let issuer = "https://auth.cern.ch/auth/realms/cern";
    let account = json!({ "issuer": issuer, "subject": format!("u{number}") });
    for (path, value) in [
        ("certificates", json!({ USER_SCHEMA: { "certificates": [certificate] } })),
        ("oidcIds", json!({ USER_SCHEMA: { "oidcIds": [account] } })),
    ] {
        let response =
            importer.send("PATCH", &user, patch_body(&json!({ "op": "add", "path": path, "value": value }))).await?;
        // An identity that is already linked causes a conflict, which the importer only logs.
        let is_expected = response.status == 204 || (is_rerun && response.status == 409);
        ensure!(is_expected, "{path}: {} {}", response.status, response.body);
    }
    Ok(())
}

/// Fetches the page of the user list that holds only the user at this position.
async fn fetch_user_page(importer: &ApiClient, number: usize) -> Result<Value> {
    let path = format!("/scim/Users?count=1&startIndex={}", number + 1);
    importer.get("api/scim/controller/ScimUserController", &path).await
}

/// Returns the number of the newest event with this name in the audit chain.
async fn latest_event_number(importer: &ApiClient, event: &str) -> Result<Value> {
    let path = format!("/iam/audit/events?event={event}&count=1");
    Ok(importer.get("no class: INDIGO IAM has none", &path).await?["events"][0]["number"].clone())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn voms_importer_can_run_twice() -> Result<()> {
    let fixture = Fixture::new().await?;
    let importer = fixture.create_api_client("importer").await?;
    let aup = json!({ "url": "https://example.org/aup", "signatureValidityInDays": 0 });
    importer.call("api/aup/AupController", 201, "POST", "/iam/aup", RequestBody::Json(aup)).await?;
    let user_count = quick_or_full(6, 1_000);
    let mut before = Vec::new();
    let mut joined = Value::Null;
    for is_rerun in [false, true] {
        let mut groups = Vec::new();
        for name in GROUPS {
            let id = find_or_create_group(&importer, name).await?;
            if name.ends_with("production") {
                for label in ["voms.role", "wlcg.optional-group"] {
                    let path = format!("/iam/group/{id}/labels");
                    let label = RequestBody::Json(json!({ "name": label }));
                    importer.call("api/group/GroupLabelsController", 200, "PUT", &path, label).await?;
                }
            }
            groups.push(id);
        }
        for number in 0..user_count {
            import_user(&importer, number, &groups, is_rerun).await?;
        }
        let user_page = fetch_user_page(&importer, 0).await?;
        ensure!(user_page["totalResults"] == user_count, "{user_page}");
        let mut now = Vec::new();
        for number in 0..user_count {
            now.push(fetch_user_page(&importer, number).await?["Resources"][0].clone());
        }
        let last = latest_event_number(&importer, "group.add_member").await?;
        if is_rerun {
            ensure!(before == now, "the second run changed {before:?} to {now:?}");
            ensure!(last == joined && last.is_u64(), "a user joined again: event {last}, not {joined}");
        }
        before = now;
        joined = last;
    }
    let first_user = &before[0];
    ensure!(first_user["groups"].as_array().map(Vec::len) == Some(GROUPS.len()), "{first_user}");
    ensure!(first_user[USER_SCHEMA]["endTime"] == "2099-01-31T12:00:00.000Z", "{first_user}");
    ensure!(first_user[USER_SCHEMA]["aupSignatureTime"] == "2024-01-31T12:00:00.000Z", "{first_user}");
    ensure!(
        first_user[USER_SCHEMA]["certificates"][0]["subjectDn"].is_string()
            && first_user[USER_SCHEMA]["oidcIds"][0].is_object(),
        "{first_user}"
    );
    fixture.cluster.finish().await
}
