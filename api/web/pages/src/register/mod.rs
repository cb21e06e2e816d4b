//! `/register`: users request an account. No response reveals whether a member already has the email address; only the
//! email does.

mod answers;
mod confirm;
mod form;
mod pace;
mod show;
mod state;
mod submit;

pub(crate) use answers::{Answers, faults_of};
pub(crate) use confirm::{show as show_confirmation, submit as confirm};
pub(crate) use form::{ApplicationForm, Asked, Expected};
pub(crate) use pace::seems_automatic;
pub(crate) use show::show;
pub(crate) use submit::submit;

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::Freshness;
use woad_identity::realm::Admission;

use crate::error::PageError;
use crate::faults::Faults;
use crate::html::{around, around_two};
use crate::login::provider;
use crate::message::{self, Message};
use crate::shell::Shell;
use crate::visit::Visit;
use crate::{page, support};

#[derive(Template)]
#[template(path = "register.html")]
struct RegisterTemplate {
    shell: Shell,
    title: String,
    /// The key of the message that explains what happens after the form is submitted.
    course: &'static str,
    /// A notice that the visitor is signed in, and so already has an account.
    member: Option<Safe<String>>,
    /// The provider account to which the new account will be linked.
    arrival: Option<Safe<String>>,
    refusal: Option<String>,
    form: ApplicationForm,
}

/// Renders the form, with the errors of the previous submission.
async fn draw(
    visit: &Visit,
    (status, refusal): (StatusCode, Option<String>),
    faults: Faults,
) -> Result<Response, PageError> {
    let course = match visit.call.realm.row.registration() {
        Ok(Admission::Approval) => "register-course-approval",
        Ok(Admission::Open) => "register-course-open",
        Ok(Admission::Off) | Err(_) => return closed(visit).await,
    };
    let binding = visit.bind().await?;
    let (lang, proof) = (visit.lang, &binding.proof);
    let template = visit.view(Freshness::Local, |view| {
        let shell = visit.shell(view)?;
        let member = visit
            .session(view)?
            .map(|session| around(lang, "register-signed-in", "user", &session.user().row.user_name));
        let arrival = provider::arrival(visit, view)?.filter(|arrival| arrival.may_apply);
        let expected =
            arrival.as_ref().map(|arrival| Expected { email: arrival.email.clone(), name: arrival.name.clone() });
        let asked = (&Asked::of_all(visit, view)?, &expected.unwrap_or_default());
        Ok(RegisterTemplate {
            arrival: arrival
                .map(|it| around_two(lang, "provider-register", ("provider", &it.provider), ("name", it.called()))),
            title: lang.with("register-title", "organisation", shell.organisation.as_str()),
            course,
            member,
            refusal: refusal.clone(),
            form: ApplicationForm::new(visit, view, asked, proof.clone(), faults.clone())?,
            shell: Shell { failed: status.is_client_error(), ..shell },
        })
    });
    let mut response = page::show(status, &template.await?);
    if let Some(cookie) = binding.cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}

/// Renders the page for realms in which registration is closed.
async fn closed(visit: &Visit) -> Result<Response, PageError> {
    let (lang, realm) = (visit.lang, &visit.call.realm);
    let organisation = crate::shell::organisation(realm);
    let ask = support::ask(lang, &realm.row, &organisation, "register-closed", "register-closed-general");
    let message = Message {
        title: lang.text("register-closed-title"),
        words: vec![ask],
        onwards: Some(("/login".to_owned(), lang.text("login-title"))),
    };
    message::show(visit, StatusCode::NOT_FOUND, message).await
}
