//! Tests misuse of the peer service by a member with a valid certificate, or by an anonymous caller.

use std::time::{Duration, Instant};

use hyper_util::rt::TokioIo;
use prost::Message;
use raft_store::proto::peer_client::PeerClient;
use raft_store::proto::{
    AppendRequest, HeartbeatRequest, HelloRequest, JoinRequest, LeaderId, LogId, LogRecord, Membership, Proposal,
    ProposeBatch, ReadIndexRequest, Rejection, RejectionKind, SnapshotChunk, SnapshotHeader, StoredMembership,
    TransferRequest, Vote, VoteRequest, log_record, snapshot_chunk,
};
use raft_store::trust::{NodeIdentity, PeerTls, WallClock};
use raft_store_core::cluster::MemberData;
use raft_store_core::{Freshness, NodeId, StoreRequest, Table, layout, wire};
use rustls_pki_types::{CertificateDer, ServerName};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_stream::StreamExt as _;
use tonic::Code;
use tonic::transport::{Channel, Endpoint, Uri};

use crate::fixture::{Items, TestMember, get, insert, new_item, start_cluster, wait_for_leader, wait_until};

/// Connects to `to` with the certificate in the data directory of `from`.
async fn connect_peer(from: &TestMember, to: &TestMember) -> PeerClient<Channel> {
    let dir = &from.options.data_dir;
    let identity = NodeIdentity::load(&dir.join("peer")).unwrap().unwrap();
    let ca = CertificateDer::from(std::fs::read(dir.join("ca.der")).unwrap());
    connect_peer_as(&identity, &ca, to).await.unwrap()
}

/// Connects to `to` with the given identity, trusting the given CA.
pub(crate) async fn connect_peer_as(
    identity: &NodeIdentity,
    ca: &CertificateDer<'static>,
    to: &TestMember,
) -> Result<PeerClient<Channel>, tonic::transport::Error> {
    let clock = WallClock::new(|| {
        let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap();
        u64::try_from(since.as_millis()).unwrap()
    });
    let tls = PeerTls::new(identity.name().cluster, std::slice::from_ref(ca), identity, clock).unwrap();
    let config = tls.client_config(to.node().control().status().node).unwrap();
    let address = to.options.peer_listen;
    let connector = tower::service_fn(move |_: Uri| {
        let config = config.clone();
        async move {
            let stream = TcpStream::connect(address).await?;
            let name = ServerName::try_from("peer.invalid").unwrap();
            TlsConnector::from(config).connect(name, stream).await.map(TokioIo::new)
        }
    });
    let channel = Endpoint::from_static("http://peer.invalid").connect_with_connector(connector).await?;
    Ok(PeerClient::new(channel).max_encoding_message_size(64 * 1024 * 1024))
}

fn node_id(member: &TestMember) -> u64 {
    member.node().control().status().node.0
}

fn vote_for(node: u64) -> Vote {
    Vote { leader: Some(LeaderId { term: 1_000, node }), committed: false }
}

fn error_code<T: std::fmt::Debug>(response: Result<T, tonic::Status>) -> Code {
    response.unwrap_err().code()
}

/// Asserts that every member still accepts writes.
async fn assert_all_accept_writes(members: &[TestMember], id: u64) {
    for (index, member) in members.iter().enumerate() {
        let id = id + index as u64;
        assert!(insert(&member.store(), id, new_item(id)).await.unwrap());
    }
}

/// Builds a wire entry that inserts a record, without using a store.
fn insert_entry(member: &TestMember, attempt: u8, id: u64) -> wire::TxEntry {
    let key = layout::row_key(Items::ID, &id.to_be_bytes());
    let fields = new_item(id).encode_to_vec();
    let put = wire::mutation::Kind::Put(wire::Put { key: key.clone(), fields, expires_ms: 0 });
    let status = member.node().control().status();
    wire::TxEntry {
        attempt: vec![attempt; 16],
        deadline_ms: status.clock.0 + 20_000,
        level: status.level,
        guards: vec![wire::Guard { kind: Some(wire::guard::Kind::Absent(key)) }],
        mutations: vec![wire::Mutation { kind: Some(put) }],
        ..wire::TxEntry::default()
    }
}

