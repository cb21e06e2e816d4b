//! `/login/certificate`: signing in with a client certificate.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, TxDecision};
use woad_http::page::{CsrfCheckedCall, PageCall, PageErrorKind};
use woad_http::{AUTH_FAILURE_EVENT, Services, cookie};
use woad_identity::authentication::session::Amr;
use woad_identity::authentication::signin;
use woad_identity::authentication::signin::{CertificateSignInError, SignInProgress};
use woad_identity::events::rejection::RejectionKind;
use woad_identity::realms::realm;
use woad_identity::tokens::credential_holder::PresentedCredential;
use woad_identity::users::access_blocker::AccessBlocker;
use woad_identity::users::user::CertificateIdentity;

use super::presented::{CertificateRejection, validate_presented};
use super::tls_port::{ReturnHost, require_certificate_port};
use super::{CertificatePageText, render};
use crate::confirm_user_at_source::confirm_user;
use crate::error::PageError;
use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;
use crate::{language_switcher, login};

type CertificateResult = Result<CertificateIdentity, (StatusCode, CertificateRejection)>;

/// Returns the connection's certificate, unless the user's identity source no longer lists the user.
async fn confirmed_certificate(page_request: &PageRequest) -> Result<CertificateResult, PageError> {
    let certificate_result = validate_presented(page_request)?;
    if let Ok(certificate) = &certificate_result
        && !confirm_user(page_request, PresentedCredential::Certificate(certificate)).await?
    {
        let reason = CertificateSignInError::UserBlocked(AccessBlocker::Unconfirmed);
        return Ok(Err((
            StatusCode::FORBIDDEN,
            CertificateRejection::from_sign_in_denial(page_request.lang, reason, certificate),
        )));
    }
    Ok(certificate_result)
}

/// Handles `GET /login/certificate`: shows which user the certificate would sign in.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let mut page_request = PageRequest::new(services, call);
    let origin = match require_certificate_port(&page_request)? {
        Ok(origin) => origin,
        Err(redirect) => return Ok(redirect),
    };
    let return_target = load_return_target(&mut page_request, |call| call.query.get("continue")).await?;
    let (certificate_result, user_name) = match confirmed_certificate(&page_request).await? {
        Ok(certificate) => {
            let realm = &page_request.call.realm.key;
            let owner = page_request
                .view(Freshness::Linearizable, |view| signin::certificate_owner_name(view, realm, &certificate))
                .await?;
            match owner {
                Ok(user_name) => (Ok(certificate), user_name),
                Err(rejected) => (
                    Err((
                        StatusCode::FORBIDDEN,
                        CertificateRejection::from_sign_in_denial(page_request.lang, rejected, &certificate),
                    )),
                    String::new(),
                ),
            }
        }
        Err(rejected) => (Err(rejected), String::new()),
    };
    render_sign_in_page(&page_request, &origin, return_target.as_ref(), certificate_result, &user_name).await
}

/// Handles `POST /login/certificate`: creates a session.
pub(crate) async fn submit(services: Services, CsrfCheckedCall(call): CsrfCheckedCall) -> Result<Response, PageError> {
    let mut page_request = PageRequest::new(services, call);
    let origin = match require_certificate_port(&page_request)? {
        Ok(origin) => origin,
        Err(redirect) => return Ok(redirect),
    };
    let return_target = load_return_target(&mut page_request, |call| call.form.get("continue")).await?;
    let certificate = match confirmed_certificate(&page_request).await? {
        Ok(certificate) => certificate,
        rejected => return render_sign_in_page(&page_request, &origin, return_target.as_ref(), rejected, "").await,
    };
    let (token, session) = login::new_session(&page_request, vec![Amr::Certificate], return_target.as_ref())?;
    let caller = page_request.call.caller(None);
    let device = page_request.call.cookie(cookie::DEVICE);
    let result = page_request
        .transact(|tx| {
            let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else {
                return Ok(TxDecision::NoWrite(None));
            };
            Ok(signin::with_certificate(tx, &realm, &certificate, &session, device, &caller)?.map(Some))
        })
        .await?;
    match result.ok_or_else(|| page_request.fail(PageErrorKind::Stale))? {
        Ok(progress) => {
            page_request.services.metrics.record_certificate_sign_in(match progress {
                SignInProgress::SignedIn(_) => "signed_in",
                SignInProgress::ActionRequired(_) => "incomplete",
            });
            Ok(login::redirect_after_login(&page_request, &token, &progress, return_target.as_ref(), |path| {
                origin.url_for(path)
            })
            .await)
        }
        Err(rejected) => {
            let rejection = (
                StatusCode::FORBIDDEN,
                CertificateRejection::from_sign_in_denial(page_request.lang, rejected, &certificate),
            );
            render_sign_in_page(&page_request, &origin, return_target.as_ref(), Err(rejection), "").await
        }
    }
}

/// Opens the return target that waits for the sign-in, if there is one.
async fn load_return_target(
    page_request: &mut PageRequest,
    text: impl Fn(&PageCall) -> Option<&str> + Send + Sync,
) -> Result<Option<ReturnTarget>, PageError> {
    let Some(text) = text(&page_request.call) else { return Ok(None) };
    let found =
        page_request.view(Freshness::Local, |view| ReturnTarget::open(view, &page_request.call.realm, text)).await?;
    let return_target = found.ok_or_else(|| page_request.fail(PageErrorKind::Stale))?;
    page_request.set_language(return_target.ui_locales());
    Ok(Some(return_target))
}

async fn render_sign_in_page(
    page_request: &PageRequest,
    origin: &ReturnHost,
    return_target: Option<&ReturnTarget>,
    certificate_result: CertificateResult,
    user_name: &str,
) -> Result<Response, PageError> {
    if let Err((_, rejection)) = &certificate_result {
        tracing::info!(
            "@type" = AUTH_FAILURE_EVENT,
            category = "AUTHENTICATION",
            reason = rejection.reason,
            detail = rejection.detail,
            "certificate sign-in rejected"
        );
        page_request.services.metrics.record_certificate_sign_in(rejection.reason);
        if let Some((certificate, blocker)) = &rejection.blocked {
            let credential = PresentedCredential::Certificate(certificate);
            login::record_credential_failure(page_request, credential, (*blocker).into(), return_target).await?;
        } else {
            login::record_rejection(page_request, RejectionKind::SignIn, None);
        }
    }
    let login = origin.url_for(&return_target.map_or_else(|| "/login".to_owned(), ReturnTarget::login_url));
    let expected = CertificatePageText {
        title: "certificate-sign-in-title",
        prompt: page_request.lang.with("certificate-sign-in-text", "user", user_name),
        submit: "login-submit",
        alternative_link: (login, "certificate-sign-in-other"),
    };
    let text = return_target.map(ReturnTarget::continuation);
    render(page_request, origin, None, text, certificate_result.as_ref().map_err(Clone::clone), expected).await
}
