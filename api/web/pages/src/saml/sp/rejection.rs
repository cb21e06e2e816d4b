//! Logs a rejected message from a SAML IdP, and shows the reason to the user.

use std::fmt::Display;

use axum::response::Response;
use raft_store_core::Freshness;
use woad_http::AUTH_FAILURE_EVENT;
use woad_http::metrics::SignInOutcome;
use woad_identity::events::rejection::RejectionKind;
use woad_identity::text::to_single_line;
use woad_identity::users::identity_source::SamlRejectionCause;
use woad_identity_sources::saml_sp::{SamlError, idps};

use crate::error::PageError;
use crate::login::record_rejection;
use crate::page_request::PageRequest;
use crate::saml::page::{RejectionDetails, describe_idp, render_rejection};

/// The maximum number of characters of an entity ID that are logged.
const MAX_LOGGED_CHARS: usize = 256;

/// The reason why a message from a SAML IdP is rejected.
#[derive(Debug, thiserror::Error)]
pub(super) enum SamlMessageError {
    #[error(transparent)]
    Invalid(#[from] SamlError),
    #[error("the issuer is not a SAML IdP of an enabled identity source")]
    UnknownIssuer,
    #[error("an administrator has blocked the identity provider")]
    Blocked,
    #[error("the message has already been used")]
    Replayed,
    #[error("the message was delivered to a browser that did not request it")]
    WrongBrowser,
}

impl SamlMessageError {
    fn log_detail(&self) -> &dyn Display {
        if let Self::Invalid(error) = self { error.log_detail() } else { self }
    }

    const fn is_malformed(&self) -> bool {
        matches!(self, Self::Invalid(error) if error.is_malformed())
    }
}

/// The sender that a message claims to have. Values that are unknown are empty.
#[derive(Debug, Default)]
pub(super) struct ClaimedSender {
    source: String,
    idp: String,
}

impl ClaimedSender {
    pub(super) fn new(source_id: &str, idp_entity_id: &str) -> Self {
        Self { source: source_id.to_owned(), idp: to_single_line(idp_entity_id, MAX_LOGGED_CHARS) }
    }

    /// Notes a rejection for the realm's administrators, and shows it to the user with the sender's name.
    async fn report(
        &self,
        page_request: &PageRequest,
        keys: [&str; 2],
        reason: &SamlMessageError,
        continuation: &str,
    ) -> Result<Response, PageError> {
        let realm = &page_request.call.realm.key;
        page_request
            .services
            .rejections
            .record_saml(realm, SamlRejectionCause::new(&self.source, &self.idp, &reason.to_string()));
        let found =
            page_request.view(Freshness::Local, |view| idps::find_in_all_sources(view, realm, &self.idp)).await?;
        let details = RejectionDetails {
            reason: reason.to_string(),
            is_malformed: reason.is_malformed(),
            sender: found.first().map(|(_, idp)| describe_idp(page_request.lang, idp)),
        };
        render_rejection(page_request, keys, details, continuation).await
    }
}

/// Logs and counts a rejected sign-in response, and shows the error page. `continuation` is the user's destination, if
/// it is known.
pub(super) async fn reject_sign_in(
    page_request: &PageRequest,
    sender: &ClaimedSender,
    reason: &SamlMessageError,
    continuation: &str,
) -> Result<Response, PageError> {
    tracing::info!(
        "@type" = AUTH_FAILURE_EVENT,
        category = "AUTHENTICATION",
        manager = sender.source,
        idp = sender.idp,
        reason = %reason.log_detail(),
        "SAML response rejected"
    );
    page_request.services.metrics.record_sign_in(SignInOutcome::Rejected);
    record_rejection(page_request, RejectionKind::SignIn, None);
    let keys = match reason {
        SamlMessageError::Invalid(SamlError::FailureStatus(_)) => ["saml-declined-title", "saml-declined"],
        _ => ["saml-rejected-title", "saml-rejected"],
    };
    sender.report(page_request, keys, reason, continuation).await
}

/// Logs a rejected logout request, and shows the error page.
pub(super) async fn reject_logout(
    page_request: &PageRequest,
    sender: &ClaimedSender,
    reason: &SamlMessageError,
) -> Result<Response, PageError> {
    tracing::info!(idp = sender.idp, reason = %reason.log_detail(), "SAML logout request rejected");
    let keys = ["saml-rejected-title", "saml-logout-rejected"];
    sender.report(page_request, keys, reason, "").await
}
