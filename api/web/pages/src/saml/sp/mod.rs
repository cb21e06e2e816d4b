//! Signing in with SAML: IdP discovery, the authentication request and response, logout, and our metadata. The paths
//! are INDIGO IAM's.

mod back;
mod depart;
mod discovery;
mod logout;
mod metadata;

pub(crate) use back::{back, posted};
pub(crate) use depart::indigo_login;
pub(crate) use depart::{depart, hinted};
pub(crate) use discovery::{choose, list};
pub(crate) use logout::{farewell, logout_posted, logout_redirected};
pub(crate) use metadata::metadata;

use std::sync::Arc;

use axum::response::Response;
use raft_store_core::{Abort, Read};
use woad_connectors::Remote;
use woad_http::REFUSED_SIGN_IN;
use woad_http::metrics::SignInOutcome;
use woad_identity::ManagerId;
use woad_identity::refusal::RefusalKind;
use woad_identity_sources::{Kind, saml};

use crate::error::PageError;
use crate::login::note;
use crate::visit::Visit;

/// Returns the SAML identity source in the path or, on one of INDIGO IAM's paths, the oldest one.
fn named(visit: &Visit, read: &impl Read) -> Result<Option<Arc<Remote>>, Abort> {
    let realm = &visit.call.realm.key;
    let id = match visit.call.path.first() {
        Some(id) => ManagerId::parse(id).ok(),
        None => saml::oldest(read, realm)?,
    };
    let remote = id.map(|id| Remote::get(&visit.services, read, realm, &id)).transpose()?.flatten();
    Ok(remote.filter(|remote| remote.source().kind == Kind::Saml))
}

/// The reason why a message from a SAML IdP is rejected.
#[derive(Debug, thiserror::Error)]
enum Refused {
    #[error(transparent)]
    Message(#[from] saml::Fault),
    #[error("its issuer is not a SAML IdP of an enabled identity source")]
    Issuer,
    #[error("it was used before")]
    Replayed,
    #[error("it was delivered to a browser that did not ask for it")]
    Browser,
}

/// Logs the rejection and shows the error page.
async fn refuse(visit: &Visit, why: &Refused, is_sign_in: bool) -> Result<Response, PageError> {
    if is_sign_in {
        tracing::info!("@type" = REFUSED_SIGN_IN, category = "AUTHENTICATION", reason = %why, "SAML response rejected");
        visit.services.metrics.sign_in(SignInOutcome::Refused);
        note(visit, RefusalKind::SignIn, None);
    } else {
        tracing::info!(reason = %why, "SAML logout request rejected");
    }
    let is_malformed = matches!(why, Refused::Message(fault) if fault.is_malformed());
    crate::saml::page::refused(
        visit,
        if is_sign_in { "saml-refused" } else { "saml-logout-refused" },
        &why.to_string(),
        is_malformed,
    )
    .await
}
