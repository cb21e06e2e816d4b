//! Latency as a function of load: tokens at one node with a dedicated CPU, and durable transactions through a follower
//! compared with etcd puts. Each point is one run.

use std::time::Duration;

use woad_tests::Node;

use crate::bottleneck::{self, CpuMeter, WaitCause};
use crate::durable_writes;
use crate::etcd::{self, KvCluster};
use crate::harness::{BenchCluster, create_realm, register_machine_client, token_request};
use crate::load::{self, LoadTarget, RepeatWorkload};
use crate::machine::cpu_time;
use crate::plot::{ChartPanel, LoadCurve, LoadPoint};
use crate::report::{CpuShare, Report, ResultRow};

/// The connection counts to measure. Each connection has one request in flight.
const CONNECTIONS: [usize; 8] = [1, 2, 4, 8, 16, 32, 64, 128];
/// The duration of the warm-up before each run.
const WARM_UP: Duration = Duration::from_millis(300);
/// The duration of each run.
const RUN_DURATION: Duration = Duration::from_millis(1500);
/// For each point, the number of concurrent transactions and their total.
const TRANSACTIONS: [(usize, usize); 6] = [(1, 600), (4, 2000), (16, 4000), (64, 6000), (128, 6000), (256, 8000)];

/// Adds the panel to the report, and one row per curve with its bottleneck at the highest load.
fn add_panel(panel: ChartPanel, bottlenecks: &[String], report: &mut Report) {
    for (curve, bottleneck) in panel.curves.iter().zip(bottlenecks) {
        let name = format!("{}, {}: peak throughput", panel.title, curve.server);
        report.add(
            ResultRow::new(name, curve.peak_rate(), "/s")
                .with_bottleneck(bottleneck.clone())
                .with_note(curve.describe()),
        );
    }
    report.add_panel(panel);
}

/// Measures the curve for token issuance on one node.
pub(crate) async fn measure_tokens(node: &Node, pinned: bool, report: &mut Report) -> anyhow::Result<()> {
    let realm = create_realm(&node.admin, "curve", "ES256").await?;
    let client = register_machine_client(&node.admin, &realm).await?;
    let target = LoadTarget::for_client(vec![node.https_address], realm.host(), &client)?;
    let requests = [token_request()];
    let mut points = Vec::new();
    let mut bottleneck = String::new();
    for connections in CONNECTIONS {
        load::run(&target, connections, &RepeatWorkload::new(&requests, WARM_UP, "access_token")).await?;
        let before = cpu_time(node.process_id()?);
        let meter = CpuMeter::start();
        let rate =
            load::run(&target, connections, &RepeatWorkload::new(&requests, RUN_DURATION, "access_token")).await?;
        let server = CpuShare::new(cpu_time(node.process_id()?).saturating_sub(before), &rate);
        bottleneck = if pinned {
            bottleneck::describe_pinned(server.percent)
        } else {
            meter.stop().bottleneck(WaitCause::PreviousRequest)
        };
        points.push(LoadPoint::new(connections, &rate));
    }
    let title = format!("Tokens, ES256, one node{}", if pinned { " on one core" } else { "" });
    let curves = vec![LoadCurve { server: "Woad".to_owned(), points }];
    add_panel(ChartPanel { title, unit: "tokens", curves }, &[bottleneck], report);
    Ok(())
}

/// Measures the curve for durable transactions on three nodes.
pub(crate) async fn measure_transactions(
    cluster: &BenchCluster,
    etcd: Option<&KvCluster>,
    report: &mut Report,
) -> anyhow::Result<()> {
    let mut ours = Vec::new();
    let mut theirs = Vec::new();
    let mut our_bottleneck = String::new();
    let mut their_bottleneck = String::new();
    for (in_flight, transactions) in TRANSACTIONS {
        if let Some(etcd) = etcd {
            let workload = etcd::KvWorkload::Puts { count: transactions, bytes: durable_writes::PUT_BYTES };
            let meter = CpuMeter::start();
            theirs.push(LoadPoint::new(in_flight, &etcd.run(workload, in_flight).await?));
            their_bottleneck = meter.stop().bottleneck(WaitCause::Flush);
        }
        let run = durable_writes::measure(
            cluster,
            durable_writes::DurablePlan { in_flight, transactions, flush_delay: None },
        )
        .await?;
        ours.push(LoadPoint::new(in_flight, &run.stats));
        our_bottleneck = run.usage.bottleneck(WaitCause::Flush);
    }
    let mut curves = vec![LoadCurve { server: "Woad at a follower".to_owned(), points: ours }];
    if !theirs.is_empty() {
        curves.push(LoadCurve { server: "etcd puts at the leader".to_owned(), points: theirs });
    }
    let title = "Durable transactions, three nodes".to_owned();
    add_panel(ChartPanel { title, unit: "transactions", curves }, &[our_bottleneck, their_bottleneck], report);
    Ok(())
}
