//! The only path from a job to an SMTP server, a webhook or a SCIM target. Every request requires a response from a
//! quorum.

use std::sync::Arc;

use axum::http::HeaderMap;
use bytes::Bytes;
use raft_store_core::{AbortError, StoreError, Tx, TxDecision, View};
use woad_outgoing::{
    FetchError, OutgoingClient, OutgoingRequest, OutgoingResponse, RequestPurpose, Requester, SmtpClient,
};

use super::JobContext;
use crate::leadership::FenceError;

/// The clients for other servers. They can be used only through a [`SendPermit`] or [`JobContext::call_if_current`].
pub(super) struct Egress {
    smtp: Option<SmtpClient>,
    outgoing: Arc<OutgoingClient>,
}

impl Egress {
    pub(super) const fn new(smtp: Option<SmtpClient>, outgoing: Arc<OutgoingClient>) -> Self {
        Self { smtp, outgoing }
    }
}

/// Permits one request to another server. Use it immediately: it proves only that a quorum responded just before.
pub(super) struct SendPermit<'a>(&'a Egress);

impl<'a> SendPermit<'a> {
    /// Posts a realm's webhook.
    pub(super) async fn post(self, realm: &str, url: &str, headers: HeaderMap, body: Bytes) -> Result<(), FetchError> {
        self.0
            .outgoing
            .post(Requester { purpose: RequestPurpose::Webhooks, realm: Some(realm) }, url, headers, body)
            .await
    }

    /// Returns the SMTP server for sending one email, or `None` if this node has none configured.
    pub(super) const fn into_smtp_server(self) -> Option<&'a SmtpClient> {
        self.0.smtp.as_ref()
    }
}

impl JobContext {
    /// Reads from a linearizable view as the leader, and permits one request that is based on the result.
    pub(super) async fn read_and_permit_send<A: Send>(
        &self,
        read: impl FnMut(&View<'_>) -> Result<A, AbortError> + Send,
    ) -> Result<(A, SendPermit<'_>), FenceError> {
        let value = self.leadership.confirm(&self.request(), read).await?;
        Ok((value, SendPermit(&self.dispatcher.egress)))
    }

    /// Sends a request whose order matters, and returns the response, whatever its status. Once the connection is
    /// established, a quorum must confirm that this node is the leader and that `is_current` holds; otherwise the
    /// result is [`FetchError::Cancelled`]. A confirmation from before the connection could be older than the next
    /// leader's first request.
    pub(super) async fn call_if_current(
        &self,
        requester: Requester<'_>,
        call: OutgoingRequest<'_>,
        is_current: impl FnMut(&View<'_>) -> Result<bool, AbortError> + Send,
    ) -> Result<OutgoingResponse, FetchError> {
        let is_confirmed = async { matches!(self.read_and_permit_send(is_current).await, Ok((true, _))) };
        self.dispatcher.egress.outgoing.request_if(requester, call, is_confirmed).await
    }

    /// Runs a transaction that reserves a request for this process, and permits the request if it succeeded. No other
    /// node sends a reserved request, so this node need not still be the leader.
    pub(super) async fn claim_and_permit_send<E: Send>(
        &self,
        claim: impl FnMut(&mut Tx<'_>) -> Result<TxDecision<Result<(), E>>, AbortError> + Send,
    ) -> Result<Option<SendPermit<'_>>, StoreError> {
        let result = self.store().transact(&self.request(), claim).await?;
        Ok(result.value.ok().map(|()| SendPermit(&self.dispatcher.egress)))
    }
}
