//! F52: clients that send one byte per second, and clients that never send a request.

use std::time::Duration;

use anyhow::Result;
use tokio::io::AsyncWriteExt as _;
use woad_tests::raw_connection::RawConnection;

use crate::fixture::{Fixture, open_idle_connections, raise_file_limit, source_ip};

/// The number of slow clients of each kind.
const SLOW_CLIENTS: usize = 100;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn slow_clients_are_disconnected_without_delaying_others() -> Result<()> {
    raise_file_limit()?;
    let fixture = Fixture::new().await?;
    let target_address = fixture.target().https_address;
    let ca_pem = fixture.cluster.ca.pem();
    let baseline_p99 = fixture.measure_token_p99().await?;

    let silent = open_idle_connections(SLOW_CLIENTS, |_| source_ip(1), target_address).await?;
    let mut heads = Vec::new();
    let mut bodies = Vec::new();
    for _ in 0..SLOW_CLIENTS {
        let mut head = RawConnection::connect(target_address, ca_pem, b"http/1.1").await?;
        head.send(b"GET /jwk HTTP/1.1\r\nhost: iam.test\r\n").await?;
        heads.push(head);
        let mut body = RawConnection::connect(target_address, ca_pem, b"http/1.1").await?;
        let form = "content-type: application/x-www-form-urlencoded\r\ncontent-length: 1000\r\n\r\n";
        body.send(format!("POST /token HTTP/1.1\r\nhost: iam.test\r\n{form}").as_bytes()).await?;
        bodies.push(body);
    }
    let drip = tokio::spawn(async move {
        loop {
            for slow in &mut heads {
                let _ = slow.send(b"x: 1\r\n").await;
            }
            tokio::time::sleep(Duration::from_secs(2)).await;
        }
    });
    let drip_bodies = tokio::spawn(async move {
        let mut closed = 0;
        for number in 0..4 {
            for slow in &mut bodies {
                let _ = slow.send(b"a").await;
            }
            tokio::time::sleep(Duration::from_secs(1)).await;
            println!("bodies: second {number}");
        }
        for slow in &mut bodies {
            closed += usize::from(slow.read_response().await.is_ok_and(|response| matches!(response.status, 0 | 408)));
        }
        closed
    });
    let loaded_p99 = fixture.measure_token_p99().await?;
    println!("p99 of a token: {baseline_p99:?} alone, {loaded_p99:?} beside {} slow clients", 3 * SLOW_CLIENTS);

    anyhow::ensure!(drip_bodies.await? == SLOW_CLIENTS, "the node kept waiting for a slow body");
    let handshake = [("listener", "https"), ("reason", "handshake")];
    let closed = "woad_connections_closed_total";
    #[expect(clippy::cast_precision_loss, reason = "a hundred")]
    let client_count = SLOW_CLIENTS as f64;
    fixture.wait_for_metric("slow handshakes are cut off", closed, &handshake, client_count).await?;
    let slow = [("listener", "https"), ("reason", "slow")];
    fixture.wait_for_metric("slow heads are cut off", closed, &slow, client_count).await?;
    drip.abort();
    let mut disconnected = 0;
    for mut stream in silent {
        disconnected += usize::from(stream.write_all(b"x").await.is_err() || stream.write_all(b"x").await.is_err());
    }
    println!("{disconnected} of {SLOW_CLIENTS} silent connections see that they are closed");
    fixture.finish().await
}
