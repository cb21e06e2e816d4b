//! Replays the calls of the importer that migrates a VO from VOMS-Admin, in their original order. It runs every night,
//! so it also processes users who already exist.

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::sized;

use super::{GROUP, PERSON, Program, Sends, World, patch};

const CORE_GROUP: &str = "urn:ietf:params:scim:schemas:core:2.0:Group";
const CORE_USER: &str = "urn:ietf:params:scim:schemas:core:2.0:User";
const GROUPS: [&str; 3] = ["test.vo", "test.vo/data", "test.vo/production"];

/// Looks a group up by name with the `find` API. Returns null if there is none.
async fn found(importer: &Program, name: &str) -> Result<Value> {
    let path = format!("/iam/group/find/byname?name={name}");
    let found = importer.get("api/group/find/FindGroupController", &path).await?;
    Ok(found["Resources"][0].clone())
}

/// Finds a group or creates it under its parent, and returns its ID.
async fn group(importer: &Program, name: &str) -> Result<String> {
    if found(importer, name).await?.is_null() {
        let (above, leaf) = name.rsplit_once('/').unwrap_or(("", name));
        let mut body = json!({ "schemas": [CORE_GROUP, GROUP], "displayName": leaf });
        if !above.is_empty() {
            let parent = found(importer, above).await?;
            let (id, at) = (&parent["id"], &parent["meta"]["location"]);
            body[GROUP] = json!({ "parentGroup": { "value": id, "display": above, "$ref": at } });
        }
        importer
            .call(("api/scim/controller/ScimGroupController", 201), "POST", "/scim/Groups", Sends::Scim(body))
            .await?;
    }
    // The importer looks the group up again immediately and cannot continue without it.
    let made = found(importer, name).await?;
    ensure!(made["displayName"] == name, "{name}: {made}");
    Ok(made["id"].as_str().context("no id")?.to_owned())
}

async fn person(importer: &Program, number: usize) -> Result<Value> {
    let find = "api/account/find/FindAccountController";
    let by_label = format!("/iam/account/find/bylabel?name=voms.test.vo.id&value={number}");
    let known = importer.get(find, &by_label).await?;
    if known["totalResults"] == 1 {
        return Ok(known["Resources"][0].clone());
    }
    let address = format!("user.{number}@example.org");
    let known = importer.get(find, &format!("/iam/account/find/byemail?email={address}")).await?;
    ensure!(known["totalResults"] == 0, "{known}");
    let body = json!({
        "schemas": [CORE_USER, PERSON],
        "userName": format!("user.{number}"),
        "active": true,
        "name": { "familyName": format!("Number {number}"), "givenName": "User" },
        "emails": [{ "value": address, "type": "work", "primary": true }],
    });
    importer.call(("api/scim/controller/ScimUserController", 201), "POST", "/scim/Users", Sends::Scim(body)).await
}

