//! Signing in with SAML: IdP discovery, the authentication request and response, logout, and our metadata. The paths
//! are INDIGO IAM's.

mod acs;
mod authn_request;
mod discovery;
mod logout;
mod metadata;

pub(crate) use acs::{acs_get, acs_post};
pub(crate) use authn_request::indigo_login;
pub(crate) use authn_request::{build_sign_in_url, redirect_to_hinted};
pub(crate) use discovery::{IdpOption, find_last_used, list_idps, show_discovery};
pub(crate) use logout::{redirect_to_idp_logout, resume_after_logout, single_logout_get, single_logout_post};
pub(crate) use metadata::{default_metadata, metadata};

use std::sync::Arc;

use axum::response::Response;
use raft_store_core::{AbortError, Read};
use woad_connectors::SourceConnector;
use woad_http::AUTH_FAILURE_EVENT;
use woad_http::metrics::SignInOutcome;
use woad_identity::SourceId;
use woad_identity::events::rejection::RejectionKind;
use woad_identity_sources::{SourceKind, saml_sp};

use crate::error::PageError;
use crate::login::record_rejection;
use crate::page_request::PageRequest;
use crate::path::SourcePath;

/// Returns the SAML identity source in the path or, on one of INDIGO IAM's paths, the oldest one.
fn find_source(
    page_request: &PageRequest,
    path: Option<&SourcePath>,
    read: &impl Read,
) -> Result<Option<Arc<SourceConnector>>, AbortError> {
    let realm = &page_request.call.realm.key;
    let id = match path {
        Some(path) => SourceId::parse(&path.source).ok(),
        None => saml_sp::find_oldest_source(read, realm)?,
    };
    let connector = id.map(|id| SourceConnector::get(&page_request.services, read, realm, &id)).transpose()?.flatten();
    Ok(connector.filter(|connector| connector.source().kind == SourceKind::Saml))
}

/// The reason why a message from a SAML IdP is rejected.
#[derive(Debug, thiserror::Error)]
enum SamlMessageError {
    #[error(transparent)]
    Invalid(#[from] saml_sp::SamlError),
    #[error("the issuer is not a SAML IdP of an enabled identity source")]
    UnknownIssuer,
    #[error("the message has already been used")]
    Replayed,
    #[error("the message was delivered to a browser that did not request it")]
    WrongBrowser,
}

/// Logs and counts a rejected sign-in response, and shows the error page.
async fn reject_sign_in(page_request: &PageRequest, reason: &SamlMessageError) -> Result<Response, PageError> {
    tracing::info!("@type" = AUTH_FAILURE_EVENT, category = "AUTHENTICATION", reason = %reason, "SAML response rejected");
    page_request.services.metrics.record_sign_in(SignInOutcome::Rejected);
    record_rejection(page_request, RejectionKind::SignIn, None);
    render_error_page(page_request, "saml-rejected", reason).await
}

/// Logs a rejected logout request, and shows the error page.
async fn reject_logout(page_request: &PageRequest, reason: &SamlMessageError) -> Result<Response, PageError> {
    tracing::info!(reason = %reason, "SAML logout request rejected");
    render_error_page(page_request, "saml-logout-rejected", reason).await
}

async fn render_error_page(
    page_request: &PageRequest,
    text_key: &'static str,
    reason: &SamlMessageError,
) -> Result<Response, PageError> {
    let is_malformed = matches!(reason, SamlMessageError::Invalid(error) if error.is_malformed());
    crate::saml::page::render_rejection(
        page_request,
        ["saml-rejected-title", text_key],
        &reason.to_string(),
        is_malformed,
    )
    .await
}
