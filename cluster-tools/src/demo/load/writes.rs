//! The stream of durable writes, which are revocations. An unacknowledged revocation is retried with the same token.

use std::time::{Duration, Instant};

use tokio::sync::mpsc;
use tokio::time::sleep;

use super::pacer::RequestPacer;
use super::stats::LoadEvent;
use super::{StreamContext, WRITES_PER_SECOND};
use crate::demo::oauth::{self, RevocationOutcome};

/// Delay before a write is retried.
const RETRY_DELAY: Duration = Duration::from_millis(20);
/// How long after the end of the stream a write may still be retried.
const RETRY_GRACE: Duration = Duration::from_secs(5);

/// Revokes tokens as they arrive.
pub(super) async fn run(stream: StreamContext, mut tokens: mpsc::Receiver<String>) {
    let mut pacer = RequestPacer::new(WRITES_PER_SECOND, stream.deadline);
    while let Some(slot) = pacer.next_slot().await {
        // The channel closes when the token stream ends.
        let Some(token) = tokens.recv().await else { break };
        let stream = stream.clone();
        pacer.spawn(slot, async move { revoke_with_retries(&stream, token).await });
    }
    pacer.join().await;
}

async fn revoke_with_retries(stream: &StreamContext, token: String) {
    // The collector outlives the streams.
    let emit = |event| drop(stream.events.send(event));
    emit(LoadEvent::WriteSent);
    loop {
        let sent_at = Instant::now();
        match oauth::revoke(&stream.node, &stream.credentials, &token).await {
            Ok(response) => match response.value {
                RevocationOutcome::Acknowledged => {
                    return emit(LoadEvent::Acknowledged { token, sent_at, acknowledged_at: Instant::now() });
                }
                RevocationOutcome::Unknown(_) if Instant::now() > stream.deadline + RETRY_GRACE => {
                    return emit(LoadEvent::Unacknowledged);
                }
                RevocationOutcome::Unknown(_) => emit(LoadEvent::WriteRetried),
            },
            Err(error) => return emit(LoadEvent::WriteRejected(error.to_string())),
        }
        sleep(RETRY_DELAY).await;
    }
}
