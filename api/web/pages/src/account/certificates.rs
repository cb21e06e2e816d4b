//! `GET /account/certificates`: the user's X.509 certificates and SSH keys.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::Read as _;
use woad_enrolment::certificate_request::{self, CertificateRequestView};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::authentication::signin;
use woad_identity::users::user::stored_proxy;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::flash::FlashMessage;
use woad_ui::menu::MenuSection;

use super::identity_rows::{self, IdentityRow};
use super::page_layout;
use crate::error::PageError;
use crate::layout::PageLayout;
use crate::{certificate, page};

#[derive(Template)]
#[template(path = "account_certificates.html")]
struct CertificatesPage {
    layout: PageLayout,
    csrf: String,
    error: Option<String>,
    certificates: Vec<IdentityRow>,
    has_proxies: bool,
    /// Whether this browser's certificate can be linked.
    can_link: bool,
    /// The user's pending link requests; `None` if the cluster does not support them yet.
    requests: Option<Vec<CertificateRequestView>>,
    /// The name of the realm's online CA.
    online_ca: Option<String>,
    ssh_keys: Vec<IdentityRow>,
}

/// Handles `GET /account/certificates`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    render(&request, None).await
}

/// Renders the page. `error` is the reason why a certificate was not unlinked.
pub(crate) async fn render(request: &AuthenticatedRequest, error: Option<String>) -> Result<Response, PageError> {
    let user = &request.session.user().row;
    let template = request.read(|view| {
        let (layout, csrf) = page_layout::load(request, view, MenuSection::Certificates)?;
        Ok(CertificatesPage {
            layout: PageLayout { failed: error.is_some(), ..layout },
            csrf,
            error: error.clone(),
            certificates: identity_rows::list_certificates(request.lang(), view, request.session.user())?,
            has_proxies: user.certificates.iter().any(|linked| view.now().0 < linked.proxy_expires_ms),
            can_link: signin::accepts_certificates(view) && certificate::certificate_host(&request.page).is_some(),
            requests: certificate_request::is_available(view)
                .then(|| certificate_request::list_for_user(view, request.realm(), request.user_id(), &request.caller))
                .transpose()?,
            online_ca: super::online_ca::find_connector(request, view)?.map(|ca| ca.source().display_name().to_owned()),
            ssh_keys: identity_rows::list_ssh_keys(request.lang(), user),
        })
    });
    let status = if error.is_some() { StatusCode::CONFLICT } else { StatusCode::OK };
    Ok(page::render_console(status, &template.await?))
}

/// Handles `POST /account/certificates/proxies/delete`.
pub(crate) async fn delete_proxies(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    // Having no proxy is the requested result.
    let _ =
        request.transact(|tx| stored_proxy::delete(tx, request.realm(), request.user_id(), &request.caller)).await?;
    request
        .redirect_with_outcome("/account/certificates", FlashMessage::success(request.lang().text("proxy-deleted")))
        .await
}
