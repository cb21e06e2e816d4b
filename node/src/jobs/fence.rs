//! The only path from a job to an SMTP server, a webhook or a SCIM target. Every request requires a response from a
//! quorum.

use std::sync::Arc;

use axum::http::HeaderMap;
use bytes::Bytes;
use raft_store_core::{Abort, StoreError, Tx, TxDecision, View};
use woad_outgoing::{Answer, Call, FetchError, MailServer, Outgoing, Purpose, Requester};

use super::Work;
use crate::leadership::FenceError;

/// The clients for other servers. They can be used only through a [`SendPermit`] or [`Work::call_if_current`].
pub(super) struct Egress {
    mail: Option<MailServer>,
    outgoing: Arc<Outgoing>,
}

impl Egress {
    pub(super) const fn new(mail: Option<MailServer>, outgoing: Arc<Outgoing>) -> Self {
        Self { mail, outgoing }
    }
}

/// Permits one request to another server. Use it immediately: it proves only that a quorum responded just before.
pub(super) struct SendPermit<'a>(&'a Egress);

impl<'a> SendPermit<'a> {
    /// Posts a realm's webhook.
    pub(super) async fn post(self, realm: &str, url: &str, headers: HeaderMap, body: Bytes) -> Result<(), FetchError> {
        self.0.outgoing.post(Requester { purpose: Purpose::Webhooks, realm: Some(realm) }, url, headers, body).await
    }

    /// Returns the SMTP server for sending one email, or `None` if this node has none configured.
    pub(super) const fn into_mail_server(self) -> Option<&'a MailServer> {
        self.0.mail.as_ref()
    }
}

impl Work {
    /// Reads from a linearizable view as the leader, and permits one request that is based on the result.
    pub(super) async fn confirm<A: Send>(
        &self,
        read: impl FnMut(&View<'_>) -> Result<A, Abort> + Send,
    ) -> Result<(A, SendPermit<'_>), FenceError> {
        let answer = self.leadership.confirm(&self.request(), read).await?;
        Ok((answer, SendPermit(&self.post.egress)))
    }

    /// Sends a request whose order matters, and returns the response, whatever its status. Once the connection is
    /// established, a quorum must confirm that this node is the leader and that `is_current` holds; otherwise the
    /// result is [`FetchError::Cancelled`]. A confirmation from before the connection could be older than the next
    /// leader's first request.
    pub(super) async fn call_if_current(
        &self,
        by: Requester<'_>,
        call: Call<'_>,
        is_current: impl FnMut(&View<'_>) -> Result<bool, Abort> + Send,
    ) -> Result<Answer, FetchError> {
        let is_confirmed = async { matches!(self.confirm(is_current).await, Ok((true, _))) };
        self.post.egress.outgoing.call_if(by, call, is_confirmed).await
    }

    /// Runs a transaction that reserves a request for this process, and permits the request if it succeeded. No other
    /// node sends a reserved request, so this node need not still be the leader.
    pub(super) async fn reserve<E: Send>(
        &self,
        claim: impl FnMut(&mut Tx<'_>) -> Result<TxDecision<Result<(), E>>, Abort> + Send,
    ) -> Result<Option<SendPermit<'_>>, StoreError> {
        let done = self.store().transact(&self.request(), claim).await?;
        Ok(done.answer.ok().map(|()| SendPermit(&self.post.egress)))
    }
}
