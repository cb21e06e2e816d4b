//! Handlers for the outbox, which holds the emails and webhooks that Woad sends.

use axum::Json;
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use raft_store_core::{AbortError, Freshness, Read};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::outbox::SendTestMessageRequest;
use woad_admin_api::{EmptyBody, Secret};
use woad_http::Problem;
use woad_http::idempotency::{CreateOutcome, create_once};
use woad_identity::events::outbox::{
    self, EmailContent, MessageContent, MessageKey, MessageKind, MessageState, OutboxEntryView, WebhookContent,
};
use woad_identity::ids::MessageId;
use woad_identity::transaction_step::{HandlerError, TransactionStep};

use crate::call::{AdminCall, ClusterCall, bad_request, not_found};
use crate::path::MessagePath;
use crate::responses::CreatedResponse;

/// Maximum and default number of messages in a list.
const MAX_PAGE: usize = 100;
/// Allowed length of a webhook key in bytes, according to the Standard Webhooks specification.
const WEBHOOK_KEY_LEN: std::ops::RangeInclusive<usize> = 24..=64;

#[derive(Serialize, JsonSchema)]
#[schemars(rename = "MessageView")]
pub(crate) struct OutboxMessageView {
    /// The message ID. It is the same for every attempt, and is also sent to the recipient.
    id: String,
    /// Null for a message of the cluster itself.
    realm: Option<String>,
    kind: &'static str,
    /// `waiting`, `under-way`, `in-doubt`, `sent`, `failed`, `dropped` or `replaced`.
    state: &'static str,
    /// The time at which the message entered this state.
    since_ms: u64,
    /// The email address, or the server of a webhook.
    to: String,
    /// The purpose of the message.
    #[serde(rename = "about")]
    purpose: String,
    /// `revocation`, `urgent`, `notice`, `lifecycle` or `bulk`, in sending order; null if the message was written by
    /// release 0.3 or alongside it.
    priority: Option<&'static str>,
    created_ms: u64,
    /// The time of the next attempt; null if the message is not waiting.
    next_ms: Option<u64>,
    attempts: u32,
    /// The recipient's last response, or the reason why it could not be reached.
    #[serde(rename = "answer")]
    last_response: String,
    /// The node that is sending the message, or that sent it last.
    node: Option<u64>,
}

impl OutboxMessageView {
    fn from_stored(message_key: &MessageKey, row: &outbox::OutboxMessage) -> Result<Self, AbortError> {
        let state = row.state()?;
        Ok(Self {
            id: message_key.1.to_string(),
            realm: Some(message_key.0.clone()).filter(|realm| !realm.is_empty()),
            kind: row.kind()?.name(),
            state: state.name(),
            since_ms: row.since_ms,
            to: row.to.clone(),
            purpose: row.purpose.clone(),
            priority: (row.priority != 0).then(|| row.priority().name()),
            created_ms: row.created_ms,
            next_ms: (state == MessageState::Waiting).then_some(row.next_ms),
            attempts: row.attempts,
            last_response: row.last_response.clone(),
            node: Some(row.node).filter(|node| *node != 0),
        })
    }
}

/// The most recent messages, newest first.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "MessageList")]
pub(crate) struct ListMessagesResponse {
    messages: Vec<OutboxMessageView>,
}

/// The content of an email.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "MailView")]
struct EmailContentView {
    subject: String,
    text: String,
    /// Empty if the email has no HTML part.
    html: String,
}

/// The content of a webhook request.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "WebhookView")]
struct WebhookContentView {
    url: String,
    body: String,
    signed: bool,
}

/// An outbox message with its content.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "WholeMessage")]
pub(crate) struct OutboxMessageDetailsView {
    #[serde(flatten)]
    message: OutboxMessageView,
    /// Null if the message is not an email, or if its content was deleted when it reached a final state.
    #[serde(rename = "mail")]
    email: Option<EmailContentView>,
    /// Null if the message is not a webhook, or if its content was deleted when it reached a final state.
    webhook: Option<WebhookContentView>,
}

impl OutboxMessageDetailsView {
    fn from_entry(OutboxEntryView { message, content }: OutboxEntryView) -> Result<Self, AbortError> {
        let (email, webhook) = match content {
            Some(MessageContent::Email(EmailContent { subject, text, html, .. })) => {
                (Some(EmailContentView { subject, text, html }), None)
            }
            Some(MessageContent::Webhook(WebhookContent { url, body, key })) => {
                (None, Some(WebhookContentView { url, body, signed: !key.is_empty() }))
            }
            Some(MessageContent::Logout(logout)) => {
                let body = serde_json::json!({ "aud": logout.client, "sub": logout.user, "sid": logout.sid });
                (None, Some(WebhookContentView { url: logout.url, body: body.to_string(), signed: true }))
            }
            None => (None, None),
        };
        Ok(Self { message: OutboxMessageView::from_stored(&message.key, &message.row)?, email, webhook })
    }
}

fn message_not_found() -> Problem {
    not_found("message", "no-such-message")
}

fn parse_kind(name: &str) -> Result<MessageKind, Problem> {
    MessageKind::from_name(name).ok_or_else(|| bad_request("kind must be mail or webhook"))
}

fn parse_id(path: &MessagePath) -> Result<MessageId, Problem> {
    MessageId::parse(&path.message).map_err(|_| message_not_found())
}

fn find_message_key(read: &dyn Read, id: MessageId) -> Result<MessageKey, HandlerError<Problem>> {
    Ok(outbox::find_key(read, id)?.ok_or_else(message_not_found)?)
}

