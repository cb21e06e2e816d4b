//! `/consent`: asks the user in plain language whether a client may act on their behalf.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, Freshness, Read, TxDecision};
use url::{Host, Url};
use woad_connectors::client_document::{DocumentResolver, IfUnknown};
use woad_http::Services;
use woad_http::page::{CsrfCheckedCall, PageCall, PageErrorKind, redirect_to_client};
use woad_identity::authentication::csrf;
use woad_identity::authentication::session::LiveSession;
use woad_identity::protocols::oauth::authorize::{
    self, AuthorizeDecision, CodeSeed, ConsentApproval, ConsentPrompt, ConsentSource, RedirectUrl,
};
use woad_identity::realms::realm;
use woad_identity::tokens::consent::ConsentDuration;
use woad_identity::tokens::scope::ScopeList;

use crate::access_denied::AccessDeniedPage;
use crate::client_summary::{self, ClientSummary};
use crate::error::{DefaultPageRenderer, PageError};
use crate::html::{escape_text, message_with_text};
use crate::i18n::Lang;
use crate::layout::PageLayout;
use crate::page_request::PageRequest;
use crate::return_target::PendingAuthorization;
use crate::scopes::CustomScopeDescriptions;
use crate::shown_scopes::{ShownScopes, ShownScopesField};
use crate::switch_user::SwitchUserForm;
use crate::{aup, factor, language_switcher, page, scopes};

#[derive(Template)]
#[template(path = "consent.html")]
struct ConsentPage {
    layout: PageLayout,
    title: Safe<String>,
    csrf: String,
    switch_user: SwitchUserForm,
    shown_scopes: ShownScopesField,
    client: ClientSummary,
    audiences: Option<Safe<String>>,
    warnings: Vec<Safe<String>>,
    may_remember: bool,
    remember_options: Vec<RememberOption>,
    redirect_notice: Safe<String>,
}

/// An option for how long the consent is remembered.
struct RememberOption {
    value: &'static str,
    text: String,
    selected: bool,
}

/// The response to give, based on the request, the client and the session.
enum ConsentStep {
    Show(Box<ConsentPage>),
    AccessDenied(Box<AccessDeniedPage>),
    Login,
    SecondFactor,
    Aup,
    Authorize,
    RedirectToClient(RedirectUrl),
    ErrorPage(PageErrorKind),
}

/// Handles `GET /consent`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let mut page_request = PageRequest::new(services, call);
    let continuation = page_request.call.query.get("continue").unwrap_or_default().to_owned();
    let pending = load_pending(&page_request, &continuation).await?;
    page_request.set_language(pending.request.ui_locales());
    let next = page_request.view(Freshness::Linearizable, |view| next_step(&page_request, view, &pending)).await?;
    let redirects_to_client = true;
    Ok(match next {
        ConsentStep::Show(template) => page::render_redirecting(StatusCode::OK, template.as_ref(), redirects_to_client),
        ConsentStep::AccessDenied(template) => {
            page::render_redirecting(StatusCode::FORBIDDEN, template.as_ref(), redirects_to_client)
        }
        ConsentStep::Login => page::see_other(&pending.login_url()),
        ConsentStep::SecondFactor => page::see_other(&factor::step_up_url(&pending.text)),
        ConsentStep::Aup => page::see_other(&aup::page_url(Some(&pending.text))),
        ConsentStep::Authorize => page::see_other(&pending.authorize_url()),
        ConsentStep::RedirectToClient(url) => redirect_to_client(&DefaultPageRenderer, &page_request.call, &url),
        ConsentStep::ErrorPage(error) => return Err(page_request.fail(error)),
    })
}

/// Loads the request from a continuation. A quorum is consulted before it is reported as stale, because it may have
/// been pushed just now.
async fn load_pending(page_request: &PageRequest, continuation: &str) -> Result<PendingAuthorization, PageError> {
    let browser_token = page_request.call.pushed_request_binding();
    for freshness in [Freshness::Local, Freshness::Linearizable] {
        let resume_result = page_request
            .view(freshness, |view| {
                PendingAuthorization::resume(view, &page_request.call.realm, continuation, browser_token.as_ref())
            })
            .await?;
        if let Some(pending) = resume_result {
            return attach_document(page_request, pending).await;
        }
    }
    Err(page_request.fail(PageErrorKind::Stale))
}

