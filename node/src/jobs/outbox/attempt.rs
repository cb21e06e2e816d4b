//! One attempt to deliver a message.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use axum::http::header::CONTENT_TYPE;
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode};
use bytes::Bytes;
use raft_store_core::limits::DEFAULT_DEADLINE;
use raft_store_core::{Freshness, StoreError};
use tokio::time::{sleep, timeout};
use woad_identity::outbox::{self, Content, Kind, Logout, Mail, MessageKey, Outcome, Shown, State, Webhook};
use woad_identity::{backchannel, saml};
use woad_outgoing::{FetchError, Letter, MailFault, signature};

use super::post::Post;
use crate::jobs::Work;
use crate::jobs::fence::SendPermit;

/// The delay between attempts to record a message's outcome.
const AGAIN: Duration = Duration::from_millis(200);
/// The delay after a store error. The message is still due and would otherwise be restarted immediately.
const REST: Duration = Duration::from_secs(1);

pub(super) struct Attempt<'a> {
    pub(super) post: &'a Post,
    pub(super) work: &'a Work,
    pub(super) at: &'a MessageKey,
    pub(super) kind: Kind,
}

/// How far a delivery attempt got.
enum Came {
    /// The attempt has an outcome that is not recorded yet. The flag is `true` if the message was marked as in
    /// progress.
    To(Outcome, bool),
    /// The message must not be sent now.
    Nowhere,
}

impl Attempt<'_> {
    /// Sends the message, and returns once its outcome is recorded in the store.
    pub(super) async fn run(self) -> Outcome {
        let by = self.work.caller();
        let found = self.post.throttled(self.work.confirm(|view| outbox::show(view, self.at, &by))).await;
        // The message may have been completed since it was selected, in which case its content is gone.
        let waits = |shown: &Shown| matches!(shown.message.row.state(), Ok(State::Waiting));
        let Ok((shown, permit)) = found else {
            self.rest().await;
            return Outcome::NotTried;
        };
        let came = match shown.filter(waits).map(|shown| shown.content) {
            Some(Some(Content::Mail(mail))) => self.mail(&mail, permit).await,
            Some(Some(Content::Webhook(webhook))) => self.webhook(&webhook).await,
            Some(Some(Content::Logout(logout))) => self.logout(&logout).await,
            Some(None) => Came::To(Outcome::Refused("the message's content has been deleted".to_owned()), false),
            None => Came::Nowhere,
        };
        let Came::To(outcome, claimed) = came else { return Outcome::NotTried };
        self.end(&outcome, claimed).await;
        if matches!(outcome, Outcome::Refused(_) | Outcome::Unknown(_)) {
            // The response is not logged, because it often contains the recipient's address.
            let (kind, id) = (self.kind.name(), self.at.1);
            tracing::warn!(message_id = %id, "a message was not delivered, or its outcome is unknown: woadctl {kind} show {id}");
        }
        outcome
    }

    async fn mail(&self, mail: &Mail, permit: SendPermit<'_>) -> Came {
        let Some(server) = permit.into_mail_server() else {
            let why = format!("node {} has no mail server: set mail.host on every node", self.work.node);
            return Came::To(Outcome::Unreachable(why), false);
        };
        let id = self.at.1.to_string();
        let letter = Letter { id: &id, to: &mail.to, subject: &mail.subject, text: &mail.text, html: &mail.html };
        let offered = tokio::select! {
            offered = server.offer(&letter, || self.post.reached_mail_server(self.at)) => offered,
            () = self.post.stop.cancelled() => return Came::Nowhere,
        };
        match offered {
            Err(fault) => Came::To(of_mail(fault), false),
            Ok(offered) if self.claim().await.is_some() => {
                let delivered = offered.deliver().await;
                Came::To(delivered.map_or_else(of_mail, Outcome::Sent), true)
            }
            Ok(_) => Came::Nowhere,
        }
    }

    async fn webhook(&self, webhook: &Webhook) -> Came {
        let Some(headers) = headers(&self.at.1.to_string(), webhook) else {
            return Came::To(Outcome::Refused("the webhook cannot be signed".to_owned()), false);
        };
        self.post(&webhook.url, headers, webhook.body.clone()).await
    }

    async fn logout(&self, logout: &Logout) -> Came {
        let (services, request) = (&self.work.services, self.work.request());
        let Ok(random) = services.random() else { return Came::Nowhere };
        let signed = services.store.view(&request, Freshness::Local, |view| {
            if logout.name_id.is_some() {
                let envelope = saml::logout::by_soap(view, &self.at.0, logout, random)?;
                return Ok(envelope.map(|envelope| ("text/xml", envelope)));
            }
            // A JWT contains no characters that need form encoding.
            let token = backchannel::token(view, &self.at.0, &services.keys, logout, random)?;
            Ok(token.map(|token| ("application/x-www-form-urlencoded", format!("logout_token={token}"))))
        });
        match self.post.throttled(signed).await.map(|done| done.answer) {
            Ok(Some((kind, body))) => {
                self.post(&logout.url, HeaderMap::from_iter([(CONTENT_TYPE, HeaderValue::from_static(kind))]), body)
                    .await
            }
            Ok(None) => {
                let why = "the client was deleted, has a different logout URI now, or has no key that signs its tokens";
                Came::To(Outcome::Refused(why.to_owned()), false)
            }
            Err(_) => {
                self.rest().await;
                Came::Nowhere
            }
        }
    }

    async fn post(&self, url: &str, headers: HeaderMap, body: String) -> Came {
        let Some(permit) = self.claim().await else { return Came::Nowhere };
        let done = permit.post(&self.at.0, url, headers, Bytes::from(body)).await;
        Came::To(of_webhook(done), true)
    }

    /// Marks the message as in progress. Returns `None` if it must not be sent.
    async fn claim(&self) -> Option<SendPermit<'_>> {
        let own = self.post.sender(self.work.node);
        if self.post.stop.is_cancelled() {
            return None;
        }
        match self.post.throttled(self.work.reserve(|tx| outbox::claim(tx, self.at, &own))).await {
            Ok(permit) => permit,
            Err(StoreError::Unknown { .. }) => {
                // The transaction may still commit until its deadline.
                sleep(DEFAULT_DEADLINE).await;
                self.end(&Outcome::NotTried, true).await;
                None
            }
            Err(_) => {
                self.rest().await;
                None
            }
        }
    }

    /// Holds the connection slot for a while after a store error.
    async fn rest(&self) {
        self.work.failed();
        let _ = timeout(REST, self.post.stop.cancelled()).await;
    }

    /// Records the message's outcome, retrying for as long as necessary.
    async fn end(&self, outcome: &Outcome, claimed: bool) {
        let (own, request) = (self.post.sender(self.work.node), self.work.request());
        loop {
            let end = self.work.store().transact(&request, |tx| outbox::end(tx, self.at, &own, claimed, outcome));
            match self.post.throttled(end).await {
                Ok(_) => return self.work.done(),
                // This node is stopping. Its next process resolves the message.
                Err(StoreError::Stopped) => return,
                Err(_) => self.work.failed(),
            }
            sleep(AGAIN).await;
        }
    }
}

