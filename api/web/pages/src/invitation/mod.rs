//! `/invitation/{token}`: the link in an invitation email.
//!
//! Opening it changes nothing. A signed-in user joins with their current account, or signs out first and creates one:
//! an invitation never changes the profile of an existing account.

mod accept;
mod register;

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::Freshness;
use woad_enrolment::group_request::called;
use woad_enrolment::invitation::{self, Open};
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity::opaque::TokenHash;
use woad_identity::session::LiveSession;

use crate::error::PageError;
use crate::faults::Faults;
use crate::html::{around, around_two};
use crate::register::{ApplicationForm, Asked, Expected};
use crate::shell::Shell;
use crate::somebody_else::SomebodyElse;
use crate::text::Lang;
use crate::visit::Visit;
use crate::{come_back, language, mailed_link, page};

#[derive(Template)]
#[template(path = "invitation.html")]
struct InvitationTemplate {
    shell: Shell,
    words: Safe<String>,
    groups: Vec<String>,
    refusal: Option<String>,
    csrf: String,
    action: String,
    visitor: Visitor,
}

/// The kind of visitor who opened the link.
enum Visitor {
    /// A signed-in user.
    Member {
        /// The label of the join button.
        submit: Safe<String>,
        /// A notice that the inviter has to decide, or has already been asked to.
        asks: Option<Safe<String>>,
        /// Whether the join button is still offered.
        may_accept: bool,
        other: SomebodyElse,
    },
    /// An anonymous visitor.
    Stranger {
        form: Box<ApplicationForm>,
        /// The sign-in URL, for a visitor who has an account.
        login: String,
    },
}

impl InvitationTemplate {
    /// Returns the switch-user form, for the template that shows who is signed in.
    const fn member(&self) -> Option<&SomebodyElse> {
        match &self.visitor {
            Visitor::Member { other, .. } => Some(other),
            Visitor::Stranger { .. } => None,
        }
    }
}

async fn look(visit: &Visit) -> Result<(TokenHash, Open), PageError> {
    let hash = mailed_link::token(visit)?;
    let realm = &visit.call.realm.key;
    let found = visit.view(Freshness::Linearizable, |view| invitation::open(view, realm, &hash)).await?;
    found.map(|open| (hash, open)).ok_or_else(|| visit.fail(PageFault::LinkGone))
}

/// Renders the introduction, such as "Ines Falk invites you to join Halden Array."
fn invites(lang: Lang, open: &Open, organisation: &str) -> Safe<String> {
    match &open.inviter {
        Some(inviter) => {
            let name = called(inviter);
            around_two(lang, "invitation-from", ("inviter", &name), ("organisation", organisation))
        }
        None => around(lang, "invitation-words", "organisation", organisation),
    }
}

/// Returns the notice for a signed-in user to whom the invitation was not addressed, and whether the user may accept.
fn asks(lang: Lang, open: &Open, session: &LiveSession) -> (Option<Safe<String>>, bool) {
    let (user, row) = (session.user(), &open.invitation.row);
    let words = |key| Some(around(lang, key, "address", &row.email));
    if row.claimant == user.key.1.0 {
        (words("invitation-asked"), false)
    } else if invitation::has_address(&user.row, &row.email) {
        (None, true)
    } else if open.claimant.is_some() {
        (words("invitation-others-first"), false)
    } else {
        (words("invitation-other-address"), true)
    }
}

/// Renders the page, with the errors of the previous submission.
async fn draw(
    visit: &Visit,
    open: &Open,
    (status, refusal): (StatusCode, Option<String>),
    faults: Faults,
) -> Result<Response, PageError> {
    let lang = visit.lang;
    let (binding, action) = (visit.bind().await?, visit.call.parts.uri.path().to_owned());
    let back = come_back::continuation(visit, &action).await?;
    let template = visit.view(Freshness::Local, |view| {
        let shell = visit.shell(view)?;
        let visitor = if let Some(session) = visit.session(view)? {
            let (asks, may_accept) = asks(lang, open, &session);
            Visitor::Member {
                submit: around(lang, "invitation-accept", "user", &session.user().row.user_name),
                asks,
                may_accept,
                other: SomebodyElse::new(lang, &session, back.clone()),
            }
        } else {
            let row = &open.invitation.row;
            let asked = (&Asked::of_invited(visit), &Expected { email: row.email.clone(), name: row.name.clone() });
            let form = ApplicationForm::new(visit, view, asked, binding.proof.clone(), faults.clone())?;
            Visitor::Stranger { form: Box::new(form), login: format!("/login?continue={back}") }
        };
        Ok(InvitationTemplate {
            words: invites(lang, open, &shell.organisation),
            groups: open.groups.clone(),
            refusal: refusal.clone(),
            csrf: binding.proof.clone(),
            action: action.clone(),
            visitor,
            shell: Shell { failed: status.is_client_error(), ..shell },
        })
    });
    let mut response = page::show(status, &template.await?);
    if let Some(cookie) = binding.cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}

/// Handles `GET /invitation/{token}`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let visit = Visit::new(services, call);
    let (_, open) = look(&visit).await?;
    draw(&visit, &open, (StatusCode::OK, None), Faults::none()).await
}

/// Handles `POST /invitation/{token}`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let (hash, open) = look(&visit).await?;
    if !visit.view(Freshness::Local, |view| visit.call.is_own_form(view)).await? {
        let refusal = Some(visit.lang.text("register-expired"));
        return draw(&visit, &open, (StatusCode::FORBIDDEN, refusal), Faults::none()).await;
    }
    let session = visit.view(Freshness::Linearizable, |view| visit.session(view)).await?;
    match session {
        Some(session) if visit.call.form.has("accept") => accept::accept(&visit, &hash, &session).await,
        // A user has since signed in in another window, so they must decide again.
        Some(_) => draw(&visit, &open, (StatusCode::OK, None), Faults::none()).await,
        None => register::register(&visit, &hash, &open).await,
    }
}
