//! Implements openraft's network traits: the client side of the Raft RPCs.

use std::future::Future;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use futures::stream::{BoxStream, Stream, StreamExt};
use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Timeout, Unreachable};
use openraft::network::v2::RaftNetworkV2;
use openraft::network::{Backoff, RPCOption, RPCTypes, RaftNetworkFactory};
use openraft::raft::{
    AppendEntriesRequest, AppendError, AppendResult, SnapshotResponse, TransferLeaderError, TransferLeaderRequest,
    TransferLeaderResponse, VoteRequest, VoteResponse,
};
use raft_store_core::Mutant;
use tokio_util::task::AbortOnDropHandle;
use tonic::transport::Channel;

use super::announce::{LogAnnouncement, ReplicationTracker};
use super::call_stream::CallStream;
use super::channels::{ChannelPurpose, PeerChannels};
use super::commit_coalescing::coalesce_commits;
use super::gate::PeerGate;
use super::heartbeat_acks::HeartbeatAcks;
use super::{heartbeat, keep_alive, snapshots};
use crate::cluster::{CatchUpTracker, LogRetention, Reachability};
use crate::convert::{
    entry_to_proto, log_id_from_proto, log_id_to_proto, malformed, optional_log_id_from_proto, vote_from_proto,
    vote_to_proto,
};
use crate::env::SharedEnv;
use crate::fatal_error::FatalErrorSink;
use crate::machine::{Snapshot, SnapshotSource};
use crate::metrics::PeerFailureCounter;
use crate::proto::peer_client::PeerClient;
use crate::proto::{self, append_response, transfer_response};
use crate::types::{ElectionPhase, LogId, PeerNode, TypeConfig, Vote};

/// Creates openraft's network clients.
#[derive(Clone)]
pub(crate) struct NetworkFactory {
    pub(crate) node: u64,
    pub(crate) cluster_id: String,
    pub(crate) channels: Arc<PeerChannels>,
    pub(crate) failures: Arc<PeerFailureCounter>,
    pub(crate) env: SharedEnv,
    pub(crate) gate: Arc<PeerGate>,
    pub(crate) replication: ReplicationTracker,
    pub(crate) acks: Arc<HeartbeatAcks>,
    pub(crate) reachability: Arc<Reachability>,
    pub(crate) catch_up: Arc<CatchUpTracker>,
    pub(crate) fatal_errors: Arc<FatalErrorSink>,
}

impl NetworkFactory {
    fn create_network(&self, target: u64, node: &PeerNode, purpose: ChannelPurpose) -> PeerNetwork {
        let peer = RemotePeer {
            local_node: self.node,
            target,
            cluster_id: self.cluster_id.clone(),
            client: self.channels.client(target, &node.address, purpose),
            failures: Arc::clone(&self.failures),
            env: self.env.clone(),
            gate: Arc::clone(&self.gate),
            replication: self.replication.clone(),
            acks: Arc::clone(&self.acks),
            reachability: Arc::clone(&self.reachability),
            catch_up: Arc::clone(&self.catch_up),
            fatal_errors: Arc::clone(&self.fatal_errors),
        };
        PeerNetwork { peer, purpose, heartbeats: None, snapshot: None }
    }
}

impl RaftNetworkFactory<TypeConfig> for NetworkFactory {
    type Network = PeerNetwork;

    async fn new_client(&mut self, target: u64, node: &PeerNode) -> PeerNetwork {
        self.create_network(target, node, ChannelPurpose::Append)
    }

    async fn new_heartbeat_client(&mut self, target: u64, node: &PeerNode) -> PeerNetwork {
        self.create_network(target, node, ChannelPurpose::Heartbeat)
    }

    async fn new_snapshot_client(&mut self, target: u64, node: &PeerNode) -> PeerNetwork {
        self.create_network(target, node, ChannelPurpose::Snapshot)
    }
}

/// Delay between attempts to reach a peer that is down. It is shorter than the heartbeat interval, so that a peer that
/// returns is found immediately.
const RECONNECT_DELAY: Duration = Duration::from_millis(80);

