//! One attempt to deliver a message.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use axum::http::header::CONTENT_TYPE;
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode};
use bytes::Bytes;
use raft_store_core::limits::DEFAULT_DEADLINE;
use raft_store_core::{AbortError, Read, StoreError};
use tokio::time::{sleep, timeout};
use woad_identity::RealmId;
use woad_identity::events::outbox::{
    self, ClaimStatus, DeliveryOutcome, EmailContent, MessageContent, MessageKey, MessageKind, WebhookContent,
};
use woad_identity::realms::realm;
use woad_outgoing::{EmailDeliveryError, FetchError, OutgoingEmail, sign_webhook};

use super::dispatcher::MessageDispatcher;
use crate::jobs::JobContext;
use crate::jobs::fence::SendPermit;

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::outbox::attempt";

/// The delay between attempts to record a message's outcome.
const RECORD_RETRY_DELAY: Duration = Duration::from_millis(200);
/// The delay after a store error. The message is still due and would otherwise be restarted immediately.
const STORE_ERROR_DELAY: Duration = Duration::from_secs(1);

pub(super) struct DeliveryAttempt<'a> {
    pub(super) dispatcher: &'a MessageDispatcher,
    pub(super) ctx: &'a JobContext,
    pub(super) key: &'a MessageKey,
    pub(super) kind: MessageKind,
}

/// How far a delivery attempt got.
pub(super) enum AttemptProgress {
    /// The attempt has an outcome that is not recorded yet.
    Finished { outcome: DeliveryOutcome, claim_status: ClaimStatus },
    /// The message must not be sent now.
    Skipped,
}

impl DeliveryAttempt<'_> {
    /// Sends the message, and returns once its outcome is recorded in the store.
    pub(super) async fn run(self) -> DeliveryOutcome {
        let caller = self.ctx.caller();
        let confirmed = self
            .dispatcher
            .throttled(self.ctx.read_and_permit_send(|view| {
                if outbox::is_realm_deleted(view, &self.key.0)? {
                    return Ok((None, None));
                }
                // Since the message was selected, an earlier attempt may have completed or deferred it.
                let entry =
                    outbox::load_entry(view, self.key, &caller)?.filter(|entry| entry.message.row.is_due(view.now()));
                let logo = load_logo(view, self.key, entry.as_ref().and_then(|entry| entry.content.as_ref()))?;
                Ok((entry, logo))
            }))
            .await;
        let Ok(((entry, logo), permit)) = confirmed else {
            self.back_off().await;
            return DeliveryOutcome::NotAttempted;
        };
        let progress = match entry.map(|entry| entry.content) {
            Some(Some(MessageContent::Email(email))) => self.send_email(&email, logo.as_deref(), permit).await,
            Some(Some(MessageContent::Webhook(webhook))) => self.send_webhook(&webhook).await,
            Some(Some(MessageContent::Logout(logout))) => self.send_logout(&logout).await,
            Some(None) => AttemptProgress::Finished {
                outcome: DeliveryOutcome::Rejected("the message's content has been deleted".to_owned()),
                claim_status: ClaimStatus::Unclaimed,
            },
            None => AttemptProgress::Skipped,
        };
        let AttemptProgress::Finished { outcome, claim_status } = progress else {
            return DeliveryOutcome::NotAttempted;
        };
        self.record_outcome(&outcome, claim_status).await;
        if matches!(outcome, DeliveryOutcome::Rejected(_) | DeliveryOutcome::Unknown(_)) {
            // The response is not logged, because it often contains the recipient's address.
            let kind = self.kind.name();
            let id = self.key.1;
            tracing::warn!(target: LOG_TARGET, message_id = %id, "a message was not delivered, or its outcome is unknown: woadctl {kind} show {id}");
        }
        outcome
    }

    async fn send_email(&self, email: &EmailContent, logo: Option<&[u8]>, permit: SendPermit<'_>) -> AttemptProgress {
        let Some(server) = permit.into_smtp_server() else {
            let reason = format!("node {} has no mail server: set mail.host on every node", self.ctx.node);
            return AttemptProgress::Finished {
                outcome: DeliveryOutcome::Unreachable(reason),
                claim_status: ClaimStatus::Unclaimed,
            };
        };
        let id = self.key.1.to_string();
        let message = OutgoingEmail {
            id: &id,
            to: &email.to,
            subject: &email.subject,
            text: &email.text,
            html: &email.html,
            inline_png: logo.map(|png| (EmailContent::LOGO_CONTENT_ID, png)),
        };
        let offered = tokio::select! {
            offered = server.prepare_delivery(&message, || self.dispatcher.record_smtp_reached(self.key)) => offered,
            () = self.dispatcher.stop.cancelled() => return AttemptProgress::Skipped,
        };
        match offered {
            Err(error) => {
                AttemptProgress::Finished { outcome: email_outcome(error), claim_status: ClaimStatus::Unclaimed }
            }
            Ok(offered) if self.claim().await.is_some() => {
                let delivered = offered.deliver().await;
                AttemptProgress::Finished {
                    outcome: delivered.map_or_else(email_outcome, DeliveryOutcome::Sent),
                    claim_status: ClaimStatus::Claimed,
                }
            }
            Ok(_) => AttemptProgress::Skipped,
        }
    }

    async fn send_webhook(&self, webhook: &WebhookContent) -> AttemptProgress {
        let Some(headers) = webhook_headers(&self.key.1.to_string(), webhook) else {
            return AttemptProgress::Finished {
                outcome: DeliveryOutcome::Rejected("the webhook cannot be signed".to_owned()),
                claim_status: ClaimStatus::Unclaimed,
            };
        };
        self.post(&webhook.url, headers, webhook.body.clone()).await
    }

    pub(super) async fn post(&self, url: &str, headers: HeaderMap, body: String) -> AttemptProgress {
        let Some(permit) = self.claim().await else { return AttemptProgress::Skipped };
        let result = permit.post(&self.key.0, url, headers, Bytes::from(body)).await;
        AttemptProgress::Finished { outcome: webhook_outcome(result), claim_status: ClaimStatus::Claimed }
    }

    /// Marks the message as in progress. Returns `None` if it must not be sent.
    async fn claim(&self) -> Option<SendPermit<'_>> {
        let sender = self.dispatcher.sender(self.ctx.node);
        if self.dispatcher.stop.is_cancelled() {
            return None;
        }
        match self.dispatcher.throttled(self.ctx.claim_and_permit_send(|tx| outbox::claim(tx, self.key, &sender))).await
        {
            Ok(permit) => permit,
            Err(StoreError::OutcomeUnknown { .. }) => {
                // The transaction may still commit until its deadline.
                sleep(DEFAULT_DEADLINE).await;
                self.record_outcome(&DeliveryOutcome::NotAttempted, ClaimStatus::Claimed).await;
                None
            }
            Err(_) => {
                self.back_off().await;
                None
            }
        }
    }

    /// Holds the connection slot for a while after a store error.
    pub(super) async fn back_off(&self) {
        self.ctx.record_failure();
        let _ = timeout(STORE_ERROR_DELAY, self.dispatcher.stop.cancelled()).await;
    }

    /// Records the message's outcome, retrying for as long as necessary.
    async fn record_outcome(&self, outcome: &DeliveryOutcome, claim_status: ClaimStatus) {
        let sender = self.dispatcher.sender(self.ctx.node);
        let request = self.ctx.request();
        loop {
            let record = self
                .ctx
                .store()
                .transact(&request, |tx| outbox::record_outcome(tx, self.key, &sender, claim_status, outcome));
            match self.dispatcher.throttled(record).await {
                Ok(_) => return self.ctx.record_success(),
                // This node is stopping. Its next process resolves the message.
                Err(StoreError::Stopped) => return,
                Err(_) => self.ctx.record_failure(),
            }
            sleep(RECORD_RETRY_DELAY).await;
        }
    }
}

