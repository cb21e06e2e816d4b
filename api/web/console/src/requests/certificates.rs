//! `/requests/certificates`: administrators decide users' requests to link a certificate.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, View};
use woad_enrolment::certificate_request::{self, CertificateDecision, CertificateRequestError, CertificateRequestView};
use woad_enrolment::group_request::display_name;
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::RequestId;
use woad_identity::access::{self, Permission};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::{ConfirmationItem, ConfirmationPrompt};
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::html::plain;
use woad_ui::input::{FormInput, InputKind};
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;
use woad_ui::pagination::{PageSelector, Pagination};
use woad_ui::time_format::format_date;

use super::tabs::{RequestsTab, TabLink, build_tabs};

pub(super) const PATH: &str = "/requests/certificates";
const PAGE: PageSelector = PageSelector { parameter: "from", size: 10 };
/// The names of the two buttons, whose value is the request's ID.
const APPROVE: &str = "approve";
const REJECT: &str = "reject";
const REASON: &str = "reason";

#[derive(Template)]
#[template(path = "requests_certificates.html")]
struct CertificateRequestsPage {
    layout: PageLayout,
    csrf: String,
    tabs: Vec<TabLink>,
    rows: Vec<CertificateRow>,
    paging: Pagination,
}

struct CertificateRow {
    request: CertificateRequestView,
    name: String,
    since: String,
    can_decide: bool,
}

fn build_page(request: &AuthenticatedRequest, view: &View<'_>) -> Result<CertificateRequestsPage, AbortError> {
    let (lang, call) = (request.lang(), &request.page.call);
    let pending = certificate_request::list_all(view, request.realm(), &request.caller)?;
    let (range, paging) = (PAGE.range(call, pending.len()), Pagination::new(lang, call, PAGE, pending.len()));
    let mut rows = Vec::new();
    for pending in pending.into_iter().take(range.end).skip(range.start) {
        rows.push(CertificateRow {
            name: display_name(&pending.user.row),
            since: format_date(lang, pending.row.created_ms).text,
            can_decide: access::can_decide_request(view, request.realm(), pending.user.key.1, &request.caller)?,
            request: pending,
        });
    }
    let layout = request.layout(view, MenuSection::Requests)?;
    let csrf = layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone());
    Ok(CertificateRequestsPage {
        csrf,
        layout,
        tabs: build_tabs(request, view, Some(RequestsTab::Certificates))?,
        rows,
        paging,
    })
}

/// Handles `GET /requests/certificates`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    Ok(page::render_console(StatusCode::OK, &request.read(|view| build_page(&request, view)).await?))
}

/// Builds the confirmation of an approval, or the form that asks for the reason of a rejection.
fn build_prompt(
    request: &AuthenticatedRequest,
    pending: &CertificateRequestView,
    decision: CertificateDecision<'_>,
) -> ConfirmationPrompt {
    let (lang, id, name) = (request.lang(), pending.id.to_string(), display_name(&pending.user.row));
    let base = ConfirmationPrompt {
        item: Some(ConfirmationItem { label: pending.row.subject.clone(), details: vec![pending.row.issuer.clone()] }),
        action: PATH.to_owned(),
        confirmation_value: id.clone(),
        back_url: PATH.to_owned(),
        ..ConfirmationPrompt::default()
    };
    match decision {
        CertificateDecision::Approve => ConfirmationPrompt {
            title: lang.with("certificate-requests-approve-title", "name", name),
            text: vec![plain(&lang.text("certificate-requests-no-proof"))],
            submit: lang.text("certificate-requests-approve"),
            fields: vec![(APPROVE.to_owned(), id)],
            ..base
        },
        CertificateDecision::Reject(reason) => ConfirmationPrompt {
            title: lang.with("deletions-reject-title", "name", name),
            inputs: vec![FormInput {
                kind: InputKind::TextArea,
                value: reason.to_owned(),
                max_length: certificate_request::MAX_TEXT,
                ..FormInput::single_line(REASON, lang.text("deletions-reason"), "off")
            }],
            submit: lang.text("deletions-reject"),
            fields: vec![(REJECT.to_owned(), id)],
            ..base
        },
    }
}

/// Handles `POST /requests/certificates`.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let (lang, form) = (request.lang(), request.form());
    request.read(|view| request.authorize_read(view, Permission::Provision).map(drop)).await?;
    let (id, decision) = match (form.get(APPROVE), form.get(REJECT)) {
        (Some(id), None) => (id, CertificateDecision::Approve),
        (None, Some(id)) => (id, CertificateDecision::Reject(form.get(REASON).unwrap_or_default())),
        _ if request.is_redisplay() => return Ok(page::see_other(PATH)),
        _ => return Err(request.page.fail(PageErrorKind::BadRequest)),
    };
    let id = RequestId::parse(id).map_err(|_| request.page.fail(PageErrorKind::BadRequest))?;
    let Some(pending) =
        request.read(|view| certificate_request::find(view, request.realm(), id, &request.caller)).await?
    else {
        return request.redirect_with_outcome(PATH, FlashMessage::failure(lang.text("deletions-gone"))).await;
    };
    let prompt = build_prompt(&request, &pending, decision);
    if request.is_redisplay() || !request.has_confirmed(&prompt.confirmation_value) {
        return request.render_confirmation(MenuSection::Requests, prompt).await;
    }
    let (realm, random) = (&request.page.call.realm, request.page.random()?);
    let outcome = match request
        .transact(|tx| certificate_request::decide(tx, realm, id, decision, random, &request.caller))
        .await?
    {
        Ok(_) => FlashMessage::success(lang.text("panel-done")),
        Err(CertificateRequestError::InvalidReason) => {
            let errors = FormErrors::single(REASON, lang.text("register-needed"));
            return request.render_confirmation(MenuSection::Requests, ConfirmationPrompt { errors, ..prompt }).await;
        }
        Err(error) => FlashMessage::failure(lang.with("denied-because", "reason", error.to_string())),
    };
    request.redirect_with_outcome(PATH, outcome).await
}