/// The timeout for opening a stream. openraft suggests less than a heartbeat interval, which is too short over a long
/// distance: the stream would never open.
const STREAM_OPEN_TIMEOUT: Duration = Duration::from_secs(2);

/// A client for one peer and one purpose.
pub(crate) struct PeerNetwork {
    peer: RemotePeer,
    purpose: ChannelPurpose,
    /// The stream of the previous heartbeat, if that heartbeat got a response.
    heartbeats: Option<HeartbeatStream>,
    snapshot: Option<SnapshotTransfer>,
}

/// A snapshot that is being sent.
///
/// While a leader has no quorum, openraft drops its call every few seconds and repeats it. A transfer that restarted
/// each time might never reach the very follower that the quorum needs, so it continues in a task until openraft drops
/// the client.
struct SnapshotTransfer {
    last_log_id: Option<LogId>,
    task: AbortOnDropHandle<Result<Vote, tonic::Status>>,
    retention: LogRetention,
}

/// The connection to a peer, and the shared state that tracks that peer.
struct RemotePeer {
    local_node: u64,
    target: u64,
    cluster_id: String,
    client: PeerClient<Channel>,
    failures: Arc<PeerFailureCounter>,
    env: SharedEnv,
    gate: Arc<PeerGate>,
    replication: ReplicationTracker,
    acks: Arc<HeartbeatAcks>,
    reachability: Arc<Reachability>,
    catch_up: Arc<CatchUpTracker>,
    fatal_errors: Arc<FatalErrorSink>,
}

type RpcError = RPCError<TypeConfig>;
type HeartbeatStream = CallStream<proto::HeartbeatRequest, proto::HeartbeatResponse>;

fn append_to_proto(request: &AppendEntriesRequest<TypeConfig>) -> proto::AppendRequest {
    proto::AppendRequest {
        vote: Some(vote_to_proto(&request.vote)),
        previous: request.prev_log_id.as_ref().map(log_id_to_proto),
        entries: request.entries.iter().map(entry_to_proto).collect(),
        committed: request.leader_commit.as_ref().map(log_id_to_proto),
    }
}

fn append_result_from_proto(response: proto::AppendResponse) -> io::Result<AppendResult<TypeConfig>> {
    use append_response::Result as AppendOutcome;
    Ok(match response.result.ok_or_else(|| malformed("append response"))? {
        AppendOutcome::Matched(matched) => Ok(optional_log_id_from_proto(matched.log_id)?),
        // The protocol has no hint about the follower's log, so openraft finds the last common entry by binary search.
        AppendOutcome::Conflict(log_id) => {
            Err(AppendError::Conflict { log_id: log_id_from_proto(log_id)?, hint: None })
        }
        AppendOutcome::Higher(vote) => Err(AppendError::HigherVote(vote_from_proto(Some(vote))?)),
    })
}

fn network_error(error: &io::Error) -> RpcError {
    RPCError::Network(NetworkError::new(error))
}

impl RemotePeer {
    fn record_failure(&self, kind: RPCTypes, status: &tonic::Status) -> RpcError {
        self.failures.record(self.target, kind_name(kind));
        match status.code() {
            // An unreachable peer triggers a backoff; every other failure is retried soon.
            tonic::Code::Unavailable | tonic::Code::Unimplemented | tonic::Code::PermissionDenied => {
                RPCError::Unreachable(Unreachable::new(status))
            }
            tonic::Code::DeadlineExceeded => self.timeout_error(kind, Duration::ZERO),
            _ => RPCError::Network(NetworkError::new(status)),
        }
    }

    fn timeout_error(&self, action: RPCTypes, timeout: Duration) -> RpcError {
        RPCError::Timeout(Timeout { action, id: self.local_node, target: self.target, timeout })
    }