async fn import(importer: &Program, number: usize, groups: &[String], again: bool) -> Result<()> {
    let person = person(importer, number).await?;
    let (id, name) = (person["id"].as_str().context("no id")?, &person["displayName"]);
    let labels = format!("/iam/account/{id}/labels");
    let there = importer.get("api/account/labels/AccountLabelsController", &labels).await?;
    let labelled = there.as_array().context("no list")?.iter().any(|label| label["name"] == "voms.test.vo.id");
    ensure!(labelled == again, "{there}");
    for label in [
        json!({ "name": "voms.test.vo.id", "value": number }),
        json!({ "prefix": "hr.cern", "name": "skip-email-synch" }),
        json!({ "prefix": "hr.cern", "name": "cern_person_id", "value": 1_000_000 + number }),
    ] {
        importer.call(("api/account/labels/AccountLabelsController", 200), "PUT", &labels, Sends::Json(label)).await?;
    }
    let user = format!("/scim/Users/{id}");
    let users = "api/scim/controller/ScimUserController";
    importer
        .call((users, 204), "PATCH", &user, patch(&json!({ "op": "replace", "value": { "active": true } })))
        .await?;
    // VOMS-Admin stores the time without a time zone.
    let end = Sends::Json(json!({ "endTime": "2099-01-31T12:00:00" }));
    let lifecycle = "api/account/lifecycle/AccountLifecycleController";
    importer.call((lifecycle, 200), "PUT", &format!("/iam/account/{id}/endTime"), end).await?;
    let signature = Sends::Json(json!({ "signatureTime": "2024-01-31T12:00:00" }));
    let signatures = "api/aup/AupSignatureController";
    importer.call((signatures, 201), "PATCH", &format!("/iam/aup/signature/{id}"), signature).await?;
    for group in groups {
        let add = patch(&json!({ "op": "add", "path": "members", "value": json!([{ "display": name, "value": id }]) }));
        let path = format!("/scim/Groups/{group}");
        importer.call(("api/scim/controller/ScimGroupController", 204), "PATCH", &path, add).await?;
    }
    let attribute = json!({ "name": "nickname", "value": format!("u{number}"), "description": null, "unique": true });
    let path = format!("/iam/account/{id}/attributes");
    let attributes = "api/account/attributes/AccountAttributesController";
    importer.call((attributes, 200), "PUT", &path, Sends::Json(attribute)).await?;

    let certificate = json!({
        "label": format!("cert-{number}"),
        "subjectDn": format!("CN=User Number {number},O=Test,C=IT"),
        "issuerDn": "CN=Test CA,O=Test,C=IT",
    });
    let issuer = "https://auth.cern.ch/auth/realms/cern";
    let account = json!({ "issuer": issuer, "subject": format!("u{number}") });
    for (path, value) in [
        ("certificates", json!({ PERSON: { "certificates": [certificate] } })),
        ("oidcIds", json!({ PERSON: { "oidcIds": [account] } })),
    ] {
        let answer =
            importer.send("PATCH", &user, patch(&json!({ "op": "add", "path": path, "value": value }))).await?;
        // An identity that is already linked causes a conflict, which the importer only logs.
        let right = answer.status == 204 || (again && answer.status == 409);
        ensure!(right, "{path}: {} {}", answer.status, answer.body);
    }
    Ok(())
}

/// Fetches the page of the user list that holds only the user at this position.
async fn shown(importer: &Program, number: usize) -> Result<Value> {
    let path = format!("/scim/Users?count=1&startIndex={}", number + 1);
    importer.get("api/scim/controller/ScimUserController", &path).await
}

/// Returns the number of the newest event with this name in the audit chain.
async fn newest(importer: &Program, event: &str) -> Result<Value> {
    let path = format!("/iam/audit/events?event={event}&count=1");
    Ok(importer.get("no class: INDIGO IAM has none", &path).await?["events"][0]["number"].clone())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_voms_importer_runs_twice() -> Result<()> {
    let world = World::new().await?;
    let importer = world.program("importer").await?;
    let rules = json!({ "url": "https://example.org/aup", "signatureValidityInDays": 0 });
    importer.call(("api/aup/AupController", 201), "POST", "/iam/aup", Sends::Json(rules)).await?;
    let people = sized(6, 1_000);
    let (mut before, mut joined) = (Vec::new(), Value::Null);
    for again in [false, true] {
        let mut groups = Vec::new();
        for name in GROUPS {
            let id = group(&importer, name).await?;
            if name.ends_with("production") {
                for label in ["voms.role", "wlcg.optional-group"] {
                    let (path, label) = (format!("/iam/group/{id}/labels"), Sends::Json(json!({ "name": label })));
                    importer.call(("api/group/GroupLabelsController", 200), "PUT", &path, label).await?;
                }
            }
            groups.push(id);
        }
        for number in 0..people {
            import(&importer, number, &groups, again).await?;
        }
        let all = shown(&importer, 0).await?;
        ensure!(all["totalResults"] == people, "{all}");
        let mut now = Vec::new();
        for number in 0..people {
            now.push(shown(&importer, number).await?["Resources"][0].clone());
        }
        let last = newest(&importer, "group.add_member").await?;
        if again {
            ensure!(before == now, "the second run changed {before:?} to {now:?}");
            ensure!(last == joined && last.is_u64(), "somebody joined again: event {last}, not {joined}");
        }
        (before, joined) = (now, last);
    }
    let one = &before[0];
    ensure!(one["groups"].as_array().map(Vec::len) == Some(GROUPS.len()), "{one}");
    ensure!(one[PERSON]["endTime"] == "2099-01-31T12:00:00.000Z", "{one}");
    ensure!(one[PERSON]["aupSignatureTime"] == "2024-01-31T12:00:00.000Z", "{one}");
    ensure!(one[PERSON]["certificates"][0]["subjectDn"].is_string() && one[PERSON]["oidcIds"][0].is_object(), "{one}");
    world.cluster.finish().await
}
