//! Tests that other systems are notified of changes, whichever node is the leader.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use futures::future::try_join_all;
use serde_json::{Value, json};
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream};
use woad_tests::{
    ExternalProgram, Node, ScimClient, WebhookServer, eventually, find_python, free_address, quick_or_full, skip_test,
};

use crate::fixture::{Fixture, TIMEOUT};

/// Creates a webhook subscription for user events and returns its signing key.
fn create_webhook(fixture: &Fixture, address: SocketAddr) -> Result<String> {
    let output = fixture.woadctl(&format!("subscription create main crm --to https://{address}/hook --event user."))?;
    let key = output.lines().last().context("no key")?.to_owned();
    fixture.cluster.register_secret(&key);
    Ok(key)
}

async fn wait_for_subscriptions(
    fixture: &Fixture,
    description: &str,
    condition: impl Fn(&Value) -> bool,
) -> Result<()> {
    let check = async || {
        let subscriptions = fixture.admin_request("GET", "/receivers", &Value::Null).await.ok()?.json().ok()?;
        subscriptions["receivers"].as_array()?.iter().all(&condition).then_some(())
    };
    eventually(description, TIMEOUT, check).await.map(drop)
}

async fn create_user(fixture: &Fixture, index: usize, name: &str) -> Result<woad_tests::HttpResponse> {
    let body = json!({ "user_name": name, "display_name": "Zoë Ångström", "active": true });
    fixture.cluster.nodes[index].admin.post("/v1/realms/main/users", &body).await
}

/// Returns the events that the example receiver accepts from the recorded requests, without duplicates.
async fn verify_webhooks(fixture: &Fixture, hook: &WebhookServer, key: &str) -> Result<Vec<Value>> {
    let python = find_python().context("no Python")?;
    let file = fixture.write_file("requests.json", &json!(hook.requests()).to_string())?;
    Ok(serde_json::from_str(
        &ExternalProgram::python(&python, "webhooks_verified.py").arg(key).arg(file).output(TIMEOUT).await?,
    )?)
}

async fn list_scim_resources((client, address): &(reqwest::Client, SocketAddr), endpoint: &str) -> Option<Vec<Value>> {
    let request = client.get(format!("https://{address}/v2/{endpoint}?count=1000")).bearer_auth("t0ken-of-the-service");
    let list_response: Value = serde_json::from_slice(&request.send().await.ok()?.bytes().await.ok()?).ok()?;
    list_response["Resources"].as_array().cloned()
}

/// Returns the name and the active flag of each user at the SCIM target.
async fn list_scim_users(service: &(reqwest::Client, SocketAddr)) -> Option<BTreeSet<String>> {
    let users = list_scim_resources(service, "Users").await?;
    Some(users.iter().map(|user| format!("{} {}", user["userName"], user["active"])).collect())
}