    /// Runs one RPC with a timeout.
    async fn call<T>(
        &self,
        kind: RPCTypes,
        timeout: Duration,
        call: impl Future<Output = Result<tonic::Response<T>, tonic::Status>>,
    ) -> Result<T, RpcError> {
        match tokio::time::timeout(timeout, call).await {
            Ok(Ok(response)) => Ok(response.into_inner()),
            Ok(Err(status)) => Err(self.record_failure(kind, &status)),
            Err(_) => {
                self.failures.record(self.target, kind_name(kind));
                Err(self.timeout_error(kind, timeout))
            }
        }
    }

    /// Opens a stream. A peer that announces less than it has acknowledged to this leader is rejected from then on, and
    /// openraft sees none of its responses (docs/internals/store.md, rule 15).
    async fn open_stream<A>(
        &self,
        call: impl Future<Output = Result<tonic::Response<tonic::Streaming<A>>, tonic::Status>>,
    ) -> Result<tonic::Streaming<A>, RpcError> {
        self.gate.check_target(self.target).map_err(|status| self.record_failure(RPCTypes::AppendEntries, &status))?;
        // Read before the call, because the announcement may or may not include what the peer acknowledges in the
        // meantime.
        let had = self.replication.acknowledged_by(self.target);
        let announced = async move {
            let response = call.await?;
            let announced = LogAnnouncement::read(response.metadata())
                .map_err(|error| tonic::Status::internal(error.to_string()))?;
            Ok(tonic::Response::new((response.into_inner(), announced)))
        };
        let (responses, announced) = self.call(RPCTypes::AppendEntries, STREAM_OPEN_TIMEOUT, announced).await?;
        if let Some(had) = had.filter(|had| announced.has_lost_entries(had)) {
            tracing::error!(node = self.target, ?had, has = ?announced, "a member has lost log entries that it had acknowledged; rejecting it");
            self.gate.reject_for_lost_data(self.target);
            self.gate
                .check_target(self.target)
                .map_err(|status| self.record_failure(RPCTypes::AppendEntries, &status))?;
        }
        Ok(responses)
    }

