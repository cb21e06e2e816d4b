//! Tests of outbox delivery while the destinations are down or slow and the sending nodes are killed.

use std::collections::BTreeMap;
use std::net::TcpListener;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_tests::{
    Browser, Cluster, ClusterSetup, Exim, ReceivedEmail, SmtpSink, TestCa, TestUser, WebhookServer, eventually,
    free_address, quick_or_full, skip_test,
};

const MESSAGES_PATH: &str = "/v1/cluster/messages";
/// The number of messages of each kind that are queued between two kills.
const BATCH_SIZE: usize = 6;
/// The time that a slow destination takes to respond.
const RESPONSE_DELAY: Duration = Duration::from_millis(100);
const TIMEOUT: Duration = Duration::from_secs(60);
/// The number of webhooks that are sent to one server concurrently.
const WEBHOOK_CONCURRENCY: usize = 2;

/// Lists the messages of a kind that are in one of these states.
async fn list_messages(cluster: &Cluster, kind: &str, states: &[&str]) -> Result<Vec<Value>> {
    let mut messages = Vec::new();
    for state in states {
        let listed = cluster.node(0)?.admin.get_json(&format!("{MESSAGES_PATH}?kind={kind}&state={state}")).await?;
        messages.extend(listed["messages"].as_array().context("no messages")?.iter().cloned());
    }
    Ok(messages)
}

async fn enqueue_batch(cluster: &Cluster, index: usize, hook: &str) -> Result<()> {
    for number in 0..BATCH_SIZE {
        let admin = &cluster.node(index)?.admin;
        for (kind, to) in [("mail", format!("ann{number}@woad.test")), ("webhook", hook.to_owned())] {
            admin.post(MESSAGES_PATH, &json!({ "kind": kind, "to": to })).await?.expect_status(201)?;
        }
    }
    Ok(())
}

fn message_id(message: &Value) -> String {
    message["id"].as_str().unwrap_or_default().to_owned()
}

fn count_by_id(ids: impl IntoIterator<Item = String>) -> BTreeMap<String, usize> {
    ids.into_iter().fold(BTreeMap::new(), |mut counts, id| {
        *counts.entry(id).or_default() += 1;
        counts
    })
}

