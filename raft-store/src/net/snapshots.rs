//! Transfers snapshots between nodes. A failed transfer restarts from the beginning; it does not resume.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use prost::Message;
use raft_store_core::Level;
use tokio::sync::{mpsc, watch};
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::Channel;
use tonic::{Status, Streaming};

use crate::convert::vote_from;
use crate::disk::SharedVolume;
use crate::env::SharedEnv;
use crate::fault::Faults;
use crate::machine::{Chunks, Heading, Received, Snapshot, SnapshotSource, meta_of};
use crate::proto::peer_client::PeerClient;
use crate::proto::{SnapshotChunk, snapshot_chunk::Part};
use crate::types::{SnapshotMeta, Vote};

/// Number of chunks that are read ahead of the network.
const AHEAD: usize = 4;
/// How long either side waits for the next chunk.
const IDLE: Duration = Duration::from_secs(20);
/// How long the sender waits for the next chunk to be consumed, or for the response after the last one. The receiver
/// installs the snapshot before it responds.
const INSTALL: Duration = Duration::from_secs(600);

fn status(error: &io::Error) -> Status {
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
    faults: Arc<Faults>,
) -> Result<Vote, Status> {
    let (sender, receiver) = mpsc::channel::<SnapshotChunk>(AHEAD);
    let (taken, mut progress) = watch::channel(());
    let heading = Heading { vote, meta: snapshot.meta, cluster_id };
    let producer = tokio::spawn(async move {
        let produced = produce(env, snapshot.snapshot, heading, sender, taken).await;
        if let Err(error) = &produced {
            // The checkpoint shares its files with the database.
            faults.checkpoint(error);
        }
        produced
    });
    let call = client.snapshot(ReceiverStream::new(receiver));
    tokio::pin!(call);
    let answer = loop {
        tokio::select! {
            answer = &mut call => break answer?.into_inner(),
            Ok(()) = progress.changed() => {}
            () = tokio::time::sleep(INSTALL) => {
                return Err(Status::deadline_exceeded("the snapshot was not installed in time"));
            }
        }
    };
    match producer.await {
        Ok(Ok(())) => {}
        Ok(Err(error)) => return Err(status(&error)),
        Err(error) => return Err(Status::internal(error.to_string())),
    }
    vote_from(answer.vote).map_err(|error| status(&error))
}

/// Reads chunks as fast as the network consumes them.
async fn produce(
    env: SharedEnv,
    source: SnapshotSource,
    heading: Heading,
    sender: mpsc::Sender<SnapshotChunk>,
    taken: watch::Sender<()>,
) -> io::Result<()> {
    let mut chunks = env.blocking(move || Chunks::open(&source, &heading)).await??;
    loop {
        let (back, chunk) = env
            .blocking(move || {
                let chunk = chunks.next();
                (chunks, chunk)
            })
            .await?;
        chunks = back;
        let Some(chunk) = chunk? else { return Ok(()) };
        debug_assert!(chunk.encoded_len() <= crate::machine::CHUNK_LIMIT);
        if sender.send(chunk).await.is_err() {
            return Ok(());
        }
        taken.send_replace(());
    }
}

/// The environment and directory into which snapshots are received.
pub(super) struct Place<'a> {
    pub(super) env: &'a SharedEnv,
    pub(super) volume: &'a SharedVolume,
    pub(super) folder: &'a std::path::Path,
    pub(super) cluster_id: &'a str,
}

/// Receives and verifies a snapshot's files. Nothing is installed yet.
pub(super) async fn receive(
    mut stream: Streaming<SnapshotChunk>,
    place: Place<'_>,
    check: impl FnOnce(&Vote) -> Result<(), Status>,
) -> Result<(Vote, SnapshotMeta, SnapshotSource), Status> {
    let first = next(&mut stream).await?;
    let Some(Part::Header(header)) = first.part else {
        return Err(Status::invalid_argument("a snapshot must begin with its header"));
    };
    if header.cluster_id != place.cluster_id {
        return Err(Status::permission_denied("the snapshot belongs to another cluster"));
    }
    if header.level > Level::SUPPORTED.0 {
        return Err(Status::failed_precondition("the snapshot requires a newer version"));
    }
    let (vote, meta) = meta_of(&header).map_err(|error| status(&error))?;
    check(&vote)?;
    // openraft would treat this combination as a corrupt cluster and panic.
    if meta.last_log_id.is_some_and(|last| last.leader_id > vote.leader_id) {
        return Err(Status::invalid_argument("the snapshot contains entries of a later leader than its sender"));
    }
    let mut received = Received::start(place.volume, place.folder, &meta).map_err(|error| status(&error))?;
    loop {
        match next(&mut stream).await?.part {
            #[cfg_attr(not(feature = "simulation"), expect(unused_mut, reason = "only the simulation mutates the run"))]
            Some(Part::Run(mut run)) => {
                #[cfg(feature = "simulation")]
                crate::simulation::damage(&mut run);
                let work = place.env.blocking(move || {
                    let result = received.run(&run);
                    (received, result)
                });
                let (back, result) = work.await.map_err(|error| status(&error))?;
                received = back;
                result.map_err(|error| status(&error))?;
            }
            Some(Part::Trailer(trailer)) => {
                let source = received.finish(&trailer).map_err(|error| status(&error))?;
                return Ok((vote, meta, source));
            }
            _ => return Err(Status::invalid_argument("unexpected part in the snapshot stream")),
        }
    }
}

async fn next(stream: &mut Streaming<SnapshotChunk>) -> Result<SnapshotChunk, Status> {
    tokio::time::timeout(IDLE, stream.message())
        .await
        .map_err(|_| Status::deadline_exceeded("the snapshot stream timed out"))??
        .ok_or_else(|| Status::data_loss("the snapshot stream ended early"))
}
