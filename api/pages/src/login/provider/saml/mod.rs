//! Signing in by SAML: choosing an institute, the way there and back, logout, and our metadata. The addresses are INDIGO IAM's.

mod back;
mod depart;
mod discovery;
mod logout;
mod metadata;

pub(crate) use back::{back, posted};
pub(crate) use depart::indigo_login;
pub(super) use depart::{depart, hinted};
pub(crate) use discovery::{choose, list};
pub(crate) use logout::{farewell, logout_posted, logout_redirected};
pub(crate) use metadata::metadata;

use std::sync::Arc;

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, Read};
use woad_directory::{Kind, saml};
use woad_http::REFUSED_SIGN_IN;
use woad_http::metrics::SignInOutcome;
use woad_identity::ManagerId;
use woad_identity::refusal::RefusalKind;
use woad_sources::Remote;

use crate::error::PageError;
use crate::html::plain;
use crate::login::note;
use crate::message::{self, Message};
use crate::visit::Visit;

/// The SAML manager that the path names or, at an address of INDIGO IAM's, the oldest.
fn named(visit: &Visit, read: &impl Read) -> Result<Option<Arc<Remote>>, Abort> {
    let realm = &visit.call.realm.key;
    let id = match visit.call.path.first() {
        Some(id) => ManagerId::parse(id).ok(),
        None => saml::oldest(read, realm)?,
    };
    let remote = id.map(|id| Remote::get(&visit.services, read, realm, &id)).transpose()?.flatten();
    Ok(remote.filter(|remote| remote.source().kind == Kind::Saml))
}

/// Why a message from an institute counts for nothing.
#[derive(Debug, thiserror::Error)]
enum Refused {
    #[error(transparent)]
    Message(#[from] saml::Fault),
    #[error("its issuer is no institute of an identity manager in use")]
    Issuer,
    #[error("it was used before")]
    Replayed,
    #[error("it comes to a browser that did not ask for it")]
    Browser,
}

/// The page that says so. The reason is on it in English, since it is the institute's administrators who have to act on it.
async fn refuse(visit: &Visit, why: &Refused, is_sign_in: bool) -> Result<Response, PageError> {
    if is_sign_in {
        tracing::info!("@type" = REFUSED_SIGN_IN, category = "AUTHENTICATION", reason = %why, "an institute's answer is refused");
        visit.services.metrics.sign_in(SignInOutcome::Refused);
        note(visit, RefusalKind::SignIn, None);
    } else {
        tracing::info!(reason = %why, "an institute's request to log out is refused");
    }
    let is_malformed = matches!(why, Refused::Message(fault) if fault.is_malformed());
    let lang = visit.lang;
    let message = Message {
        title: lang.text("saml-refused-title"),
        words: vec![
            plain(&lang.text(if is_sign_in { "saml-refused" } else { "saml-logout-refused" })),
            askama::filters::Safe(format!("<code lang=\"en\">{}</code>", crate::html::escaped(&why.to_string()))),
        ],
        onwards: Some(("/login".to_owned(), lang.text("login-title"))),
    };
    message::show(visit, if is_malformed { StatusCode::BAD_REQUEST } else { StatusCode::FORBIDDEN }, message).await
}