/// Every message is delivered. An email is never delivered twice: if a kill leaves its outcome unknown, it is listed as
/// in doubt. A webhook is delivered twice only in that case, and with the same ID.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn messages_are_delivered_although_the_sending_nodes_are_killed() -> Result<()> {
    let kills = quick_or_full(3, 10);
    let dir = TempDir::with_prefix("woad-hook-")?;
    let ca = TestCa::new()?;
    let smtp_address = free_address()?;
    let hook_address = free_address()?;
    let sections = SmtpSink::config_section(smtp_address) + &ca.outgoing_section(&dir.path().join("ca.pem"))?;
    let mut cluster = Cluster::start_with_config(ClusterSetup::default(), &sections).await?;

    // Both destinations are down.
    let hook_url = format!("https://127.0.0.1:{}/hook/s3cret-path", hook_address.port());
    cluster.register_secret("s3cret-path");
    enqueue_batch(&cluster, 0, &hook_url).await?;
    for kind in ["mail", "webhook"] {
        let was_attempted = async || {
            let waiting = list_messages(&cluster, kind, &["waiting"]).await.ok()?;
            waiting.iter().any(|message| message["answer"] != "").then_some(())
        };
        eventually("the receiver is reported as unreachable", TIMEOUT, was_attempted).await?;
    }
    // Now they are up, but slow.
    let sink = SmtpSink::start(smtp_address, RESPONSE_DELAY).await?;
    let hook = WebhookServer::start(hook_address, &ca, dir.path(), RESPONSE_DELAY).await?;
    for round in 0..kills {
        let leader = cluster.wait_for_leader(&[0, 1, 2]).await?;
        eventually("the last round's emails are acknowledged", TIMEOUT, async || {
            (sink.unacknowledged_count() == 0).then_some(())
        })
        .await?;
        sink.hold_responses();
        enqueue_batch(&cluster, (leader + round) % 3, &hook_url).await?;
        eventually("an email is received but not yet acknowledged", TIMEOUT, async || {
            (sink.unacknowledged_count() > 0).then_some(())
        })
        .await?;
        let node = cluster.node_mut(leader)?;
        node.kill().await?;
        sink.release_responses();
        node.start(None)?;
        node.wait_until_ready().await?;
    }
    for kind in ["mail", "webhook"] {
        let is_drained = async || {
            let open = list_messages(&cluster, kind, &["waiting", "under-way"]).await.ok()?;
            open.is_empty().then_some(())
        };
        eventually("nothing is left to be sent", TIMEOUT, is_drained).await?;
    }

    let written = BATCH_SIZE * (kills + 1);
    let in_doubt = list_messages(&cluster, "mail", &["in-doubt"]).await?;
    ensure!(!in_doubt.is_empty(), "no kill left an email in doubt");
    // The operator resolves the messages in doubt: those that did not arrive are sent again.
    let received = count_by_id(sink.emails().iter().map(|email| email.id().to_owned()));
    for message in &in_doubt {
        let admin = &cluster.node(1)?.admin;
        let path = format!("{MESSAGES_PATH}/{}", message_id(message));
        if received.contains_key(&message_id(message)) {
            admin.send("DELETE", &path, "", bytes::Bytes::new()).await?.expect_status(204)?;
        } else {
            admin.post_empty(&format!("{path}/retry")).await?.expect_status(200)?;
        }
    }
    let all_received = async || (sink.emails().len() >= written).then_some(());
    eventually("every email has arrived", TIMEOUT, all_received).await?;
    let received = count_by_id(sink.emails().iter().map(|email| email.id().to_owned()));
    ensure!(
        received.len() == written && received.values().all(|times| *times == 1),
        "an email arrived twice, or not at all: {received:?}"
    );

    let hooks = count_by_id(hook.header_values("webhook-id")?);
    let duplicate_count: usize = hooks.values().map(|times| times - 1).sum();
    ensure!(hooks.len() == written, "only {} of {written} webhooks arrived", hooks.len());
    ensure!(
        duplicate_count <= kills * WEBHOOK_CONCURRENCY,
        "{duplicate_count} webhooks arrived twice after {kills} kills"
    );
    println!(
        "{kills} kills: {written} emails, {} in doubt; {written} webhooks, {duplicate_count} duplicates",
        in_doubt.len()
    );
    cluster.finish().await
}

/// The healthy messages arrive before the first attempt of any other has timed out.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn hanging_servers_and_recipients_do_not_delay_healthy_ones() -> Result<()> {
    let dir = TempDir::with_prefix("woad-hook-")?;
    let ca = TestCa::new()?;
    let smtp_address = free_address()?;
    let hook_address = free_address()?;
    let sink = SmtpSink::start(smtp_address, Duration::ZERO).await?;
    let hook = WebhookServer::start(hook_address, &ca, dir.path(), Duration::ZERO).await?;
    let sections = SmtpSink::config_section(smtp_address) + &ca.outgoing_section(&dir.path().join("ca.pem"))?;
    let cluster = Cluster::start_with_config(ClusterSetup { nodes: 1, ..ClusterSetup::default() }, &sections).await?;
    let send = async |kind: &str, to: String| {
        cluster.node(0)?.admin.post(MESSAGES_PATH, &json!({ "kind": kind, "to": to })).await?.expect_status(201)
    };
    let ensure_no_timeouts = async |kind: &str| {
        let unsent = list_messages(&cluster, kind, &["waiting", "under-way"]).await?;
        ensure!(unsent.len() >= 5 && unsent.iter().all(|message| message["answer"] == ""), "{unsent:?}");
        Ok(())
    };
    // Deliveries from one email queue start oldest first.
    for number in 0..5 {
        send("mail", format!("ann{number}@{}", SmtpSink::HANGING_DOMAIN)).await?;
    }
    send("mail", "bob@woad.test".to_owned()).await?;
    eventually("the healthy email has arrived", TIMEOUT, async || sink.emails().pop()).await?;
    ensure_no_timeouts("mail").await?;

    // The hanging servers share the healthy server's IP address, and are few enough for a node with the lowest
    // connection limit.
    let hanging = (0..10).map(|_| TcpListener::bind("127.0.0.1:0")).collect::<Result<Vec<_>, _>>()?;
    for server in &hanging {
        send("webhook", format!("https://{}/", server.local_addr()?)).await?;
    }
    let all_hang = async || {
        list_messages(&cluster, "webhook", &["under-way"]).await.ok().filter(|messages| messages.len() == hanging.len())
    };
    eventually("each server has an attempt", TIMEOUT, all_hang).await?;
    send("webhook", format!("https://127.0.0.1:{}/", hook_address.port())).await?;
    eventually("the healthy webhook has arrived", TIMEOUT, async || hook.requests().pop()).await?;
    ensure_no_timeouts("webhook").await?;
    drop(hanging);
    cluster.finish().await
}

