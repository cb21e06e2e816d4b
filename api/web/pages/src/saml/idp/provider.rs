//! The identity provider's metadata and signing key, and the error page for a rejected message.

use axum::response::{IntoResponse as _, Response};
use http::header::CONTENT_TYPE;
use raft_store_core::{Freshness, Level, Read as _};
use tokio::sync::Mutex;
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity::saml::{self, IdentityProvider, KeyPairs, Refused};

use crate::error::PageError;
use crate::shell;
use crate::visit::Visit;

/// Serialises key generation: anyone can request the metadata of a realm without a key, and generating one takes a
/// second of CPU time.
static MAKING: Mutex<()> = Mutex::const_new(());

/// Returns the realm as a SAML identity provider, generating its key on first use.
pub(super) async fn us(visit: &Visit) -> Result<IdentityProvider, PageError> {
    let realm = &visit.call.realm;
    if let Some(us) = visit.view(Freshness::Local, |view| saml::provider(view, realm)).await? {
        return Ok(us);
    }
    let alone = MAKING.lock().await;
    let look = visit
        .view(Freshness::Linearizable, |view| Ok((saml::provider(view, realm)?.is_some(), view.level(), view.now())));
    let (has_key, level, now) = look.await?;
    if !has_key && level >= Level::PEOPLE {
        let name = realm.key.to_string();
        // The lock is held until the computation finishes, even if the request is dropped.
        let made = tokio::task::spawn_blocking(move || (KeyPairs::generate(&name, now.seconds()), alone)).await;
        let Ok((Ok(pem), _alone)) = made else { return Err(visit.fail(PageFault::Unavailable)) };
        visit.transact(|tx| saml::keep_key(tx, &realm.key, &pem)).await?;
    }
    visit
        .view(Freshness::Linearizable, |view| saml::provider(view, realm))
        .await?
        .ok_or_else(|| visit.fail(PageFault::NotFound))
}

/// Handles `GET /saml/idp/metadata`.
pub(super) async fn metadata(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let document = us(&visit).await?.metadata(&shell::organisation(&visit.call.realm));
    Ok(([(CONTENT_TYPE, "application/samlmetadata+xml")], document).into_response())
}

pub(super) async fn refuse(visit: &Visit, why: &Refused) -> Result<Response, PageError> {
    tracing::info!(reason = %why, "request from a SAML application rejected");
    let is_malformed = matches!(why, Refused::Message(fault) if fault.is_malformed());
    crate::saml::page::refused(visit, "saml-application-refused", &why.to_string(), is_malformed).await
}
