//! The effect on clients of losing the leader, of a planned leadership transfer, and of restarting both followers. Each
//! remaining node has two clients that send requests sequentially: one requests tokens and the other revokes tokens.

use std::cell::{Cell, RefCell};
use std::time::{Duration, Instant};

use futures::future::join_all;
use http::StatusCode;

use crate::limit::{Meter, Waits};
use crate::load::{self, Ask, Call, Mint};
use crate::report::{Report, Row};
use crate::world::{Cluster, START_WITHIN, ask_token, ready_within, send_token};

/// The number of times that each scenario is run.
const TIMES: usize = 3;
/// How long the clients run before and after the disruption.
const AROUND: Duration = Duration::from_millis(1_500);
/// The pause between two requests of a client.
const THINKS: Duration = Duration::from_millis(2);
/// The pause before a failed request is retried.
const AGAIN: Duration = Duration::from_millis(50);
/// The number of tokens issued for revocation, more than any run uses.
const REVOKED: usize = 12_000;
const CONNECTIONS: usize = 24;

/// The failures and acknowledgements that the clients observed.
#[derive(Default)]
struct Seen {
    /// The numbers of token requests that did not get a 200 at the first attempt, and at the second.
    tokens: Cell<[usize; 2]>,
    /// The numbers of revocations that did not get a 200 at the first attempt, and at the second.
    writes: Cell<[usize; 2]>,
    asked: Cell<usize>,
    acknowledged: RefCell<Vec<Instant>>,
    /// When the clients stopped. Writes that never resumed count as a gap too.
    ended: Cell<Option<Instant>>,
    limit: RefCell<String>,
}

impl Seen {
    /// Returns the longest time without an acknowledged write.
    fn gap(&self) -> Duration {
        let mut moments = self.acknowledged.borrow().clone();
        moments.extend(self.ended.get());
        let pairs = moments.iter().zip(moments.iter().skip(1));
        pairs.map(|(before, after)| after.saturating_duration_since(*before)).max().unwrap_or_default()
    }
}

/// Sends a request up to twice, each time on a new connection, and returns whether it got a 200. Counts the failed
/// attempts.
async fn careful(call: &Call, ask: &Ask, failed: &Cell<[usize; 2]>) -> bool {
    for at in 0..2 {
        if call.once(ask).await.is_ok_and(|status| status == StatusCode::OK) {
            return true;
        }
        let mut counted = failed.get();
        if let Some(count) = counted.get_mut(at) {
            *count += 1;
        }
        failed.set(counted);
        tokio::time::sleep(AGAIN).await;
    }
    false
}

/// Runs the clients against these nodes while an action disrupts the cluster.
async fn watched<T>(
    calls: Vec<Call>,
    revoked: &RefCell<Vec<Ask>>,
    done: impl Future<Output = anyhow::Result<T>>,
) -> anyhow::Result<(Seen, T)> {
    let (seen, meter) = (Seen::default(), Meter::start());
    let over = Cell::new(false);
    let tokens = calls.iter().map(async |call| {
        while !over.get() {
            seen.asked.set(seen.asked.get() + 1);
            careful(call, &ask_token(), &seen.tokens).await;
            tokio::time::sleep(THINKS).await;
        }
    });
    let writes = calls.iter().map(async |call| {
        while !over.get() {
            let Some(ask) = revoked.borrow_mut().pop() else { return };
            if careful(call, &ask, &seen.writes).await {
                seen.acknowledged.borrow_mut().push(Instant::now());
            }
            tokio::time::sleep(THINKS).await;
        }
    });
    let doing = async {
        tokio::time::sleep(AROUND).await;
        let done = done.await;
        tokio::time::sleep(AROUND).await;
        over.set(true);
        seen.ended.set(Some(Instant::now()));
        done
    };
    let (_, _, done) = futures::join!(join_all(tokens), join_all(writes), doing);
    seen.limit.replace(meter.stop().limit(Waits::Nodes));
    Ok((seen, done?))
}