/// A real mail server receives each email once. Emails whose outcome is unknown after a kill are listed as in doubt and
/// not sent again.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_email_reaches_exim_once() -> Result<()> {
    let emails = quick_or_full(30, 1_000);
    let kills = quick_or_full(1, 10);
    let smtp_address = free_address()?;
    let Some(exim) = Exim::start(smtp_address)? else {
        return skip_test("Debian's exim4 is not installed, or this is not root");
    };
    let mut cluster =
        Cluster::start_with_config(ClusterSetup::default(), &SmtpSink::config_section(smtp_address)).await?;
    for round in 0..kills {
        for number in 0..emails / kills {
            let to = json!({ "kind": "mail", "to": format!("ann{number}@woad.test") });
            cluster.node(number % 3)?.admin.post(MESSAGES_PATH, &to).await?.expect_status(201)?;
        }
        let leader = cluster.wait_for_leader(&[0, 1, 2]).await?;
        let has_progressed = async || {
            let sent = exim.delivered_emails().ok()?.len();
            (sent > round * (emails / kills)).then_some(())
        };
        eventually("some of them have arrived", TIMEOUT, has_progressed).await?;
        let node = cluster.node_mut(leader)?;
        node.kill().await?;
        node.start(None)?;
        node.wait_until_ready().await?;
    }
    let is_drained =
        async || list_messages(&cluster, "mail", &["waiting", "under-way"]).await.ok()?.is_empty().then_some(());
    eventually("nothing is left to be sent", TIMEOUT, is_drained).await?;
    let in_doubt: Vec<String> = list_messages(&cluster, "mail", &["in-doubt"]).await?.iter().map(message_id).collect();
    let all_accounted_for = async || {
        let received = count_deliveries(&exim).ok()?;
        (received.len() + in_doubt.iter().filter(|id| !received.contains_key(*id)).count() == emails)
            .then_some(received)
    };
    let (received, _) =
        eventually("every email has arrived or is listed as in doubt", TIMEOUT, all_accounted_for).await?;
    ensure!(received.values().all(|times| *times == 1), "an email arrived twice: {received:?}");
    println!("{kills} kills: {} of {emails} emails arrived, {} are listed as in doubt", received.len(), in_doubt.len());
    cluster.finish().await
}

/// Counts how often each email was delivered.
fn count_deliveries(exim: &Exim) -> Result<BTreeMap<String, usize>> {
    let emails = exim.delivered_emails()?.into_iter().map(|text| ReceivedEmail { text, ..ReceivedEmail::default() });
    Ok(count_by_id(emails.map(|email| email.id().to_owned())))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_realm_offers_password_reset_only_with_a_mail_server() -> Result<()> {
    for has_server in [false, true] {
        let address = free_address()?;
        let sink = SmtpSink::start(address, Duration::ZERO).await?;
        let section = if has_server { SmtpSink::config_section(address) } else { String::new() };
        let cluster =
            Cluster::start_with_config(ClusterSetup { nodes: 1, ..ClusterSetup::default() }, &section).await?;
        let load_balancer = cluster.start_load_balancer().await?;
        let realm = cluster.create_realm_behind(&load_balancer, 0, json!({})).await?;
        TestUser::create(&cluster.node(0)?.admin, &realm, "ann").await?;
        let mut browser = Browser::new(&cluster.endpoints(), &realm.issuer);
        ensure!(browser.open("/login").await?.response()?.body.contains("/forgotten") == has_server);
        if has_server {
            let form = browser.open("/forgotten?username=ann").await?.form("username")?;
            browser.submit(&form).await?;
            let (email, _) = eventually("the email arrives", TIMEOUT, async || sink.emails().pop()).await?;
            ensure!(email.body().contains("/link/"), "{}", email.body());
        }
        cluster.finish().await?;
    }
    Ok(())
}