async fn check_group_and_patch(fixture: &Fixture, service: &(reqwest::Client, SocketAddr)) -> Result<()> {
    eventually("the group has the remaining members", TIMEOUT, async || {
        let groups = list_scim_resources(service, "Groups").await?;
        let users = list_scim_resources(service, "Users").await?;
        let is_member = |user: &Value| {
            groups
                .iter()
                .filter_map(|group| group["members"].as_array())
                .flatten()
                .any(|member| member["value"] == user["id"])
        };
        users.iter().all(|user| user["active"] == is_member(user)).then_some(())
    })
    .await?;
    fixture.woadctl("user update main p2 --display-name Renamed")?;
    eventually("the service has applied the PATCH", TIMEOUT, async || {
        list_scim_resources(service, "Users").await?.into_iter().find(|user| user["displayName"] == "Renamed")
    })
    .await?;
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn subscriptions_catch_up_in_order_after_an_outage_although_the_leader_is_killed() -> Result<()> {
    let Some(python) = find_python() else { return skip_test("no Python") };
    let mut fixture = Fixture::new(3).await?;
    let hook_address = free_address()?;
    let scim_address = free_address()?;
    let key = create_webhook(&fixture, hook_address)?;
    fixture.admin_request("POST", "/groups", &json!({ "full_name": "cms" })).await?.expect_status(201)?;
    let token = fixture.write_file("token", "t0ken-of-the-service\n")?;
    fixture.cluster.register_secret("t0ken-of-the-service");
    fixture.woadctl(&format!(
        "subscription create main hr --kind scim --to https://{scim_address}/v2 --group cms --secret-file {}",
        token.display()
    ))?;
    let count = quick_or_full(9, 300);
    let mut user_ids = Vec::new();
    for number in 0..count {
        user_ids.push(
            create_user(&fixture, number % 3, &format!("p{number}")).await?.expect_status(201)?.json()?["id"].take(),
        );
        fixture
            .admin_request("PUT", &format!("/groups/name:cms/members/name:p{number}"), &Value::Null)
            .await?
            .expect_status(200)?;
    }
    user_ids.push(create_user(&fixture, 0, "outsider").await?.expect_status(201)?.json()?["id"].take());
    wait_for_subscriptions(&fixture, "both have failed", |subscription| {
        subscription["state"] == "failing" && subscription["answer"].is_string()
    })
    .await?;

    let hook = WebhookServer::start(
        hook_address,
        &fixture.external_ca,
        fixture.dir.path(),
        Duration::from_millis(quick_or_full(100, 10)),
    )
    .await?;
    let _service = ExternalProgram::python(&python, "scim_service.py")
        .arg(fixture.dir.path())
        .args([
            "--port",
            &scim_address.port().to_string(),
            "--hostname",
            "127.0.0.1",
            "--bearer-token",
            "t0ken-of-the-service",
        ])
        .spawn()?;
    let trusted = [reqwest::Certificate::from_pem(fixture.external_ca.pem().as_bytes())?];
    let service = (reqwest::Client::builder().tls_certs_only(trusted).no_proxy().build()?, scim_address);
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    eventually("sending has begun", TIMEOUT, async || (hook.requests().len() >= 2).then_some(())).await?;
    fixture.cluster.nodes[leader].kill().await?;
    fixture.admin_node = fixture.cluster.wait_for_leader(&[(leader + 1) % 3, (leader + 2) % 3]).await?;
    eventually("the service listens", TIMEOUT, async || list_scim_users(&service).await).await?;
    fixture.woadctl("subscription enable main hr")?;
    let mut expected: BTreeSet<String> = (0..count).map(|number| format!("\"p{number}\" true")).collect();
    eventually("the service has the members", TIMEOUT, async || {
        list_scim_users(&service).await.filter(|users| *users == expected)
    })
    .await?;

    fixture.admin_request("DELETE", "/groups/name:cms/members/name:p0", &Value::Null).await?.expect_status(204)?;
    fixture.admin_request("DELETE", "/users/name:p1", &Value::Null).await?.expect_status(204)?;
    expected.retain(|user| !["\"p0\" true", "\"p1\" true"].contains(&user.as_str()));
    expected.insert("\"p0\" false".to_owned());
    eventually("who left is switched off", TIMEOUT, async || {
        list_scim_users(&service).await.filter(|users| *users == expected)
    })
    .await?;
    wait_for_subscriptions(&fixture, "nothing waits", |subscription| subscription["behind"] == 0).await?;
    check_group_and_patch(&fixture, &service).await?;
    let events = verify_webhooks(&fixture, &hook, &key).await?;
    let created: Vec<&Value> =
        events.iter().filter(|event| event["type"] == "user.create").map(|event| &event["data"]["object"]).collect();
    ensure!(
        created == user_ids.iter().collect::<Vec<_>>() && events.iter().any(|event| event["type"] == "user.delete"),
        "{events:?}"
    );
    ensure!(events.is_sorted_by_key(|event| event["data"]["position"].as_u64()), "{events:?}");

    // Reading by position returns the same list on every node, without gaps.
    fixture.cluster.nodes[leader].start(None)?;
    fixture.cluster.nodes[leader].wait_until_ready().await?;
    let mut lists = BTreeSet::new();
    for index in 0..3 {
        fixture.admin_node = index;
        let file = fixture.dir.path().join(format!("events-{index}"));
        fixture.woadctl(&format!("audit export --realm main --out {}", file.display()))?;
        lists.insert(std::fs::read_to_string(file)?.lines().take(2 * count + 1).map(str::to_owned).collect::<Vec<_>>());
    }
    ensure!(lists.len() == 1 && lists.iter().all(|list| list.len() > 2 * count), "{lists:?}");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_creates_of_one_user_emit_one_event_whose_signature_matches_only_its_payload() -> Result<()> {
    if find_python().is_none() {
        return skip_test("no Python");
    }
    let fixture = Fixture::new(1).await?;
    let address = free_address()?;
    let hook = WebhookServer::start(address, &fixture.external_ca, fixture.dir.path(), Duration::ZERO).await?;
    let key = create_webhook(&fixture, address)?;
    let node = &fixture.cluster.nodes[0];
    let scim =
        ScimClient::connect(&node.https, &ScimClient::register_client(&node.admin, &fixture.realm).await?).await?;
    let zoe =
        json!({ "schemas": ["urn:ietf:params:scim:schemas:core:2.0:User"], "userName": "zoe", "displayName": "Zoë" });
    let responses = try_join_all((0..100).map(|_| scim.send(http::Method::POST, "/Users", Some(&zoe)))).await?;
    ensure!(responses.iter().filter(|response| response.status == 201).count() == 1);
    wait_for_subscriptions(&fixture, "nothing waits", |subscription| subscription["behind"] == 0).await?;
    // The previous key also keeps signing for a day.
    fixture.woadctl("subscription update main crm --new-key")?;
    fixture.woadctl("app-role create main todo/éditrice")?;
    fixture.woadctl("app-role grant main todo/éditrice --user zoe")?;
    wait_for_subscriptions(&fixture, "nothing waits", |subscription| subscription["behind"] == 0).await?;
    let events = verify_webhooks(&fixture, &hook, &key).await?;
    ensure!(
        events.len() == 2 && events[0]["type"] == "user.create" && events[1]["data"]["role"] == "todo/éditrice",
        "{events:?}"
    );
    fixture.cluster.finish().await
}

async fn relay(mut from: TcpStream, to: SocketAddr) -> std::io::Result<(u64, u64)> {
    copy_bidirectional(&mut from, &mut TcpStream::connect(to).await?).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_without_a_quorum_sends_nothing() -> Result<()> {
    let mut fixture = Fixture::new(3).await?;
    let address = free_address()?;
    let hook_address = free_address()?;
    let hook = WebhookServer::start(hook_address, &fixture.external_ca, fixture.dir.path(), Duration::ZERO).await?;
    let proxy = TcpListener::bind(address).await?;
    create_webhook(&fixture, address)?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    fixture.admin_node = leader;
    create_user(&fixture, 0, "ann").await?.expect_status(201)?;

    // The leader connects while it has a quorum, but its TLS handshake completes only after it has lost the quorum.
    let (first, _) = tokio::time::timeout(TIMEOUT, proxy.accept()).await??;
    let followers = || fixture.cluster.nodes.iter().filter(|node| node.index != leader);
    followers().try_for_each(Node::pause)?;
    tokio::spawn(relay(first, hook_address));
    tokio::spawn(async move {
        while let Ok((next, _)) = proxy.accept().await {
            tokio::spawn(relay(next, hook_address));
        }
    });
    let is_cut_off =
        async || (fixture.admin_request("GET", "/receivers", &Value::Null).await.ok()?.status == 503).then_some(());
    eventually("the leader has no quorum", TIMEOUT, is_cut_off).await?;

    // This is longer than the retry delay, and longer than a deposed leader keeps its jobs running.
    tokio::time::sleep(Duration::from_secs(4)).await;
    let sent = hook.requests();
    followers().try_for_each(Node::resume)?;
    ensure!(sent.is_empty(), "sent without a quorum: {sent:?}");
    wait_for_subscriptions(&fixture, "nothing waits", |subscription| subscription["behind"] == 0).await?;
    ensure!(hook.requests().iter().any(|request| request.contains("user.create")));
    fixture.cluster.finish().await
}
