//! Tests comparing the same read requests on two servers that have imported the same dump.

use anyhow::Result;
use serde_json::json;

use crate::indigo::{IMPORT, MIRA, Site, storage};
use crate::world::{World, text};

#[tokio::test]
async fn a_rehearsal_finds_exactly_the_planted_differences() -> Result<()> {
    let (Some((site, _)), new) = tokio::try_join!(Site::moved(), World::beside())? else { return Ok(()) };
    let old = site.world;
    for file in ["iam.sql", "keystore.jwks", "totp.password"] {
        new.write(file, std::fs::read(old.folder.path().join(file))?)?;
    }
    new.import(IMPORT).await?;
    let (mira, twin) = (format!("/scim/Users/{MIRA}"), "/iam/account/aaaaaaaa-0000-4000-8000-000000000012/labels");
    let logged = |request: &str| {
        format!("192.0.2.1 - - [25/Dec/2026:10:00:00 +0100] \"{request} HTTP/1.1\" 200 5 \"-\" \"curl\"\n")
    };
    let requests =
        [&format!("GET {mira}"), &format!("GET {twin}"), "GET /iam/aup", &format!("DELETE {mira}"), "GET /logout"];
    new.write("access.log", requests.map(logged).concat())?;
    new.write("secret", storage().secret)?;
    new.write("ca.pem", [old.cluster.authority.pem(), new.cluster.authority.pem()].concat())?;
    let rehearse = format!(
        "rehearse --realm main --old {} --new {} --requests access.log --client-id storage --client-secret-file secret --server-ca-file ca.pem",
        old.origin(),
        new.origin()
    );
    let same = new.woadctl(&rehearse).await?;
    assert!(same.succeeded, "{same:?}");
    assert_eq!(same.json, json!({ "sent": 4, "skipped": 2, "refused": 0, "differing": 0, "differences": [] }));

    assert_eq!(new.woadctl(&format!("{rehearse} --scope scim:read")).await?.json["refused"], 1);

    new.call("PATCH", "/users/name:mira", &json!({ "nick_name": "M" })).await?;
    new.call("DELETE", "/users/name:twin1", &json!(null)).await?;
    new.call("PATCH", "", &json!({ "settings": { "default_profile": "wlcg" } })).await?;
    let report = new.woadctl(&rehearse).await?;
    let found = report.json["differences"].as_array().into_iter().flatten();
    let found: Vec<String> =
        found.map(|one| ["request", "at", "old", "new"].map(|name| text(&one[name])).join(" ")).collect();
    let planted = [
        "token claims.aud nothing \"https://wlcg.cern.ch/jwt/v1/any\"".to_owned(),
        "token claims.wlcg.ver nothing \"1.0\"".to_owned(),
        format!("{mira} body.nickName nothing \"M\""),
        format!("{twin} status 200 404"),
    ];
    assert_eq!((report.succeeded, found.as_slice()), (false, planted.as_slice()));
    tokio::try_join!(old.cluster.finish(), new.cluster.finish()).map(drop)
}