/// Sends the proposals in order, and returns the rejections. Waits for the given time for the first rejection, and
/// briefly for each further one.
async fn collect_rejections(
    client: &mut PeerClient<Channel>,
    proposals: Vec<Proposal>,
    mut wait: Duration,
) -> Vec<RejectionKind> {
    let batch = ProposeBatch { proposals };
    let stream = tokio_stream::iter([batch]).chain(tokio_stream::pending());
    let responses = client.propose(stream).await.unwrap().into_inner();
    // A response without rejections is a keep-alive.
    let mut responses = responses.map(|response| response.unwrap().rejections).filter(|batch| !batch.is_empty());
    let mut rejections = Vec::new();
    while let Ok(Some(batch)) = tokio::time::timeout(wait, responses.next()).await {
        rejections.extend(batch.iter().map(Rejection::kind));
        wait = SHORT_WAIT;
    }
    rejections
}

/// How long to wait for a rejection that is not expected.
const SHORT_WAIT: Duration = Duration::from_millis(700);

/// Sends proposals that are not expected to be rejected.
async fn propose(client: &mut PeerClient<Channel>, proposals: Vec<Proposal>) -> Vec<RejectionKind> {
    collect_rejections(client, proposals, SHORT_WAIT).await
}

/// Sends a proposal, and waits for its rejection.
async fn propose_invalid(client: &mut PeerClient<Channel>, proposal: Proposal) -> Vec<RejectionKind> {
    collect_rejections(client, vec![proposal], Duration::from_secs(30)).await
}

/// How long a follower rejects votes after it has heard from its leader.
const LEADER_LEASE: Duration = Duration::from_millis(800);

/// Returns whether a follower with a valid lease votes for the other follower, which claims a leadership transfer.
/// `transfer_from` receives the leader's vote.
async fn grants_transfer(transfer_from: impl Fn(Vote) -> Option<Vote>) -> bool {
    for _ in 0..5 {
        if let Some(granted) = request_transfer_vote(&transfer_from).await {
            return granted;
        }
    }
    panic!("no vote request got a response within the lease");
}

