//! The effect on clients of losing the leader, of a planned leadership transfer, and of restarting both followers. Each
//! remaining node has two clients that send requests sequentially: one requests tokens and the other revokes tokens.

use std::cell::{Cell, RefCell};
use std::time::{Duration, Instant};

use futures::future::join_all;
use http::StatusCode;

use crate::bottleneck::{CpuMeter, WaitCause};
use crate::harness::{BenchCluster, START_TIMEOUT, request_with_token, token_request, wait_until_ready};
use crate::load::{self, LoadTarget, MintWorkload, RequestSpec};
use crate::report::{Report, ResultRow};

/// The number of times that each scenario is run.
const REPETITIONS: usize = 3;
/// How long the clients run before and after the disruption.
const MARGIN: Duration = Duration::from_millis(1_500);
/// The pause between two requests of a client.
const THINK_TIME: Duration = Duration::from_millis(2);
/// The pause before a failed request is retried.
const RETRY_DELAY: Duration = Duration::from_millis(50);
/// The number of tokens issued for revocation, more than any run uses.
const TOKENS_TO_REVOKE: usize = 12_000;
const CONNECTIONS: usize = 24;

/// The failures and acknowledgements that the clients observed.
#[derive(Default)]
struct ClientObservations {
    /// The numbers of token requests that did not get a 200 at the first attempt, and at the second.
    token_failures: Cell<[usize; 2]>,
    /// The numbers of revocations that did not get a 200 at the first attempt, and at the second.
    write_failures: Cell<[usize; 2]>,
    token_requests: Cell<usize>,
    acknowledgement_times: RefCell<Vec<Instant>>,
    /// When the clients stopped. Writes that never resumed count as a gap too.
    stopped_at: Cell<Option<Instant>>,
    bottleneck: RefCell<String>,
}

impl ClientObservations {
    /// Returns the longest time without an acknowledged write.
    fn longest_gap(&self) -> Duration {
        let mut times = self.acknowledgement_times.borrow().clone();
        times.extend(self.stopped_at.get());
        let pairs = times.iter().zip(times.iter().skip(1));
        pairs.map(|(before, after)| after.saturating_duration_since(*before)).max().unwrap_or_default()
    }
}

/// Sends a request up to twice, each time on a new connection, and returns whether it got a 200. Counts the failed
/// attempts.
async fn send_with_retry(target: &LoadTarget, request: &RequestSpec, failed: &Cell<[usize; 2]>) -> bool {
    for attempt in 0..2 {
        if target.send_once(request).await.is_ok_and(|status| status == StatusCode::OK) {
            return true;
        }
        let mut counted = failed.get();
        if let Some(count) = counted.get_mut(attempt) {
            *count += 1;
        }
        failed.set(counted);
        tokio::time::sleep(RETRY_DELAY).await;
    }
    false
}

/// Runs the clients against these nodes while an action disrupts the cluster.
async fn observe_during<T>(
    targets: Vec<LoadTarget>,
    revocations: &RefCell<Vec<RequestSpec>>,
    action: impl Future<Output = anyhow::Result<T>>,
) -> anyhow::Result<(ClientObservations, T)> {
    let observations = ClientObservations::default();
    let meter = CpuMeter::start();
    let finished = Cell::new(false);
    let tokens = targets.iter().map(async |target| {
        while !finished.get() {
            observations.token_requests.set(observations.token_requests.get() + 1);
            send_with_retry(target, &token_request(), &observations.token_failures).await;
            tokio::time::sleep(THINK_TIME).await;
        }
    });
    let writes = targets.iter().map(async |target| {
        while !finished.get() {
            let Some(request) = revocations.borrow_mut().pop() else { return };
            if send_with_retry(target, &request, &observations.write_failures).await {
                observations.acknowledgement_times.borrow_mut().push(Instant::now());
            }
            tokio::time::sleep(THINK_TIME).await;
        }
    });
    let disruption = async {
        tokio::time::sleep(MARGIN).await;
        let action = action.await;
        tokio::time::sleep(MARGIN).await;
        finished.set(true);
        observations.stopped_at.set(Some(Instant::now()));
        action
    };
    let (_, _, action) = futures::join!(join_all(tokens), join_all(writes), disruption);
    observations.bottleneck.replace(meter.stop().bottleneck(WaitCause::OtherNodes));
    Ok((observations, action?))
}

