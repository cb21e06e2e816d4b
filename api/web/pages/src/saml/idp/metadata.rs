//! The identity provider's metadata and signing key, and the error page for a rejected message.

use axum::response::{IntoResponse as _, Response};
use http::header::CONTENT_TYPE;
use raft_store_core::{ClusterLevel, Freshness, Read as _};
use tokio::sync::Mutex;
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::protocols::federation_key::{self, FederationEntity};
use woad_identity::protocols::saml_idp::{self, LocalIdp, SamlKeyPairs, SamlRequestError};

use crate::error::PageError;
use crate::page_request::PageRequest;
use crate::saml::page::{RejectionDetails, render_rejection};

/// Serialises key generation: anyone can request the metadata of a realm without a key, and generating one takes a
/// second of CPU time.
static KEY_GENERATION_LOCK: Mutex<()> = Mutex::const_new(());

/// Returns the realm as a SAML identity provider, generating its key on first use. The read is linearizable, so that no
/// node signs with a retired key or publishes metadata without a new one.
pub(super) async fn load_identity_provider(page_request: &PageRequest) -> Result<LocalIdp, PageError> {
    let realm = &page_request.call.realm;
    if let Some(identity_provider) =
        page_request.view(Freshness::Linearizable, |view| saml_idp::load_provider(view, realm)).await?
    {
        return Ok(identity_provider);
    }
    let guard = KEY_GENERATION_LOCK.lock().await;
    let lookup = page_request.view(Freshness::Linearizable, |view| {
        Ok((saml_idp::load_provider(view, realm)?.is_some(), view.level(), view.now()))
    });
    let (has_key, level, now) = lookup.await?;
    if !has_key && level >= ClusterLevel::RELEASE_0_3 {
        let name = realm.key.to_string();
        // The lock is held until the computation finishes, even if the request is dropped.
        let generated =
            tokio::task::spawn_blocking(move || (SamlKeyPairs::generate(&name, now.seconds()), guard)).await;
        let Ok((Ok(pem), _alone)) = generated else { return Err(page_request.fail(PageErrorKind::Unavailable)) };
        page_request
            .transact(|tx| federation_key::store_first_key(tx, &realm.key, &FederationEntity::SamlIdp, pem.as_bytes()))
            .await?;
    }
    page_request
        .view(Freshness::Linearizable, |view| saml_idp::load_provider(view, realm))
        .await?
        .ok_or_else(|| page_request.fail(PageErrorKind::NotFound))
}

/// Handles `GET /saml/idp/metadata`.
pub(super) async fn metadata(services: Services, call: PageCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let idp = load_identity_provider(&page_request).await?;
    let realm = &page_request.call.realm;
    let document = page_request.view(Freshness::Local, |view| saml_idp::render_metadata(view, realm, &idp)).await?;
    Ok(([(CONTENT_TYPE, "application/samlmetadata+xml")], document).into_response())
}

/// Handles `GET /saml/idp/certificate`, for applications that do not read metadata.
pub(super) async fn certificate(services: Services, call: PageCall) -> Result<Response, PageError> {
    let idp = load_identity_provider(&PageRequest::new(services, call)).await?;
    Ok(([(CONTENT_TYPE, "text/plain; charset=utf-8")], saml_idp::render_certificate(&idp)).into_response())
}

pub(super) async fn reject(page_request: &PageRequest, reason: &SamlRequestError) -> Result<Response, PageError> {
    tracing::info!(reason = %reason.log_detail(), "request from a SAML client rejected");
    let is_malformed = matches!(reason, SamlRequestError::Message(error) if error.is_malformed());
    let keys = ["saml-application-rejected-title", "saml-application-rejected"];
    render_rejection(
        page_request,
        keys,
        RejectionDetails { reason: reason.to_string(), is_malformed, sender: None },
        "",
    )
    .await
}
