//! F51: idle connections.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use anyhow::{Result, ensure};
use woad_tests::{BackgroundWriters, eventually};

use crate::fixture::{
    Fixture, TARGET, TIMEOUT, connect_from, open_idle_connections, raise_file_limit, read_metric, source_ip,
};

/// The number that the fault matrix specifies.
const CONNECTIONS: usize = 5_000;
/// The default of `limits.connections_per_source`.
const MAX_PER_SOURCE: f64 = 1024.0;
/// The default of `limits.connections`.
const MAX_TOTAL: f64 = 4096.0;
/// The maximum number of connections open on a peer port at any instant: 64 handshakes, 16 evicted ones that are
/// closing, and the members' own.
const MAX_AT_PEER_PORT: f64 = 128.0;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn five_thousand_idle_connections_do_not_block_https_clients() -> Result<()> {
    raise_file_limit()?;
    let fixture = Fixture::new().await?;
    let https = [("listener", "https")];
    let target_address = fixture.target().https_address;
    let endpoint = fixture.target().https.clone();

    // The flood uses the same IP address as our own client, whose new connections evict those of the flood.
    let single_source = open_idle_connections(CONNECTIONS, |_| [127, 0, 0, 1].into(), target_address).await?;
    let fresh = [("listener", "https"), ("reason", "fresh")];
    fixture.wait_for_metric("the flood replaces itself", "woad_connections_closed_total", &fresh, 3_900.0).await?;
    let open_at_most =
        async |max: f64| fixture.metric("woad_connections_open", &https).await.ok().filter(|open| *open <= max);
    // A connection that is evicted for a new one takes a moment to close.
    let open = eventually("one address has its share", TIMEOUT, async || open_at_most(MAX_PER_SOURCE).await).await?.0;
    println!("one address: {open} of {CONNECTIONS} connections are held");
    endpoint.obtain_token(&fixture.client).await?;

    let many_sources = open_idle_connections(
        CONNECTIONS,
        |number| source_ip(u8::try_from(number % 200).unwrap_or_default()),
        target_address,
    )
    .await?;
    let open = eventually("all have theirs", TIMEOUT, async || open_at_most(MAX_TOTAL).await).await?.0;
    println!("two hundred addresses: {open} of {} connections are held", 2 * CONNECTIONS);
    for _ in 0..20 {
        endpoint.obtain_token(&fixture.client).await?;
    }
    drop((single_source, many_sources));
    fixture.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn five_thousand_idle_connections_at_every_peer_port_leave_raft_alone() -> Result<()> {
    raise_file_limit()?;
    let mut fixture = Fixture::new().await?;
    let all_nodes: Vec<usize> = vec![0, 1, 2];
    let leader = fixture.cluster.wait_for_leader(&all_nodes).await?;
    let term = read_metric(&fixture.cluster.nodes[leader], "woad_raft_term", &[]).await?;
    let writers = BackgroundWriters::start(&fixture.cluster.nodes, &fixture.realm, &fixture.client, 1);

    let flood = async {
        let mut connections = Vec::new();
        for node in &fixture.cluster.nodes {
            let target_address = node.peer_address;
            connections.push(
                open_idle_connections(
                    CONNECTIONS / 3,
                    |number| source_ip(u8::try_from(number % 100).unwrap_or_default()),
                    target_address,
                )
                .await?,
            );
        }
        anyhow::Ok(connections)
    };
    // The limit holds at every instant, so it is checked throughout the flood and once more after it.
    let ensure_within_limit = async || {
        for node in &fixture.cluster.nodes {
            let open = read_metric(node, "woad_connections_open", &[("listener", "peer")]).await?;
            ensure!(open <= MAX_AT_PEER_PORT, "node {}: {open} connections at its peer port", node.index + 1);
        }
        Ok(())
    };
    let watch = async {
        loop {
            if let Err(error) = ensure_within_limit().await {
                return error;
            }
            tokio::time::sleep(std::time::Duration::from_millis(20)).await;
        }
    };
    let flood_connections = tokio::select! {
        flood_connections = flood => flood_connections?,
        error = watch => return Err(error),
    };
    ensure_within_limit().await?;
    let successful_writes = async || Some(writers.count()).filter(|count| *count > 0);
    let before = eventually("a write succeeds under the flood", TIMEOUT, successful_writes).await?.0;

    // A member restarts during the flood, and its connections must get through.
    let stop = Arc::new(AtomicBool::new(false));
    let opened_count = Arc::new(AtomicUsize::new(0));
    let mut floods = Vec::new();
    for node in &fixture.cluster.nodes {
        let target_address = node.peer_address;
        let stop = Arc::clone(&stop);
        let opened_count = Arc::clone(&opened_count);
        floods.push(tokio::spawn(async move {
            let mut open_connections = std::collections::VecDeque::new();
            for number in 0..u64::MAX {
                if stop.load(Ordering::Relaxed) {
                    return;
                }
                let from = source_ip(u8::try_from(number % 100).unwrap_or_default());
                if let Ok(stream) = connect_from(from, target_address).await {
                    open_connections.push_back(stream);
                    opened_count.fetch_add(1, Ordering::Relaxed);
                }
                if open_connections.len() > 500 {
                    open_connections.pop_front();
                }
                tokio::time::sleep(std::time::Duration::from_millis(2)).await;
            }
        }));
    }
    let others = (0..3).filter(|node_index| *node_index != leader).collect::<Vec<_>>();
    let restarted_index = if others.contains(&TARGET) { TARGET } else { others[0] };
    fixture.cluster.node_mut(restarted_index)?.terminate().await?;
    fixture.cluster.node_mut(restarted_index)?.start(None)?;
    let elapsed = fixture.cluster.node_mut(restarted_index)?.wait_until_ready().await?;
    println!("a member is back after {elapsed:?} while {} connections were made", opened_count.load(Ordering::Relaxed));
    eventually("writes continue", TIMEOUT, async || (writers.count() > before).then_some(())).await?;
    stop.store(true, Ordering::Relaxed);
    for flood in floods {
        flood.await?;
    }
    drop(flood_connections);
    let written = writers.stop().await.timestamps.len();
    println!("{written} writes, {before} of them before the member left");
    let now = read_metric(&fixture.cluster.nodes[leader], "woad_raft_term", &[]).await?;
    ensure!(now.total_cmp(&term).is_eq(), "the flood caused an election: term {term} to {now}");
    fixture.finish().await
}
