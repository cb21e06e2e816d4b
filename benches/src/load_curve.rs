//! Latency as a function of load: tokens at one node with a dedicated CPU, and durable transactions through a follower
//! compared with etcd puts. Each point is one run.

use std::time::Duration;

use woad_tests::Node;

use crate::durable;
use crate::etcd::{self, Etcd};
use crate::limit::{self, Meter, Waits};
use crate::load::{self, Call, Repeat};
use crate::machine::cpu_time;
use crate::plot::{Curve, Panel, Point};
use crate::report::{Report, Row, Share};
use crate::world::{Cluster, ask_token, machine, make_realm};

/// The connection counts to measure. Each connection has one request in flight.
const CONNECTIONS: [usize; 8] = [1, 2, 4, 8, 16, 32, 64, 128];
/// The duration of the warm-up before each run, and of the run itself.
const WARM_UP: Duration = Duration::from_millis(300);
const RUN: Duration = Duration::from_millis(1500);
/// For each point, the number of concurrent transactions and their total.
const TRANSACTIONS: [(usize, usize); 6] = [(1, 600), (4, 2000), (16, 4000), (64, 6000), (128, 6000), (256, 8000)];

/// Adds the panel to the report, and one row per curve with its bottleneck at the highest load.
fn rows(panel: Panel, limits: &[String], report: &mut Report) {
    for (curve, limit) in panel.curves.iter().zip(limits) {
        let name = format!("{}, {}: most under rising load", panel.title, curve.who);
        report.add(Row::new(name, curve.most(), "/s").limit(limit.clone()).note(curve.text()));
    }
    report.show(panel);
}

/// Measures the curve for token issuance on one node.
pub(crate) async fn tokens(node: &Node, pinned: bool, report: &mut Report) -> anyhow::Result<()> {
    let realm = make_realm(&node.admin, "curve", "ES256").await?;
    let client = machine(&node.admin, &realm).await?;
    let call = Call::by_client(vec![node.https_address], realm.host(), &client)?;
    let asks = [ask_token()];
    let (mut points, mut limit) = (Vec::new(), String::new());
    for connections in CONNECTIONS {
        load::run(&call, connections, &Repeat::new(&asks, WARM_UP, "access_token")).await?;
        let (before, meter) = (cpu_time(node.process()?), Meter::start());
        let rate = load::run(&call, connections, &Repeat::new(&asks, RUN, "access_token")).await?;
        let server = Share::new(cpu_time(node.process()?).saturating_sub(before), &rate);
        limit = if pinned { limit::of_pinned(server.percent) } else { meter.stop().limit(Waits::Turn) };
        points.push(Point::new(connections, &rate));
    }
    let title = format!("Tokens, ES256, one node{}", if pinned { " on one core" } else { "" });
    let curves = vec![Curve { who: "Woad".to_owned(), points }];
    rows(Panel { title, what: "tokens", curves }, &[limit], report);
    Ok(())
}

/// Measures the curve for durable transactions on three nodes.
pub(crate) async fn transactions(cluster: &Cluster, etcd: Option<&Etcd>, report: &mut Report) -> anyhow::Result<()> {
    let (mut ours, mut theirs) = (Vec::new(), Vec::new());
    let (mut of_ours, mut of_theirs) = (String::new(), String::new());
    for (in_flight, transactions) in TRANSACTIONS {
        if let Some(etcd) = etcd {
            let ask = etcd::Ask::Puts { count: transactions, bytes: durable::PUT_BYTES };
            let meter = Meter::start();
            theirs.push(Point::new(in_flight, &etcd.run(ask, in_flight).await?));
            of_theirs = meter.stop().limit(Waits::Flush);
        }
        let run = durable::measure(cluster, durable::Plan { in_flight, transactions, delay: None }).await?;
        ours.push(Point::new(in_flight, &run.rate));
        of_ours = run.used.limit(Waits::Flush);
    }
    let mut curves = vec![Curve { who: "Woad at a follower".to_owned(), points: ours }];
    if !theirs.is_empty() {
        curves.push(Curve { who: "etcd, puts to its leader".to_owned(), points: theirs });
    }
    let title = "Durable transactions, three nodes".to_owned();
    rows(Panel { title, what: "transactions", curves }, &[of_ours, of_theirs], report);
    Ok(())
}
