//! Tests webhooks, Shared Signals streams and email with a receiver that misbehaves.

use std::time::Duration;

use anyhow::{Result, ensure};
use woad_tests::SmtpSink;

use crate::fixture::Fixture;
use crate::receiver::{Fault, Receiver};

/// Starts a cluster with the subscription `crm` and the users `p0` to `p5`, whose IDs it returns.
async fn start(options: &str) -> Result<(Fixture, Receiver, Vec<String>)> {
    let fixture = Fixture::new(1).await?;
    let receiver = Receiver::default();
    let origin = receiver.serve_https(&fixture.external_ca).await?;
    let mut ids = Vec::new();
    for number in 0..6 {
        ids.push(fixture.create_member(&format!("p{number}"), &[]).await?);
    }
    fixture.woadctl(&format!("subscription create main crm --to {origin}/events {options}"))?;
    Ok((fixture, receiver, ids))
}

fn suspend_all(fixture: &Fixture) -> Result<()> {
    (0..6).try_for_each(|number| fixture.woadctl(&format!("user suspend main p{number}")).map(drop))
}

/// Returns the numbers of the users whose events were accepted, in the order of arrival.
fn accepted_order(receiver: &Receiver, ids: &[String]) -> Vec<usize> {
    let requests = receiver.state().requests.clone();
    requests
        .iter()
        .filter(|request| request.fault.is_none())
        .filter_map(|request| ids.iter().position(|id| request.text.contains(id)))
        .collect()
}

/// Checks that only a rejected event is skipped, and returns how often it was sent.
async fn deliver_through_faults(options: &str) -> Result<usize> {
    let (fixture, receiver, ids) = start(options).await?;
    receiver.fail_once(&ids[0], Fault::Throttle(1));
    receiver.fail_always(&ids[1], Fault::Reject(400, "invalid_request"));
    receiver.fail_once(&ids[2], Fault::Drop);
    receiver.fail_once(&ids[3], Fault::Hang);
    receiver.fail_once(&ids[4], Fault::Reject(400, "invalid_key"));
    suspend_all(&fixture)?;
    receiver.wait_until("the last event has arrived", |state| state.has_accepted(&ids[5])).await?;
    ensure!(accepted_order(&receiver, &ids) == [0, 2, 3, 4, 5]);
    let rejections = fixture.woadctl("subscription rejection list main crm")?;
    ensure!(rejections.matches("(user.suspend): 400").count() == 1, "{rejections}");
    let log = fixture.woadctl("subscription delivery list main crm")?;
    ensure!(["429", "rejected", "timed out", "202 Accepted"].iter().all(|text| log.contains(text)), "{log}");
    fixture.cluster.finish().await?;
    Ok(receiver.state().matching(&ids[1]).len())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn webhook_obeys_retry_after() -> Result<()> {
    let (fixture, receiver, ids) = start("--event user.suspend").await?;
    receiver.fail_once(&ids[0], Fault::Throttle(8));
    suspend_all(&fixture)?;
    receiver.wait_until("the first event is retried", |state| state.requests.len() >= 2).await?;
    let requests = receiver.state().requests.clone();
    ensure!(requests[1].time - requests[0].time > Duration::from_secs(6), "Retry-After was not obeyed");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn webhook_skips_only_the_rejected_event() -> Result<()> {
    ensure!(deliver_through_faults("--event user.suspend").await? > 1);
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn shared_signals_stream_never_resends_a_rejected_token() -> Result<()> {
    ensure!(deliver_through_faults("--kind ssf --client todo").await? == 1);
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn webhook_that_rejected_everything_gets_all_events_in_order_once_repaired() -> Result<()> {
    let (fixture, receiver, ids) = start("--event user.suspend").await?;
    receiver.fail_always("", Fault::Reject(400, "wrong signature"));
    suspend_all(&fixture)?;
    receiver.wait_until("all events were tried", |state| !state.matching(&ids[5]).is_empty()).await?;
    fixture.wait_for_output("subscription list main", "failing").await?;
    ensure!(
        fixture
            .woadctl("subscription test main crm")
            .is_err_and(|error| format!("{error:#}").contains("wrong signature"))
    );
    receiver.state().faults.clear();
    receiver.wait_until("the events are sent again", |state| state.has_accepted("receiver.test")).await?;
    ensure!(accepted_order(&receiver, &ids) == [0, 1, 2, 3, 4, 5]);
    ensure!(fixture.woadctl("subscription test main crm")?.contains("accepted the test event: 202"));
    ensure!(!fixture.woadctl("subscription rejection list main crm")?.contains("400"));
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn emails_arrive_once_although_the_relay_hangs_drops_throttles_and_rejects() -> Result<()> {
    let receiver = Receiver::default();
    let mut fixture = Fixture::with_config(1, &SmtpSink::config_section(receiver.serve_smtp().await?)).await?;
    receiver.fail_always("slow@", Fault::Hang);
    receiver.fail_always("unknown@", Fault::Reject(550, "5.1.1 No such user"));
    receiver.fail_once("dropped@", Fault::Drop);
    receiver.fail_once("throttled@", Fault::Throttle(1));
    receiver.fail_once("relayed@", Fault::Reject(554, "5.7.1 Relay access denied"));
    let names = ["slow", "unknown", "dropped", "throttled", "relayed", "plain"];
    for name in names {
        fixture.woadctl(&format!("invitation create main {name}@{name}.woad.test"))?;
    }
    receiver.wait_until("the deliverable emails have arrived", |state| state.matching("EMAIL").len() >= 4).await?;
    fixture.cluster.assert_no_internal_errors().await?;
    // Stop the node first, so that a duplicate that was still being sent is counted.
    let (status, _) = fixture.cluster.node_mut(0)?.terminate().await?;
    ensure!(status.success(), "{status}");
    let counts = names.map(|name| receiver.state().matching(&format!("EMAIL {name}@")).len());
    ensure!(counts == [0, 0, 1, 1, 1, 1] && receiver.state().matching("unknown@").len() == 1, "{counts:?}");
    fixture.cluster.node_mut(0)?.start(None)?;
    fixture.cluster.finish().await
}
