//! Tests a denying sign-in rule and denying hooks with every access method.

use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::{Value, json};
use woad_tests::{PASSWORD, TestUser, WebhookServer, eventually, free_address};

use crate::access_methods::{ACCESS_METHODS, AccessFixture, CA_LOAD_TIMEOUT, HeldCredential};

/// The settings that deny a user.
const BARRIERS: [&str; 3] = ["sign-in-rules", "hooks/sign-in", "hooks/token"];

/// Returns whether each of [`BARRIERS`] applies to an access method.
fn list_expected_denials(method: &str) -> Result<[bool; 3]> {
    Ok(match method {
        "password" | "certificate" | "passkey" | "voms-proxy" => [true, true, false],
        "password-grant" | "certificate-grant" => [true, true, true],
        "authorization-code" | "device-code" | "refresh-token" | "token-exchange" => [true, false, true],
        "vo-members" => [true, false, false],
        // These issue nothing themselves.
        "pending-sign-in" | "one-time-link" | "password-change" | "session" | "access-token" => [false; 3],
        other => bail!("define whether rules and hooks apply to the method {other}"),
    })
}

/// Returns the body that makes a barrier deny, or that lifts it.
fn build_setting(barrier: &str, url: &str, denies: bool) -> Value {
    match barrier {
        "sign-in-rules" => json!({ "rules": [{ "name": "all", "condition": denies.to_string(), "action": "deny" }] }),
        "hooks/sign-in" => json!({ "point": "sign_in", "url": url, "disabled": !denies }),
        _ => json!({ "point": "token", "url": url, "clients": ["portal", "tool"], "disabled": !denies }),
    }
}

/// Returns whether choosing a new password leads to a session.
async fn can_finish(access: &AccessFixture, credential: HeldCredential) -> Result<bool> {
    let (mut browser, path) = match credential {
        HeldCredential::Browser(browser) => (browser, "/login/password".to_owned()),
        HeldCredential::Link(path) => (access.browser(), path),
        _ => bail!("no password can be chosen with this credential"),
    };
    let password = format!("{PASSWORD} renewed");
    // A pending sign-in does not offer the form until its hooks have admitted the user.
    match browser.open(&path).await?.form("again") {
        Ok(form) => browser.submit(&form.with("password", &password).with("again", &password)).await?,
        Err(_) => browser.open("/login/check").await?,
    };
    Ok(!browser.cookie("__Host-woad").is_empty())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn denying_rule_or_hook_holds_for_every_method_and_grant() -> Result<()> {
    let access = AccessFixture::new().await?;
    let (admin, realm) = (&access.fixture.cluster.nodes[0].admin, &access.fixture.realm);
    let is_loaded = async || {
        access
            .has_access("certificate", &access.fixture.alice, HeldCredential::Nothing)
            .await
            .ok()
            .filter(|granted| *granted)
    };
    eventually("the authorities are read", CA_LOAD_TIMEOUT, is_loaded).await?;
    let (address, dir) = (free_address()?, tempfile::tempdir()?);
    let hook = WebhookServer::start(address, &access.fixture.external_ca, dir.path(), Duration::ZERO).await?;
    hook.respond_with(200, &json!({ "decision": "deny" }));
    let switch = async |barrier: &str, denies: bool| {
        let body = build_setting(barrier, &format!("https://{address}/"), denies).to_string();
        admin
            .send("PUT", &format!("/v1/realms/{}/{barrier}", realm.id), "application/json", body.into())
            .await?
            .expect_status(200)
    };
    // That method needs another server: see tests/tests/identity_sources.
    for (number, method) in ACCESS_METHODS.lines().filter(|method| *method != "provider").enumerate() {
        let user = if method.starts_with("certificate") || method.starts_with("vo") {
            access.fixture.alice.clone()
        } else {
            TestUser::create(admin, realm, &format!("user-{number}")).await?
        };
        for (barrier, is_denied) in BARRIERS.into_iter().zip(list_expected_denials(method)?) {
            let credential = access.prepare(method, &user).await.with_context(|| format!("preparing {method}"))?;
            switch(barrier, true).await?;
            if ["pending-sign-in", "one-time-link"].contains(&method) {
                ensure!(
                    can_finish(&access, credential).await? == (barrier == "hooks/token"),
                    "{method} with {barrier}"
                );
            } else {
                let is_allowed = access
                    .has_access(method, &user, credential)
                    .await
                    .with_context(|| format!("{method} with {barrier}"))?;
                ensure!(is_allowed != is_denied, "{method} with {barrier}: allowed is {is_allowed}");
            }
            switch(barrier, false).await?;
        }
    }
    access.fixture.cluster.finish().await
}
