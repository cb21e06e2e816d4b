//! Posts events in order, as webhooks or Security Event Tokens.
//!
//! A rejected event is listed and skipped. But a webhook with a wrong key also responds with 400, to every event, so the
//! first of consecutive rejected events is retried: if it is accepted, delivery resumes from there (ADR 0065).

use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use axum::http::{HeaderMap, HeaderName, HeaderValue, Method};
use raft_store_core::{Freshness, StoreError, Timestamp, View};
use woad_events::{DeliveryAttempt, DeliveryMessage, DeliveryResult, DeliveryTarget, PublishedEvent, SubscriptionKind};
use woad_identity::events::subscription::RejectionStreak;
use woad_outgoing::{OutgoingResponse, sign_webhook};

use super::send::{SendError, request_headers, send};
use crate::jobs::JobContext;

/// The error codes of RFC 8935 that apply to every token of a stream.
const STREAM_ERROR_CODES: [&str; 5] =
    ["invalid_key", "invalid_issuer", "invalid_audience", "authentication_failed", "access_denied"];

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

fn is_stream_error(response: &OutgoingResponse) -> bool {
    let body: serde_json::Value = serde_json::from_slice(&response.body).unwrap_or_default();
    body.get("err").is_some_and(|code| STREAM_ERROR_CODES.iter().any(|known| code == known))
}

/// Splits events by position. An erasure has two events at one position.
fn by_position(events: &[PublishedEvent]) -> impl Iterator<Item = &[PublishedEvent]> {
    events.chunk_by(|first, second| first.position == second.position)
}

/// The messages for the events at one position.
type Messages<'a> = Vec<(&'a PublishedEvent, DeliveryMessage)>;

/// The delivery of one event.
struct EventTurn<'a> {
    ctx: &'a JobContext,
    target: &'a DeliveryTarget,
    attempt: DeliveryAttempt,
}

impl EventTurn<'_> {
    async fn build_messages<'e>(&self, events: &'e [PublishedEvent]) -> Result<Messages<'e>, SendError> {
        let mut messages = Vec::new();
        for event in events {
            let build = |view: &View<'_>| self.target.build_message(view, &self.ctx.services.keys, event);
            let message = self.ctx.store().view(&self.ctx.request(), Freshness::Local, build).await?.value;
            let message = message.map_err(|reason| SendError::Unavailable(reason.to_owned(), Duration::ZERO))?;
            messages.extend(message.map(|message| (event, message)));
        }
        Ok(messages)
    }

    /// Posts a message, and returns the status with which it was accepted.
    async fn post(&self, message: DeliveryMessage) -> Result<String, SendError> {
        let Self { ctx, target, .. } = self;
        let response =
            send(ctx, target, Method::POST, target.url(), signed_headers(target, &message), message.body).await?;
        if response.status.is_success() {
            return Ok(response.status.to_string());
        }
        Err(match SendError::from_response(&response) {
            // Until an upgrade is finalised, a skipped event could not be listed.
            SendError::Rejected(reason) if is_stream_error(&response) || !target.is_upgraded => {
                SendError::Unavailable(reason, Duration::ZERO)
            }
            error => error,
        })
    }

    /// Posts and logs messages. Returns whether the endpoint accepted all of them.
    async fn post_all(&mut self, messages: Messages<'_>) -> Result<bool, SendError> {
        let mut is_accepted = true;
        for (event, message) in messages {
            let started = Instant::now();
            let posted = self.post(message).await;
            let (result, response) = match &posted {
                Ok(status) => (DeliveryResult::Accepted, Some(status.as_str())),
                Err(SendError::Rejected(reason)) => (DeliveryResult::Rejected, Some(reason.as_str())),
                Err(error) => (DeliveryResult::Failed, error.reason()),
            };
            self.attempt.log.extend(response.map(|response| result.to_entry(event, response, started.elapsed())));
            match posted {
                Ok(_) => {
                    self.attempt.delivered += 1;
                    self.ctx.record_success();
                }
                Err(SendError::Rejected(_)) => is_accepted = false,
                // An endpoint that cannot handle a test event must still get the real ones.
                Err(error) if event.is_test() && error.reason().is_some() => {
                    error.end_attempt(&mut self.attempt)?;
                    is_accepted = false;
                }
                Err(error) => return Err(error),
            }
        }
        Ok(is_accepted)
    }

    /// Sends the first event of the rejection streak again. If it is accepted, resumes after it and returns `true`.
    async fn retry_streak(&mut self) -> Result<bool, SendError> {
        // A rejected Security Event Token is not sent again (RFC 8935 §2).
        let Some(streak) = self.attempt.rejection_streak.filter(|_| self.target.kind == SubscriptionKind::Webhook)
        else {
            return Ok(false);
        };
        let read = |view: &View<'_>| self.target.read_events_after(view, streak.after);
        let events = self.ctx.store().view(&self.ctx.request(), Freshness::Local, read).await?.value;
        let first = by_position(&events).next().unwrap_or_default();
        let messages = self.build_messages(first).await?;
        let is_accepted = self.post_all(messages).await?;
        if is_accepted {
            self.attempt.position = first.last().map_or(streak.after, |event| event.position);
            self.attempt.rejection_streak = None;
        }
        Ok(is_accepted)
    }

    async fn run(&mut self, events: &[PublishedEvent], now: Timestamp) -> Result<(), SendError> {
        for events in by_position(events) {
            let Some(event) = events.last() else { continue };
            let messages = self.build_messages(events).await?;
            if messages.is_empty() {
                self.attempt.position = event.position;
                continue;
            }
            if self.retry_streak().await? {
                return Ok(());
            }
            let is_accepted = self.post_all(messages).await?;
            let after = std::mem::replace(&mut self.attempt.position, event.position);
            if event.is_test() {
                return Ok(());
            }
            if is_accepted {
                // The endpoint may have been repaired between the two requests.
                self.attempt.reordered_position = self.attempt.rejection_streak.map(|_| event.position);
                self.retry_streak().await?;
                self.attempt.rejection_streak = None;
            } else {
                self.attempt
                    .rejection_streak
                    .get_or_insert(RejectionStreak { after, length: 0, since_ms: now.0, retry_ms: u64::MAX })
                    .length += 1;
            }
            return Ok(());
        }
        if self.attempt.rejection_streak.is_some_and(|streak| streak.retry_ms <= now.0) {
            self.retry_streak().await?;
        }
        Ok(())
    }
}

/// Delivers the next event that the subscription receives.
pub(super) async fn run_turn(
    ctx: &JobContext,
    target: &DeliveryTarget,
    now: Timestamp,
    events: &[PublishedEvent],
) -> Result<DeliveryAttempt, StoreError> {
    let mut turn = EventTurn { ctx, target, attempt: DeliveryAttempt::start(target) };
    if let Err(error) = turn.run(events, now).await {
        error.end_attempt(&mut turn.attempt)?;
    }
    Ok(turn.attempt)
}
