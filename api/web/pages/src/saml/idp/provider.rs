//! Our metadata, our key, and the page for a message that we refuse.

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

/// Anybody can ask for the metadata of a realm without a key, and making one computes for a second.
static MAKING: Mutex<()> = Mutex::const_new(());

/// The realm as identity provider. It gets its key when it first needs one.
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
        // The lock is held until the computation ends, also if the request is dropped.
        let made = tokio::task::spawn_blocking(move || (KeyPairs::generate(&name, now.seconds()), alone)).await;
        let Ok((Ok(pem), _alone)) = made else { return Err(visit.fail(PageFault::Unavailable)) };
        visit.transact(|tx| saml::keep_key(tx, &realm.key, &pem)).await?;
    }
    visit
        .view(Freshness::Linearizable, |view| saml::provider(view, realm))
        .await?
        .ok_or_else(|| visit.fail(PageFault::NotFound))
}

/// `GET /saml/idp/metadata`.
pub(super) async fn metadata(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let document = us(&visit).await?.metadata(&shell::organisation(&visit.call.realm));
    Ok(([(CONTENT_TYPE, "application/samlmetadata+xml")], document).into_response())
}

pub(super) async fn refuse(visit: &Visit, why: &Refused) -> Result<Response, PageError> {
    tracing::info!(reason = %why, "a SAML application's request is refused");
    let is_malformed = matches!(why, Refused::Message(fault) if fault.is_malformed());
    crate::saml::page::refused(visit, "saml-application-refused", &why.to_string(), is_malformed).await
}
