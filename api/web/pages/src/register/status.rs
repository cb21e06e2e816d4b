//! The status of a registration request, as the applicant sees it.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::{AbortError, Freshness, Read};
use woad_identity::RecordKey as _;
use woad_identity::UserId;
use woad_identity::lifecycle::registration::{RegistrationRequest, RequestStatus};

use super::verify_email::LinkedRegistration;
use crate::error::PageError;
use crate::html::{message_with_text, message_with_two_texts, plain};
use crate::i18n::Lang;
use crate::layout::PageLayout;
use crate::login::provider::start::sign_in_url_for;
use crate::page_request::PageRequest;
use crate::{login_redirect, page, time_format};

#[derive(Template)]
#[template(path = "registration_status.html")]
struct RegistrationStatusPage {
    layout: PageLayout,
    title: String,
    text: Vec<Safe<String>>,
    error: Option<String>,
    csrf: String,
    prompt: Option<ApplicantPrompt>,
    /// The URL and label of the link to the next step.
    next: Option<(String, String)>,
}

/// The question that the applicant is asked.
enum ApplicantPrompt {
    /// Whether they submitted this registration.
    ConfirmRegistration { name: String, user_name: String, email: String },
    /// Whether they are already a member. Only that member is told which account is meant.
    ClaimAccount(MemberSession),
}

enum MemberSession {
    /// The visitor is signed in to the suspected account. They are shown what the account would gain, because another
    /// user's certificate would give that user access.
    Matching { text: Safe<String>, email: String, certificate: Option<String> },
    /// Another user is signed in.
    OtherUser(Safe<String>),
    /// No user is signed in.
    SignedOut,
}

/// The texts that the page shows for a registration request's status.
struct StatusText {
    title: &'static str,
    text: Vec<Safe<String>>,
    next: Option<(String, String)>,
}

fn describe_status(
    lang: Lang,
    linked: &LinkedRegistration,
    organisation: &str,
    path: &str,
    login_url: String,
) -> StatusText {
    let row: &RegistrationRequest = &linked.request.row;
    let render_message = |key| message_with_text(lang, key, "organisation", organisation);
    match linked.status {
        RequestStatus::New => {
            // Anyone can register with another's address, and confirming gives the linked account access.
            let linked = row.account_elsewhere.as_ref().map(|account| {
                message_with_two_texts(
                    lang,
                    "confirm-linked",
                    ("provider", &account.issuer),
                    ("name", &account.subject),
                )
            });
            StatusText {
                title: "confirm-title",
                text: [render_message("confirm-text")].into_iter().chain(linked).collect(),
                next: None,
            }
        }
        RequestStatus::Confirmed => {
            let since = lang.with("confirm-since", "day", time_format::format_date(lang, row.created_ms).text);
            StatusText {
                title: "confirm-waits-title",
                text: vec![render_message("confirm-waits"), plain(&since)],
                next: None,
            }
        }
        RequestStatus::Approved => {
            let (key, url, label_key) = if linked.sets_password {
                let url = path.replacen("/register/confirm/", "/link/", 1);
                ("confirm-approved-here", url, "link-title-password")
            } else if row.account_elsewhere.is_some() {
                ("confirm-approved-linked", login_url, "login-title")
            } else {
                ("confirm-approved", login_url, "login-title")
            };
            let paragraphs = vec![message_with_text(lang, key, "user", &row.user_name)];
            StatusText { title: "confirm-approved-title", text: paragraphs, next: Some((url, lang.text(label_key))) }
        }
        RequestStatus::Rejected => {
            StatusText { title: "confirm-rejected-title", text: vec![render_message("confirm-rejected")], next: None }
        }
    }
}

/// Determines whether the visitor is signed in as the member that the applicant may be.
fn check_member_session(
    page_request: &PageRequest,
    read: &dyn Read,
    member: UserId,
    row: &RegistrationRequest,
) -> Result<MemberSession, AbortError> {
    let Some(session) = page_request.session(read)? else { return Ok(MemberSession::SignedOut) };
    let user = session.user();
    let render_message = |key| message_with_text(page_request.lang, key, "user", &user.row.user_name);
    Ok(if user.id() == member {
        MemberSession::Matching {
            text: render_message("confirm-member-right"),
            email: row.email.clone(),
            certificate: row.certificate.as_ref().map(|certificate| certificate.subject.clone()),
        }
    } else {
        MemberSession::OtherUser(render_message("confirm-member-other"))
    })
}

/// Renders the page, with the errors of the previous submission.
pub(super) async fn render(
    page_request: &PageRequest,
    linked: &LinkedRegistration,
    status: StatusCode,
    error: Option<String>,
) -> Result<Response, PageError> {
    let lang = page_request.lang;
    let row = &linked.request.row;
    let path = page_request.call.parts.uri.path();
    let binding = page_request.bind_csrf().await?;
    let continuation = login_redirect::create_continuation(page_request, path).await?;
    let template = page_request.view(Freshness::Local, |view| {
        let layout = page_request.layout(view)?;
        let StatusText { title, text: paragraphs, next: mut next_link } = describe_status(
            lang,
            linked,
            &layout.organisation,
            path,
            sign_in_url_for(page_request, view, row.account_elsewhere.as_ref())?,
        );
        let prompt = match (linked.status, row.matching_user()?) {
            (RequestStatus::New, _) => Some(ApplicantPrompt::ConfirmRegistration {
                name: row.full_name(),
                user_name: row.user_name.clone(),
                email: row.email.clone(),
            }),
            (RequestStatus::Confirmed, Some(member_id)) => {
                Some(ApplicantPrompt::ClaimAccount(check_member_session(page_request, view, member_id, row)?))
            }
            _ => None,
        };
        if matches!(prompt, Some(ApplicantPrompt::ClaimAccount(MemberSession::SignedOut))) {
            next_link = Some((format!("/login?continue={continuation}"), lang.text("login-title")));
        }
        Ok(RegistrationStatusPage {
            title: lang.text(title),
            text: paragraphs,
            error: error.clone(),
            csrf: binding.token.clone(),
            prompt,
            next: next_link,
            layout: PageLayout { failed: status.is_client_error(), ..layout },
        })
    });
    let mut response = page::render(status, &template.await?);
    if let Some(cookie) = binding.cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}
