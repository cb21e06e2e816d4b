//! `/requests/deletions`: administrators decide users' requests to delete their account.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, View};
use woad_enrolment::deletion_request::{self, DeletionDecision, DeletionRequestError};
use woad_enrolment::group_request::display_name;
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::UserId;
use woad_identity::access::{self, Permission};
use woad_identity::users::user::{DeleteUserError, User};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::html::{message_with_text, plain};
use woad_ui::input::{FormInput, InputKind};
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;
use woad_ui::pagination::{PageSelector, Pagination};
use woad_ui::time_format::{FormattedTime, format_date};

use super::tabs::{RequestsTab, TabLink, build_tabs};

pub(super) const PATH: &str = "/requests/deletions";
const PAGE: PageSelector = PageSelector { parameter: "from", size: 25 };
/// The names of the two buttons, whose value is the user's ID.
const APPROVE: &str = "approve";
const REJECT: &str = "reject";
const REASON: &str = "reason";

#[derive(Template)]
#[template(path = "requests_deletions.html")]
struct DeletionRequestsPage {
    layout: PageLayout,
    csrf: String,
    tabs: Vec<TabLink>,
    rows: Vec<DeletionRow>,
    paging: Pagination,
    has_more: bool,
}

struct DeletionRow {
    id: UserId,
    name: String,
    user_name: String,
    since: FormattedTime,
    can_decide: bool,
}

fn build_page(request: &AuthenticatedRequest, view: &View<'_>) -> Result<DeletionRequestsPage, AbortError> {
    let (lang, call) = (request.lang(), &request.page.call);
    let pending = deletion_request::list_pending(view, request.realm(), &request.caller)?;
    let mut rows = Vec::new();
    let range = PAGE.range(call, pending.requests.len());
    for (user, deletion) in pending.requests.iter().take(range.end).skip(range.start) {
        rows.push(DeletionRow {
            id: user.key.1,
            name: display_name(&user.row),
            user_name: user.row.user_name.clone(),
            since: format_date(lang, deletion.created_ms),
            can_decide: access::can_decide_request(view, request.realm(), user.key.1, &request.caller)?,
        });
    }
    let layout = request.layout(view, MenuSection::Requests)?;
    Ok(DeletionRequestsPage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        layout,
        tabs: build_tabs(request, view, Some(RequestsTab::Deletions))?,
        rows,
        paging: Pagination::new(lang, call, PAGE, pending.requests.len()),
        has_more: pending.has_more,
    })
}

/// Handles `GET /requests/deletions`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    Ok(page::render_console(StatusCode::OK, &request.read(|view| build_page(&request, view)).await?))
}

/// Builds the confirmation of an approval, or the form that asks for the reason of a rejection.
fn build_prompt(
    request: &AuthenticatedRequest,
    id: UserId,
    user: &User,
    decision: DeletionDecision<'_>,
) -> ConfirmationPrompt {
    let lang = request.lang();
    let base = ConfirmationPrompt {
        action: PATH.to_owned(),
        confirmation_value: id.to_string(),
        back_url: PATH.to_owned(),
        ..ConfirmationPrompt::default()
    };
    match decision {
        DeletionDecision::Approve => {
            let mut text = vec![message_with_text(lang, "account-deletion-effect", "user", &user.user_name)];
            text.extend(user.managed.is_some().then(|| plain(&lang.text("deletions-from-source"))));
            ConfirmationPrompt {
                title: lang.with("deletions-approve-title", "name", display_name(user)),
                text,
                submit: lang.text("account-deletion"),
                is_destructive: true,
                fields: vec![(APPROVE.to_owned(), id.to_string())],
                ..base
            }
        }
        DeletionDecision::Reject(reason) => ConfirmationPrompt {
            title: lang.with("deletions-reject-title", "name", display_name(user)),
            inputs: vec![FormInput {
                kind: InputKind::TextArea,
                value: reason.to_owned(),
                max_length: deletion_request::MAX_REASON,
                ..FormInput::single_line(REASON, lang.text("deletions-reason"), "off")
            }],
            submit: lang.text("deletions-reject"),
            fields: vec![(REJECT.to_owned(), id.to_string())],
            ..base
        },
    }
}

/// Handles `POST /requests/deletions`.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let (lang, form) = (request.lang(), request.form());
    let (id, decision, success_key) = match (form.get(APPROVE), form.get(REJECT)) {
        (Some(id), None) => (id, DeletionDecision::Approve, "deletions-approved"),
        (None, Some(id)) => (id, DeletionDecision::Reject(form.get(REASON).unwrap_or_default()), "deletions-rejected"),
        _ if request.is_redisplay() => return Ok(page::see_other(PATH)),
        _ => return Err(request.page.fail(PageErrorKind::BadRequest)),
    };
    let id = UserId::parse(id).map_err(|_| request.page.fail(PageErrorKind::BadRequest))?;
    let Some(user) = request.read(|view| request.authorize_read(view, Permission::UpdateUser(id))?.user(id)).await?
    else {
        return request.redirect_with_outcome(PATH, FlashMessage::failure(lang.text("deletions-gone"))).await;
    };
    let prompt = build_prompt(&request, id, &user.row, decision);
    if request.is_redisplay() || !request.has_confirmed(&prompt.confirmation_value) {
        return request.render_confirmation(MenuSection::Requests, prompt).await;
    }
    let (realm, random) = (&request.page.call.realm, request.page.random()?);
    let result =
        request.transact(|tx| deletion_request::decide(tx, realm, id, decision, random, &request.caller)).await?;
    let outcome = match result {
        Ok(()) => FlashMessage::success(lang.with(success_key, "name", display_name(&user.row))),
        Err(error @ (DeletionRequestError::MissingReason | DeletionRequestError::InvalidReason(_))) => {
            let key = if error == DeletionRequestError::MissingReason { "register-needed" } else { "register-wrong" };
            let errors = FormErrors::single(REASON, lang.text(key));
            return request.render_confirmation(MenuSection::Requests, ConfirmationPrompt { errors, ..prompt }).await;
        }
        Err(DeletionRequestError::Delete(DeleteUserError::LastAdministrator)) => {
            FlashMessage::failure(lang.text("deletions-last-administrator"))
        }
        Err(_) => FlashMessage::failure(lang.text("deletions-gone")),
    };
    request.redirect_with_outcome(PATH, outcome).await
}