async fn mint_revocation_requests(cluster: &BenchCluster) -> anyhow::Result<RefCell<Vec<RequestSpec>>> {
    let workload = MintWorkload::new(token_request(), TOKENS_TO_REVOKE);
    load::run(&cluster.target_for(&cluster.client, cluster.nodes())?, CONNECTIONS, &workload).await?;
    Ok(RefCell::new(workload.into_tokens().iter().map(|token| request_with_token("/revoke", token)).collect()))
}

/// Builds a row that reports the longest write gap of the median run.
fn build_gap_row(name: &str, mut runs: Vec<ClientObservations>, extra: &str) -> ResultRow {
    runs.sort_by_key(ClientObservations::longest_gap);
    let worst = runs.last().map_or_default(ClientObservations::longest_gap);
    let sum_failures = |select: fn(&ClientObservations) -> [usize; 2]| {
        runs.iter().map(select).fold([0, 0], |[first, second], [once, twice]| [first + once, second + twice])
    };
    let [token_once, token_twice] = sum_failures(|observations| observations.token_failures.get());
    let [write_once, write_twice] = sum_failures(|observations| observations.write_failures.get());
    let token_requests: usize = runs.iter().map(|observations| observations.token_requests.get()).sum();
    let median_value = runs.get(runs.len() / 2);
    let limit = median_value.map_or_default(|observations| observations.bottleneck.borrow().clone());
    let median_value = median_value.map_or_default(ClientObservations::longest_gap);
    ResultRow::new(format!("{name}: write outage"), median_value.as_secs_f64() * 1e3, "ms")
        .with_bottleneck(limit)
        .with_comparison(&format!("worst of {REPETITIONS} runs: {:.0} ms{extra}", worst.as_secs_f64() * 1e3))
        .with_note(format!(
            "of {token_requests} token requests, {token_once} failed once and {token_twice} twice; of the writes, \
             {write_once} failed once and {write_twice} twice"
        ))
}

/// Runs all scenarios and adds their rows. All nodes are running again afterwards.
pub(crate) async fn run(cluster: &mut BenchCluster, report: &mut Report) -> anyhow::Result<()> {
    let mut runs = Vec::new();
    for _ in 0..REPETITIONS {
        let revocations = mint_revocation_requests(cluster).await?;
        let targets: Vec<LoadTarget> =
            cluster.followers()?.into_iter().map(|node| cluster.target(node)).collect::<Result<_, _>>()?;
        let leader = cluster.leader_mut()?;
        let (observations, ()) = observe_during(targets, &revocations, async {
            leader.kill().await?;
            tokio::time::sleep(Duration::from_secs(2)).await;
            Ok(())
        })
        .await?;
        runs.push(observations);
        cluster.leader_mut()?.start(None)?;
        cluster.settle().await?;
    }
    report.add(build_gap_row("leader killed", runs, ""));

    let mut runs = Vec::new();
    let mut durations = Vec::new();
    for _ in 0..REPETITIONS {
        let revocations = mint_revocation_requests(cluster).await?;
        let targets: Vec<LoadTarget> =
            cluster.nodes().iter().map(|node| cluster.target(node)).collect::<Result<_, _>>()?;
        let admin = cluster.admin()?;
        let (observations, transfer_time) = observe_during(targets, &revocations, async {
            let start = Instant::now();
            admin.post("/v1/cluster/transfer", &serde_json::json!({})).await?.expect_status(200)?;
            Ok(start.elapsed())
        })
        .await?;
        runs.push(observations);
        durations.push(transfer_time);
        cluster.settle().await?;
    }
    durations.sort_unstable();
    let median_value = durations.get(durations.len() / 2).copied().unwrap_or_default();
    let extra = format!("; leadership transferred in {:.0} ms", median_value.as_secs_f64() * 1e3);
    report.add(build_gap_row("planned leader change", runs, &extra));

    let mut runs = Vec::new();
    for _ in 0..REPETITIONS {
        let revocations = mint_revocation_requests(cluster).await?;
        let leader = cluster.target(cluster.leader()?)?;
        let leader_index = cluster.leader_index();
        let targets = vec![leader];
        let others: Vec<usize> = (0..cluster.nodes().len()).filter(|attempt| *attempt != leader_index).collect();
        let nodes = &mut cluster.processes;
        let (observations, ()) = observe_during(targets, &revocations, async {
            for attempt in others {
                let node = nodes.node_mut(attempt)?;
                node.terminate().await?;
                node.start(None)?;
                wait_until_ready(node, START_TIMEOUT).await?;
            }
            Ok(())
        })
        .await?;
        runs.push(observations);
        cluster.settle().await?;
    }
    report.add(build_gap_row("rolling restart of both followers, clients at the leader", runs, ""));
    Ok(())
}