fn of_mail(fault: MailFault) -> Outcome {
    match fault {
        MailFault::Server(why) => Outcome::Unreachable(why),
        MailFault::Later(why) => Outcome::Later(why),
        MailFault::Refused(why) => Outcome::Refused(why),
        MailFault::Unanswered(why) => Outcome::Unknown(why),
    }
}

fn of_webhook(done: Result<(), FetchError>) -> Outcome {
    match done {
        Ok(()) => Outcome::Sent(String::new()),
        // The Standard Webhooks specification defines 410 as a request to stop sending.
        Err(error @ (FetchError::Address | FetchError::Status(StatusCode::GONE))) => {
            Outcome::Refused(error.to_string())
        }
        // A server that accepts the connection and then drops it may have received the message, and must not be retried
        // every second for four days.
        Err(error @ (FetchError::Status(_) | FetchError::Http(_))) => Outcome::Later(error.to_string()),
        Err(error) => Outcome::Unreachable(error.to_string()),
    }
}

/// Returns the headers of the Standard Webhooks specification, plus `Idempotency-Key` for endpoints that support it.
fn headers(id: &str, webhook: &Webhook) -> Option<HeaderMap> {
    let seconds = SystemTime::now().duration_since(UNIX_EPOCH).ok()?.as_secs();
    let mut headers = HeaderMap::new();
    let mut add = |name: HeaderName, value: &str| Some(headers.insert(name, HeaderValue::from_str(value).ok()?));
    add(CONTENT_TYPE, "application/json")?;
    add(HeaderName::from_static("idempotency-key"), id)?;
    add(HeaderName::from_static("webhook-id"), id)?;
    add(HeaderName::from_static("webhook-timestamp"), &seconds.to_string())?;
    if !webhook.key.is_empty() {
        let signature = signature(&webhook.key, id, seconds, webhook.body.as_bytes());
        add(HeaderName::from_static("webhook-signature"), &signature)?;
    }
    Some(headers)
}
