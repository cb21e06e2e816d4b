//! `/consent`: asks the user in plain language whether a client may act on their behalf.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, Freshness, Read, TxDecision};
use url::Url;
use woad_http::Services;
use woad_http::page::{OwnFormCall, PageCall, PageFault, to_client};
use woad_identity::authorize::{self, Approval, CodeSeed, ConsentAsk, Consented, Evaluation, RedirectUrl};
use woad_identity::consent::Remember;
use woad_identity::scope::ScopeList;
use woad_identity::session::LiveSession;
use woad_identity::{csrf, realm};

use crate::client_words::{self, ClientWords};
use crate::error::{PageError, Pages};
use crate::html::{around, escaped};
use crate::pending::Pending;
use crate::scopes::OwnWords;
use crate::shell::Shell;
use crate::somebody_else::SomebodyElse;
use crate::text::Lang;
use crate::visit::Visit;
use crate::{factor, language, page, rules, scopes};

#[derive(Template)]
#[template(path = "consent.html")]
struct ConsentTemplate {
    shell: Shell,
    title: Safe<String>,
    csrf: String,
    other: SomebodyElse,
    shown: String,
    client: ClientWords,
    audiences: Option<Safe<String>>,
    warnings: Vec<Safe<String>>,
    may_remember: bool,
    remember: Vec<Choice>,
    returns: Safe<String>,
}

/// An option for how long the consent is remembered.
struct Choice {
    value: &'static str,
    words: String,
    chosen: bool,
}

/// The response to give, based on the request, the client and the session.
enum Next {
    Show(Box<ConsentTemplate>),
    Login,
    SecondFactor,
    Rules,
    Authorize,
    Client(RedirectUrl),
    Refused(PageFault),
}

/// Handles `GET /consent`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let mut visit = Visit::new(services, call);
    let text = visit.call.query.get("continue").unwrap_or_default().to_owned();
    let pending = waiting(&visit, &text).await?;
    visit.speak(pending.request.ui_locales());
    let next = visit.view(Freshness::Linearizable, |view| next(&visit, view, &pending)).await?;
    Ok(match next {
        Next::Show(template) => page::show_leading(StatusCode::OK, template.as_ref(), true),
        Next::Login => page::see_other(&pending.login()),
        Next::SecondFactor => page::see_other(&factor::step_up_address(&pending.text)),
        Next::Rules => page::see_other(&rules::address(Some(&pending.text))),
        Next::Authorize => page::see_other(&pending.authorize()),
        Next::Client(url) => to_client(&Pages, &visit.call, &url),
        Next::Refused(fault) => return Err(visit.fail(fault)),
    })
}

/// Loads the request from a continuation. A quorum is consulted before it is reported as stale, because it may have
/// been pushed just now.
async fn waiting(visit: &Visit, text: &str) -> Result<Pending, PageError> {
    let opener = visit.call.opener();
    for fresh in [Freshness::Local, Freshness::Linearizable] {
        let found = visit.view(fresh, |view| Pending::resume(view, &visit.call.realm, text, opener.as_ref())).await?;
        if let Some(pending) = found {
            return Ok(pending);
        }
    }
    Err(visit.fail(PageFault::Stale))
}

fn next(visit: &Visit, read: &impl Read, pending: &Pending) -> Result<Next, Abort> {
    let realm = &visit.call.realm;
    let session = visit.session(read)?;
    let evaluation = authorize::evaluate(read, realm, &pending.with(session.as_ref()))?;
    Ok(match (evaluation, session) {
        (Evaluation::Consent(ask), Some(session)) => {
            Next::Show(Box::new(template(visit, read, pending, &ask, &session)?))
        }
        (Evaluation::Consent(_) | Evaluation::Login(_), _) => Next::Login,
        (Evaluation::SecondFactor, _) => Next::SecondFactor,
        (Evaluation::Rules, _) => Next::Rules,
        (Evaluation::Grant(_), _) => Next::Authorize,
        (Evaluation::RedirectError { url, error }, _) => {
            tracing::info!(client_id = pending.request.client_id(), %error, "authorization request rejected");
            Next::Client(url)
        }
        (Evaluation::Refused(fault), _) => Next::Refused(fault.into()),
    })
}

fn template(
    visit: &Visit,
    read: &impl Read,
    pending: &Pending,
    ask: &ConsentAsk,
    session: &LiveSession,
) -> Result<ConsentTemplate, Abort> {
    let lang = visit.lang;
    let shell = visit.shell(read)?;
    let own = OwnWords::of(read, &visit.call.realm.key)?;
    let client = ClientWords::new(lang, &own, &visit.call.realm.row, &ask.client, &ask.scopes)?;
    let mut warnings: Vec<_> = client_words::warning(lang, &ask.client, &shell.organisation).into_iter().collect();
    if !ask.may_be_remembered {
        warnings.push(Safe(escaped(&lang.text("consent-warn-public"))));
    }
    Ok(ConsentTemplate {
        title: around(lang, "consent-allow-client", "client", client_words::name(&ask.client)),
        csrf: csrf::token(read, &visit.call.realm.key, session.hash())?,
        other: SomebodyElse::new(lang, session, pending.text.clone()),
        shown: ask.scopes.to_string(),
        client,
        audiences: client_words::audiences(
            read,
            &visit.call.realm.key,
            lang,
            (&ask.audience, &ask.client.row.role_audiences),
        )?,
        warnings,
        may_remember: ask.may_be_remembered,
        remember: choices(lang, &ask.scopes),
        returns: around(lang, "consent-returns", "place", &place(&ask.redirect_uri)),
        shell,
    })
}

