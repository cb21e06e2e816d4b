//! Tests that other systems are notified of changes, whichever node is the leader.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use futures::future::try_join_all;
use serde_json::{Value, json};
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream};
use woad_tests::{Foreign, Hook, Node, Scim, eventually, free_address, not_exercised, python, sized};

use crate::world::{PATIENCE, World};

/// Creates a webhook subscription for user events and returns its signing key.
fn webhook(world: &World, at: SocketAddr) -> Result<String> {
    let told = world.woadctl(&format!("receiver set main crm --to https://{at}/hook --event user."))?;
    let key = told.lines().last().context("no key")?.to_owned();
    world.cluster.secret(&key);
    Ok(key)
}

async fn until(world: &World, what: &str, is_so: impl Fn(&Value) -> bool) -> Result<()> {
    let look = async || {
        let all = world.call("GET", "/receivers", &Value::Null).await.ok()?.json().ok()?;
        all["receivers"].as_array()?.iter().all(&is_so).then_some(())
    };
    eventually(what, PATIENCE, look).await.map(drop)
}

async fn create(world: &World, place: usize, name: &str) -> Result<woad_tests::Answer> {
    let body = json!({ "user_name": name, "display_name": "Zoë Ångström", "active": true });
    world.cluster.nodes[place].admin.post("/v1/realms/main/users", &body).await
}

/// Returns the events that the example receiver accepts from the recorded requests, without duplicates.
async fn verified(world: &World, hook: &Hook, key: &str) -> Result<Vec<Value>> {
    let (python, file) =
        (python().context("no Python")?, world.file("requests.json", &json!(hook.requests()).to_string())?);
    Ok(serde_json::from_str(
        &Foreign::python(&python, "webhooks_verified.py").arg(key).arg(file).output(PATIENCE).await?,
    )?)
}