/// Attaches the client's metadata document, if the request needs one.
async fn attach_document(
    page_request: &PageRequest,
    mut pending: PendingAuthorization,
) -> Result<PendingAuthorization, PageError> {
    let call = &page_request.call;
    let resolver = DocumentResolver { services: &page_request.services, context: &call.context, realm: &call.realm };
    let document = resolver
        .resolve(pending.request.client_id(), IfUnknown::Fetch)
        .await
        .map_err(|error| page_request.store_error(error))?
        .map_err(|error| page_request.fail(PageErrorKind::ClientDocument(error)))?;
    pending.request = pending.request.with_document(document);
    Ok(pending)
}

fn next_step(
    page_request: &PageRequest,
    read: &dyn Read,
    pending: &PendingAuthorization,
) -> Result<ConsentStep, AbortError> {
    let realm = &page_request.call.realm;
    let session = page_request.session(read)?;
    let evaluation = authorize::evaluate(read, realm, &pending.with_session(session.as_ref()))?;
    Ok(match (evaluation, session) {
        (AuthorizeDecision::Consent(prompt), Some(session)) => {
            ConsentStep::Show(Box::new(build_page(page_request, read, pending, &prompt, &session)?))
        }
        (AuthorizeDecision::ClientAccessDenied(denial), Some(session)) => {
            tracing::info!(client_id = pending.request.client_id(), error = %denial, "authorization request rejected");
            let page = AccessDeniedPage::build(page_request, read, &denial, &session, &pending.text, None)?;
            ConsentStep::AccessDenied(Box::new(page.with_redirect_uri(pending.request.redirect_uri())))
        }
        (AuthorizeDecision::Consent(_) | AuthorizeDecision::ClientAccessDenied(_) | AuthorizeDecision::Login(_), _) => {
            ConsentStep::Login
        }
        (AuthorizeDecision::SecondFactor, _) => ConsentStep::SecondFactor,
        (AuthorizeDecision::SignAup, _) => ConsentStep::Aup,
        (AuthorizeDecision::Grant(_), _) => ConsentStep::Authorize,
        (AuthorizeDecision::RedirectError { url, error }, _) => {
            tracing::info!(client_id = pending.request.client_id(), %error, "authorization request rejected");
            ConsentStep::RedirectToClient(url)
        }
        (AuthorizeDecision::ErrorPage(failure), _) => ConsentStep::ErrorPage(failure.into()),
    })
}

fn build_page(
    page_request: &PageRequest,
    read: &dyn Read,
    pending: &PendingAuthorization,
    prompt: &ConsentPrompt,
    session: &LiveSession,
) -> Result<ConsentPage, AbortError> {
    let lang = page_request.lang;
    let layout = page_request.layout(read)?;
    let descriptions = CustomScopeDescriptions::load(read, &page_request.call.realm.key)?;
    let client = ClientSummary::new(lang, &descriptions, &page_request.call.realm.row, &prompt.client, &prompt.scopes)?;
    let mut warnings: Vec<_> =
        client_summary::render_warning(lang, &prompt.client, &layout.organisation).into_iter().collect();
    let has_document = prompt.client.row.document.is_some();
    if has_document {
        let host = describe_location(prompt.client.key.1.as_str());
        warnings.push(message_with_text(lang, "consent-warn-document", "host", &host));
    }
    let is_unverifiable = if has_document { is_on_device(&prompt.redirect_uri) } else { !prompt.can_be_remembered };
    if is_unverifiable {
        warnings.push(Safe(escape_text(&lang.text("consent-warn-public"))));
    }
    Ok(ConsentPage {
        title: message_with_text(lang, "consent-allow-client", "client", client_summary::display_name(&prompt.client)),
        csrf: csrf::issue_token(read, &page_request.call.realm.key, session.hash())?,
        switch_user: SwitchUserForm::new(lang, session, pending.text.clone()),
        shown_scopes: ShownScopesField::new(&prompt.scopes),
        client,
        audiences: client_summary::render_audiences(
            read,
            &page_request.call.realm.key,
            lang,
            &prompt.audience,
            &prompt.client.row.role_audiences,
        )?,
        warnings,
        may_remember: prompt.can_be_remembered,
        remember_options: remember_options(lang, &prompt.scopes),
        redirect_notice: message_with_text(lang, "consent-returns", "place", &describe_location(&prompt.redirect_uri)),
        layout,
    })
}

