//! The status of a registration request, as the applicant sees it.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::{Abort, Freshness, Read};
use woad_identity::UserId;
use woad_identity::registration::{RegistrationRequest, RequestStatus};

use super::confirm::Found;
use crate::error::PageError;
use crate::html::{around, plain};
use crate::shell::Shell;
use crate::text::Lang;
use crate::visit::Visit;
use crate::{come_back, moment, page};

#[derive(Template)]
#[template(path = "confirm.html")]
struct StateTemplate {
    shell: Shell,
    title: String,
    words: Vec<Safe<String>>,
    refusal: Option<String>,
    csrf: String,
    asks: Option<Question>,
    /// The URL and label of the link to the next step.
    onwards: Option<(String, String)>,
}

/// The question that the applicant is asked.
enum Question {
    /// Whether they submitted this registration.
    Applied { name: String, user_name: String, email: String },
    /// Whether they are already a member. Only that member is told which account is meant.
    Member(Member),
}

enum Member {
    /// The visitor is signed in to the suspected account. They are shown what the account would gain, because another
    /// user's certificate would give that user access.
    Right { words: Safe<String>, email: String, certificate: Option<String> },
    /// Another user is signed in.
    Other(Safe<String>),
    /// No user is signed in.
    Nobody,
}

/// The texts that the page shows for a registration request's status.
struct Told {
    title: &'static str,
    words: Vec<Safe<String>>,
    onwards: Option<(String, String)>,
}

fn told(lang: Lang, found: &Found, organisation: &str, path: &str) -> Told {
    let row: &RegistrationRequest = &found.request.row;
    let named = |key| around(lang, key, "organisation", organisation);
    match found.status {
        RequestStatus::New => Told { title: "confirm-title", words: vec![named("confirm-words")], onwards: None },
        RequestStatus::Confirmed => {
            let since = lang.with("confirm-since", "day", moment::day(lang, row.created_ms).words);
            Told { title: "confirm-waits-title", words: vec![named("confirm-waits"), plain(&since)], onwards: None }
        }
        RequestStatus::Approved => {
            let (key, there, way) = if found.sets_password {
                let there = path.replacen("/register/confirm/", "/link/", 1);
                ("confirm-approved-here", there, "link-title-password")
            } else {
                ("confirm-approved", "/login".to_owned(), "login-title")
            };
            let words = vec![around(lang, key, "user", &row.user_name)];
            Told { title: "confirm-approved-title", words, onwards: Some((there, lang.text(way))) }
        }
        RequestStatus::Refused => {
            Told { title: "confirm-refused-title", words: vec![named("confirm-refused")], onwards: None }
        }
    }
}

/// Determines whether the visitor is signed in as the member that the applicant may be.
fn member(visit: &Visit, read: &impl Read, member: UserId, row: &RegistrationRequest) -> Result<Member, Abort> {
    let Some(session) = visit.session(read)? else { return Ok(Member::Nobody) };
    let user = session.user();
    let named = |key| around(visit.lang, key, "user", &user.row.user_name);
    Ok(if user.key.1 == member {
        Member::Right {
            words: named("confirm-member-right"),
            email: row.email.clone(),
            certificate: row.certificate.as_ref().map(|certificate| certificate.subject.clone()),
        }
    } else {
        Member::Other(named("confirm-member-other"))
    })
}

/// Renders the page, with the errors of the previous submission.
pub(super) async fn draw(
    visit: &Visit,
    found: &Found,
    (status, refusal): (StatusCode, Option<String>),
) -> Result<Response, PageError> {
    let (lang, row, path) = (visit.lang, &found.request.row, visit.call.parts.uri.path());
    let binding = visit.bind().await?;
    let back = come_back::continuation(visit, path).await?;
    let template = visit.view(Freshness::Local, |view| {
        let shell = visit.shell(view)?;
        let Told { title, words, mut onwards } = told(lang, found, &shell.organisation, path);
        let asks = match (found.status, row.member()?) {
            (RequestStatus::New, _) => Some(Question::Applied {
                name: row.full_name(),
                user_name: row.user_name.clone(),
                email: row.email.clone(),
            }),
            (RequestStatus::Confirmed, Some(asked)) => Some(Question::Member(member(visit, view, asked, row)?)),
            _ => None,
        };
        if matches!(asks, Some(Question::Member(Member::Nobody))) {
            onwards = Some((format!("/login?continue={back}"), lang.text("login-title")));
        }
        Ok(StateTemplate {
            title: lang.text(title),
            words,
            refusal: refusal.clone(),
            csrf: binding.proof.clone(),
            asks,
            onwards,
            shell: Shell { failed: status.is_client_error(), ..shell },
        })
    });
    let mut response = page::show(status, &template.await?);
    if let Some(cookie) = binding.cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}
