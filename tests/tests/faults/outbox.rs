//! Tests of outbox delivery while the destinations are down or slow and the sending nodes are killed.

use std::collections::BTreeMap;
use std::fs;
use std::net::TcpListener;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_tests::{
    Authority, Cluster, Exim, Hook, MailSink, ReceivedMail, Setup, eventually, free_address, not_exercised, sized,
};

const MESSAGES: &str = "/v1/cluster/messages";
/// The number of messages of each kind that are queued between two kills.
const BATCH: usize = 6;
/// The time that a slow destination takes to respond.
const SLOW: Duration = Duration::from_millis(100);
const LIMIT: Duration = Duration::from_secs(60);
/// The number of webhooks that are sent to one server concurrently.
const WEBHOOKS_AT_ONCE: usize = 2;

/// Lists the messages of a kind that are in one of these states.
async fn in_state(cluster: &Cluster, kind: &str, states: &[&str]) -> Result<Vec<Value>> {
    let mut found = Vec::new();
    for state in states {
        let listed = cluster.node(0)?.admin.show(&format!("{MESSAGES}?kind={kind}&state={state}")).await?;
        found.extend(listed["messages"].as_array().context("no messages")?.iter().cloned());
    }
    Ok(found)
}

async fn write(cluster: &Cluster, place: usize, hook: &str) -> Result<()> {
    for number in 0..BATCH {
        let admin = &cluster.node(place)?.admin;
        for (kind, to) in [("mail", format!("ann{number}@woad.test")), ("webhook", hook.to_owned())] {
            admin.post(MESSAGES, &json!({ "kind": kind, "to": to })).await?.expect(201)?;
        }
    }
    Ok(())
}

/// Returns the configuration section with which a node reaches and trusts the test's webhook servers.
fn outgoing_section(folder: &TempDir, authority: &Authority) -> Result<String> {
    let file = folder.path().join("authority.pem");
    fs::write(&file, authority.pem())?;
    Ok(format!("[outgoing]\nallow = ['127.0.0.0/8']\nauthorities = '{}'\n", file.display()))
}

fn id(message: &Value) -> String {
    message["id"].as_str().unwrap_or_default().to_owned()
}

fn counted(ids: impl IntoIterator<Item = String>) -> BTreeMap<String, usize> {
    ids.into_iter().fold(BTreeMap::new(), |mut counted, id| {
        *counted.entry(id).or_default() += 1;
        counted
    })
}

/// Every message is delivered. An email is never delivered twice: if a kill leaves its outcome unknown, it is listed as
/// in doubt. A webhook is delivered twice only in that case, and with the same ID.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn messages_outlive_their_senders() -> Result<()> {
    let kills = sized(3, 10);
    let (folder, authority) = (TempDir::with_prefix("woad-hook-")?, Authority::new()?);
    let (mail_at, hook_at) = (free_address()?, free_address()?);
    let sections = MailSink::section(mail_at) + &outgoing_section(&folder, &authority)?;
    let mut cluster = Cluster::configured(Setup::default(), &sections).await?;

    // Both destinations are down.
    let hook_url = format!("https://127.0.0.1:{}/hook/s3cret-path", hook_at.port());
    cluster.secret("s3cret-path");
    write(&cluster, 0, &hook_url).await?;
    for kind in ["mail", "webhook"] {
        let tried = async || {
            let waiting = in_state(&cluster, kind, &["waiting"]).await.ok()?;
            waiting.iter().any(|message| message["answer"] != "").then_some(())
        };
        eventually("it is said that the receiver can't be reached", LIMIT, tried).await?;
    }
    // Now they are up, but slow.
    let sink = MailSink::start(mail_at, SLOW).await?;
    let hook = Hook::start(hook_at, &authority, folder.path(), SLOW).await?;
    for round in 0..kills {
        let leader = cluster.leader(&[0, 1, 2]).await?;
        eventually("the last round's emails are answered", LIMIT, async || (sink.unanswered() == 0).then_some(()))
            .await?;
        sink.hold_responses(true);
        write(&cluster, (leader + round) % 3, &hook_url).await?;
        eventually("a mail is there whose sender does not know it", LIMIT, async || {
            (sink.unanswered() > 0).then_some(())
        })
        .await?;
        let node = cluster.node_mut(leader)?;
        node.kill().await?;
        sink.hold_responses(false);
        node.start(None)?;
        node.ready().await?;
    }
    for kind in ["mail", "webhook"] {
        let settled = async || {
            let open = in_state(&cluster, kind, &["waiting", "under-way"]).await.ok()?;
            open.is_empty().then_some(())
        };
        eventually("nothing is left to be sent", LIMIT, settled).await?;
    }

    let written = BATCH * (kills + 1);
    let doubtful = in_state(&cluster, "mail", &["in-doubt"]).await?;
    ensure!(!doubtful.is_empty(), "no kill left anything unknown");
    // The operator resolves the messages in doubt: those that did not arrive are sent again.
    let came = counted(sink.mails().iter().map(|mail| mail.id().to_owned()));
    for message in &doubtful {
        let (admin, path) = (&cluster.node(1)?.admin, format!("{MESSAGES}/{}", id(message)));
        if came.contains_key(&id(message)) {
            admin.send("DELETE", &path, "", bytes::Bytes::new()).await?.expect(204)?;
        } else {
            admin.order(&format!("{path}/retry")).await?.expect(200)?;
        }
    }
    let all_there = async || (sink.mails().len() >= written).then_some(());
    eventually("each mail has arrived", LIMIT, all_there).await?;
    let came = counted(sink.mails().iter().map(|mail| mail.id().to_owned()));
    ensure!(came.len() == written && came.values().all(|times| *times == 1), "a mail came twice, or not: {came:?}");

    let hooks = counted(hook.values("webhook-id")?);
    let again: usize = hooks.values().map(|times| times - 1).sum();
    ensure!(hooks.len() == written, "{} of {written} webhooks came", hooks.len());
    ensure!(again <= kills * WEBHOOKS_AT_ONCE, "{again} webhooks came twice after {kills} kills");
    println!("{kills} kills: {written} mails, {} in doubt; {written} webhooks, {again} again", doubtful.len());
    cluster.finish().await
}

