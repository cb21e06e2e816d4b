//! Packs a copy of the state on a low-priority thread.

use std::io;
use std::sync::mpsc as queue;
use std::thread;
use std::time::SystemTime;

use bytes::Bytes;
use futures::StreamExt as _;
use raft_store::backup::{CopyPosition, StateBatch, StateCopy};
use tokio::sync::{mpsc, oneshot};
use woad_admin::BackupStream;
use woad_backup::stream::BackupFrame;
use woad_backup::{AgeRecipient, BackupKeyRing, BackupMetadata, BackupPacker, PackError};
use woad_http::services::{RandomError, RandomSource as _, SystemRandom};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::backup::copy";

/// The number of packed objects queued for the consumer. These and the object being packed make up a backup's memory
/// use.
const MAX_QUEUED_OBJECTS: usize = 1;
/// The number of state pieces, about 1 MiB each, that are read ahead of packing.
const READ_AHEAD: usize = 4;
/// The nice value. On a busy CPU it yields a tenth of the share of other threads, so a backup uses spare capacity but
/// never stalls.
const NICE: i32 = 10;

/// Lowers the scheduling priority of the calling thread.
pub(super) fn lower_thread_priority() {
    // On failure, the thread merely keeps its normal priority.
    let _ = rustix::process::nice(NICE);
}

/// Runs `work` on a low-priority thread. The work is cancelled when the returned future is dropped.
pub(crate) async fn run_low_priority<T, E, F>(work: impl FnOnce() -> F + Send + 'static) -> Result<T, E>
where
    T: Send + 'static,
    E: From<io::Error> + Send + 'static,
    F: Future<Output = Result<T, E>>,
{
    let (mut done, result) = oneshot::channel();
    let run = move || {
        lower_thread_priority();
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
pub(super) fn random_suffix() -> Result<[u8; 8], RandomError> {
    let mut random = [0; 8];
    SystemRandom.fill(&mut random).map(|()| random)
}

fn backup_metadata(position: &CopyPosition) -> BackupMetadata {
    BackupMetadata {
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
    ReceiverDropped,
}

/// A piece of the state, or `None` at its end, with the number of records read so far.
type ReadAheadResult = io::Result<(Option<StateBatch>, u64)>;

/// Reads a copy of the state on its own thread while earlier pieces are packed. The thread inherits the caller's low
/// priority.
fn spawn_reader(mut state: StateCopy) -> io::Result<queue::Receiver<ReadAheadResult>> {
    let (sender, receiver) = queue::sync_channel(READ_AHEAD);
    let read_batches = move || {
        loop {
            let piece = state.next_batch().map(|piece| (piece, state.progress().0));
            let has_more = matches!(piece, Ok((Some(_), _)));
            // Sending fails when the consumer is gone.
            if sender.send(piece).is_err() || !has_more {
                return;
            }
        }
    };
    thread::Builder::new().name("backup-read".to_owned()).spawn(read_batches)?;
    Ok(receiver)
}

fn pack_state(
    state: StateCopy,
    keys: &BackupKeyRing,
    recipients: &[AgeRecipient],
    mut emit: impl FnMut(BackupFrame) -> Result<(), CopyError>,
) -> Result<(), CopyError> {
    let created = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    let created_ms = u64::try_from(created.as_millis()).unwrap_or_default();
    let random = random_suffix().map_err(|_| CopyError::Random)?;
    let mut packer = BackupPacker::new(keys, recipients, backup_metadata(state.position()), created_ms, random)?;
    emit(BackupFrame::Begin(state.progress().1))?;
    let pieces = spawn_reader(state)?;
    loop {
        // A reader thread that panics sends nothing. Without the end of the state, the backup is incomplete.
        let reader_exited_error = |_| io::Error::other("the reader thread exited unexpectedly");
        let (piece, records_read) = pieces.recv().map_err(reader_exited_error)??;
        let Some(piece) = piece else {
            return packer.finish()?.into_iter().try_for_each(|object| emit(BackupFrame::Object(object, records_read)));
        };
        if let Some(object) = packer.write(piece.section, &piece.plaintext)? {
            emit(BackupFrame::Object(object, records_read))?;
        }
    }
}

/// The output of a packing thread. The last frame is the manifest; an error ends the output early.
pub(super) type FrameReceiver = mpsc::Receiver<Result<BackupFrame, CopyError>>;

/// Starts packing a copy of the state, as fast as the consumer takes the objects.
pub(super) fn start(state: StateCopy, keys: BackupKeyRing, recipients: Vec<AgeRecipient>) -> FrameReceiver {
    let (sender, receiver) = mpsc::channel(MAX_QUEUED_OBJECTS);
    let run_packer = move || {
        lower_thread_priority();
        let emit = |frame| sender.blocking_send(Ok(frame)).map_err(|_| CopyError::ReceiverDropped);
        if let Err(error) = pack_state(state, &keys, &recipients, emit) {
            tracing::warn!(target: LOG_TARGET, %error, "the backup did not complete");
            // Sending fails when the consumer is gone.
            let _ = sender.blocking_send(Err(error));
        }
    };
    if let Err(error) = thread::Builder::new().name("backup".to_owned()).spawn(run_packer) {
        tracing::error!(target: LOG_TARGET, %error, "cannot spawn the backup thread");
    }
    receiver
}

/// Converts packed frames into the byte stream that a node sends to `woadctl`.
pub(super) fn into_stream(frames_rx: FrameReceiver) -> BackupStream {
    let frames = futures::stream::unfold(Some(frames_rx), |frames_rx| async {
        let mut frames_rx = frames_rx?;
        Some(match frames_rx.recv().await {
            Some(Ok(frame)) => (frame.to_bytes(), Some(frames_rx)),
            Some(Err(error)) => ([BackupFrame::encode_end(Err(error.to_string())), Bytes::new()], None),
            None => ([BackupFrame::encode_end(Ok(())), Bytes::new()], None),
        })
    });
    frames.flat_map(|bytes| futures::stream::iter(bytes.map(Ok::<_, io::Error>))).boxed()
}