    /// Completes when the peer acknowledges another append, but only under the mutant that mistakes this for a
    /// heartbeat response.
    async fn mutant_append_ack(&self) {
        if !Mutant::ConfirmedByAppends.is_active() {
            return std::future::pending().await;
        }
        let matched_log_id =
            || self.replication.acknowledged_by(self.target).map(|acknowledged| acknowledged.last_log_id);
        let before = matched_log_id();
        while matched_log_id() <= before {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// Sends a heartbeat and waits for its response, reusing the previous heartbeat's stream if that is still open. No
    /// timeout is needed: pings close the connection to a peer that is gone, and a later heartbeat would not get an
    /// earlier response.
    async fn exchange_heartbeat(
        &self,
        stream: Option<HeartbeatStream>,
        request: proto::HeartbeatRequest,
    ) -> Result<(proto::HeartbeatResponse, HeartbeatStream), RpcError> {
        if let Some(stream) = stream
            && let Ok(exchange) = stream.call(request).await
        {
            return Ok(exchange);
        }
        // There is no stream yet, or its peer is gone, or it ended with an error.
        let mut client = self.client.clone();
        let stream = CallStream::open(async |requests| {
            let call = async move { client.heartbeat(requests).await };
            let open_result = self.open_stream(call).await;
            if open_result.is_err() {
                // openraft has no backoff for heartbeats, and every read triggers one.
                tokio::time::sleep(RECONNECT_DELAY).await;
            }
            open_result
        });
        stream.await?.call(request).await.map_err(|status| self.record_failure(RPCTypes::AppendEntries, &status))
    }

    fn start_snapshot(&self, vote: Vote, snapshot: Snapshot) -> SnapshotTransfer {
        let node = self.target;
        let last = snapshot.meta.last_log_id;
        let env = self.env.clone();
        let index = last.map_or(0, |last| last.index);
        let started_at = env.boot_time();
        tracing::info!(node, index, "sending a snapshot");
        let retention = self.catch_up.start_transfer(node, index);
        let client = self.client.clone();
        let fatal_errors = Arc::clone(&self.fatal_errors);
        let sending = snapshots::send(client, vote, snapshot, self.cluster_id.clone(), env.clone(), fatal_errors);
        let task = tokio::spawn(async move {
            let sent = sending.await;
            let took_ms = env.boot_time().saturating_sub(started_at).as_millis();
            match &sent {
                Ok(_) => tracing::info!(node, index, took_ms, "a snapshot was installed"),
                Err(status) => {
                    tracing::warn!(node, code = ?status.code(), error = status.message(), "failed to transfer a snapshot");
                }
            }
            sent
        });
        SnapshotTransfer { last_log_id: last, task: AbortOnDropHandle::new(task), retention }
    }

    async fn request_vote(
        &self,
        rpc: VoteRequest<TypeConfig>,
        option: RPCOption,
        phase: ElectionPhase,
    ) -> Result<VoteResponse<TypeConfig>, RpcError> {
        let request = proto::VoteRequest {
            vote: Some(vote_to_proto(&rpc.vote)),
            last: rpc.last_log_id.as_ref().map(log_id_to_proto),
            leadership_transfer: rpc.leadership_transfer_from.is_some(),
            transfer_from: rpc.leadership_transfer_from.as_ref().map(vote_to_proto),
        };
        let mut client = self.client.clone();
        let call = async move {
            match phase {
                ElectionPhase::PreVote => client.pre_vote(request).await,
                ElectionPhase::Vote => client.vote(request).await,
            }
        };
        let response = self.call(RPCTypes::Vote, option.soft_ttl(), call).await?;
        let parse = || -> io::Result<VoteResponse<TypeConfig>> {
            let last = optional_log_id_from_proto(response.last)?;
            Ok(VoteResponse::new(vote_from_proto(response.vote)?, last, response.granted))
        };
        parse().map_err(|error| network_error(&error))
    }
}

const fn kind_name(kind: RPCTypes) -> &'static str {
    match kind {
        RPCTypes::Vote | RPCTypes::PreVote => "vote",
        RPCTypes::AppendEntries => "append",
        RPCTypes::InstallSnapshot => "snapshot",
        RPCTypes::TransferLeader => "transfer",
        _ => "other",
    }
}

impl PeerNetwork {
    /// Sends a heartbeat and records its acknowledgement.
    async fn send_heartbeat(
        &mut self,
        request: AppendEntriesRequest<TypeConfig>,
    ) -> Result<AppendResult<TypeConfig>, RpcError> {
        let peer = &self.peer;
        peer.gate.check_target(peer.target).map_err(|status| peer.record_failure(RPCTypes::AppendEntries, &status))?;
        let sent = peer.acks.register(request.vote.leader_id);
        let response = tokio::select! {
            biased;
            exchanged = peer.exchange_heartbeat(self.heartbeats.take(), heartbeat::request_to_proto(&request)) => {
                let (response, stream) = exchanged?;
                self.heartbeats = Some(stream);
                response
            }
            () = peer.mutant_append_ack() => heartbeat::response_to_proto(&Ok(None)),
        };
        if heartbeat::accepts_leader(&response) {
            peer.acks.acknowledge(peer.target, sent);
        }
        peer.reachability.record_follower_report(peer.target, peer.env.boot_time(), response.leader_unreachable);
        heartbeat::result_from_proto(response).map_err(|error| network_error(&error))
    }
}

impl RaftNetworkV2<TypeConfig> for PeerNetwork {
    type SnapshotData = SnapshotSource;

    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<AppendResult<TypeConfig>, RpcError> {
        let mut stream = self.stream_append(futures::stream::iter([rpc]), option).await?;
        stream.next().await.ok_or_else(|| network_error(&malformed("append stream: no response")))?
    }

