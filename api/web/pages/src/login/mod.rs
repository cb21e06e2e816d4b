//! `/login`: username and password on one page, and a page for each action that may be required after that.

mod admission;
mod after_password_link;
mod attempt;
mod aup;
mod choose_password;
mod complete_profile;
mod pending_step;
pub(crate) mod provider;
mod redirect;
mod show;
mod submit;

pub(crate) use admission::{check as check_admission, render_hook_rejection};
pub(crate) use after_password_link::sign_in_with_new_password;
pub(crate) use attempt::{
    begin_attempt, new_session, record_credential_failure, record_failure, record_progress, record_rejection,
    user_agent, verify_password,
};
pub(crate) use aup::{show as show_aup, submit as sign_aup};
pub(crate) use choose_password::{finish, show as show_choose_password, submit as choose_password};
pub(crate) use complete_profile::{show as show_profile, submit as complete_profile};
pub(crate) use pending_step::prepare_step_page;
pub(crate) use redirect::{redirect_after_login, required_action_path};
pub(crate) use show::{show, url_after_password_change};
pub(crate) use submit::submit;

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::header::SET_COOKIE;
use http::{Method, StatusCode};
use raft_store_core::Freshness;
use woad_identity::authentication::signin;
use woad_identity::realms::realm::RegistrationMode;
use woad_identity::users::organisation;
use woad_ui::{client_logo, urls};

use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::message_with_text;
use crate::layout::PageLayout;
use crate::page_request::PageRequest;
use crate::return_target::{PendingAuthorization, ReturnTarget};
use crate::{certificate, factor, forgot_password, page, saml, support};

#[derive(Template)]
#[template(path = "login.html")]
struct LoginPage {
    layout: PageLayout,
    client_name: Option<String>,
    client_logo_url: Option<String>,
    notice: Option<String>,
    error: Option<String>,
    /// The sentence that names the SAML IdP at which the sign-in failed.
    failed_idp: Option<Safe<String>>,
    errors: FormErrors,
    csrf: String,
    continuation: Option<String>,
    username: String,
    /// The URL at which users reset their password, if they can.
    reset_url: Option<String>,
    /// Whom to ask for a new password otherwise.
    forgot_password_hint: Safe<String>,
    /// The URL of the registration form, if users can register.
    registration_url: Option<String>,
    /// The URL for signing in with a certificate, if that is possible.
    certificate: Option<String>,
    /// The URL for signing in with a passkey, if that is possible.
    passkey_url: Option<String>,
    /// The options for the script, if passkeys work on this host name.
    passkey_options: Option<String>,
    last_used: Option<saml::sp::IdpOption>,
    providers: Vec<provider::ProviderButton>,
    /// Whether entering only an email address leads to the sign-in page of its organisation.
    discovers_organisation: bool,
    /// The URL of the password form, if this page hides it.
    password_form_url: Option<String>,
}

impl LoginPage {
    fn describe_destination(&self, client_name: &str) -> Safe<String> {
        message_with_text(self.layout.lang, "login-for", "client", client_name)
    }

    /// Returns whether the password field gets the focus, because the username is known.
    fn should_focus_password(&self) -> bool {
        !self.username.is_empty() && !self.errors.has("username")
    }
}

/// The HTTP status, the messages and the prefilled username of the sign-in page.
#[derive(Default)]
struct LoginPageState {
    status: StatusCode,
    notice: Option<String>,
    error: Option<String>,
    /// The sentence that names the SAML IdP at which the sign-in failed.
    failed_idp: Option<Safe<String>>,
    errors: FormErrors,
    username: String,
}

async fn render(
    page_request: &PageRequest,
    return_target: Option<ReturnTarget>,
    state: LoginPageState,
) -> Result<Response, PageError> {
    let binding = page_request.bind_csrf().await?;
    let continuation = return_target.as_ref().map_or("", ReturnTarget::continuation);
    let loaded = page_request.view(Freshness::Local, |view| {
        let realm = &page_request.call.realm.key;
        let requested_domain = page_request.call.query.get("organisation").unwrap_or_default();
        let user_organisation = organisation::find_by_domain(
            view,
            realm,
            if state.username.contains('@') { &state.username } else { requested_domain },
        )?;
        let source_id = user_organisation.as_ref().map(|user_organisation| user_organisation.row.source.as_str());
        let providers = provider::list_buttons(page_request, view, Some(continuation), source_id)?;
        let finds = user_organisation.is_none() && organisation::has_any(view, realm)?;
        let layout = page_request.layout(view)?.with_organisation(user_organisation);
        let client_id = return_target.as_ref().and_then(ReturnTarget::client_id);
        Ok((
            layout,
            client_id.map_or(Ok(None), |id| client_logo::load_url(view, realm, &id))?,
            signin::accepts_certificates(view),
            factor::is_passkey_available(page_request, view),
            providers,
            finds,
            saml::sp::find_last_used(page_request, view, continuation)?,
        ))
    });
    let (layout, client_logo_url, certificates, passkeys, providers, discovers_organisation, last_used) =
        loaded.await?;
    let passkey_options = if passkeys { factor::sign_in_options(page_request, &binding.browser).await? } else { None };
    let query =
        return_target.as_ref().map_or_default(|return_target| format!("?continue={}", return_target.continuation()));
    let certificate = (certificates && certificate::certificate_host(page_request).is_some())
        .then(|| format!("/login/certificate{query}"));
    let pending: Option<&PendingAuthorization> = return_target.as_ref().and_then(ReturnTarget::request);
    let redirects_to_client = pending.is_some_and(|pending| pending.redirects_to_client);
    let client = pending.and_then(|pending| pending.client_name.as_deref());
    let realm = &page_request.call.realm.row;
    let reset_url = forgot_password::page_url(page_request, &state.username, continuation);
    // The forgotten-password text may already link to the help page.
    let help_url = layout
        .help_url
        .clone()
        .filter(|help| reset_url.is_some() || support::contact_href(realm).as_ref() != Some(help));
    let forgot_password_hint = support::contact_message(
        page_request.lang,
        realm,
        &layout.organisation,
        "login-forgot",
        "login-forgot-general",
    );
    // INDIGO IAM's parameter.
    let is_form_requested =
        page_request.call.query.get("sll") == Some("y") || page_request.call.parts.method == Method::POST;
    let hides_form = realm.hide_password_form && !providers.is_empty() && !is_form_requested;
    let can_register = !matches!(realm.registration(), Ok(RegistrationMode::Off) | Err(_));
    let template = LoginPage {
        providers,
        discovers_organisation,
        password_form_url: hides_form.then(|| urls::build("/login", &[("continue", continuation), ("sll", "y")])),
        client_name: client.map(str::to_owned),
        client_logo_url,
        reset_url,
        last_used,
        passkey_options,
        notice: state.notice,
        error: state.error,
        failed_idp: state.failed_idp,
        errors: state.errors,
        csrf: binding.token,
        continuation: return_target.as_ref().map(|return_target| return_target.continuation().to_owned()),
        username: state.username,
        forgot_password_hint,
        registration_url: can_register.then(|| format!("/register{query}")),
        certificate,
        passkey_url: passkeys.then(|| format!("/login/passkey{query}")),
        layout: PageLayout { failed: state.status.is_client_error(), help_url, ..layout },
    };
    let mut response = if template.passkey_options.is_some() {
        page::render_with_script(state.status, &template, redirects_to_client)
    } else {
        page::render_redirecting(state.status, &template, redirects_to_client)
    };
    if let Some(cookie) = binding.cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}
