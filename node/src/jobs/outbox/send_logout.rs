//! Sends a back-channel logout message: an OpenID Connect logout token, or a SAML logout request over SOAP.

use axum::http::header::CONTENT_TYPE;
use axum::http::{HeaderMap, HeaderValue};
use raft_store_core::Freshness;
use woad_identity::authentication::backchannel_logout;
use woad_identity::events::outbox::{ClaimStatus, DeliveryOutcome, LogoutContent};
use woad_identity::protocols::saml_idp;

use super::deliver::{AttemptProgress, DeliveryAttempt};

impl DeliveryAttempt<'_> {
    /// Signs a fresh logout message and posts it to the client.
    pub(super) async fn send_logout(&self, logout: &LogoutContent) -> AttemptProgress {
        let services = &self.ctx.services;
        let request = self.ctx.request();
        let Ok(random) = services.random() else { return AttemptProgress::Skipped };
        let signed = services.store.view(&request, Freshness::Local, |view| {
            if logout.name_id.is_some() {
                let envelope = saml_idp::logout::build_soap_request(view, &self.key.0, logout, random)?;
                return Ok(envelope.map(|envelope| ("text/xml", envelope)));
            }
            // A JWT contains no characters that need form encoding.
            let token = backchannel_logout::sign_logout_token(view, &self.key.0, &services.keys, logout, random)?;
            Ok(token.map(|token| ("application/x-www-form-urlencoded", format!("logout_token={token}"))))
        });
        match self.dispatcher.throttled(signed).await.map(|result| result.value) {
            Ok(Some((kind, body))) => {
                self.post(&logout.url, HeaderMap::from_iter([(CONTENT_TYPE, HeaderValue::from_static(kind))]), body)
                    .await
            }
            Ok(None) => {
                let reason =
                    "the client was deleted, has a different logout URI now, or has no key that signs its tokens";
                AttemptProgress::Finished {
                    outcome: DeliveryOutcome::Rejected(reason.to_owned()),
                    claim_status: ClaimStatus::Unclaimed,
                }
            }
            Err(_) => {
                self.back_off().await;
                AttemptProgress::Skipped
            }
        }
    }
}
