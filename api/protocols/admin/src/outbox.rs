//! Handlers for the outbox, which holds the emails and webhooks that Woad sends.

use axum::Json;
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use raft_store_core::{Abort, Freshness, Read};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::Secret;
use woad_admin_api::outbox::TestMessage;
use woad_http::Problem;
use woad_http::idempotency::{Creation, idempotent};
use woad_identity::ids::MessageId;
use woad_identity::outbox::{self, Content, Kind, Mail, MessageKey, Shown, State, Webhook};
use woad_identity::step::{Step, Stop};

use crate::answer::Created;
use crate::call::{Call, ClusterCall, bad, not_found};

/// Maximum and default number of messages in a list.
const PAGE: usize = 100;
/// Allowed length of a webhook key in bytes, according to the Standard Webhooks specification.
const KEY: std::ops::RangeInclusive<usize> = 24..=64;

/// An outbox message.
#[derive(Serialize, JsonSchema)]
pub(crate) struct MessageView {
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
    about: String,
    /// `revocation`, `urgent`, `notice`, `lifecycle` or `bulk`, in sending order; null if the message was written by
    /// release 0.3 or alongside it.
    priority: Option<&'static str>,
    created_ms: u64,
    /// The time of the next attempt; null if the message is not waiting.
    next_ms: Option<u64>,
    attempts: u32,
    /// The recipient's last response, or the reason why it could not be reached.
    answer: String,
    /// The node that is sending the message, or that sent it last.
    node: Option<u64>,
}

impl MessageView {
    fn of(at: &MessageKey, row: &outbox::Message) -> Result<Self, Abort> {
        let state = row.state()?;
        Ok(Self {
            id: at.1.to_string(),
            realm: Some(at.0.clone()).filter(|realm| !realm.is_empty()),
            kind: row.kind()?.name(),
            state: state.name(),
            since_ms: row.since_ms,
            to: row.to.clone(),
            about: row.about.clone(),
            priority: (row.priority != 0).then(|| row.priority().name()),
            created_ms: row.created_ms,
            next_ms: (state == State::Waiting).then_some(row.next_ms),
            attempts: row.attempts,
            answer: row.answer.clone(),
            node: Some(row.node).filter(|node| *node != 0),
        })
    }
}

/// The most recent messages, newest first.
#[derive(Serialize, JsonSchema)]
pub(crate) struct MessageList {
    messages: Vec<MessageView>,
}

/// The content of an email.
#[derive(Serialize, JsonSchema)]
struct MailView {
    subject: String,
    text: String,
    /// Empty if the email has no HTML part.
    html: String,
}

/// The content of a webhook request.
#[derive(Serialize, JsonSchema)]
struct WebhookView {
    url: String,
    body: String,
    signed: bool,
}

/// An outbox message with its content.
#[derive(Serialize, JsonSchema)]
pub(crate) struct WholeMessage {
    #[serde(flatten)]
    message: MessageView,
    /// Null if the message is not an email, or if its content was deleted when it reached a final state.
    mail: Option<MailView>,
    /// Null if the message is not a webhook, or if its content was deleted when it reached a final state.
    webhook: Option<WebhookView>,
}

impl WholeMessage {
    fn of(Shown { message, content }: Shown) -> Result<Self, Abort> {
        let (mail, webhook) = match content {
            Some(Content::Mail(Mail { subject, text, html, .. })) => (Some(MailView { subject, text, html }), None),
            Some(Content::Webhook(Webhook { url, body, key })) => {
                (None, Some(WebhookView { url, body, signed: !key.is_empty() }))
            }
            Some(Content::Logout(logout)) => {
                let body = serde_json::json!({ "aud": logout.client, "sub": logout.user, "sid": logout.sid });
                (None, Some(WebhookView { url: logout.url, body: body.to_string(), signed: true }))
            }
            None => (None, None),
        };
        Ok(Self { message: MessageView::of(&message.key, &message.row)?, mail, webhook })
    }
}

fn no_message() -> Problem {
    not_found("message", "no-such-message")
}

fn kind(name: &str) -> Result<Kind, Problem> {
    Kind::by_name(name).ok_or_else(|| bad("kind must be mail or webhook"))
}

fn id(call: &ClusterCall) -> Result<MessageId, Problem> {
    MessageId::parse(call.parameter(0)).map_err(|_| no_message())
}

fn found(read: &impl Read, id: MessageId) -> Result<MessageKey, Stop<Problem>> {
    Ok(outbox::find(read, id)?.ok_or_else(no_message)?)
}

