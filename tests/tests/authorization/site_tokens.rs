//! Tests of the token contents that applications at grid sites depend on.

use anyhow::{Result, ensure};
use serde_json::json;
use woad_tests::{Browser, ClientType, TestApplication};

use crate::fixture::{Fixture, decode_claims};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn groups_scope_releases_the_claim_in_every_profile() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let node = &fixture.cluster.nodes[0];
    let portal = TestApplication::register(&node.admin, &fixture.realm, "portal", ClientType::Confidential).await?;
    fixture
        .admin_request("PATCH", "/clients/portal", &json!({ "scope": "openid groups" }))
        .await?
        .expect_status(200)?;
    let users = [(fixture.create_user("mira").await?, json!(["cms"])), (fixture.create_user("otto").await?, json!([]))];
    fixture.woadctl("group create main cms")?;
    fixture.woadctl("member add main cms mira")?;
    for (user, groups) in users {
        let mut browser = Browser::new(&fixture.cluster.endpoints(), &fixture.realm.issuer);
        for profile in ["iam", "wlcg", "aarc", "kc"] {
            fixture.woadctl(&format!("realm update main --default-profile {profile}"))?;
            let tokens = portal.sign_in(&mut browser, &node.https, &user, "openid groups").await?;
            let userinfo =
                node.https.post_form("/userinfo", &[("access_token", tokens.access_token.as_str())]).await?.json()?;
            let introspection = node.https.introspect(&fixture.todo_client, &tokens.access_token).await?.json()?;
            for claims in [decode_claims(&tokens.id_token)?, userinfo, introspection] {
                ensure!(claims["groups"] == groups, "{profile}: {claims}");
            }
            ensure!(decode_claims(&tokens.access_token)?.get("groups").is_none(), "{profile}");
            let tokens = portal.sign_in(&mut browser, &node.https, &user, "openid").await?;
            ensure!(decode_claims(&tokens.id_token)?.get("groups").is_none(), "{profile}");
        }
    }
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn wlcg_tokens_without_rs256_are_reported() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    for (command, is_reported) in [
        ("client update main todo --scope wlcg", true),
        ("client update main todo --scope openid", false),
        ("realm update main --default-profile wlcg", true),
        ("realm update main --access-token-alg RS256", false),
    ] {
        fixture.woadctl(command)?;
        ensure!(fixture.woadctl("report weak main")?.contains("StoRM") == is_reported, "{command}");
    }
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn applying_the_wlcg_profile_without_rs256_gives_a_warning() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    for (settings, has_warning) in [
        ("default_profile: wlcg", true),
        ("default_profile: wlcg", false),
        ("access_token_alg: RS256", false),
        ("access_token_alg: ES256", true),
        ("default_profile: iam", false),
    ] {
        let file = fixture.write_file("realm.yaml", &format!("settings:\n  {settings}\n"))?;
        let output = fixture.woadctl(&format!("config apply main --overwrite --file {}", file.display()))?;
        ensure!(output.contains("StoRM") == has_warning, "{settings}: {output}");
    }
    fixture.cluster.finish().await
}