/// Returns the options for remembering the consent, with one preselected.
///
/// A remembered consent lets the client obtain new tokens without the user noticing. If the client can only read, that
/// saves a prompt at each sign-in. If it can start jobs or change files, the prompt is what stops a compromised client,
/// so it is shown again after an hour: long enough for one task, during which a client may send the user here several
/// times. "Only this time" would make users confirm every time, and they would stop reading.
fn remember_options(lang: Lang, scopes: &ScopeList) -> Vec<RememberOption> {
    let is_read_only = scopes.iter().all(|scope| scopes::is_read_only(scope.as_str()));
    let preselected = if is_read_only { ConsentDuration::UntilRevoked } else { ConsentDuration::OneHour };
    let durations = [
        (ConsentDuration::Once, "consent-remember-none"),
        (ConsentDuration::OneHour, "consent-remember-one-hour"),
        (ConsentDuration::UntilRevoked, "consent-remember-until-revoked"),
    ];
    durations
        .map(|(choice, key)| RememberOption {
            value: choice.name(),
            text: lang.text(key),
            selected: choice == preselected,
        })
        .into()
}

/// Whether a redirect URI leads to a program on the user's device.
fn is_on_device(redirect_uri: &str) -> bool {
    let url = Url::parse(redirect_uri).ok().filter(|url| url.scheme() == "https");
    url.as_ref().and_then(Url::host).is_none_or(|host| match host {
        Host::Domain(name) => name == "localhost",
        Host::Ipv4(address) => address.is_loopback(),
        Host::Ipv6(address) => address.is_loopback(),
    })
}

/// Describes for the user where a URI leads: the host of a web address, or else the scheme. The app that handles a
/// custom scheme receives the URI whatever its host is.
fn describe_location(uri: &str) -> String {
    let Ok(url) = Url::parse(uri) else { return String::new() };
    match (url.scheme(), url.host_str()) {
        ("http" | "https", Some(host)) => host.to_owned(),
        (scheme, _) => format!("{scheme}:"),
    }
}

/// Handles `POST /consent`. Everything is evaluated again, in the transaction that issues the code.
pub(crate) async fn submit(services: Services, CsrfCheckedCall(call): CsrfCheckedCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let form = &page_request.call.form;
    let continuation = form.get("continue").unwrap_or_default();
    let pending = load_pending(&page_request, continuation).await?;
    if form.has("abort") {
        return deny(&page_request, &pending).await;
    }
    let shown_scopes = match ShownScopes::from_form(form).ok_or_else(|| page_request.fail(PageErrorKind::BadRequest))? {
        ShownScopes::List(scopes) => scopes,
        ShownScopes::Fingerprint(fingerprint) => match evaluate(&page_request, &pending).await? {
            AuthorizeDecision::Consent(prompt) => fingerprint.resolve(&prompt.scopes),
            // The consent is already remembered, for example after a double click.
            AuthorizeDecision::Grant(_) => return Ok(page::see_other(&pending.authorize_url())),
            evaluation => return respond_without_code(&page_request, &pending, evaluation),
        },
    };
    let remember = match form.get("remember") {
        None => ConsentDuration::Once,
        Some(name) => ConsentDuration::from_name(name).ok_or_else(|| page_request.fail(PageErrorKind::BadRequest))?,
    };
    let approval = ConsentApproval { shown_scopes, remember };
    let seed = CodeSeed { code: page_request.random()?, grant: page_request.random()? };
    let approved = page_request.transact(|tx| approve(&page_request, tx, &pending, &approval, &seed)).await?;
    match approved {
        Ok(url) => Ok(redirect_to_client(&DefaultPageRenderer, &page_request.call, &url)),
        Err(evaluation) => respond_without_code(&page_request, &pending, *evaluation),
    }
}