/// Returns `None` if the lease may have expired or the leader has changed, because the response then proves nothing.
async fn request_transfer_vote(transfer_from: impl Fn(Vote) -> Option<Vote>) -> Option<bool> {
    let mut members = start_cluster(|_| {}).await;
    assert_all_accept_writes(&members, 1).await;
    let leader = wait_for_leader(&members).await;
    let candidate = &members[(leader + 1) % 3];
    let voter = &members[(leader + 2) % 3];
    let mut client = connect_peer(candidate, voter).await;
    let vote = vote_for(node_id(candidate));
    let last = Some(LogId { leader: Some(LeaderId { term: 999, node: 1 }), index: 1_000_000 });
    let election = VoteRequest { vote: Some(vote), last, ..VoteRequest::default() };
    // A write renews the voter's lease.
    let renewed = Instant::now();
    assert!(insert(&voter.store(), 10, new_item(10)).await.unwrap());
    let leader_vote = client.pre_vote(election).await.unwrap().into_inner().vote.unwrap();
    let transfer = VoteRequest { leadership_transfer: true, transfer_from: transfer_from(leader_vote), ..election };
    let granted = client.vote(transfer).await.unwrap().into_inner().granted;
    let has_same_leader = leader_vote.committed && leader_vote.leader.unwrap().node == node_id(&members[leader]);
    let is_conclusive = has_same_leader && renewed.elapsed() < LEADER_LEASE;
    for member in &mut members {
        member.stop().await;
    }
    is_conclusive.then_some(granted)
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_transfer_from_the_current_leader_overrides_its_lease() {
    assert!(grants_transfer(Some).await);
    let former_leader = Some(LeaderId { term: 0, node: 1 });
    assert!(!grants_transfer(|vote| Some(Vote { leader: former_leader, ..vote })).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_transfer_to_a_node_of_release_0_3_overrides_the_lease() {
    assert!(grants_transfer(|_| None).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn member_cannot_send_messages_in_the_name_of_another() {
    let mut members = start_cluster(|_| {}).await;
    let mut client = connect_peer(&members[1], &members[0]).await;
    let own_id = node_id(&members[1]);
    let other = node_id(&members[2]);

    let request = VoteRequest { vote: Some(vote_for(other)), leadership_transfer: true, ..VoteRequest::default() };
    assert_eq!(error_code(client.vote(request).await), Code::PermissionDenied);
    assert_eq!(error_code(client.pre_vote(request).await), Code::PermissionDenied);
    let transfer = TransferRequest { from: Some(vote_for(other)), to: own_id, last: None };
    assert_eq!(error_code(client.transfer(transfer).await), Code::PermissionDenied);
    let append = AppendRequest { vote: Some(vote_for(other)), previous: None, entries: Vec::new(), committed: None };
    let mut responses = client.append(tokio_stream::iter([append])).await.unwrap().into_inner();
    assert_eq!(error_code(responses.message().await), Code::PermissionDenied);
    let beat = HeartbeatRequest { vote: Some(vote_for(other)), previous: None, committed: None };
    let mut responses = client.heartbeat(tokio_stream::iter([beat])).await.unwrap().into_inner();
    assert_eq!(error_code(responses.message().await), Code::PermissionDenied);
    let cluster_id = members[0].node().control().status().cluster_id;
    let hello_request = |cluster_id: &str, node| HelloRequest {
        cluster_id: cluster_id.to_owned(),
        node,
        last: None,
        supported_level: 1,
        version: String::new(),
        applied: 0,
        disk: 0,
        address: String::new(),
        reports: Vec::new(),
    };
    assert_eq!(error_code(client.hello(hello_request(&cluster_id, other)).await), Code::PermissionDenied);
    assert_eq!(error_code(client.hello(hello_request("another", own_id)).await), Code::PermissionDenied);
    assert!(client.hello(hello_request(&cluster_id, own_id)).await.is_ok());
    let header_chunk = |vote: u64, cluster_id: &str, level| SnapshotChunk {
        part: Some(snapshot_chunk::Part::Header(SnapshotHeader {
            format: 1,
            vote: Some(vote_for(vote)),
            last: Some(LogId { leader: Some(LeaderId { term: 1, node: 1 }), index: 1 }),
            membership: Some(StoredMembership { log_id: None, membership: Some(Membership::default()) }),
            cluster_id: cluster_id.to_owned(),
            level,
        })),
    };
    let mut send_snapshot = async |chunk| error_code(client.snapshot(tokio_stream::iter([chunk])).await);
    assert_eq!(send_snapshot(header_chunk(other, &cluster_id, 1)).await, Code::PermissionDenied);
    assert_eq!(send_snapshot(header_chunk(own_id, "another", 1)).await, Code::PermissionDenied);
    assert_eq!(send_snapshot(header_chunk(own_id, &cluster_id, u32::MAX)).await, Code::FailedPrecondition);
    assert_eq!(send_snapshot(header_chunk(own_id, &cluster_id, 1)).await, Code::DataLoss);
    assert_eq!(send_snapshot(SnapshotChunk { part: None }).await, Code::InvalidArgument);

    assert_all_accept_writes(&members, 10).await;
    for member in &mut members {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn malformed_peer_messages_are_rejected_without_harm() {
    let mut members = start_cluster(|_| {}).await;
    let leader = wait_for_leader(&members).await;
    let member = (leader + 1) % 3;
    let mut client = connect_peer(&members[member], &members[leader]).await;

    assert_eq!(error_code(client.vote(VoteRequest::default()).await), Code::InvalidArgument);
    assert_eq!(error_code(client.transfer(TransferRequest::default()).await), Code::InvalidArgument);
    let mut responses = client.append(tokio_stream::iter([AppendRequest::default()])).await.unwrap().into_inner();
    assert_eq!(error_code(responses.message().await), Code::InvalidArgument);
    let mut responses = client.heartbeat(tokio_stream::iter([HeartbeatRequest::default()])).await.unwrap().into_inner();
    assert_eq!(error_code(responses.message().await), Code::InvalidArgument);
    let record = LogRecord {
        log_id: Some(LogId { leader: Some(LeaderId { term: 1, node: 1 }), index: 1 }),
        payload: Some(log_record::Payload::Transaction(vec![0; 9 * 1024 * 1024].into())),
    };
    let with_gap = AppendRequest {
        vote: Some(vote_for(node_id(&members[member]))),
        previous: None,
        entries: vec![LogRecord {
            log_id: record.log_id,
            payload: Some(log_record::Payload::Transaction(Vec::new().into())),
        }],
        committed: None,
    };
    let mut responses = client.append(tokio_stream::iter([with_gap])).await.unwrap().into_inner();
    let status = responses.message().await.unwrap_err();
    assert!(status.message().contains("entry 1 where entry 0 must be"), "{status}");
    let huge = AppendRequest {
        vote: Some(vote_for(node_id(&members[member]))),
        previous: None,
        entries: vec![record],
        committed: None,
    };
    let mut responses = client.append(tokio_stream::iter([huge])).await.unwrap().into_inner();
    assert_eq!(error_code(responses.message().await), Code::OutOfRange);

    let sound = insert_entry(&members[leader], 1, 500);
    let proposal = |entry: &wire::TxEntry| Proposal { entry: entry.encode_to_vec(), is_resend: false };
    let mut unknown_guard = sound.clone();
    unknown_guard.guards.push(wire::Guard { kind: None });
    let mut foreign = sound.clone();
    let key = layout::row_key(raft_store_core::TableId(8_888), b"x");
    foreign.mutations = vec![wire::Mutation { kind: Some(wire::mutation::Kind::Delete(key)) }];
    let mut position = sound.clone();
    let key = layout::meta_key("position");
    position.mutations = vec![wire::Mutation { kind: Some(wire::mutation::Kind::Delete(key)) }];
    let mut level = sound.clone();
    level.mutations = vec![wire::Mutation { kind: Some(wire::mutation::Kind::Level(u32::MAX)) }];
    assert_eq!(propose_invalid(&mut client, proposal(&foreign)).await, [RejectionKind::RefusalUnknownTable]);
    for malformed in [unknown_guard, position, level] {
        let rejections = propose_invalid(&mut client, proposal(&malformed)).await;
        assert_eq!(rejections, [RejectionKind::RefusalMalformed]);
    }
    let mut far_deadline_entry = sound.clone();
    far_deadline_entry.deadline_ms += 3_600_000;
    assert_eq!(
        propose_invalid(&mut client, proposal(&far_deadline_entry)).await,
        [RejectionKind::RefusalDeadlineTooFar]
    );
    let mut late_entry = sound.clone();
    late_entry.deadline_ms = 1;
    assert_eq!(propose_invalid(&mut client, proposal(&late_entry)).await, [RejectionKind::RefusalLate]);
    let mut newer = sound.clone();
    newer.level += 1;
    assert_eq!(propose_invalid(&mut client, proposal(&newer)).await, [RejectionKind::RefusalLevel]);
    let garbage = Proposal { entry: vec![0xff; 40], is_resend: false };
    assert_eq!(propose(&mut client, vec![garbage]).await, []);
    let mut follower = connect_peer(&members[leader], &members[member]).await;
    assert_eq!(propose_invalid(&mut follower, proposal(&sound)).await, [RejectionKind::RefusalNotLeader]);

    let store = members[member].store();
    assert_eq!(get(&store, Freshness::Linearizable, 500).await.unwrap(), None, "a rejected entry took effect");
    assert_all_accept_writes(&members, 10).await;
    for member in &mut members {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn attempt_resent_through_two_leaders_takes_effect_once() {
    let mut members = start_cluster(|_| {}).await;
    let leader = wait_for_leader(&members).await;
    let mut client = connect_peer(&members[(leader + 1) % 3], &members[leader]).await;
    let attempt = insert_entry(&members[leader], 7, 700);
    let first_send = Proposal { entry: attempt.encode_to_vec(), is_resend: false };
    let resend = || Proposal { entry: attempt.encode_to_vec(), is_resend: true };
    assert_eq!(propose(&mut client, vec![first_send, resend(), resend()]).await, []);
    let read = async |store: raft_store_core::Store| {
        let request = StoreRequest::new("test");
        let stored_item = store.view(&request, Freshness::Linearizable, |view| view.get::<Items>(&700)).await;
        stored_item.unwrap().value.unwrap().revision
    };
    while get(&members[leader].store(), Freshness::Linearizable, 700).await.unwrap().is_none() {
        assert!(
            members[leader].node().control().status().clock.0 < attempt.deadline_ms,
            "the attempt was not committed before its deadline"
        );
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    let first = read(members[leader].store()).await;

    members[leader].node().control().transfer_leadership(&StoreRequest::new("test"), None).await.unwrap();
    wait_until("the next one leads", || {
        members.iter().any(|member| member.node().control().status().state == "leader")
            && members[leader].node().control().status().state != "leader"
    })
    .await;
    let next = wait_for_leader(&members).await;
    let mut client = connect_peer(&members[leader], &members[next]).await;
    let applied = members[next].node().control().status().applied_index;
    assert_eq!(propose(&mut client, vec![resend(), resend()]).await, []);
    wait_until("both are in the log", || members[next].node().control().status().applied_index >= applied + 2).await;
    for member in &members {
        assert_eq!(read(member.store()).await, first, "the attempt was applied twice");
    }
    for member in &mut members {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn certificate_of_a_removed_member_is_rejected() {
    let mut members = start_cluster(|_| {}).await;
    let leader = wait_for_leader(&members).await;
    let removed_index = (leader + 1) % 3;
    let id = node_id(&members[removed_index]);
    let mut before = connect_peer(&members[removed_index], &members[leader]).await;
    let (request_sender, request_receiver) = tokio::sync::mpsc::channel(1);
    let mut responses =
        before.read_index(tokio_stream::wrappers::ReceiverStream::new(request_receiver)).await.unwrap().into_inner();
    for _ in 0..2 {
        request_sender.send(ReadIndexRequest {}).await.unwrap();
        assert!(responses.message().await.unwrap().is_some());
    }
    members[leader]
        .node()
        .control()
        .remove(&StoreRequest::new("test"), NodeId(id), MemberData::Destroyed)
        .await
        .unwrap();
    let other = (leader + 2) % 3;
    wait_until("the other knows", || members[other].node().control().status().members.len() == 2).await;

    for to in [leader, other] {
        let mut client = connect_peer(&members[removed_index], &members[to]).await;
        let request = VoteRequest { vote: Some(vote_for(id)), leadership_transfer: true, ..VoteRequest::default() };
        assert_eq!(error_code(client.vote(request).await), Code::PermissionDenied);
        assert_eq!(error_code(client.propose(tokio_stream::pending()).await), Code::PermissionDenied);
        assert_eq!(error_code(client.read_index(tokio_stream::pending()).await), Code::PermissionDenied);
        assert_eq!(error_code(client.append(tokio_stream::pending()).await), Code::PermissionDenied);
    }
    assert_eq!(
        error_code(before.read_index(tokio_stream::pending()).await),
        Code::PermissionDenied,
        "an open connection"
    );
    request_sender.send(ReadIndexRequest {}).await.unwrap();
    let rejections = responses.message().await.map(|_| ());
    assert!(matches!(error_code(rejections), Code::PermissionDenied | Code::Unavailable), "an open stream");
    for member in &mut members {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn anonymous_callers_may_only_join_and_cannot_lock_members_out() {
    let mut members = start_cluster(|_| {}).await;
    let address = members[0].options.peer_listen;
    // Connections that send garbage or nothing at all.
    let mut idle = Vec::new();
    for noise in [&b"GET / HTTP/1.1\r\n\r\n"[..], &[0x16, 3, 1, 0xff, 0xff], &[]] {
        let mut stream = TcpStream::connect(address).await.unwrap();
        stream.write_all(noise).await.unwrap();
        idle.push(stream);
    }
    let mut response = Vec::new();
    drop(idle[0].read_to_end(&mut response).await);
    assert!(!response.starts_with(b"HTTP"));

    let dir = &members[1].options.data_dir;
    let ca = CertificateDer::from(std::fs::read(dir.join("ca.der")).unwrap());
    let pin = raft_store::trust::CaPin::from_certificate(&ca).unwrap();
    let clock = WallClock::new(|| {
        let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap();
        u64::try_from(since.as_millis()).unwrap()
    });
    let config = raft_store::trust::join_tls::join_client_config(pin, &clock).unwrap();
    let connect = || {
        let config = config.clone();
        let connector = tower::service_fn(move |_: Uri| {
            let config = config.clone();
            async move {
                let stream = TcpStream::connect(address).await?;
                let name = ServerName::try_from("peer.invalid").unwrap();
                TlsConnector::from(config).connect(name, stream).await.map(TokioIo::new)
            }
        });
        async move { Endpoint::from_static("http://peer.invalid").connect_with_connector(connector).await }
    };
    let mut client = PeerClient::new(connect().await.unwrap());
    assert_eq!(error_code(client.read_index(tokio_stream::pending()).await), Code::Unauthenticated);
    assert_eq!(error_code(client.vote(VoteRequest::default()).await), Code::Unauthenticated);
    assert_eq!(error_code(client.append(tokio_stream::pending()).await), Code::Unauthenticated);
    assert_eq!(error_code(client.propose(tokio_stream::pending()).await), Code::Unauthenticated);
    assert_eq!(
        error_code(client.snapshot(tokio_stream::iter([SnapshotChunk::default()])).await),
        Code::Unauthenticated
    );
    assert_eq!(error_code(client.join(JoinRequest::default()).await), Code::PermissionDenied);

    // Older connections are evicted for newer ones: eighty can connect, but only a few stay open.
    let mut open_connections = Vec::new();
    for _ in 0..80 {
        let stream = TcpStream::connect(address).await.unwrap();
        let name = ServerName::try_from("peer.invalid").unwrap();
        open_connections.extend(TlsConnector::from(config.clone()).connect(name, stream).await.ok());
    }
    assert!(!open_connections.is_empty());
    for _ in 0..500 {
        let mut open = Vec::new();
        for mut stream in open_connections {
            let mut buffer = [0; 256];
            let read = tokio::time::timeout(Duration::from_millis(1), stream.read(&mut buffer)).await;
            if matches!(read, Err(_) | Ok(Ok(1..))) {
                open.push(stream);
            }
        }
        open_connections = open;
        if open_connections.len() <= 32 {
            break;
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    assert!(open_connections.len() <= 32, "{} unauthenticated connections are still open", open_connections.len());
    let mut member = connect_peer(&members[1], &members[0]).await;
    assert!(member.append(tokio_stream::pending()).await.is_ok());
    assert_all_accept_writes(&members, 10).await;
    for member in &mut members {
        member.stop().await;
    }
}
