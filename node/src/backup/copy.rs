//! Packs a copy of the state on a low-priority thread.

use std::io;
use std::sync::mpsc as queue;
use std::thread;
use std::time::SystemTime;

use bytes::Bytes;
use futures::StreamExt as _;
use raft_store::backup::{CopyPosition, Piece, StateCopy};
use tokio::sync::{mpsc, oneshot};
use woad_admin::BackupStream;
use woad_backup::stream::Frame;
use woad_backup::{About, KeyRing, PackError, Packer, Recipient};
use woad_http::services::{NoRandomness, Random as _, SystemRandom};

/// The number of packed objects queued for the consumer. These and the object being packed make up a backup's memory
/// use.
const WAITING: usize = 1;
/// The number of state pieces, about 1 MiB each, that are read ahead of packing.
const READ_AHEAD: usize = 4;
/// The nice value. On a busy CPU it yields a tenth of the share of other threads, so a backup uses spare capacity but
/// never stalls.
const NICE: i32 = 10;

/// Lowers the scheduling priority of the calling thread.
pub(super) fn yield_to_others() {
    // On failure, the thread merely keeps its normal priority.
    let _ = rustix::process::nice(NICE);
}

/// Runs `work` on a low-priority thread. The work is cancelled when the returned future is dropped.
pub(super) async fn aside<T, E, F>(work: impl FnOnce() -> F + Send + 'static) -> Result<T, E>
where
    T: Send + 'static,
    E: From<io::Error> + Send + 'static,
    F: Future<Output = Result<T, E>>,
{
    let (mut done, result) = oneshot::channel();
    let run = move || {
        yield_to_others();
        let runtime = match tokio::runtime::Builder::new_current_thread().enable_all().build() {
            Ok(runtime) => runtime,
            // Sending fails if the caller is no longer waiting, here and below.
            Err(error) => return drop(done.send(Err(error.into()))),
        };
        runtime.block_on(async {
            tokio::select! {
                result = work() => drop(done.send(result)),
                () = done.closed() => {}
            }
        });
        // A hung disk must not block the thread.
        runtime.shutdown_background();
    };
    thread::Builder::new().name("backup".to_owned()).spawn(run)?;
    result.await.unwrap_or_else(|_| Err(io::Error::other("the backup thread exited unexpectedly").into()))
}

/// Returns random bytes that distinguish two objects created in the same second.
pub(super) fn random() -> Result<[u8; 8], NoRandomness> {
    let mut random = [0; 8];
    SystemRandom.fill(&mut random).map(|()| random)
}

fn about(position: &CopyPosition) -> About {
    About {
        cluster: position.cluster.clone(),
        incarnation: position.incarnation,
        node: position.node,
        version: crate::VERSION.to_owned(),
        level: position.level,
        index: position.index,
        term: position.term,
        time_ms: position.time_ms,
    }
}

/// An error that aborts a backup.
#[derive(Debug, thiserror::Error)]
pub(super) enum CopyError {
    /// Reading the state from disk failed.
    #[error("cannot read the copy of the state: {0}")]
    Read(#[from] io::Error),
    /// Packing the state failed.
    #[error(transparent)]
    Pack(#[from] PackError),
    /// The system's random number generator failed.
    #[error("the system's random number generator is unavailable")]
    Random,
    /// The consumer dropped the channel.
    #[error("the consumer stopped reading the backup")]
    Gone,
}

/// A piece of the state, or `None` at its end, with the number of records read so far.
type ReadAhead = io::Result<(Option<Piece>, u64)>;

/// Reads a copy of the state on its own thread while earlier pieces are packed. The thread inherits the caller's low
/// priority.
fn read(mut state: StateCopy) -> io::Result<queue::Receiver<ReadAhead>> {
    let (sender, receiver) = queue::sync_channel(READ_AHEAD);
    let work = move || {
        loop {
            let piece = state.next_piece().map(|piece| (piece, state.progress().0));
            let more = matches!(piece, Ok((Some(_), _)));
            // Sending fails when the consumer is gone.
            if sender.send(piece).is_err() || !more {
                return;
            }
        }
    };
    thread::Builder::new().name("backup-read".to_owned()).spawn(work)?;
    Ok(receiver)
}

fn pack(
    state: StateCopy,
    keys: &KeyRing,
    recipients: &[Recipient],
    mut give: impl FnMut(Frame) -> Result<(), CopyError>,
) -> Result<(), CopyError> {
    let made = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    let made_ms = u64::try_from(made.as_millis()).unwrap_or_default();
    let random = random().map_err(|_| CopyError::Random)?;
    let mut packer = Packer::new(keys, recipients, about(state.position()), made_ms, random)?;
    give(Frame::Begin(state.progress().1))?;
    let pieces = read(state)?;
    loop {
        // A reader thread that panics sends nothing. Without the end of the state, the backup is incomplete.
        let ended_early = |_| io::Error::other("the reader thread exited unexpectedly");
        let (piece, read) = pieces.recv().map_err(ended_early)??;
        let Some(piece) = piece else {
            return packer.finish()?.into_iter().try_for_each(|object| give(Frame::Object(object, read)));
        };
        if let Some(object) = packer.write(piece.section, &piece.plain)? {
            give(Frame::Object(object, read))?;
        }
    }
}

/// The output of a packing thread. The last frame is the manifest; an error ends the output early.
pub(super) type Packed = mpsc::Receiver<Result<Frame, CopyError>>;

/// Starts packing a copy of the state, as fast as the consumer takes the objects.
pub(super) fn start(state: StateCopy, keys: KeyRing, recipients: Vec<Recipient>) -> Packed {
    let (sender, receiver) = mpsc::channel(WAITING);
    let work = move || {
        yield_to_others();
        let give = |frame| sender.blocking_send(Ok(frame)).map_err(|_| CopyError::Gone);
        if let Err(error) = pack(state, &keys, &recipients, give) {
            tracing::warn!(%error, "the backup did not complete");
            // Sending fails when the consumer is gone.
            let _ = sender.blocking_send(Err(error));
        }
    };
    if let Err(error) = thread::Builder::new().name("backup".to_owned()).spawn(work) {
        tracing::error!(%error, "cannot spawn the backup thread");
    }
    receiver
}

/// Converts packed frames into the byte stream that a node sends to `woadctl`.
pub(super) fn stream(packed: Packed) -> BackupStream {
    let frames = futures::stream::unfold(Some(packed), |packed| async {
        let mut packed = packed?;
        Some(match packed.recv().await {
            Some(Ok(frame)) => (frame.to_bytes(), Some(packed)),
            Some(Err(error)) => ([Frame::end(Err(error.to_string())), Bytes::new()], None),
            None => ([Frame::end(Ok(())), Bytes::new()], None),
        })
    });
    frames.flat_map(|bytes| futures::stream::iter(bytes.map(Ok::<_, io::Error>))).boxed()
}