/// Evaluates the request as it stands now.
async fn evaluate(page_request: &PageRequest, pending: &PendingAuthorization) -> Result<AuthorizeDecision, PageError> {
    let evaluation = page_request.view(Freshness::Linearizable, |view| {
        let session = page_request.session(view)?;
        authorize::evaluate(view, &page_request.call.realm, &pending.with_session(session.as_ref()))
    });
    evaluation.await
}

fn approve(
    page_request: &PageRequest,
    tx: &mut raft_store_core::Tx<'_>,
    pending: &PendingAuthorization,
    approval: &ConsentApproval,
    seed: &CodeSeed,
) -> Result<TxDecision<Result<RedirectUrl, Box<AuthorizeDecision>>>, AbortError> {
    let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else {
        return Ok(TxDecision::NoWrite(Err(Box::new(AuthorizeDecision::ErrorPage(
            authorize::AuthorizePageError::ClientUnknown,
        )))));
    };
    let session = page_request.session(tx)?;
    let caller = page_request.call.caller(session.as_ref());
    authorize::approve(
        tx,
        &realm,
        &pending.with_session(session.as_ref()),
        ConsentSource::JustGiven(approval),
        seed,
        &caller,
    )
}

/// Builds the response when no code was issued. If the user would have to be asked again, the scopes to be granted now
/// differ from those that the page showed, so the page has expired.
fn respond_without_code(
    page_request: &PageRequest,
    pending: &PendingAuthorization,
    evaluation: AuthorizeDecision,
) -> Result<Response, PageError> {
    match evaluation {
        AuthorizeDecision::Login(_) => Ok(page::see_other(&pending.login_url())),
        AuthorizeDecision::SecondFactor => Ok(page::see_other(&factor::step_up_url(&pending.text))),
        AuthorizeDecision::ClientAccessDenied(_) => Ok(page::see_other(&pending.authorize_url())),
        AuthorizeDecision::SignAup => Ok(page::see_other(&aup::page_url(Some(&pending.text)))),
        AuthorizeDecision::RedirectError { url, error } => {
            tracing::info!(client_id = pending.request.client_id(), %error, "authorization request rejected");
            Ok(redirect_to_client(&DefaultPageRenderer, &page_request.call, &url))
        }
        AuthorizeDecision::ErrorPage(failure) => Err(page_request.fail(failure.into())),
        AuthorizeDecision::Consent(_) | AuthorizeDecision::Grant(_) => Err(page_request.fail(PageErrorKind::Stale)),
    }
}

async fn deny(page_request: &PageRequest, pending: &PendingAuthorization) -> Result<Response, PageError> {
    let denied = page_request
        .view(Freshness::Linearizable, |view| {
            let Some(realm) = realm::get(view, &page_request.call.realm.key)? else { return Ok(None) };
            authorize::deny(view, &realm, &pending.request).map(Some)
        })
        .await?;
    denied.map_or_else(
        || Err(page_request.fail(PageErrorKind::Stale)),
        |evaluation| respond_without_code(page_request, pending, evaluation),
    )
}

#[cfg(test)]
mod tests {
    use super::describe_location;

    #[test]
    fn only_a_web_address_is_described_by_its_host() {
        assert_eq!(describe_location("https://assistant.example.org/cb"), "assistant.example.org");
        assert_eq!(describe_location("http://localhost:8000/cb"), "localhost");
        assert_eq!(describe_location("otherapp://assistant.example.org/cb"), "otherapp:");
        assert_eq!(describe_location("org.example.app:/cb"), "org.example.app:");
    }
}