/// The healthy messages arrive before the first attempt of any other has timed out.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn hanging_servers_and_recipients_do_not_delay_healthy_ones() -> Result<()> {
    let (folder, authority) = (TempDir::with_prefix("woad-hook-")?, Authority::new()?);
    let (mail_at, hook_at) = (free_address()?, free_address()?);
    let sink = MailSink::start(mail_at, Duration::ZERO).await?;
    let hook = Hook::start(hook_at, &authority, folder.path(), Duration::ZERO).await?;
    let sections = MailSink::section(mail_at) + &outgoing_section(&folder, &authority)?;
    let cluster = Cluster::configured(Setup { nodes: 1, ..Setup::default() }, &sections).await?;
    let send = async |kind: &str, to: String| {
        cluster.node(0)?.admin.post(MESSAGES, &json!({ "kind": kind, "to": to })).await?.expect(201)
    };
    let none_timed_out = async |kind: &str| {
        let unsent = in_state(&cluster, kind, &["waiting", "under-way"]).await?;
        ensure!(unsent.len() >= 5 && unsent.iter().all(|message| message["answer"] == ""), "{unsent:?}");
        Ok(())
    };
    // Deliveries from one email queue start oldest first.
    for number in 0..5 {
        send("mail", format!("ann{number}@{}", MailSink::HANGING_DOMAIN)).await?;
    }
    send("mail", "bob@woad.test".to_owned()).await?;
    eventually("the healthy email has arrived", LIMIT, async || sink.mails().pop()).await?;
    none_timed_out("mail").await?;

    // The hanging servers share the healthy server's IP address, and are few enough for a node with the lowest
    // connection limit.
    let hanging = (0..10).map(|_| TcpListener::bind("127.0.0.1:0")).collect::<Result<Vec<_>, _>>()?;
    for server in &hanging {
        send("webhook", format!("https://{}/", server.local_addr()?)).await?;
    }
    let all_hang =
        async || in_state(&cluster, "webhook", &["under-way"]).await.ok().filter(|all| all.len() == hanging.len());
    eventually("each server has an attempt", LIMIT, all_hang).await?;
    send("webhook", format!("https://127.0.0.1:{}/", hook_at.port())).await?;
    eventually("the healthy webhook has arrived", LIMIT, async || hook.requests().pop()).await?;
    none_timed_out("webhook").await?;
    drop(hanging);
    cluster.finish().await
}

/// A real mail server receives each email once. Emails whose outcome is unknown after a kill are listed as in doubt and
/// not sent again.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_mail_reaches_debians_mail_server_once() -> Result<()> {
    let (mails, kills) = (sized(30, 1_000), sized(1, 10));
    let mail_at = free_address()?;
    let Some(exim) = Exim::start(mail_at)? else {
        return not_exercised("Debian's exim4 is not installed, or this is not root");
    };
    let mut cluster = Cluster::configured(Setup::default(), &MailSink::section(mail_at)).await?;
    for round in 0..kills {
        for number in 0..mails / kills {
            let to = json!({ "kind": "mail", "to": format!("ann{number}@woad.test") });
            cluster.node(number % 3)?.admin.post(MESSAGES, &to).await?.expect(201)?;
        }
        let leader = cluster.leader(&[0, 1, 2]).await?;
        let under_way = async || {
            let sent = exim.delivered().ok()?.len();
            (sent > round * (mails / kills)).then_some(())
        };
        eventually("some of them have arrived", LIMIT, under_way).await?;
        let node = cluster.node_mut(leader)?;
        node.kill().await?;
        node.start(None)?;
        node.ready().await?;
    }
    let settled = async || in_state(&cluster, "mail", &["waiting", "under-way"]).await.ok()?.is_empty().then_some(());
    eventually("nothing is left to be sent", LIMIT, settled).await?;
    let doubtful: Vec<String> = in_state(&cluster, "mail", &["in-doubt"]).await?.iter().map(id).collect();
    let delivered = async || {
        let came = ids_of(&exim).ok()?;
        (came.len() + doubtful.iter().filter(|id| !came.contains_key(*id)).count() == mails).then_some(came)
    };
    let (came, _) = eventually("each mail is there, or named", LIMIT, delivered).await?;
    ensure!(came.values().all(|times| *times == 1), "a mail came twice: {came:?}");
    println!("{kills} kills: {} of {mails} mails came, {} are named as in doubt", came.len(), doubtful.len());
    cluster.finish().await
}

/// Counts how often each email was delivered.
fn ids_of(exim: &Exim) -> Result<BTreeMap<String, usize>> {
    let mails = exim.delivered()?.into_iter().map(|text| ReceivedMail { text, ..ReceivedMail::default() });
    Ok(counted(mails.map(|mail| mail.id().to_owned())))
}
