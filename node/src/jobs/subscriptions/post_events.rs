//! Posts events in order, as webhooks or Security Event Tokens.

use std::time::{Instant, SystemTime, UNIX_EPOCH};

use axum::http::{HeaderMap, HeaderName, HeaderValue, Method};
use raft_store_core::{Freshness, StoreError};
use woad_events::{DeliveryAttempt, DeliveryMessage, DeliveryTarget, PublishedEvent, SubscriptionKind};
use woad_outgoing::sign_webhook;

use super::send::{SendError, TURN_DURATION, describe_response, request_headers, send};
use crate::jobs::JobContext;

/// Returns the request headers. For a webhook they include those of the Standard Webhooks specification, whose
/// timestamp the endpoint compares with its own wall clock.
fn signed_headers(target: &DeliveryTarget, message: &DeliveryMessage) -> HeaderMap {
    let mut all_headers = request_headers(target, message.media_type);
    if target.kind == SubscriptionKind::Webhook {
        let seconds = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs();
        let signatures: Vec<String> =
            target.signing_keys().map(|key| sign_webhook(key, &message.id, seconds, message.body.as_bytes())).collect();
        let webhook_headers = [
            ("webhook-id", message.id.clone()),
            ("webhook-timestamp", seconds.to_string()),
            ("webhook-signature", signatures.join(" ")),
        ];
        all_headers.extend(
            webhook_headers
                .into_iter()
                .filter_map(|(name, value)| Some((HeaderName::from_static(name), HeaderValue::try_from(value).ok()?))),
        );
    }
    all_headers
}

async fn post_message(ctx: &JobContext, target: &DeliveryTarget, message: DeliveryMessage) -> Result<(), SendError> {
    let response =
        send(ctx, target, Method::POST, target.url(), signed_headers(target, &message), message.body).await?;
    if response.status.is_success() { Ok(()) } else { Err(describe_response(&response).into()) }
}

pub(super) async fn run_turn(
    ctx: &JobContext,
    target: &DeliveryTarget,
    events: &[PublishedEvent],
) -> Result<DeliveryAttempt, StoreError> {
    let mut attempt = DeliveryAttempt::start(target);
    let started = Instant::now();
    let keys = &ctx.services.keys;
    for event in events {
        let message = ctx
            .store()
            .view(&ctx.request(), Freshness::Local, |view| target.build_message(view, keys, event))
            .await?
            .value;
        let sent = match message {
            Ok(None) => Ok(false),
            Ok(Some(message)) => post_message(ctx, target, message).await.map(|()| true),
            Err(reason) => Err(reason.to_owned().into()),
        };
        match sent {
            Ok(false) => {}
            Ok(true) => {
                attempt.delivered += 1;
                ctx.record_success();
            }
            Err(error) => {
                attempt.failure = error.into_failure();
                break;
            }
        }
        attempt.position = event.resume_after;
        if (started.elapsed() >= TURN_DURATION && event.resume_after == event.position) || ctx.is_cancelled() {
            break;
        }
    }
    Ok(attempt)
}
