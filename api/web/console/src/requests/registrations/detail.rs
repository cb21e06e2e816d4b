//! `/requests/{id}`: the details of a registration request, and the actions on it.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, TxDecision, View};
use woad_enrolment::email::LinkRandomness;
use woad_enrolment::registration::{self, MergeRegistrationError, ResendError, ResolvedRegistration};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath};
use woad_identity::lifecycle::registration::RequestStatus;
use woad_identity::realms::realm;
use woad_identity::realms::realm::ProfileField;
use woad_identity::text::trim;
use woad_identity::users::user::DistinguishedName;
use woad_identity::{DomainError, RequestId, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::form_fields::ACTION_FIELD;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputKind};
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page_request::PageRequest;
use woad_ui::time_format::{self, FormattedTime};
use woad_ui::{email_status, page, profile_inputs};

use super::approve_reject::{decide_one, parse_decision};
use super::outcome::{self, outcomes_url};
use super::row::{describe_duplicate, describe_invitation, list_possible_duplicates};
use crate::path::IdPath;

const EMAIL_FIELD: &str = "email";
/// The field with the email address that the page was loaded with.
const ORIGINAL_EMAIL_FIELD: &str = "before";

#[derive(Template)]
#[template(path = "request.html")]
struct RegistrationDetailPage {
    layout: PageLayout,
    csrf: String,
    signed_in_user_id: String,
    id: String,
    outcomes: Vec<Safe<String>>,
    all_succeeded: bool,
    notice: Option<String>,
    error: Option<String>,
    errors: FormErrors,
    name: String,
    state: String,
    /// The details that the applicant entered, as pairs of label and value.
    details: Vec<(String, String)>,
    since: FormattedTime,
    groups: Vec<String>,
    notes: String,
    possible_duplicates: Vec<DuplicateRow>,
    /// The description of the applicant's invitation, if there was one.
    invitation: Option<Safe<String>>,
    /// The delivery problem of the last email, if any.
    delivery_problem: Option<String>,
    is_open: bool,
    /// The rejection reason that was entered.
    reason: String,
    /// Whether the applicant can be asked about another account.
    can_ask: bool,
    /// The input for the address to resend the email to, and the address to which it was sent.
    resend_form: Option<(FormInput, String)>,
}

/// A member who may be the applicant.
struct DuplicateRow {
    description: Safe<String>,
    user_id: String,
    /// Whether the applicant was asked about this account.
    was_asked: bool,
}

#[derive(Default)]
struct DetailPageState {
    status: StatusCode,
    notice: Option<String>,
    error: Option<String>,
    errors: FormErrors,
}

fn request_id_from_path(page_request: &PageRequest, path: &IdPath) -> Result<RequestId, PageError> {
    let text = path.id.as_str();
    RequestId::parse(text).map_err(|_| page_request.fail(PageErrorKind::NotFound))
}

async fn render(request: &AuthenticatedRequest, id: RequestId, state: DetailPageState) -> Result<Response, PageError> {
    let template = request.read(|view| build_page(request, view, id)).await?;
    let template = template.ok_or_else(|| request.page.fail(PageErrorKind::NotFound))?;
    let DetailPageState { status, notice, error, errors } = state;
    let layout = PageLayout { failed: status.is_client_error(), ..template.layout };
    Ok(page::render_console(status, &RegistrationDetailPage { layout, notice, error, errors, ..template }))
}

fn list_details(lang: Lang, registration: &ResolvedRegistration) -> Vec<(String, String)> {
    let row = &registration.request.row;
    let mut details =
        vec![(lang.text("account-user-name"), row.user_name.clone()), (lang.text("account-email"), row.email.clone())];
    for entry in &row.values {
        let label = ProfileField::parse(&entry.field).map(|field| profile_inputs::label(lang, &field));
        details.push((label.unwrap_or_else(|| entry.field.clone()), entry.value.clone()));
    }
    if let Some(account) = &row.account_elsewhere {
        details.push((lang.text("requests-linked-account"), format!("{} ({})", account.subject, account.issuer)));
    }
    if let Some(certificate) = &row.certificate {
        let subject = DistinguishedName::parse(&certificate.subject);
        let subject = subject.map_or_else(|_| certificate.subject.clone(), |name| name.to_openssl_form());
        details.push((lang.text("account-identity-certificate"), subject));
    }
    details
}

fn build_page(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    id: RequestId,
) -> Result<Option<RegistrationDetailPage>, AbortError> {
    let lang = request.lang();
    let page_request = &request.page;
    let caller = &request.caller;
    let Some(registration) = registration::find_request(view, request.realm(), id, caller)? else { return Ok(None) };
    let row = &registration.request.row;
    let status = row.status()?;
    let matching_user = row.matching_user()?;
    let duplicates =
        if status.is_open() { list_possible_duplicates(page_request, view, row, caller)? } else { Vec::new() };
    let (outcomes, all_succeeded) = outcome::describe_outcomes(page_request, view, caller)?;
    let resend = match status {
        RequestStatus::New => {
            let input = FormInput {
                value: page_request.call.form.get(EMAIL_FIELD).unwrap_or(&row.email).to_owned(),
                kind: InputKind::SingleLine("email"),
                ..FormInput::single_line(EMAIL_FIELD, lang.text("register-email"), "off")
            };
            Some((input, row.email.clone()))
        }
        _ => None,
    };
    let layout = request.layout(view, MenuSection::Requests)?;
    Ok(Some(RegistrationDetailPage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        signed_in_user_id: request.user_id().to_string(),
        layout,
        id: id.to_string(),
        outcomes,
        all_succeeded,
        notice: None,
        error: None,
        errors: FormErrors::empty(),
        name: row.full_name(),
        state: lang.text(match status {
            RequestStatus::New => "requests-state-new",
            RequestStatus::Confirmed => "requests-state-confirmed",
            RequestStatus::Approved => "requests-state-approved",
            RequestStatus::Rejected => "requests-state-rejected",
        }),
        details: list_details(lang, &registration),
        since: time_format::format_date_time(lang, row.created_ms),
        notes: row.notes.clone(),
        possible_duplicates: duplicates
            .iter()
            .map(|duplicate| DuplicateRow {
                description: describe_duplicate(lang, duplicate),
                user_id: duplicate.id.to_string(),
                was_asked: matching_user == Some(duplicate.id),
            })
            .collect(),
        invitation: if status.is_open() { describe_invitation(page_request, view, row)? } else { None },
        delivery_problem: registration
            .last_email
            .as_ref()
            .filter(|_| !row.email_verified || !status.is_open())
            .and_then(|email| email_status::describe_problem(lang, email)),
        is_open: status.is_open(),
        reason: request.form().get("reason").unwrap_or_default().to_owned(),
        can_ask: status == RequestStatus::Confirmed,
        resend_form: resend,
        groups: registration.groups,
    }))
}

