//! `/account/certificates/request`: a user asks the administrators to link a certificate, or cancels that request.

use axum::response::Response;
use woad_enrolment::certificate_request::{self, CertificateRequestError, MAX_TEXT, NewCertificateRequest};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::RequestId;
use woad_identity::users::user::{CertificateIdentity, limits};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::html::plain;
use woad_ui::input::{FormInput, InputKind};
use woad_ui::menu::MenuSection;

use crate::error::PageError;

const PATH: &str = "/account/certificates/request";
const BACK_PATH: &str = "/account/certificates";
const LABEL: &str = "label";
const PEM: &str = "lines-certificate";
const NOTES: &str = "lines-notes";

async fn render(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    let lang = request.lang();
    let input = |id, key| FormInput::single_line(id, lang.text(key), "off").with_submitted(request.form());
    let prompt = ConfirmationPrompt {
        title: lang.text("certificate-request-title"),
        text: vec![plain(&lang.text("certificate-request-text"))],
        inputs: vec![
            FormInput { max_length: limits::IDENTITY_LABEL, ..input(LABEL, "certificate-request-label") },
            input(PEM, "certificate-request-pem").into_document(limits::PEM),
            FormInput {
                kind: InputKind::TextArea,
                max_length: MAX_TEXT,
                required: false,
                ..input(NOTES, "certificate-request-notes")
            },
        ],
        errors,
        submit: lang.text("certificate-request-submit"),
        action: PATH.to_owned(),
        back_url: BACK_PATH.to_owned(),
        ..ConfirmationPrompt::default()
    };
    request.render_confirmation(MenuSection::Certificates, prompt).await
}

/// Handles `GET /account/certificates/request`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    render(&AuthenticatedRequest::for_page(services, call).await?, FormErrors::empty()).await
}

/// Handles `POST /account/certificates/request`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let (lang, realm) = (request.lang(), &request.page.call.realm);
    let field = |name| request.form().get(name).unwrap_or_default();
    if request.is_redisplay() {
        return render(&request, FormErrors::empty()).await;
    }
    if let Ok(id) = RequestId::parse(field("cancel")) {
        // A request that no longer exists needs no cancelling.
        let cancelled = request.transact(|tx| {
            let is_own = certificate_request::list_for_user(tx, &realm.key, request.user_id(), &request.caller)?
                .iter()
                .any(|own| own.id == id);
            if is_own {
                certificate_request::cancel(tx, &realm.key, id, &request.caller)
            } else {
                woad_identity::fail(CertificateRequestError::NotFound)
            }
        });
        let _ = cancelled.await?;
        return request
            .redirect_with_outcome(BACK_PATH, FlashMessage::success(lang.text("certificate-request-cancelled")))
            .await;
    }
    let Ok(identity) = CertificateIdentity::from_pem(field(PEM)) else {
        return render(&request, FormErrors::single(PEM, lang.text("certificate-request-not-pem"))).await;
    };
    let new = NewCertificateRequest {
        id: RequestId::from_random(request.page.random()?),
        identity: &identity,
        label: field(LABEL),
        notes: field(NOTES),
    };
    let random = request.page.random()?;
    let (field, key) = match request
        .transact(|tx| certificate_request::create(tx, realm, request.user_id(), new, random, &request.caller))
        .await?
    {
        Ok(_) => {
            request.page.services.metrics.extensions.record_certificate_request(realm.key.as_str());
            return request
                .redirect_with_outcome(BACK_PATH, FlashMessage::success(lang.text("certificate-request-sent")))
                .await;
        }
        Err(CertificateRequestError::InvalidLabel) => (LABEL, "register-wrong"),
        Err(CertificateRequestError::InvalidNotes) => (NOTES, "register-wrong"),
        Err(CertificateRequestError::AlreadyRequested | CertificateRequestError::AlreadyLinked) => {
            (PEM, "certificate-request-known")
        }
        Err(CertificateRequestError::TooMany) => (PEM, "certificate-request-too-many"),
        Err(CertificateRequestError::CaCertificate) => (PEM, "certificate-request-ca"),
        Err(CertificateRequestError::ProxyCertificate) => (PEM, "certificate-request-proxy"),
        Err(CertificateRequestError::SimilarSubjectTaken) => (PEM, "certificate-request-similar"),
        Err(CertificateRequestError::SubjectRequested) => (PEM, "certificate-request-requested"),
        Err(_) => (PEM, "certificate-request-taken"),
    };
    render(&request, FormErrors::single(field, lang.text(key))).await
}
