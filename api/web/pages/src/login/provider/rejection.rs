//! Records the sign-ins at an identity provider that fail.

use std::fmt::Display;

use axum::response::Response;
use woad_http::AUTH_FAILURE_EVENT;
use woad_http::metrics::SignInOutcome;
use woad_identity::events::rejection::RejectionKind;
use woad_identity::text::to_single_line;
use woad_identity::users::identity_source::SamlRejectionCause;
use woad_identity_sources::{SourceConfig, SourceKind};

use super::failure::ProviderFailureReason;
use crate::login::record_rejection;
use crate::page_request::PageRequest;

/// Logs and counts a failed sign-in, and redirects to the sign-in page. The user sees `failure`; `log_detail` is only for
/// the log and for administrators.
pub(crate) fn reject(
    page_request: &PageRequest,
    source: &SourceConfig,
    issuer: &str,
    continuation: &str,
    failure: ProviderFailureReason,
    log_detail: &dyn Display,
) -> Response {
    if failure != ProviderFailureReason::Unavailable {
        record_rejection(page_request, RejectionKind::SignIn, None);
    }
    log_and_redirect(page_request, source, issuer, continuation, failure, log_detail)
}

pub(super) fn log_and_redirect(
    page_request: &PageRequest,
    source: &SourceConfig,
    issuer: &str,
    continuation: &str,
    failure: ProviderFailureReason,
    log_detail: &dyn Display,
) -> Response {
    tracing::info!("@type" = AUTH_FAILURE_EVENT, category = "AUTHENTICATION", manager = %source.id, idp = to_single_line(issuer, 256), reason = %log_detail, "sign-in at an identity provider rejected");
    if failure == ProviderFailureReason::Unavailable {
        page_request.services.metrics.record_sign_in(SignInOutcome::Unavailable);
    } else {
        page_request.services.metrics.record_sign_in(SignInOutcome::Rejected);
    }
    if source.kind != SourceKind::Saml {
        return failure.redirect_to_login(source, "", continuation);
    }
    let cause = SamlRejectionCause::new(source.id.as_str(), issuer, &log_detail.to_string());
    page_request.services.rejections.record_saml(&source.realm, cause);
    failure.redirect_to_login(source, issuer, continuation)
}