/// Extracts the key from a secret in the format of the Standard Webhooks specification.
fn key(secret: Option<&Secret>) -> Result<Vec<u8>, Problem> {
    let Some(Secret(text)) = secret else { return Ok(Vec::new()) };
    let key = text.trim().strip_prefix("whsec_").and_then(|text| BASE64_STANDARD.decode(text).ok());
    let wrong = || bad("secret must be whsec_ followed by 24 to 64 bytes in base64").of_kind("invalid-message");
    key.filter(|key| KEY.contains(&key.len())).ok_or_else(wrong)
}

fn test_content(test: &TestMessage) -> Result<Content, Problem> {
    const TEXT: &str =
        "An operator of Woad sent this message to see whether messages arrive. Nothing else has to be done.";
    let to = test.to.trim().to_owned();
    match kind(&test.kind)? {
        Kind::Mail if test.secret.is_some() => Err(bad("secret applies only to webhooks")),
        Kind::Mail => Ok(Content::Mail(Mail {
            to,
            subject: "Test of Woad's mail".to_owned(),
            text: format!("{TEXT}\n"),
            html: format!("<p>{TEXT}</p>\n"),
        })),
        Kind::Webhook => {
            let body = serde_json::json!({ "type": "woad.test", "data": { "text": TEXT } }).to_string();
            Ok(Content::Webhook(Webhook { url: to, body, key: key(test.secret.as_ref())? }))
        }
    }
}

pub(crate) async fn test(call: Call<TestMessage>) -> Result<Created<MessageView>, Problem> {
    let (content, random) = (test_content(&call.body)?, call.random()?);
    let key = call.idempotency_key("")?;
    let done = call.transact(|tx| {
        idempotent(tx, key.as_ref(), MessageId::to_string, |tx| {
            Ok(outbox::test(tx, &content, random, &call.caller).step()?)
        })
    });
    let done = done.await?;
    let (id, replayed) = match done.answer {
        Creation::Made(id) => (id, false),
        Creation::Replayed(id) => (MessageId::parse(&id).map_err(|_| no_message())?, true),
    };
    let body = call.view(Freshness::AtLeast(done.revision), |view| {
        let shown = outbox::show(view, &found(view, id)?, &call.caller)?.ok_or_else(no_message)?;
        Ok(MessageView::of(&shown.message.key, &shown.message.row)?)
    });
    Ok(Created { location: Some(format!("/v1/cluster/messages/{id}")), replayed, body: body.await? })
}

pub(crate) async fn list(call: Call) -> Result<Json<MessageList>, Problem> {
    let kind = kind(call.text("kind").unwrap_or(Kind::Mail.name()))?;
    let known = || State::ALL.iter().map(|state| state.name()).collect::<Vec<_>>().join(", ");
    let of_name = |name| State::by_name(name).ok_or_else(|| bad(format!("state must be one of {}", known())));
    let states = call.text("state").map(of_name).transpose()?.map_or_else(|| State::ALL.to_vec(), |state| vec![state]);
    let count = call.page_size(PAGE)?;
    let listed = call.read(|view| {
        let found = outbox::list(view, kind, &states, count, &call.caller)?;
        Ok(found.iter().map(|stored| MessageView::of(&stored.key, &stored.row)).collect::<Result<_, _>>()?)
    });
    Ok(Json(MessageList { messages: listed.await? }))
}

async fn shown(call: &ClusterCall, fresh: Freshness) -> Result<Json<WholeMessage>, Problem> {
    let id = id(call)?;
    let shown = call.view(fresh, |view| {
        let shown = outbox::show(view, &found(view, id)?, &call.caller)?;
        Ok(WholeMessage::of(shown.ok_or_else(no_message)?)?)
    });
    shown.await.map(Json)
}

pub(crate) async fn show(call: Call) -> Result<Json<WholeMessage>, Problem> {
    shown(&call, call.freshness()).await
}

pub(crate) async fn retry(call: Call) -> Result<Json<WholeMessage>, Problem> {
    let id = id(&call)?;
    let done = call.transact(|tx| {
        let at = found(tx, id)?;
        Ok(outbox::retry(tx, &at, &call.caller).step()?)
    });
    shown(&call, Freshness::AtLeast(done.await?.revision)).await
}

pub(crate) async fn discard(call: Call) -> Result<(), Problem> {
    let id = id(&call)?;
    let done = call.transact(|tx| {
        let at = found(tx, id)?;
        Ok(outbox::discard(tx, &at, &call.caller).step()?)
    });
    done.await?;
    Ok(())
}
