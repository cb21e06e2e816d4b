use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use woad_tests::Cluster;
use woad_tests::peer::{self, CallOutcome, PeerIdentity};

use crate::fixture::Fixture;

/// All RPC methods that only members may call.
const MEMBER_ONLY_METHODS: [&str; 11] = [
    "Append",
    "Vote",
    "PreVote",
    "Transfer",
    "Snapshot",
    "Propose",
    "ReadIndex",
    "Hello",
    "ProbeDisk",
    "Remove",
    "TransferLeader",
];

fn is_rejected(outcome: CallOutcome) -> bool {
    matches!(
        outcome,
        CallOutcome::Disconnected | CallOutcome::GrpcStatus(peer::UNAUTHENTICATED | peer::PERMISSION_DENIED)
    )
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn garbage_on_the_peer_port_closes_the_connection() -> Result<()> {
    let mut fixture = Fixture::new().await?;
    for index in 0..3 {
        let address = fixture.cluster.nodes[index].peer_address;
        for (name, bytes) in [
            ("noise", vec![0x5a; 10_000]),
            ("zeros", vec![0; 100_000]),
            ("HTTP/1", b"GET / HTTP/1.1\r\nhost: a\r\n\r\n".to_vec()),
            ("HTTP/2 without TLS", b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0".to_vec()),
            ("half a hello", b"\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03".to_vec()),
            ("a record too long", [b"\x16\x03\x01\xff\xff".as_slice(), &vec![0; 66_000]].concat()),
        ] {
            let mut tcp = TcpStream::connect(address).await?;
            let _ = tcp.write_all(&bytes).await;
            let mut response = Vec::new();
            // A handshake may take 3 s.
            let read = tokio::time::timeout(Duration::from_secs(6), tcp.read_to_end(&mut response)).await;
            fixture.check(name, read.is_ok(), "the connection stays open");
        }
    }
    fixture.finish().await
}

pub(crate) async fn peer_calls_are_accepted_only_from_members_under_their_own_identity(
    fixture: &mut Fixture,
) -> Result<()> {
    let target = fixture.target().peer_address;
    let status = fixture.target().status().await?;
    let cluster = status.get("cluster_id").and_then(Value::as_str).context("no cluster id")?.to_owned();
    let id = u8::try_from(fixture.cluster.nodes[0].status_number("node").await?)?;
    let other_cluster = Cluster::start_secondary().await?;
    let other_cluster_id = other_cluster.nodes[0].status().await?;
    let other_cluster_id =
        other_cluster_id.get("cluster_id").and_then(Value::as_str).context("no cluster id")?.to_owned();
    let foreign = PeerIdentity::from_data_dir(&other_cluster.nodes[0].data_dir())?;
    let forged = PeerIdentity::self_signed(&cluster, u64::from(id))?;
    let member = PeerIdentity::from_data_dir(&fixture.cluster.nodes[0].data_dir())?;
    let hello = peer::encode_hello(&cluster, id);

    let hello_outcome = peer::call(target, Some(&member), "Hello", &hello).await?;
    ensure!(hello_outcome == CallOutcome::GrpcStatus(0), "a member's call was rejected: {hello_outcome:?}");
    for (caller, identity) in
        [("anonymous", None), ("self-signed", Some(&forged)), ("of another cluster", Some(&foreign))]
    {
        for method in MEMBER_ONLY_METHODS {
            let outcome = peer::call(target, identity, method, &[]).await.context(caller)?;
            fixture.check(&format!("{caller}: {method}"), is_rejected(outcome), &format!("{outcome:?}"));
        }
        let outcome = peer::call(target, identity, "Hello", &hello).await.context(caller)?;
        fixture.check(&format!("{caller}: a member's hello"), is_rejected(outcome), &format!("{outcome:?}"));
        let outcome = peer::call(target, identity, "Join", &[]).await.context(caller)?;
        fixture.check(&format!("{caller}: Join without a token"), is_rejected(outcome), &format!("{outcome:?}"));
        let outcome = peer::call(target, identity, "Unknown", &[]).await.context(caller)?;
        let is_expected = is_rejected(outcome) || outcome == CallOutcome::GrpcStatus(peer::UNIMPLEMENTED);
        fixture.check(&format!("{caller}: an unknown call"), is_expected, &format!("{outcome:?}"));
    }
    for (name, message) in [
        ("another node's name", peer::encode_hello(&cluster, id + 1)),
        ("another cluster's name", peer::encode_hello(&other_cluster_id, id)),
        ("no name", Vec::new()),
    ] {
        let outcome = peer::call(target, Some(&member), "Hello", &message).await.context(name)?;
        fixture.check(name, outcome == CallOutcome::GrpcStatus(peer::PERMISSION_DENIED), &format!("{outcome:?}"));
    }
    for method in MEMBER_ONLY_METHODS {
        let outcome = peer::call(target, Some(&member), method, &[0xff; 200]).await?;
        let is_expected = !matches!(outcome, CallOutcome::GrpcStatus(0))
            || ["Append", "Propose", "Snapshot", "ReadIndex"].contains(&method);
        fixture.check(&format!("a member's nonsense: {method}"), is_expected, &format!("{outcome:?}"));
    }
    other_cluster.finish().await?;
    Ok(())
}