/// Loads the realm's logo if the message is an email that shows it.
fn load_logo(
    read: &dyn Read,
    key: &MessageKey,
    content: Option<&MessageContent>,
) -> Result<Option<Vec<u8>>, AbortError> {
    match (content, RealmId::parse(&key.0)) {
        (Some(MessageContent::Email(email)), Ok(id)) if email.html.contains(EmailContent::LOGO_CONTENT_ID) => {
            Ok(realm::get_logo(read, &id)?.map(|logo| logo.row.png))
        }
        _ => Ok(None),
    }
}

fn email_outcome(error: EmailDeliveryError) -> DeliveryOutcome {
    match error {
        EmailDeliveryError::ServerUnavailable(reason) => DeliveryOutcome::Unreachable(reason),
        EmailDeliveryError::Deferred(reason) => DeliveryOutcome::Deferred(reason),
        EmailDeliveryError::RelayFailure(reason) => DeliveryOutcome::RelayFailure(reason),
        EmailDeliveryError::Rejected(reason) => DeliveryOutcome::Rejected(reason),
        EmailDeliveryError::Unconfirmed(reason) => DeliveryOutcome::Unknown(reason),
    }
}

fn webhook_outcome(result: Result<(), FetchError>) -> DeliveryOutcome {
    match result {
        Ok(()) => DeliveryOutcome::Sent(String::new()),
        // The Standard Webhooks specification defines 410 as a request to stop sending.
        Err(error @ (FetchError::InvalidUrl | FetchError::Status(StatusCode::GONE))) => {
            DeliveryOutcome::Rejected(error.to_string())
        }
        // A server that accepts the connection and then drops it may have received the message, and must not be retried
        // every second for four days.
        Err(error @ (FetchError::Status(_) | FetchError::Http(_))) => DeliveryOutcome::Deferred(error.to_string()),
        Err(error) => DeliveryOutcome::Unreachable(error.to_string()),
    }
}

/// Returns the headers of the Standard Webhooks specification, plus `Idempotency-Key` for endpoints that support it.
fn webhook_headers(id: &str, webhook: &WebhookContent) -> Option<HeaderMap> {
    let seconds = SystemTime::now().duration_since(UNIX_EPOCH).ok()?.as_secs();
    let mut headers = HeaderMap::new();
    let mut add = |name: HeaderName, value: &str| Some(headers.insert(name, HeaderValue::from_str(value).ok()?));
    add(CONTENT_TYPE, "application/json")?;
    add(HeaderName::from_static("idempotency-key"), id)?;
    add(HeaderName::from_static("webhook-id"), id)?;
    add(HeaderName::from_static("webhook-timestamp"), &seconds.to_string())?;
    if !webhook.key.is_empty() {
        let signature = sign_webhook(&webhook.key, id, seconds, webhook.body.as_bytes());
        add(HeaderName::from_static("webhook-signature"), &signature)?;
    }
    Some(headers)
}
