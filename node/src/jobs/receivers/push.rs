//! Posts events in order, as webhooks or Security Event Tokens.

use std::time::{Instant, SystemTime, UNIX_EPOCH};

use axum::http::{HeaderMap, HeaderName, HeaderValue, Method};
use raft_store_core::{Freshness, StoreError};
use woad_events::{Attempt, Kind, Message, Target, Told};
use woad_outgoing::signature;

use super::send::{SendError, TURN, headers, send, words};
use crate::jobs::Work;

/// Returns the request headers. For a webhook they include those of the Standard Webhooks specification, whose
/// timestamp the endpoint compares with its own wall clock.
fn signed(target: &Target, message: &Message) -> HeaderMap {
    let mut all = headers(target, message.media);
    if target.kind == Kind::Webhook {
        let seconds = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs();
        let signatures: Vec<String> =
            target.keys().map(|key| signature(key, &message.id, seconds, message.body.as_bytes())).collect();
        let own = [
            ("webhook-id", message.id.clone()),
            ("webhook-timestamp", seconds.to_string()),
            ("webhook-signature", signatures.join(" ")),
        ];
        all.extend(
            own.into_iter()
                .filter_map(|(name, value)| Some((HeaderName::from_static(name), HeaderValue::try_from(value).ok()?))),
        );
    }
    all
}

async fn post(work: &Work, target: &Target, message: Message) -> Result<(), SendError> {
    let answer = send(work, target, (Method::POST, target.url()), signed(target, &message), message.body).await?;
    if answer.status.is_success() { Ok(()) } else { Err(words(&answer).into()) }
}

pub(super) async fn turn(work: &Work, target: &Target, events: &[Told]) -> Result<Attempt, StoreError> {
    let (mut attempt, began, keys) = (Attempt::at(target), Instant::now(), &work.services.keys);
    for event in events {
        let message = work
            .store()
            .view(&work.request(), Freshness::Local, |view| target.message(view, keys, event))
            .await?
            .answer;
        let sent = match message {
            Ok(None) => Ok(false),
            Ok(Some(message)) => post(work, target, message).await.map(|()| true),
            Err(why) => Err(why.to_owned().into()),
        };
        match sent {
            Ok(false) => {}
            Ok(true) => {
                attempt.delivered += 1;
                work.done();
            }
            Err(error) => {
                attempt.failure = error.into_failure();
                break;
            }
        }
        attempt.position = event.resume_after;
        if (began.elapsed() >= TURN && event.resume_after == event.position) || work.is_over() {
            break;
        }
    }
    Ok(attempt)
}