/// Handles `GET /requests/{id}`.
pub(crate) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let notice = match request.query_param("sent") {
        "again" => Some("requests-again-done"),
        "asked" => Some("requests-ask-done"),
        _ => None,
    };
    let state = DetailPageState { notice: notice.map(|key| request.lang().text(key)), ..DetailPageState::default() };
    render(&request, request_id_from_path(&request.page, &path)?, state).await
}

/// Handles `POST /requests/{id}`.
pub(crate) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let id = request_id_from_path(&request.page, &path)?;
    if request.is_redisplay() {
        return render(&request, id, DetailPageState::default()).await;
    }
    match request.form().get(ACTION_FIELD) {
        Some("again") => resend_email(&request, id).await,
        Some("ask") => offer_merge(&request, id).await,
        _ => {
            let decision =
                parse_decision(request.form()).ok_or_else(|| request.page.fail(PageErrorKind::BadRequest))?;
            let outcome = decide_one(&request, id, &decision).await?;
            // A decided request needs no more attention, so return to the list.
            let path = if outcome.error_code.is_none() { "/requests".to_owned() } else { format!("/requests/{id}") };
            Ok(page::see_other(&outcomes_url(&path, &decision, &[outcome])))
        }
    }
}

/// Resends the email to the applicant, optionally to a corrected address.
async fn resend_email(request: &AuthenticatedRequest, id: RequestId) -> Result<Response, PageError> {
    let page_request = &request.page;
    let caller = &request.caller;
    let randomness = LinkRandomness::new(page_request.random()?, page_request.random()?);
    let field_value = |name: &str| trim(page_request.call.form.get(name).unwrap_or_default());
    let corrected = Some(field_value(EMAIL_FIELD)).filter(|email| *email != field_value(ORIGINAL_EMAIL_FIELD));
    let sent = request.transact(|tx| {
        let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else { return Ok(TxDecision::NoWrite(None)) };
        Ok(registration::resend(tx, &realm, id, corrected, &randomness, caller)?.map(|result| Some(result.map(drop))))
    });
    let lang = page_request.lang;
    let state = match sent.await?.ok_or_else(|| page_request.fail(PageErrorKind::Stale))? {
        Ok(()) => return Ok(page::see_other(&format!("/requests/{id}?sent=again"))),
        Err(ResendError::InvalidEmail(_)) => DetailPageState {
            errors: FormErrors::single(EMAIL_FIELD, lang.text("register-invalid-email")),
            ..DetailPageState::default()
        },
        Err(ResendError::EmailTaken) => DetailPageState {
            errors: FormErrors::single(EMAIL_FIELD, lang.text("requests-email-taken")),
            ..DetailPageState::default()
        },
        Err(ResendError::Outbox(_)) => {
            DetailPageState { error: Some(lang.text("requests-email-unavailable")), ..DetailPageState::default() }
        }
        Err(ResendError::NotFound(_) | ResendError::NothingToSend(_) | ResendError::EmailNotChangeable) => {
            DetailPageState { error: Some(lang.text("requests-changed")), ..DetailPageState::default() }
        }
    };
    render(request, id, DetailPageState { status: StatusCode::BAD_REQUEST, ..state }).await
}

/// Asks the applicant whether a member's account is theirs.
async fn offer_merge(request: &AuthenticatedRequest, id: RequestId) -> Result<Response, PageError> {
    let page_request = &request.page;
    let caller = &request.caller;
    let member = page_request.call.form.get("member").and_then(|id| UserId::parse(id).ok());
    let member = member.ok_or_else(|| page_request.fail(PageErrorKind::BadRequest))?;
    let randomness = LinkRandomness::new(page_request.random()?, page_request.random()?);
    let offered = request.transact(|tx| {
        let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else { return Ok(TxDecision::NoWrite(None)) };
        Ok(registration::offer_merge(tx, &realm, id, member, &randomness, caller)?.map(|result| Some(result.map(drop))))
    });
    let key = match offered.await?.ok_or_else(|| page_request.fail(PageErrorKind::Stale))? {
        Ok(()) => return Ok(page::see_other(&format!("/requests/{id}?sent=asked"))),
        Err(MergeRegistrationError::Outbox(_)) => "requests-email-unavailable",
        Err(error) => {
            tracing::info!(
                reason = DomainError::from(error).code,
                "could not ask the applicant about an existing account"
            );
            "requests-changed"
        }
    };
    let rejection = Some(page_request.lang.text(key));
    render(
        request,
        id,
        DetailPageState { status: StatusCode::CONFLICT, error: rejection, ..DetailPageState::default() },
    )
    .await
}
