//! Transfers snapshots between nodes. A failed transfer restarts from the beginning; it does not resume.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use prost::Message;
use raft_store_core::ClusterLevel;
use tokio::sync::{mpsc, watch};
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::Channel;
use tonic::{Status, Streaming};

use crate::convert::vote_from_proto;
use crate::disk::SharedVolume;
use crate::env::SharedEnv;
use crate::fatal_error::FatalErrorSink;
use crate::machine::{ChunkReader, Snapshot, SnapshotReceiver, SnapshotSource, StreamHeader, parse_header};
use crate::proto::peer_client::PeerClient;
use crate::proto::{SnapshotChunk, snapshot_chunk::Part};
use crate::types::{SnapshotMeta, Vote};

/// Number of chunks that are read ahead of the network.
const READ_AHEAD_CHUNKS: usize = 4;
/// How long either side waits for the next chunk.
const IDLE_TIMEOUT: Duration = Duration::from_secs(20);
/// How long the sender waits for the next chunk to be consumed, or for the response after the last one. The receiver
/// installs the snapshot before it responds.
const INSTALL_TIMEOUT: Duration = Duration::from_secs(600);

fn io_error_to_status(error: &io::Error) -> Status {
    match error.kind() {
        io::ErrorKind::InvalidData => Status::data_loss(error.to_string()),
        _ => Status::internal(error.to_string()),
    }
}

/// Sends a snapshot and waits until it is installed. Chunks are produced while they are sent.
pub(super) async fn send(
    mut client: PeerClient<Channel>,
    vote: Vote,
    snapshot: Snapshot,
    cluster_id: String,
    env: SharedEnv,
    fatal_errors: Arc<FatalErrorSink>,
) -> Result<Vote, Status> {
    let (sender, receiver) = mpsc::channel::<SnapshotChunk>(READ_AHEAD_CHUNKS);
    let (progress_sender, mut progress) = watch::channel(());
    let stream_header = StreamHeader { vote, meta: snapshot.meta, cluster_id };
    let producer = tokio::spawn(async move {
        let produced = produce_chunks(env, snapshot.snapshot, stream_header, sender, progress_sender).await;
        if let Err(error) = &produced {
            // The checkpoint shares its files with the database.
            fatal_errors.report_checkpoint_error(error);
        }
        produced
    });
    let call = client.snapshot(ReceiverStream::new(receiver));
    tokio::pin!(call);
    let response = loop {
        tokio::select! {
            response = &mut call => break response?.into_inner(),
            Ok(()) = progress.changed() => {}
            () = tokio::time::sleep(INSTALL_TIMEOUT) => {
                return Err(Status::deadline_exceeded("the snapshot was not installed in time"));
            }
        }
    };
    match producer.await {
        Ok(Ok(())) => {}
        Ok(Err(error)) => return Err(io_error_to_status(&error)),
        Err(error) => return Err(Status::internal(error.to_string())),
    }
    vote_from_proto(response.vote).map_err(|error| io_error_to_status(&error))
}

/// Reads chunks as fast as the network consumes them.
async fn produce_chunks(
    env: SharedEnv,
    source: SnapshotSource,
    stream_header: StreamHeader,
    sender: mpsc::Sender<SnapshotChunk>,
    progress_sender: watch::Sender<()>,
) -> io::Result<()> {
    let mut chunks = env.spawn_blocking(move || ChunkReader::open(&source, &stream_header)).await??;
    loop {
        let (returned, chunk) = env
            .spawn_blocking(move || {
                let chunk = chunks.next_chunk();
                (chunks, chunk)
            })
            .await?;
        chunks = returned;
        let Some(chunk) = chunk? else { return Ok(()) };
        debug_assert!(chunk.encoded_len() <= crate::machine::MAX_CHUNK_BYTES);
        if sender.send(chunk).await.is_err() {
            return Ok(());
        }
        progress_sender.send_replace(());
    }
}

/// The environment and directory into which snapshots are received.
pub(super) struct ReceiveContext<'a> {
    pub(super) env: &'a SharedEnv,
    pub(super) volume: &'a SharedVolume,
    pub(super) data_dir: &'a std::path::Path,
    pub(super) cluster_id: &'a str,
}

/// Receives and verifies a snapshot's files. Nothing is installed yet.
pub(super) async fn receive(
    mut stream: Streaming<SnapshotChunk>,
    context: ReceiveContext<'_>,
    check: impl FnOnce(&Vote) -> Result<(), Status>,
) -> Result<(Vote, SnapshotMeta, SnapshotSource), Status> {
    let first = next_chunk(&mut stream).await?;
    let Some(Part::Header(header)) = first.part else {
        return Err(Status::invalid_argument("a snapshot must begin with its header"));
    };
    if header.cluster_id != context.cluster_id {
        return Err(Status::permission_denied("the snapshot belongs to another cluster"));
    }
    if header.level > ClusterLevel::SUPPORTED.0 {
        return Err(Status::failed_precondition("the snapshot requires a newer version"));
    }
    let (vote, meta) = parse_header(&header).map_err(|error| io_error_to_status(&error))?;
    check(&vote)?;
    // openraft would treat this combination as a corrupt cluster and panic.
    if meta.last_log_id.is_some_and(|last| last.leader_id > vote.leader_id) {
        return Err(Status::invalid_argument("the snapshot contains entries of a later leader than its sender"));
    }
    let mut receiver =
        SnapshotReceiver::start(context.volume, context.data_dir, &meta).map_err(|error| io_error_to_status(&error))?;
    loop {
        match next_chunk(&mut stream).await?.part {
            #[cfg_attr(not(feature = "simulation"), expect(unused_mut, reason = "only the simulation mutates the run"))]
            Some(Part::Run(mut run)) => {
                #[cfg(feature = "simulation")]
                crate::simulation::corrupt_run_if_requested(&mut run);
                let work = context.env.spawn_blocking(move || {
                    let result = receiver.receive_run(&run);
                    (receiver, result)
                });
                let (returned, result) = work.await.map_err(|error| io_error_to_status(&error))?;
                receiver = returned;
                result.map_err(|error| io_error_to_status(&error))?;
            }
            Some(Part::Trailer(trailer)) => {
                let source = receiver.finish(&trailer).map_err(|error| io_error_to_status(&error))?;
                return Ok((vote, meta, source));
            }
            _ => return Err(Status::invalid_argument("unexpected part in the snapshot stream")),
        }
    }
}

async fn next_chunk(stream: &mut Streaming<SnapshotChunk>) -> Result<SnapshotChunk, Status> {
    tokio::time::timeout(IDLE_TIMEOUT, stream.message())
        .await
        .map_err(|_| Status::deadline_exceeded("the snapshot stream timed out"))??
        .ok_or_else(|| Status::data_loss("the snapshot stream ended early"))
}
