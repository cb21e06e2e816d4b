//! `/invitation/{token}`: the link in an invitation email.
//!
//! Opening it changes nothing. A signed-in user joins with their current account, or signs out first and creates one:
//! an invitation never changes the profile of an existing account.

mod accept;
pub(crate) mod link;
mod register;

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::Freshness;
use woad_enrolment::group_request::display_name;
use woad_enrolment::invitation::{self, ResolvedInvitation};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath};
use woad_identity::RecordKey as _;
use woad_identity::authentication::session::LiveSession;
use woad_identity::opaque_token::TokenHash;
use woad_identity::users::user::User;

use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::{message_with_text, message_with_two_texts};
use crate::i18n::Lang;
use crate::layout::PageLayout;
use crate::page_request::PageRequest;
use crate::path::TokenPath;
use crate::register::providers::{self, ProviderChoice};
use crate::register::{RegistrationForm, RegistrationFormSpec, RegistrationPrefill};
use crate::switch_user::SwitchUserForm;
use crate::{emailed_link, language_switcher, login_redirect, page};

#[derive(Template)]
#[template(path = "invitation.html")]
struct InvitationPage {
    layout: PageLayout,
    text: Safe<String>,
    groups: Vec<String>,
    error: Option<String>,
    csrf: String,
    action: String,
    invitee: Invitee,
}

/// The kind of visitor who opened the link.
enum Invitee {
    /// A signed-in user.
    Member {
        /// The label of the join button.
        submit: Safe<String>,
        /// A notice that the inviter has to decide, or has already been asked to.
        approval_notice: Option<Safe<String>>,
        /// Whether the join button is still offered.
        may_accept: bool,
        switch_user: SwitchUserForm,
    },
    /// An anonymous visitor.
    Anonymous {
        form: Box<RegistrationForm>,
        /// The sign-in URL, for a visitor who has an account.
        login: String,
        providers: Box<ProviderChoice>,
    },
}

impl InvitationPage {
    /// Returns the switch-user form, for the template that shows who is signed in.
    const fn member(&self) -> Option<&SwitchUserForm> {
        match &self.invitee {
            Invitee::Member { switch_user, .. } => Some(switch_user),
            Invitee::Anonymous { .. } => None,
        }
    }
}

async fn load_invitation(
    page_request: &PageRequest,
    path: &TokenPath,
) -> Result<(TokenHash, ResolvedInvitation), PageError> {
    let hash = emailed_link::token_hash(page_request, path)?;
    let realm = &page_request.call.realm.key;
    let found =
        page_request.view(Freshness::Linearizable, |view| invitation::find_by_token(view, realm, &hash)).await?;
    found.map(|invite| (hash, invite)).ok_or_else(|| page_request.fail(PageErrorKind::InvalidLink))
}

/// Renders the introduction, such as "Ines Falk invites you to join Halden Array."
fn render_introduction(lang: Lang, inviter: Option<&User>, organisation: &str) -> Safe<String> {
    match inviter {
        Some(inviter) => {
            let name = display_name(inviter);
            message_with_two_texts(lang, "invitation-from", ("inviter", &name), ("organisation", organisation))
        }
        None => message_with_text(lang, "invitation-text", "organisation", organisation),
    }
}

/// Returns the notice for a signed-in user to whom the invitation was not addressed, and whether the user may accept.
fn member_notice(lang: Lang, invite: &ResolvedInvitation, session: &LiveSession) -> (Option<Safe<String>>, bool) {
    let user = session.user();
    let row = &invite.invitation.row;
    let notice = |key| Some(message_with_text(lang, key, "address", &row.email));
    if row.claimant == user.id().0 {
        (notice("invitation-asked"), false)
    } else if !row.parent_link.is_empty() || invitation::has_email(&user.row, &row.email) {
        (None, true)
    } else if invite.claimant.is_some() {
        (notice("invitation-others-first"), false)
    } else {
        (notice("invitation-other-address"), true)
    }
}

/// Renders the page, with the errors of the previous submission.
async fn render(
    page_request: &PageRequest,
    invite: &ResolvedInvitation,
    status: StatusCode,
    error: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let lang = page_request.lang;
    let binding = page_request.bind_csrf().await?;
    let action = page_request.call.parts.uri.path().to_owned();
    let continuation = login_redirect::create_continuation(page_request, &action).await?;
    let template = page_request.view(Freshness::Local, |view| {
        let layout = page_request.layout(view)?;
        let invitee = if let Some(session) = page_request.session(view)? {
            let (approval_notice, may_accept) = member_notice(lang, invite, &session);
            Invitee::Member {
                submit: message_with_text(lang, "invitation-accept", "user", &session.user().row.user_name),
                approval_notice,
                may_accept,
                switch_user: SwitchUserForm::new(lang, &session, continuation.clone()),
            }
        } else {
            let row = &invite.invitation.row;
            let form_spec = RegistrationFormSpec::for_invitation(page_request);
            let providers = Box::new(ProviderChoice::load(page_request, view, &continuation)?);
            let name = providers
                .identity
                .as_ref()
                .filter(|_| row.name.is_empty())
                .map_or(&row.name, |identity| &identity.name);
            let prefill = RegistrationPrefill { email: row.email.clone(), name: name.clone() };
            let form =
                RegistrationForm::new(page_request, view, &form_spec, &prefill, binding.token.clone(), errors.clone())?;
            Invitee::Anonymous { form: Box::new(form), login: format!("/login?continue={continuation}"), providers }
        };
        Ok(InvitationPage {
            text: render_introduction(lang, invite.inviter.as_ref(), &layout.organisation),
            groups: invite.groups.clone(),
            error: error.clone(),
            csrf: binding.token.clone(),
            action: action.clone(),
            invitee,
            layout: PageLayout { failed: status.is_client_error(), ..layout },
        })
    });
    let mut response = page::render(status, &template.await?);
    if let Some(cookie) = binding.cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}

/// Handles `GET /invitation/{token}`.
pub(crate) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, TokenPath>,
) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let page_request = PageRequest::new(services, call);
    let (_, invite) = load_invitation(&page_request, &path).await?;
    if let Some(reloaded) = providers::handle_discard(&page_request) {
        return Ok(reloaded);
    }
    render(&page_request, &invite, StatusCode::OK, None, FormErrors::empty()).await
}

/// Handles `POST /invitation/{token}`.
pub(crate) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, TokenPath>,
) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let (hash, invite) = load_invitation(&page_request, &path).await?;
    if !page_request.view(Freshness::Local, |view| page_request.call.has_valid_csrf(view)).await? {
        let error = Some(page_request.lang.text("register-expired"));
        return render(&page_request, &invite, StatusCode::FORBIDDEN, error, FormErrors::empty()).await;
    }
    let session = page_request.view(Freshness::Linearizable, |view| page_request.session(view)).await?;
    match session {
        Some(session) if page_request.call.form.has("accept") => accept::accept(&page_request, &hash, &session).await,
        // A user has since signed in in another window, so they must decide again.
        Some(_) => render(&page_request, &invite, StatusCode::OK, None, FormErrors::empty()).await,
        None => register::register(&page_request, &hash, &invite).await,
    }
}