    fn stream_append<S>(
        &mut self,
        input: S,
        _: RPCOption,
    ) -> BoxFuture<'_, Result<BoxStream<'_, Result<AppendResult<TypeConfig>, RpcError>>, RpcError>>
    where
        S: Stream<Item = AppendEntriesRequest<TypeConfig>> + openraft::OptionalSend + Unpin + 'static,
    {
        Box::pin(async move {
            if self.purpose == ChannelPurpose::Heartbeat {
                let mut input = input;
                let Some(request) = input.next().await else { return Ok(futures::stream::empty().boxed()) };
                return Ok(futures::stream::once(async move { self.send_heartbeat(request).await }).boxed());
            }
            let peer = &self.peer;
            let requests = coalesce_commits(input, peer.target).map(|request| append_to_proto(&request));
            let mut client = peer.client.clone();
            let responses =
                peer.open_stream(async move { client.append(keep_alive::build_request(requests)).await }).await?;
            let results = keep_alive::remove(responses).map(move |response| match response {
                Ok(response) => append_result_from_proto(response).map_err(|error| network_error(&error)),
                Err(status) => Err(peer.record_failure(RPCTypes::AppendEntries, &status)),
            });
            Ok(results.boxed())
        })
    }

    async fn vote(
        &mut self,
        rpc: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RpcError> {
        self.peer.request_vote(rpc, option, ElectionPhase::Vote).await
    }

    async fn pre_vote(
        &mut self,
        rpc: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RpcError> {
        self.peer.request_vote(rpc, option, ElectionPhase::PreVote).await
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + openraft::OptionalSend + 'static,
        _: RPCOption,
    ) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
        let peer = &self.peer;
        let to_error = |status: tonic::Status| peer.record_failure(RPCTypes::InstallSnapshot, &status);
        let running = self.snapshot.take().filter(|transfer| transfer.last_log_id == snapshot.meta.last_log_id);
        peer.gate.check_target(peer.target).map_err(to_error)?;
        let transfer = self.snapshot.insert(running.unwrap_or_else(|| peer.start_snapshot(vote, snapshot)));
        let joined = tokio::select! {
            biased;
            closed = cancel => return Err(StreamingError::Closed(closed)),
            joined = &mut transfer.task => joined,
        };
        let finished = self.snapshot.take();
        let vote = joined.unwrap_or_else(|error| Err(tonic::Status::internal(error.to_string()))).map_err(to_error)?;
        if let Some(transfer) = finished {
            transfer.retention.complete();
        }
        Ok(SnapshotResponse::new(vote))
    }

    /// Only snapshots are retried with openraft's growing delays: a follower that has returned may be needed for the
    /// next commit.
    fn backoff(&self) -> Option<Backoff> {
        (self.purpose != ChannelPurpose::Snapshot).then(|| Backoff::new(std::iter::repeat(RECONNECT_DELAY)))
    }

    async fn transfer_leader(
        &mut self,
        req: TransferLeaderRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<TransferLeaderResponse<TypeConfig>, RpcError> {
        let request = proto::TransferRequest {
            from: Some(vote_to_proto(req.from_leader())),
            to: *req.to_node_id(),
            last: req.last_log_id().map(log_id_to_proto),
        };
        let mut client = self.peer.client.clone();
        let call = client.transfer(request);
        let response = self.peer.call(RPCTypes::TransferLeader, option.soft_ttl(), call).await?;
        transfer_result_from_proto(response).map_err(|error| network_error(&error))
    }
}

fn transfer_result_from_proto(response: proto::TransferResponse) -> io::Result<TransferLeaderResponse<TypeConfig>> {
    use transfer_response::Result as TransferOutcome;
    Ok(match response.result.ok_or_else(|| malformed("transfer response"))? {
        TransferOutcome::Done(_) => Ok(()),
        TransferOutcome::VoteChanged(changed) => Err(TransferLeaderError::VoteChanged {
            expected: vote_from_proto(changed.expected)?,
            actual: vote_from_proto(changed.actual)?,
        }),
        TransferOutcome::NotFlushed(ids) => Err(TransferLeaderError::LogNotFlushed {
            expected: optional_log_id_from_proto(ids.expected)?,
            actual: optional_log_id_from_proto(ids.actual)?,
        }),
    })
}
