//! `/login`: username and password on one page, and a page for each action that may be required after that.

mod attempt;
mod choose_password;
mod complete_profile;
mod go_on;
pub(crate) mod provider;
mod rules;
mod show;
mod submit;

pub(crate) use attempt::{begin, new_session, note, prove};
pub(crate) use choose_password::{finish, show as show_choice, submit as choose_password};
pub(crate) use complete_profile::{show as show_profile, submit as complete_profile};
pub(crate) use go_on::{go_on, page_of};
pub(crate) use rules::{show as show_rules, submit as sign_rules};
pub(crate) use show::{show, with_new_password};
pub(crate) use submit::submit;

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::header::SET_COOKIE;
use http::{Method, StatusCode};
use raft_store_core::Freshness;
use woad_identity::realm::Admission;
use woad_identity::{organisation, signin};
use woad_ui::address;

use crate::error::PageError;
use crate::faults::Faults;
use crate::html::{around, inner_link};
use crate::pending::{Onwards, Pending};
use crate::shell::Shell;
use crate::visit::Visit;
use crate::{certificate, factor, forgotten, page, support};

#[derive(Template)]
#[template(path = "login.html")]
struct LoginTemplate {
    shell: Shell,
    client: Option<Safe<String>>,
    notice: Option<String>,
    refusal: Option<String>,
    faults: Faults,
    csrf: String,
    continuation: Option<String>,
    username: String,
    forgot: Safe<String>,
    /// Whether users can register for an account.
    register: bool,
    /// The URL for signing in with a certificate, if that is possible.
    certificate: Option<String>,
    /// The URL for signing in with a passkey, if that is possible.
    passkey: Option<String>,
    providers: Vec<provider::Button>,
    /// Whether entering only an email address leads to the sign-in page of its organisation.
    finds_organisation: bool,
    /// The URL of the password form, if this page hides it.
    password_form: Option<String>,
}

impl LoginTemplate {
    /// Returns whether the password field gets the focus, because the username is known.
    fn at_password(&self) -> bool {
        !self.username.is_empty() && !self.faults.has("username")
    }
}

/// The HTTP status, the messages and the prefilled username of the sign-in page.
#[derive(Default)]
struct Said {
    status: StatusCode,
    notice: Option<String>,
    refusal: Option<String>,
    faults: Faults,
    username: String,
}

async fn draw(visit: &Visit, onwards: Option<Onwards>, said: Said) -> Result<Response, PageError> {
    let binding = visit.bind().await?;
    let read = visit.view(Freshness::Local, |view| {
        let (realm, named) = (&visit.call.realm.key, visit.call.query.get("organisation").unwrap_or_default());
        let own =
            organisation::by_domain(view, realm, if said.username.contains('@') { &said.username } else { named })?;
        let manager = own.as_ref().map(|own| own.row.manager.as_str());
        let providers = provider::buttons(visit, view, Some(onwards.as_ref().map_or("", Onwards::text)), manager)?;
        let (finds, shell) =
            (own.is_none() && organisation::any(view, realm)?, visit.shell(view)?.of_organisation(own));
        Ok((shell, signin::takes_certificates(view), factor::passkey_offered(visit, view), providers, finds))
    });
    let (shell, certificates, passkeys, providers, finds_organisation) = read.await?;
    let query = onwards.as_ref().map(|onwards| format!("?continue={}", onwards.text())).unwrap_or_default();
    let certificate =
        (certificates && certificate::offered(visit).is_some()).then(|| format!("/login/certificate{query}"));
    let pending: Option<&Pending> = onwards.as_ref().and_then(Onwards::request);
    let leads_on = pending.is_some_and(|pending| pending.leads_on);
    let client = pending.and_then(|pending| pending.client_name.as_deref());
    let realm = &visit.call.realm.row;
    let by_mail = forgotten::offered(realm, &said.username);
    // The forgotten-password text may already link to the help page.
    let help = shell.help.clone().filter(|help| by_mail.is_some() || support::asked(realm).as_ref() != Some(help));
    let forgot = match by_mail {
        Some(href) => inner_link(&href, &visit.lang.text("forgotten-link")),
        None => support::ask(visit.lang, realm, &shell.organisation, "login-forgot", "login-forgot-general"),
    };
    // INDIGO IAM's parameter.
    let is_asked_for = visit.call.query.get("sll") == Some("y") || visit.call.parts.method == Method::POST;
    let hides_form = realm.hide_password_form && !providers.is_empty() && !is_asked_for;
    let going = onwards.as_ref().map_or("", Onwards::text);
    let template = LoginTemplate {
        providers,
        finds_organisation,
        password_form: hides_form.then(|| address::of("/login", &[("continue", going), ("sll", "y")])),
        client: client.map(|name| around(visit.lang, "login-for", "client", name)),
        notice: said.notice,
        refusal: said.refusal,
        faults: said.faults,
        csrf: binding.proof,
        continuation: onwards.as_ref().map(|onwards| onwards.text().to_owned()),
        username: said.username,
        forgot,
        register: !matches!(visit.call.realm.row.registration(), Ok(Admission::Off) | Err(_)),
        certificate,
        passkey: passkeys.then(|| format!("/login/passkey{query}")),
        shell: Shell { failed: said.status.is_client_error(), help, ..shell },
    };
    let mut response = page::show_leading(said.status, &template, leads_on);
    if let Some(cookie) = binding.cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}
