//! Tests importing from a running SCIM server, which is another Woad or a mock.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use anyhow::Result;
use axum::extract::Query;
use axum::routing::get;
use axum::{Json, Router};
use http::StatusCode;
use serde_json::{Value, json};
use woad_tests::ScimClient;

use crate::fixture::Fixture;
use crate::indigo::EXTENSION;

#[tokio::test]
async fn running_server_is_read_page_by_page() -> Result<()> {
    let (old, fixture) = tokio::try_join!(Fixture::new(1), Fixture::new_secondary())?;
    let scim =
        ScimClient::connect(old.endpoint(), &ScimClient::register_client(old.admin(), &old.realm).await?).await?;
    for name in ["a", "b", "c", "d", "e"] {
        old.call(
            "POST",
            "/users",
            &json!({ "user_name": name, "active": name != "e", "name": { "family": "Müller" } }),
        )
        .await?;
    }
    for name in ["cms", "cms/analysis"] {
        old.call("POST", "/groups", &json!({ "full_name": name })).await?;
    }
    old.call("PUT", "/groups/name:cms%2Fanalysis/members/name:a", &Value::Null).await?;
    fixture.write_file("ca.pem", old.cluster.ca.pem())?;
    let import = format!("scim --from {}/scim --bearer-file token --server-ca-file ca.pem --page-size 2", old.origin());
    fixture.write_file("token", "none")?;
    fixture.import(&import).await?.assert_aborted("returned 401")?;
    fixture.write_file("token", scim.token())?;
    fixture.cluster.register_secret(scim.token());
    let report = fixture.import(&import).await?;
    assert!(report.succeeded, "{report:?}");
    for name in ["a", "e"] {
        let original = old.get_user(name).await?;
        let imported = fixture.get_user(name).await?;
        assert_eq!(["id", "active"].map(|field| &original[field]), ["id", "active"].map(|field| &imported[field]));
    }
    assert_eq!(
        [fixture.list_user_names().await?, fixture.list_group_names("a").await?],
        ["a b c d e", "cms cms/analysis"]
    );

    fixture.call("DELETE", "/users/name:b", &Value::Null).await?;
    old.call("POST", "/users", &json!({ "user_name": "f" })).await?;
    fixture.import(&import).await?.assert_only_lines("kept", &["Users, b: was deleted here"])?;
    assert_eq!(fixture.list_user_names().await?, "a c d e f");
    tokio::try_join!(old.cluster.finish(), fixture.cluster.finish()).map(drop)
}

/// Serves five users, with the size of the page as the total, and rejects the first request as too frequent.
async fn serve_unusual_pages() -> Result<String> {
    let is_first = Arc::new(AtomicBool::new(true));
    let list_users = async move |Query(query): Query<BTreeMap<String, usize>>| {
        let users = (query["startIndex"]..=5).take(query["count"]).map(|number| {
            let extension = json!({ "endTime": (number == 1).then_some(1500), "authorities": ["ROLE_USER"] });
            json!({ "id": format!("{number}"), "userName": format!("u{number}"), "active": true, EXTENSION: extension })
        });
        let users: Vec<Value> = users.collect();
        let status =
            if is_first.swap(false, Ordering::Relaxed) { StatusCode::TOO_MANY_REQUESTS } else { StatusCode::OK };
        (status, [("retry-after", "0")], Json(json!({ "totalResults": users.len(), "Resources": users })))
    };
    let labels = json!({ "labels": [{ "name": "wlcg.optional-group" }] });
    let group = json!({ "id": "g", "displayName": "pilots", "urn:indigo-dc:scim:schemas:IndigoGroup": labels });
    let groups = Json(json!({ "totalResults": 1, "Resources": [group] }));
    let router = Router::new().route("/Users", get(list_users)).route("/Groups", get(groups));
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await?;
    let url = format!("http://{}", listener.local_addr()?);
    tokio::spawn(async move { axum::serve(listener, router).await });
    Ok(url)
}

#[tokio::test]
async fn unusual_server_loses_no_user_and_no_end_time() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    fixture.write_file("token", "any")?;
    let url = serve_unusual_pages().await?;
    let report = fixture.import(&format!("scim --from {url} --bearer-file token --page-size 2")).await?;
    assert_eq!(fixture.list_user_names().await?, "u1 u2 u3 u4 u5", "{report:?}");
    report.assert_only_lines("not carried", &[&format!("Users, u1: the attribute {EXTENSION}.endTime")])?;
    assert_eq!(fixture.get_user("u1").await?["end_time_ms"], 1);
    assert_eq!(fixture.get_json("/groups/name:pilots").await?["labels"][0]["name"], "wlcg.optional-group");
    fixture.cluster.finish().await
}