async fn tokens(cluster: &Cluster) -> anyhow::Result<RefCell<Vec<Ask>>> {
    let work = Mint::new(ask_token(), REVOKED);
    load::run(&cluster.call_by(&cluster.client, cluster.nodes())?, CONNECTIONS, &work).await?;
    Ok(RefCell::new(work.into_tokens().iter().map(|token| send_token("/revoke", token)).collect()))
}

/// Builds a row that reports the longest write gap of the median run.
fn row(name: &str, mut runs: Vec<Seen>, extra: &str) -> Row {
    runs.sort_by_key(Seen::gap);
    let worst = runs.last().map(Seen::gap).unwrap_or_default();
    let sum = |of: fn(&Seen) -> [usize; 2]| {
        runs.iter().map(of).fold([0, 0], |[first, second], [once, twice]| [first + once, second + twice])
    };
    let ([token_once, token_twice], [write_once, write_twice]) =
        (sum(|seen| seen.tokens.get()), sum(|seen| seen.writes.get()));
    let asked: usize = runs.iter().map(|seen| seen.asked.get()).sum();
    let middle = runs.get(runs.len() / 2);
    let limit = middle.map(|seen| seen.limit.borrow().clone()).unwrap_or_default();
    let middle = middle.map(Seen::gap).unwrap_or_default();
    Row::new(format!("{name}: longest time without an acknowledged write"), middle.as_secs_f64() * 1e3, "ms")
        .limit(limit)
        .beside_text(&format!("worst of {TIMES} {:.0} ms{extra}", worst.as_secs_f64() * 1e3))
        .note(format!(
            "of {asked} token requests {token_once} failed once and {token_twice} twice; of the writes {write_once} once and \
             {write_twice} twice"
        ))
}

/// Runs all scenarios and adds their rows. All nodes are running again afterwards.
pub(crate) async fn run(cluster: &mut Cluster, report: &mut Report) -> anyhow::Result<()> {
    let mut runs = Vec::new();
    for _ in 0..TIMES {
        let revoked = tokens(cluster).await?;
        let calls: Vec<Call> =
            cluster.followers()?.into_iter().map(|node| cluster.call(node)).collect::<Result<_, _>>()?;
        let leader = cluster.leader_mut()?;
        let (seen, ()) = watched(calls, &revoked, async {
            leader.kill().await?;
            tokio::time::sleep(Duration::from_secs(2)).await;
            Ok(())
        })
        .await?;
        runs.push(seen);
        cluster.leader_mut()?.start(None)?;
        cluster.settle().await?;
    }
    report.add(row("the leader is killed", runs, ""));

    let (mut runs, mut took) = (Vec::new(), Vec::new());
    for _ in 0..TIMES {
        let revoked = tokens(cluster).await?;
        let calls: Vec<Call> = cluster.nodes().iter().map(|node| cluster.call(node)).collect::<Result<_, _>>()?;
        let admin = cluster.admin()?;
        let (seen, handed) = watched(calls, &revoked, async {
            let start = Instant::now();
            admin.post("/v1/cluster/transfer", &serde_json::json!({})).await?.expect(200)?;
            Ok(start.elapsed())
        })
        .await?;
        runs.push(seen);
        took.push(handed);
        cluster.settle().await?;
    }
    took.sort_unstable();
    let middle = took.get(took.len() / 2).copied().unwrap_or_default();
    let extra = format!("; handed over in {:.0} ms", middle.as_secs_f64() * 1e3);
    report.add(row("planned change of leaders", runs, &extra));

    let mut runs = Vec::new();
    for _ in 0..TIMES {
        let revoked = tokens(cluster).await?;
        let (leader, place) = (cluster.call(cluster.leader()?)?, cluster.leader_place());
        let calls = vec![leader];
        let others: Vec<usize> = (0..cluster.nodes().len()).filter(|at| *at != place).collect();
        let nodes = &mut cluster.processes;
        let (seen, ()) = watched(calls, &revoked, async {
            for at in others {
                let node = nodes.node_mut(at)?;
                node.terminate().await?;
                node.start(None)?;
                ready_within(node, START_WITHIN).await?;
            }
            Ok(())
        })
        .await?;
        runs.push(seen);
        cluster.settle().await?;
    }
    report.add(row("both followers are restarted, one after the other, at the leader", runs, ""));
    Ok(())
}
