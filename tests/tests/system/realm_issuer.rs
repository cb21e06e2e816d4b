//! Changes a realm's issuer on three nodes, while tokens of the old issuer are in use.

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use woad_tests::{Browser, ClientType, Cluster, HOST, OTHER_HOST, TestApplication, TestUser, TokenSet};

use crate::realm_deletion::{expect_failure, woadctl};

fn read_issuer(jwt: &str) -> Result<String> {
    let payload = BASE64_URL_SAFE_NO_PAD.decode(jwt.split('.').nth(1).context("not a JWT")?)?;
    Ok(serde_json::from_slice::<Value>(&payload)?.get("iss").and_then(Value::as_str).context("no iss")?.to_owned())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn old_issuer_is_accepted_and_published_at_its_host_until_it_is_retired() -> Result<()> {
    let cluster = Cluster::start_three_nodes().await?;
    let realm = cluster.create_realm(0, json!({})).await?;
    let (old, new) = (realm.issuer.clone(), format!("https://{OTHER_HOST}"));
    let first = cluster.node(0)?;
    let ports = cluster.nodes.iter().map(|node| node.https_address.port());
    let hosts: Vec<String> = ports.map(|port| format!("--host {HOST}:{port} --host {OTHER_HOST}:{port}")).collect();
    woadctl(first, &format!("realm update main --host {HOST} {}", hosts.join(" ")))?;
    let service = cluster.create_client(0, &realm, "service").await?;
    let application = TestApplication::register(&first.admin, &realm, "portal", ClientType::Confidential).await?;
    let user = TestUser::create(&first.admin, &realm, "alice").await?;
    let mut browser = Browser::new(&cluster.endpoints(), &old);
    let tokens = application.sign_in(&mut browser, &first.https, &user, "openid offline_access").await?;

    expect_failure(first, &format!("realm set-issuer main {new}"), "OAuth clients: 2")?;
    ensure!(woadctl(first, &format!("realm set-issuer main {new} --yes"))?.contains("is accepted until"));
    for node in &cluster.nodes {
        for (endpoint, issuer) in [(node.https.clone(), &old), (node.https.with_other_host(), &new)] {
            let introspection = endpoint.introspect(&service, &tokens.access_token).await?.json()?;
            ensure!(introspection["active"] == true && introspection["iss"] == old.as_str(), "{introspection}");
            endpoint.get_with_bearer("/userinfo", &tokens.access_token).await?.expect_status(200)?;
            ensure!(read_issuer(&endpoint.obtain_token(&service).await?)? == new);
            let discovery = endpoint.get("/.well-known/openid-configuration").await?.json()?;
            ensure!(discovery["issuer"] == issuer.as_str(), "{discovery}");
            ensure!(discovery["jwks_uri"] == format!("{issuer}/jwk").as_str(), "{discovery}");
            for (form, expected) in [(("since", "0"), issuer), (("iss", old.as_str()), &old)] {
                let list = endpoint.post_as_client("/revocations", &service, &[form]).await?.expect_status(200)?;
                ensure!(read_issuer(&list.body)? == *expected, "{form:?} at {}", endpoint.base_url());
            }
        }
    }

    let before_retirement = first.https.obtain_token(&service).await?;
    woadctl(first, &format!("realm retire-issuer main {old} --yes"))?;
    for node in &cluster.nodes {
        ensure!(node.https.introspect(&service, &tokens.access_token).await?.active() == Some(false));
        ensure!(node.https.introspect(&service, &before_retirement).await?.active() == Some(true));
        ensure!(node.https.get("/.well-known/openid-configuration").await?.json()?["issuer"] == new.as_str());
    }
    let refreshed = TokenSet::from_response(application.refresh(&first.https, &tokens.refresh_token).await?)?;
    ensure!(read_issuer(&refreshed.access_token)? == new);
    cluster.finish().await
}
