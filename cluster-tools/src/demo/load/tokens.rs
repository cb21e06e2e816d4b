//! The stream of token requests. No request is retried.

use std::sync::Arc;
use std::time::Instant;

use tokio::sync::mpsc;

use super::pacer::RequestPacer;
use super::stats::LoadEvent;
use super::{StreamContext, TOKENS_PER_SECOND};
use crate::demo::oauth;
use crate::demo::verify::TokenVerifier;

/// One in this many tokens is never revoked, and must stay active until the end.
const KEEP_EVERY: u64 = 50;

/// Requests tokens, verifies each one, and queues them for revocation.
pub(super) async fn run(stream: StreamContext, verifier: Arc<TokenVerifier>, revocation_queue: mpsc::Sender<String>) {
    let mut pacer = RequestPacer::new(TOKENS_PER_SECOND, stream.deadline);
    let mut count = 0u64;
    while let Some(slot) = pacer.next_slot().await {
        let stream = stream.clone();
        let verifier = Arc::clone(&verifier);
        let revocation_queue = revocation_queue.clone();
        let due_at = slot.due;
        let number = count;
        count += 1;
        pacer.spawn(
            slot,
            async move { request_and_verify(&stream, &verifier, &revocation_queue, due_at, number).await },
        );
    }
    pacer.join().await;
}

async fn request_and_verify(
    stream: &StreamContext,
    verifier: &TokenVerifier,
    revocation_queue: &mpsc::Sender<String>,
    due_at: Instant,
    number: u64,
) {
    let issued = oauth::request_token(&stream.node, &stream.credentials).await;
    let elapsed = due_at.elapsed();
    let outcome = issued.and_then(|issued| {
        verifier.verify(stream.node.number, &issued.value)?;
        Ok(issued.value)
    });
    // The collector outlives the streams.
    let emit = |event| drop(stream.events.send(event));
    match outcome {
        Ok(token) => {
            emit(LoadEvent::TokenCompleted { elapsed, failure: None });
            if number.is_multiple_of(KEEP_EVERY) {
                emit(LoadEvent::TokenLeftUnrevoked(token));
            } else {
                // If the queue is full, this token is not needed.
                let _ = revocation_queue.try_send(token);
            }
        }
        Err(error) => emit(LoadEvent::TokenCompleted { elapsed, failure: Some(error.to_string()) }),
    }
}