/// Returns the name and the active flag of each user at the SCIM target.
async fn people_of((client, at): &(reqwest::Client, SocketAddr)) -> Option<BTreeSet<String>> {
    let request = client.get(format!("https://{at}/v2/Users?count=1000")).bearer_auth("t0ken-of-the-service");
    let all: Value = serde_json::from_slice(&request.send().await.ok()?.bytes().await.ok()?).ok()?;
    Some(all["Resources"].as_array()?.iter().map(|one| format!("{} {}", one["userName"], one["active"])).collect())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn receivers_that_were_down_get_everything_in_order_though_the_leader_is_killed() -> Result<()> {
    let Some(python) = python() else { return not_exercised("no Python") };
    let (mut world, hook_at, scim_at) = (World::new(3).await?, free_address()?, free_address()?);
    let key = webhook(&world, hook_at)?;
    world.call("POST", "/groups", &json!({ "full_name": "cms" })).await?.expect(201)?;
    let token = world.file("token", "t0ken-of-the-service\n")?;
    world.cluster.secret("t0ken-of-the-service");
    world.woadctl(&format!(
        "receiver set main hr --kind scim --to https://{scim_at}/v2 --group cms --secret-file {}",
        token.display()
    ))?;
    let (count, mut made) = (sized(9, 300), Vec::new());
    for number in 0..count {
        made.push(create(&world, number % 3, &format!("p{number}")).await?.expect(201)?.json()?["id"].take());
        world.call("PUT", &format!("/groups/name:cms/members/name:p{number}"), &Value::Null).await?.expect(200)?;
    }
    made.push(create(&world, 0, "outsider").await?.expect(201)?.json()?["id"].take());
    until(&world, "both have failed", |receiver| receiver["state"] == "failing" && receiver["answer"].is_string())
        .await?;

    let hook =
        Hook::start(hook_at, &world.authority, world.folder.path(), Duration::from_millis(sized(100, 10))).await?;
    let _service = Foreign::python(&python, "scim_service.py")
        .arg(world.folder.path())
        .args([
            "--port",
            &scim_at.port().to_string(),
            "--hostname",
            "127.0.0.1",
            "--bearer-token",
            "t0ken-of-the-service",
        ])
        .spawn()?;
    let trusted = [reqwest::Certificate::from_pem(world.authority.pem().as_bytes())?];
    let service = (reqwest::Client::builder().tls_certs_only(trusted).no_proxy().build()?, scim_at);
    let leader = world.cluster.leader(&[0, 1, 2]).await?;
    eventually("sending has begun", PATIENCE, async || (hook.requests().len() >= 2).then_some(())).await?;
    world.cluster.nodes[leader].kill().await?;
    world.place = world.cluster.leader(&[(leader + 1) % 3, (leader + 2) % 3]).await?;
    eventually("the service listens", PATIENCE, async || people_of(&service).await).await?;
    world.woadctl("receiver on main hr")?;
    let mut expected: BTreeSet<String> = (0..count).map(|number| format!("\"p{number}\" true")).collect();
    eventually("the service has the members", PATIENCE, async || {
        people_of(&service).await.filter(|all| *all == expected)
    })
    .await?;

    world.call("DELETE", "/groups/name:cms/members/name:p0", &Value::Null).await?.expect(204)?;
    world.call("DELETE", "/users/name:p1", &Value::Null).await?.expect(204)?;
    expected.retain(|one| !["\"p0\" true", "\"p1\" true"].contains(&one.as_str()));
    expected.insert("\"p0\" false".to_owned());
    eventually("who left is switched off", PATIENCE, async || people_of(&service).await.filter(|all| *all == expected))
        .await?;
    until(&world, "nothing waits", |receiver| receiver["behind"] == 0).await?;
    let events = verified(&world, &hook, &key).await?;
    let created: Vec<&Value> =
        events.iter().filter(|one| one["type"] == "user.create").map(|one| &one["data"]["object"]).collect();
    ensure!(
        created == made.iter().collect::<Vec<_>>() && events.iter().any(|one| one["type"] == "user.delete"),
        "{events:?}"
    );
    ensure!(events.is_sorted_by_key(|one| one["data"]["position"].as_u64()), "{events:?}");

    // Reading by position returns the same list on every node, without gaps.
    world.cluster.nodes[leader].start(None)?;
    world.cluster.nodes[leader].ready().await?;
    let mut lists = BTreeSet::new();
    for place in 0..3 {
        world.place = place;
        let file = world.folder.path().join(format!("events-{place}"));
        world.woadctl(&format!("audit export --realm main --out {}", file.display()))?;
        lists.insert(std::fs::read_to_string(file)?.lines().take(2 * count + 1).map(str::to_owned).collect::<Vec<_>>());
    }
    ensure!(lists.len() == 1 && lists.iter().all(|list| list.len() > 2 * count), "{lists:?}");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_hundred_who_take_one_name_make_one_event_and_its_signature_fits_no_other_bytes() -> Result<()> {
    if python().is_none() {
        return not_exercised("no Python");
    }
    let (world, at) = (World::new(1).await?, free_address()?);
    let hook = Hook::start(at, &world.authority, world.folder.path(), Duration::ZERO).await?;
    let key = webhook(&world, at)?;
    let node = &world.cluster.nodes[0];
    let scim = Scim::connect(&node.https, &Scim::client(&node.admin, &world.realm).await?).await?;
    let zoe =
        json!({ "schemas": ["urn:ietf:params:scim:schemas:core:2.0:User"], "userName": "zoe", "displayName": "Zoë" });
    let answers = try_join_all((0..100).map(|_| scim.send(http::Method::POST, "/Users", Some(&zoe)))).await?;
    ensure!(answers.iter().filter(|answer| answer.status == 201).count() == 1);
    until(&world, "nothing waits", |receiver| receiver["behind"] == 0).await?;
    // The previous key also keeps signing for a day.
    world.woadctl(&format!("receiver set main crm --to https://{at}/hook --event user. --new-key"))?;
    world.woadctl("app-role set main todo/éditrice")?;
    world.woadctl("app-role grant main todo/éditrice --user zoe")?;
    until(&world, "nothing waits", |receiver| receiver["behind"] == 0).await?;
    let events = verified(&world, &hook, &key).await?;
    ensure!(
        events.len() == 2 && events[0]["type"] == "user.create" && events[1]["data"]["role"] == "todo/éditrice",
        "{events:?}"
    );
    world.cluster.finish().await
}

async fn relay(mut from: TcpStream, to: SocketAddr) -> std::io::Result<(u64, u64)> {
    copy_bidirectional(&mut from, &mut TcpStream::connect(to).await?).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_without_a_quorum_sends_nothing() -> Result<()> {
    let (mut world, at, hook_at) = (World::new(3).await?, free_address()?, free_address()?);
    let hook = Hook::start(hook_at, &world.authority, world.folder.path(), Duration::ZERO).await?;
    let proxy = TcpListener::bind(at).await?;
    webhook(&world, at)?;
    let leader = world.cluster.leader(&[0, 1, 2]).await?;
    world.place = leader;
    create(&world, 0, "ann").await?.expect(201)?;

    // The leader connects while it has a quorum, but its TLS handshake completes only after it has lost the quorum.
    let (first, _) = tokio::time::timeout(PATIENCE, proxy.accept()).await??;
    let followers = || world.cluster.nodes.iter().filter(|node| node.place != leader);
    followers().try_for_each(Node::pause)?;
    tokio::spawn(relay(first, hook_at));
    tokio::spawn(async move {
        while let Ok((next, _)) = proxy.accept().await {
            tokio::spawn(relay(next, hook_at));
        }
    });
    let is_cut_off = async || (world.call("GET", "/receivers", &Value::Null).await.ok()?.status == 503).then_some(());
    eventually("the leader has no quorum", PATIENCE, is_cut_off).await?;

    // This is longer than the retry delay, and longer than a deposed leader keeps its jobs running.
    tokio::time::sleep(Duration::from_secs(4)).await;
    let sent = hook.requests();
    followers().try_for_each(Node::wake)?;
    ensure!(sent.is_empty(), "sent without a quorum: {sent:?}");
    until(&world, "nothing waits", |receiver| receiver["behind"] == 0).await?;
    ensure!(hook.requests().iter().any(|request| request.contains("user.create")));
    world.cluster.finish().await
}