/// Returns the options for remembering the consent, with one preselected.
///
/// A remembered consent lets the client obtain new tokens without the user noticing. If the client can only read, that
/// saves a prompt at each sign-in. If it can start jobs or change files, the prompt is what stops a compromised client,
/// so it is shown again after an hour: long enough for one task, during which a client may send the user here several
/// times. "Only this time" would make users confirm every time, and they would stop reading.
fn choices(lang: Lang, scopes: &ScopeList) -> Vec<Choice> {
    let reads = scopes.iter().all(|scope| scopes::only_reads(scope.as_str()));
    let first = if reads { Remember::UntilRevoked } else { Remember::OneHour };
    let all = [
        (Remember::No, "consent-remember-none"),
        (Remember::OneHour, "consent-remember-one-hour"),
        (Remember::UntilRevoked, "consent-remember-until-revoked"),
    ];
    all.map(|(choice, key)| Choice { value: choice.name(), words: lang.text(key), chosen: choice == first }).into()
}

/// Describes for the user where the code is sent: the redirect URI's host or, if it has none, its scheme.
fn place(redirect_uri: &str) -> String {
    let url = Url::parse(redirect_uri).ok();
    let host = url.as_ref().and_then(|url| url.host_str().map(str::to_owned));
    host.or_else(|| url.map(|url| format!("{}:", url.scheme()))).unwrap_or_default()
}

/// Handles `POST /consent`. Everything is evaluated again, in the transaction that issues the code.
pub(crate) async fn submit(services: Services, OwnFormCall(call): OwnFormCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let form = &visit.call.form;
    let text = form.get("continue").unwrap_or_default();
    let pending = waiting(&visit, text).await?;
    if form.has("abort") {
        return deny(&visit, &pending).await;
    }
    let shown = ScopeList::parse(form.get("scope").unwrap_or_default());
    let shown = shown.map_err(|_| visit.fail(PageFault::BadRequest))?;
    let remember = match form.get("remember") {
        None => Remember::No,
        Some(name) => Remember::by_name(name).ok_or_else(|| visit.fail(PageFault::BadRequest))?,
    };
    let approval = Approval { shown, remember };
    let seed = CodeSeed { code: visit.random()?, grant: visit.random()? };
    let approved = visit.transact(|tx| approve(&visit, tx, &pending, &approval, &seed)).await?;
    match approved {
        Ok(url) => Ok(to_client(&Pages, &visit.call, &url)),
        Err(evaluation) => otherwise(&visit, &pending, *evaluation),
    }
}

fn approve(
    visit: &Visit,
    tx: &mut raft_store_core::Tx<'_>,
    pending: &Pending,
    approval: &Approval,
    seed: &CodeSeed,
) -> Result<TxDecision<Result<RedirectUrl, Box<Evaluation>>>, Abort> {
    let Some(realm) = realm::get(tx, &visit.call.realm.key)? else {
        return Ok(TxDecision::NoWrite(Err(Box::new(Evaluation::Refused(authorize::PageFault::ClientUnknown)))));
    };
    let session = visit.session(tx)?;
    let caller = visit.call.caller(session.as_ref());
    authorize::approve(tx, &realm, &pending.with(session.as_ref()), Consented::Now(approval), seed, &caller)
}

/// Builds the response when no code was issued. If the user would have to be asked again, the scopes to be granted now
/// differ from those that the page showed, so the page has expired.
fn otherwise(visit: &Visit, pending: &Pending, evaluation: Evaluation) -> Result<Response, PageError> {
    match evaluation {
        Evaluation::Login(_) => Ok(page::see_other(&pending.login())),
        Evaluation::SecondFactor => Ok(page::see_other(&factor::step_up_address(&pending.text))),
        Evaluation::Rules => Ok(page::see_other(&rules::address(Some(&pending.text)))),
        Evaluation::RedirectError { url, error } => {
            tracing::info!(client_id = pending.request.client_id(), %error, "authorization request rejected");
            Ok(to_client(&Pages, &visit.call, &url))
        }
        Evaluation::Refused(fault) => Err(visit.fail(fault.into())),
        Evaluation::Consent(_) | Evaluation::Grant(_) => Err(visit.fail(PageFault::Stale)),
    }
}

async fn deny(visit: &Visit, pending: &Pending) -> Result<Response, PageError> {
    let denied = visit
        .view(Freshness::Linearizable, |view| {
            let Some(realm) = realm::get(view, &visit.call.realm.key)? else { return Ok(None) };
            authorize::deny(view, &realm, &pending.request).map(Some)
        })
        .await?;
    denied.map_or_else(|| Err(visit.fail(PageFault::Stale)), |evaluation| otherwise(visit, pending, evaluation))
}
