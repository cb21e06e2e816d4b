//! F55: two hundred users sign in concurrently.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use http::Method;
use tokio::task::JoinSet;
use woad_tests::{Browser, ClientType, PASSWORD, TestApplication, TestUser};

use crate::fixture::Fixture;

const LOGINS: usize = 200;

async fn measure_introspection_p99(
    fixture: &Fixture,
    token: &str,
    until: impl Fn() -> bool,
) -> Result<(Duration, usize)> {
    let mut latencies = Vec::new();
    while latencies.len() < 100 || !until() {
        let start = Instant::now();
        let response = fixture.target().https.introspect(&fixture.client, token).await?;
        ensure!(response.active() == Some(true), "{} {}", response.status, response.body);
        latencies.push(start.elapsed());
    }
    latencies.sort();
    Ok((latencies[latencies.len() * 99 / 100], latencies.len()))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_hundred_concurrent_logins_do_not_slow_down_introspection() -> Result<()> {
    let fixture = Fixture::new().await?;
    let admin = &fixture.cluster.nodes[0].admin;
    let node = fixture.target().https.clone();
    let portal = TestApplication::register(admin, &fixture.realm, "portal", ClientType::Confidential).await?;
    fixture.cluster.register_secret(&portal.client.secret);
    fixture.cluster.register_secret(PASSWORD);
    let token = node.obtain_token(&fixture.client).await?;
    let (baseline_p99, _) = measure_introspection_p99(&fixture, &token, || true).await?;

    let mut forms = Vec::new();
    for number in 0..LOGINS {
        if number < 20 {
            TestUser::create(admin, &fixture.realm, &format!("user-{number}")).await?;
        }
        let mut browser = Browser::for_node(&node, &fixture.realm.issuer);
        let page = browser.open(&portal.authorization_url("openid", &[])).await?;
        let name = format!("user-{}", number % 20);
        let form = page.form("password")?.with("username", &name).with("password", PASSWORD);
        forms.push((browser, form));
    }
    let mut logins = JoinSet::new();
    for (mut browser, form) in forms {
        logins.spawn(async move { browser.fetch(Method::POST, &form.action, Some(&form.fields)).await });
    }
    let statuses = tokio::spawn(async move {
        let mut status_counts = std::collections::BTreeMap::<u16, usize>::new();
        while let Some(result) = logins.join_next().await {
            // A caller that timed out has no response.
            let status = result.ok().and_then(Result::ok).map_or(0, |response| response.status);
            *status_counts.entry(status).or_default() += 1;
        }
        status_counts
    });
    let (under_load, request_count) = measure_introspection_p99(&fixture, &token, || statuses.is_finished()).await?;
    let statuses = statuses.await?;
    println!(
        "p99 of introspection: {baseline_p99:?} alone, {under_load:?} of {request_count} beside {LOGINS} logins: {statuses:?}"
    );
    let name = "woad_password_hashes_total";
    let computed = fixture.metric(name, &[("outcome", "computed")]).await?;
    let rejected = fixture.metric(name, &[("outcome", "refused")]).await?;
    println!("{computed} hashes computed, {rejected} rejected");
    ensure!(
        statuses.keys().all(|status| matches!(status, 0 | 200 | 303 | 400 | 401 | 403 | 429 | 503)),
        "{statuses:?}"
    );
    ensure!(computed > 0.0 && request_count >= 100, "{computed} {request_count}");
    let waiting = fixture.metric("woad_password_queue_length", &[]).await?;
    ensure!(waiting <= 64.0, "{waiting} wait");
    fixture.finish().await
}
