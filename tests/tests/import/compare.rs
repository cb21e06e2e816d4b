//! Tests comparing the same read requests on two servers that have imported the same dump.

use anyhow::Result;
use serde_json::json;

use crate::fixture::{Fixture, as_text};
use crate::indigo::{IMPORT_ARGS, IndigoFixture, MIRA, storage_client};

#[tokio::test]
async fn comparison_finds_exactly_the_planted_differences() -> Result<()> {
    let (Some((site, _)), new) = tokio::try_join!(IndigoFixture::imported(), Fixture::new_secondary())? else {
        return Ok(());
    };
    let old = site.fixture;
    for file in ["iam.sql", "keystore.jwks", "totp.password"] {
        new.write_file(file, std::fs::read(old.dir.path().join(file))?)?;
    }
    new.import(IMPORT_ARGS).await?;
    let mira = format!("/scim/Users/{MIRA}");
    let twin = "/iam/account/aaaaaaaa-0000-4000-8000-000000000012/labels";
    let log_line = |request: &str| {
        format!("192.0.2.1 - - [25/Dec/2026:10:00:00 +0100] \"{request} HTTP/1.1\" 200 5 \"-\" \"curl\"\n")
    };
    let requests =
        [&format!("GET {mira}"), &format!("GET {twin}"), "GET /iam/aup", &format!("DELETE {mira}"), "GET /logout"];
    new.write_file("access.log", requests.map(log_line).concat())?;
    new.write_file("secret", storage_client().secret)?;
    new.write_file("ca.pem", [old.cluster.ca.pem(), new.cluster.ca.pem()].concat())?;
    let compare = format!(
        "compare --realm main --old {} --new {} --requests access.log --client-id storage --client-secret-file secret --server-ca-file ca.pem",
        old.origin(),
        new.origin()
    );
    let comparison = new.woadctl(&compare).await?;
    assert!(comparison.succeeded, "{comparison:?}");
    assert_eq!(comparison.json, json!({ "sent": 4, "skipped": 2, "refused": 0, "differing": 0, "differences": [] }));

    assert_eq!(new.woadctl(&format!("{compare} --scope scim:read")).await?.json["refused"], 1);

    new.call("PATCH", "/users/name:mira", &json!({ "nick_name": "M" })).await?;
    new.call("DELETE", "/users/name:twin1", &json!(null)).await?;
    new.call("PATCH", "", &json!({ "settings": { "default_profile": "wlcg" } })).await?;
    let report = new.woadctl(&compare).await?;
    let differences = report.json["differences"].as_array().into_iter().flatten();
    let differences: Vec<String> = differences
        .map(|difference| ["request", "at", "old", "new"].map(|name| as_text(&difference[name])).join(" "))
        .collect();
    let planted = [
        "token claims.aud nothing \"https://wlcg.cern.ch/jwt/v1/any\"".to_owned(),
        "token claims.wlcg.ver nothing \"1.0\"".to_owned(),
        format!("{mira} body.nickName nothing \"M\""),
        format!("{twin} status 200 404"),
    ];
    assert_eq!((report.succeeded, differences.as_slice()), (false, planted.as_slice()));
    tokio::try_join!(old.cluster.finish(), new.cluster.finish()).map(drop)
}