/// Extracts the key from a secret in the format of the Standard Webhooks specification.
fn parse_webhook_key(secret: Option<&Secret>) -> Result<Vec<u8>, Problem> {
    let Some(Secret(text)) = secret else { return Ok(Vec::new()) };
    let key = text.trim().strip_prefix("whsec_").and_then(|text| BASE64_STANDARD.decode(text).ok());
    let invalid_secret =
        || bad_request("secret must be whsec_ followed by 24 to 64 bytes in base64").with_kind("invalid-message");
    key.filter(|key| WEBHOOK_KEY_LEN.contains(&key.len())).ok_or_else(invalid_secret)
}

fn build_test_content(test: &SendTestMessageRequest) -> Result<MessageContent, Problem> {
    const TEXT: &str = "A Woad operator sent this message to test delivery. No action is required.";
    let to = test.to.trim().to_owned();
    match parse_kind(&test.kind)? {
        MessageKind::Mail if test.secret.is_some() => Err(bad_request("secret applies only to webhooks")),
        MessageKind::Mail => Ok(MessageContent::Email(EmailContent {
            to,
            subject: "Woad test email".to_owned(),
            text: format!("{TEXT}\n"),
            html: format!("<p>{TEXT}</p>\n"),
        })),
        MessageKind::Webhook => {
            let body = serde_json::json!({ "type": "woad.test", "data": { "text": TEXT } }).to_string();
            Ok(MessageContent::Webhook(WebhookContent { url: to, body, key: parse_webhook_key(test.secret.as_ref())? }))
        }
    }
}

/// Handles `POST /v1/cluster/messages`.
pub(crate) async fn send_test(
    call: AdminCall<SendTestMessageRequest>,
) -> Result<CreatedResponse<OutboxMessageView>, Problem> {
    let content = build_test_content(&call.body)?;
    let random = call.random_bytes()?;
    let key = call.idempotency_key("")?;
    let result = call.transact(|tx| {
        create_once(tx, key.as_ref(), MessageId::to_string, |tx| {
            Ok(outbox::enqueue_test_message(tx, &content, random, &call.caller).into_result()?)
        })
    });
    let result = result.await?;
    let (id, replayed) = match result.value {
        CreateOutcome::Created(id) => (id, false),
        CreateOutcome::Replayed(id) => (MessageId::parse(&id).map_err(|_| message_not_found())?, true),
    };
    let body = call.read_at(Freshness::AtLeast(result.revision), |view| {
        let entry =
            outbox::load_entry(view, &find_message_key(view, id)?, &call.caller)?.ok_or_else(message_not_found)?;
        Ok(OutboxMessageView::from_stored(&entry.message.key, &entry.message.row)?)
    });
    Ok(CreatedResponse { location: Some(format!("/v1/cluster/messages/{id}")), replayed, body: body.await? })
}

/// Handles `GET /v1/cluster/messages`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListMessagesResponse>, Problem> {
    let kind = parse_kind(call.query_param("kind").unwrap_or(MessageKind::Mail.name()))?;
    let state_names = || MessageState::ALL.iter().map(|state| state.name()).collect::<Vec<_>>().join(", ");
    let parse_state = |name| {
        MessageState::from_name(name).ok_or_else(|| bad_request(format!("state must be one of {}", state_names())))
    };
    let states = call
        .query_param("state")
        .map(parse_state)
        .transpose()?
        .map_or_else(|| MessageState::ALL.to_vec(), |state| vec![state]);
    let count = call.page_size(MAX_PAGE)?;
    let listed = call.read(|view| {
        let entries = outbox::list(view, kind, &states, count, &call.caller)?;
        Ok(entries
            .iter()
            .map(|stored| OutboxMessageView::from_stored(&stored.key, &stored.row))
            .collect::<Result<_, _>>()?)
    });
    Ok(Json(ListMessagesResponse { messages: listed.await? }))
}

async fn load_details(
    call: &ClusterCall,
    path: &MessagePath,
    freshness: Freshness,
) -> Result<Json<OutboxMessageDetailsView>, Problem> {
    let id = parse_id(path)?;
    let entry = call.read_at(freshness, |view| {
        let entry = outbox::load_entry(view, &find_message_key(view, id)?, &call.caller)?;
        Ok(OutboxMessageDetailsView::from_entry(entry.ok_or_else(message_not_found)?)?)
    });
    entry.await.map(Json)
}

/// Handles `GET /v1/cluster/messages/{message}`.
pub(crate) async fn show(call: AdminCall<EmptyBody, MessagePath>) -> Result<Json<OutboxMessageDetailsView>, Problem> {
    load_details(&call, &call.path, call.freshness()).await
}

/// Handles `POST /v1/cluster/messages/{message}/retry`.
pub(crate) async fn retry(call: AdminCall<EmptyBody, MessagePath>) -> Result<Json<OutboxMessageDetailsView>, Problem> {
    let id = parse_id(&call.path)?;
    let result = call.transact(|tx| {
        let message_key = find_message_key(tx, id)?;
        Ok(outbox::retry(tx, &message_key, &call.caller).into_result()?)
    });
    load_details(&call, &call.path, Freshness::AtLeast(result.await?.revision)).await
}

/// Handles `DELETE /v1/cluster/messages/{message}`.
pub(crate) async fn discard(call: AdminCall<EmptyBody, MessagePath>) -> Result<(), Problem> {
    let id = parse_id(&call.path)?;
    let result = call.transact(|tx| {
        let message_key = find_message_key(tx, id)?;
        Ok(outbox::discard(tx, &message_key, &call.caller).into_result()?)
    });
    result.await?;
    Ok(())
}
