//! Tests the rollover of SAML keys with the manual's commands.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::saml::{self, SamlKey};
use woad_tests::{eventually, skip_test};

use crate::fixture::{Fixture, TIMEOUT, as_text};
use crate::mock_saml_idp::start_with_idp;
use crate::saml_proxy_fixture::{ProxyFixture, REQUIREMENTS};

const MANUAL: &str = include_str!("../../../docs/administer/federation-keys.md");

/// Returns the manual's commands for a rollover, adapted to an entity of the test's realm.
pub(crate) fn list_manual_commands(entity: &str) -> Result<Vec<String>> {
    let lines = MANUAL.lines().filter_map(|line| line.trim().strip_prefix("woadctl "));
    let adapt = |line: &str| {
        line.replace("vo saml-sp:edugain", &format!("main {entity}"))
            + if line.contains(" add ") { "" } else { " --yes" }
    };
    let commands: Vec<_> = lines.filter(|line| line.ends_with("vo saml-sp:edugain")).map(adapt).collect();
    ensure!(commands.len() == 3, "{commands:?}");
    Ok(commands)
}

async fn list_keys(fixture: &Fixture) -> Result<Vec<Value>> {
    Ok(serde_json::from_value(fixture.call("GET", "/federation/keys", &Value::Null).await?.json()?["keys"].clone())?)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_sign_in_fails_while_both_saml_keys_are_replaced() -> Result<()> {
    let Some(proxy) = ProxyFixture::start(3).await? else { return skip_test(REQUIREMENTS) };
    let old_keys = list_keys(&proxy.fixture).await?;
    let (sign_ins, is_finished) = (AtomicUsize::new(0), AtomicBool::new(false));
    let keep_signing_in = async |library| {
        while !is_finished.load(Ordering::Relaxed) {
            proxy.sign_in(library).await?;
            sign_ins.fetch_add(1, Ordering::Relaxed);
        }
        anyhow::Ok(())
    };
    // Of three sign-ins that two users finish, at least one began after the call.
    let wait_for_new_sign_in = async || {
        let target = sign_ins.load(Ordering::Relaxed) + 3;
        eventually("users sign in", TIMEOUT, async || (sign_ins.load(Ordering::Relaxed) >= target).then_some(())).await
    };
    let roll_over = async {
        for commands in list_manual_commands("saml-sp:edugain")?.iter().zip(&list_manual_commands("saml-idp")?) {
            for command in <[_; 2]>::from(commands) {
                proxy.fixture.spawn_woadctl(command).await?;
            }
            wait_for_new_sign_in().await?;
            proxy.distribute_metadata().await?;
            wait_for_new_sign_in().await?;
        }
        is_finished.store(true, Ordering::Relaxed);
        anyhow::Ok(())
    };
    tokio::try_join!(keep_signing_in("python3-saml"), keep_signing_in("node-saml"), roll_over)?;
    proxy.sign_in("pysaml2").await?;
    let new_keys = list_keys(&proxy.fixture).await?;
    ensure!(
        new_keys.len() == 2 && new_keys.iter().zip(&old_keys).all(|(new, old)| new["id"] != old["id"]),
        "{new_keys:?}"
    );
    proxy.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn steps_out_of_order_are_rejected_and_each_can_be_undone() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let (fixture, _) = start_with_idp(1, &Value::Null).await?;
    let run = |step: &str| fixture.woadctl(&format!("federation key {step} main saml-sp:uni"));
    let rejects =
        |step: &str, text| fixture.assert_woadctl_fails(&format!("federation key {step} main saml-sp:uni"), text);
    let count_published = async |purpose: &str| {
        anyhow::Ok(fixture.fetch_text("/saml/metadata/uni").await?.matches(&format!(r#"use="{purpose}""#)).count())
    };
    let first = list_keys(&fixture).await?.remove(0);
    rejects("promote --yes", "no next key")?;
    fixture.assert_woadctl_fails("federation key add main saml-sp:other", "no such entity")?;
    let supplied = SamlKey::new()?;
    fixture.call("POST", "/federation/keys/saml-sp:uni", &json!({ "pem": supplied.key })).await?.expect_status(400)?;
    fixture
        .call("POST", "/federation/keys/saml-sp:uni", &json!({ "pem": supplied.combined_pem() }))
        .await?
        .expect_status(200)?;
    rejects("add", "in progress")?;
    rejects("retire --yes", "no previous key")?;
    ensure!((count_published("signing").await?, count_published("encryption").await?) == (2, 2));
    run("promote --yes")?;
    rejects("promote --yes", "no next key")?;
    ensure!((count_published("signing").await?, count_published("encryption").await?) == (2, 1));
    fixture.update_source("uni", &json!({ "name": "Renamed" })).await?;
    let second = list_keys(&fixture).await?.remove(0);
    ensure!(as_text(&second["certificate"]).trim() == supplied.certificate.trim().replace("\r\n", "\n"));
    rejects(&format!("retire --yes --key {}", as_text(&second["id"])), "active key")?;
    run(&format!("promote --yes --key {}", as_text(&first["id"])))?;
    run(&format!("retire --yes --key {}", as_text(&second["id"])))?;
    ensure!(list_keys(&fixture).await?.iter().map(|key| &key["id"]).eq([&first["id"]]));

    fixture.update_source("uni", &json!({ "saml_key": supplied.combined_pem() })).await?;
    ensure!(list_keys(&fixture).await?.iter().map(|key| &key["id"]).eq([&second["id"]]));
    for step in ["add", "promote --yes", "retire --yes"] {
        run(step)?;
    }
    let repeated =
        fixture.update_source("uni", &json!({ "saml_key": format!("\r\n{}", supplied.combined_pem()) })).await;
    ensure!(repeated.is_err_and(|error| error.to_string().contains("a rollover has replaced")));
    fixture.cluster.finish().await
}
