//! `/account/certificate`: links the browser's certificate to the signed-in user's account.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, Read as _};
use woad_http::Services;
use woad_http::page::{CsrfCheckedCall, PageCall};
use woad_identity::access;
use woad_identity::authentication::session::LiveSession;
use woad_identity::users::user::{self, CertificateIdentity, LinkIdentityError};
use woad_ui::login_redirect::{REAUTHENTICATION_URL, create_continuation};
use woad_ui::menu::{Menu, MenuSection};

use super::presented::{CertificateRejection, validate_presented};
use super::tls_port::{ReturnHost, require_certificate_port};
use super::{CertificatePageText, render};
use crate::error::PageError;
use crate::page_request::PageRequest;
use crate::{factor, language_switcher, page};

/// Handles `GET /account/certificate`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let page_request = PageRequest::new(services, call);
    match require_recent_session(&page_request).await? {
        Ok((origin, session)) => {
            render_link_page(&page_request, &origin, &session, validate_presented(&page_request)?).await
        }
        Err(redirect) => Ok(redirect),
    }
}

/// Handles `POST /account/certificate`.
pub(crate) async fn submit(services: Services, CsrfCheckedCall(call): CsrfCheckedCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let (origin, session) = match require_recent_session(&page_request).await? {
        Ok(context) => context,
        Err(redirect) => return Ok(redirect),
    };
    let certificate = match validate_presented(&page_request)? {
        Ok(certificate) => certificate,
        rejected => return render_link_page(&page_request, &origin, &session, rejected).await,
    };
    let realm = &page_request.call.realm.key;
    let user = session.user().key.1;
    let caller = page_request.call.caller(Some(&session));
    let linked = page_request.transact(|tx| user::link_own_certificate(tx, realm, user, &certificate, &caller)).await?;
    let key = match linked {
        Ok(_) => return Ok(page::see_other(&origin.url_for("/account/certificates?done=certificate"))),
        // The page does not reveal which user has linked it.
        Err(LinkIdentityError::Taken(_)) => "certificate-taken",
        Err(LinkIdentityError::TooMany(_)) => "certificate-too-many",
        Err(_) => "certificate-rejected",
    };
    let rejection = CertificateRejection::new(page_request.lang, key, "not_linked");
    render_link_page(&page_request, &origin, &session, Err((StatusCode::CONFLICT, rejection))).await
}

/// Returns the session of a user who signed in recently. Other users are redirected to sign in.
async fn require_recent_session(
    page_request: &PageRequest,
) -> Result<Result<(ReturnHost, LiveSession), Response>, PageError> {
    let origin = match require_certificate_port(page_request)? {
        Ok(origin) => origin,
        Err(redirect) => return Ok(Err(redirect)),
    };
    let session =
        page_request.view(Freshness::Linearizable, |view| Ok((page_request.session(view)?, view.now()))).await?;
    Ok(match session {
        (Some(session), now) if access::can_add_credential(&session, now, access::FormStage::Showing) => {
            if session.has_skipped_factor() {
                let continuation = create_continuation(page_request, "/account/certificate").await?;
                return Ok(Err(page::see_other(&origin.url_for(&factor::step_up_url(&continuation)))));
            }
            Ok((origin, session))
        }
        (Some(_), _) => Err(page::see_other(&origin.url_for(REAUTHENTICATION_URL))),
        (None, _) => Err(page::see_other(&origin.url_for("/login"))),
    })
}

async fn render_link_page(
    page_request: &PageRequest,
    origin: &ReturnHost,
    session: &LiveSession,
    certificate_result: Result<CertificateIdentity, (StatusCode, CertificateRejection)>,
) -> Result<Response, PageError> {
    let text = CertificatePageText {
        title: "certificate-link-title",
        prompt: page_request.lang.with("certificate-link-text", "user", session.user().row.user_name.as_str()),
        submit: "certificate-link-submit",
        alternative_link: (origin.url_for("/account/certificates"), "certificate-link-other"),
    };
    let realm = &page_request.call.realm.key;
    let caller = page_request.call.caller(Some(session));
    let menu = page_request.view(Freshness::Linearizable, |view| {
        let is_same_host = origin.from.is_none();
        is_same_host
            .then(|| {
                Menu::for_session(view, realm, page_request.lang, session, &caller, Some(MenuSection::Certificates))
            })
            .transpose()
    });
    let menu = menu.await?;
    render(page_request, origin, menu, None, certificate_result.as_ref().map_err(Clone::clone), text).await
}
