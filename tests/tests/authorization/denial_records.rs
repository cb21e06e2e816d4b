//! Tests that the audit log and the metrics tell which sign-in rule or hook stopped a user.

use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::eventually;

use crate::extension_fixture::{ExtensionFixture, SCOPE};
use crate::fixture::TIMEOUT;

/// Lists the entries of the audit log's counts of rejected requests that have a reason, without network and subject.
fn list_denials(fixture: &ExtensionFixture) -> Result<Vec<Value>> {
    let events: Value = serde_json::from_str(&fixture.woadctl("audit list --realm main --event refused -o json")?)?;
    let mut denials = Vec::new();
    for event in events["events"].as_array().into_iter().flatten() {
        for mut entry in event["event"]["changes"]["refused"].as_array().cloned().unwrap_or_default() {
            if let Some(entry) = entry.as_object_mut().filter(|entry| entry.contains_key("reason")) {
                ensure!(entry["subject"] == fixture.mira.id.as_str());
                entry.retain(|name, _| ["reason", "rule", "rule_client", "hook", "client"].contains(&name.as_str()));
                denials.push(entry.clone().into());
            }
        }
    }
    Ok(denials)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn denial_without_a_page_is_counted_and_audited_with_its_rule_or_hook() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    let mut browser = fixture.browser();
    let tokens = fixture.wiki.sign_in(&mut browser, fixture.endpoint(), &fixture.mira, SCOPE).await?;
    let silent_url = fixture.wiki.authorization_url(SCOPE, &[("prompt", "none")]);
    for (name, action, error) in
        [("silent", "deny", "access_denied"), ("silent-mfa", "require-mfa", "interaction_required")]
    {
        fixture
            .woadctl(&format!("sign-in-rule set main {name} --client wiki --if true --action {action} --position 1"))?;
        assert_eq!(browser.open(&silent_url).await?.parameter("error"), error);
    }
    fixture.apply_config("client_sign_in_rules: {}")?;
    fixture.woadctl("sign-in-rule set main strong --if true --action require-mfa")?;
    let denied = fixture.refresh(&tokens).await?.expect_status(400)?;
    ensure!(denied.body.contains("'strong' of the realm requires a second factor"), "{denied:?}");
    fixture.woadctl("sign-in-rule delete main strong --yes")?;

    let hook = fixture.start_hook("billing", "--point token --client wiki", Duration::ZERO).await?;
    for (answer, status) in [(200, 400), (500, 503)] {
        hook.respond_with(answer, &json!({ "decision": "deny" }));
        fixture.refresh(&tokens).await?.expect_status(status)?;
    }
    let metrics = fixture.cluster.nodes[0].admin.send("GET", "/metrics", "text/plain", "".into()).await?.body;
    ensure!(metrics.contains("woad_sign_in_rule_denials_total{realm=\"main\"} 3\n"), "{metrics}");

    let expected = [
        json!({ "client": "wiki", "reason": "denied_by_rule", "rule": "silent", "rule_client": "wiki" }),
        json!({ "client": "wiki", "reason": "denied_by_rule", "rule": "silent-mfa", "rule_client": "wiki" }),
        json!({ "client": "wiki", "reason": "denied_by_rule", "rule": "strong" }),
        json!({ "client": "wiki", "reason": "denied_by_hook", "hook": "billing" }),
        json!({ "client": "wiki", "reason": "hook_failed", "hook": "billing" }),
    ];
    let find_all = async || list_denials(&fixture).ok().filter(|denials| denials.len() >= expected.len());
    let (denials, _) = eventually("the denials are audited", TIMEOUT, find_all).await?;
    ensure!(denials.len() == expected.len() && expected.iter().all(|entry| denials.contains(entry)), "{denials:?}");
    fixture.base.cluster.finish().await
}
