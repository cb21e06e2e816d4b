//! `/rules`: users read and sign the acceptable use policy. Anyone may read it; signing requires being signed in.
//!
//! INDIGO IAM has this page at `/iam/aup/sign`, which its emails and dashboards link to.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, Freshness, Read, Timestamp, TxDecision};
use woad_http::Services;
use woad_http::page::{OwnFormCall, PageCall, PageFault};
use woad_identity::csrf;
use woad_identity::rules::{self, Rules, SignError};
use woad_identity::session::LiveSession;
use woad_identity::user::User;
use woad_ui::menu::Menu;

use crate::error::PageError;
use crate::html::{around, around_link};
use crate::pending::Onwards;
use crate::shell::Shell;
use crate::text::Lang;
use crate::visit::Visit;
use crate::{language, moment, page};

/// The path of this page.
pub(crate) const PATH: &str = "/rules";

#[derive(Template)]
#[template(path = "rules.html")]
struct RulesTemplate {
    shell: Shell,
    refusal: Option<String>,
    shown: Shown,
    form: Option<Form>,
    /// The sign-in URL, for an anonymous visitor who wants to sign the policy.
    sign_in: Option<String>,
}

/// The content of the policy.
struct Shown {
    description: String,
    /// The effective date as text, such as "In force since 14 November 2027."
    since: String,
    /// The lines of each paragraph.
    paragraphs: Vec<Vec<String>>,
    /// A link to the policy, if it is published elsewhere.
    there: Option<Safe<String>>,
}

/// The form for signing the policy.
pub(crate) struct Form {
    pub(crate) action: &'static str,
    pub(crate) csrf: String,
    pub(crate) continuation: Option<String>,
    /// The text that identifies the signing user.
    pub(crate) signer: Safe<String>,
    /// The deadline for signing, or the expiry of the last signature, as text.
    pub(crate) words: String,
    /// The version of the policy that the form signs.
    pub(crate) version: u64,
}

impl Form {
    pub(crate) fn new(lang: Lang, action: &'static str, person: &User, rules: &Rules, now: Timestamp) -> Self {
        Self {
            action,
            csrf: String::new(),
            continuation: None,
            signer: around(lang, "rules-signer", "user", &person.user_name),
            words: standing(lang, rules, person, now).words,
            version: rules.terms.since_ms,
        }
    }
}

/// A user's status regarding the policy.
pub(crate) struct Standing {
    pub(crate) words: String,
    /// Whether the user should sign soon.
    pub(crate) is_due: bool,
}

/// Describes whether and until when the user's signature is valid, or by when they have to sign.
pub(crate) fn standing(lang: Lang, rules: &Rules, person: &User, now: Timestamp) -> Standing {
    let day = |ms| moment::day(lang, ms).words;
    let signed_ms = rules::signed_ms(person).filter(|at| rules.terms.is_for_them(*at));
    let (words, is_due) = match (rules.terms.stop_ms(person), signed_ms) {
        (Some(stop), _) if stop <= now.0 => (lang.text("rules-due-now"), true),
        (Some(stop), None) => (lang.with("rules-due-by", "day", moment::minute(lang, stop).words), true),
        (Some(stop), Some(_)) => (lang.with("rules-signed-until", "day", day(stop)), false),
        (None, Some(signed)) => (lang.with("rules-signed", "day", day(signed)), false),
        // A service account, which does not sign.
        (None, None) => (lang.text("rules-not-needed"), false),
    };
    Standing { words, is_due }
}

impl Shown {
    fn of(lang: Lang, rules: &Rules) -> Self {
        let paragraph = |text: &str| text.lines().map(str::to_owned).collect::<Vec<_>>();
        let url = Some(rules.row.url.as_str()).filter(|url| !url.is_empty());
        Self {
            description: rules.row.description.clone(),
            since: lang.with("rules-since", "day", moment::day(lang, rules.terms.since_ms).words),
            paragraphs: rules.row.text.split("\n\n").map(paragraph).filter(|lines| !lines.is_empty()).collect(),
            there: url.map(|url| around_link(lang, "rules-there", "address", url, url)),
        }
    }
}

/// Returns the URL at which a signed-in user signs the policy and then continues.
pub(crate) fn address(continuation: Option<&str>) -> String {
    continuation.map_or_else(|| PATH.to_owned(), |text| format!("{PATH}?continue={text}"))
}

/// Renders the page: with the form for a signed-in user, and otherwise with a sign-in link.
pub(crate) async fn draw(
    visit: &Visit,
    rules: &Rules,
    form: Result<Form, String>,
    (status, refusal): (StatusCode, Option<String>),
    leads_on: bool,
) -> Result<Response, PageError> {
    let shell = visit.view(Freshness::Local, |view| visit.shell(view)).await?;
    let (form, sign_in) = match form {
        Ok(form) => (Some(form), None),
        Err(sign_in) => (None, Some(sign_in)),
    };
    Ok(page::show_leading(status, &template(visit, shell, rules, (form, sign_in), (status, refusal)), leads_on))
}

fn template(
    visit: &Visit,
    shell: Shell,
    rules: &Rules,
    (form, sign_in): (Option<Form>, Option<String>),
    (status, refusal): (StatusCode, Option<String>),
) -> RulesTemplate {
    let shell = Shell { failed: status.is_client_error(), ..shell };
    RulesTemplate { refusal, shown: Shown::of(visit.lang, rules), form, sign_in, shell }
}

/// The state loaded for a request to this page.
struct Found {
    rules: Option<Rules>,
    session: Option<LiveSession>,
    onwards: Option<Onwards>,
    now: Timestamp,
}

async fn find(visit: &mut Visit) -> Result<Found, PageError> {
    let text = visit.call.form.get("continue").or_else(|| visit.call.query.get("continue")).map(str::to_owned);
    let found = visit
        .view(Freshness::Linearizable, |view| {
            let realm = &visit.call.realm;
            let onwards = text.as_ref().map(|text| Onwards::open(view, realm, text)).transpose()?;
            let (rules, session) = (rules::get(view, &realm.key)?, visit.session(view)?);
            let is_stale = matches!(onwards, Some(None));
            Ok((!is_stale).then(|| Found { rules, session, onwards: onwards.flatten(), now: view.now() }))
        })
        .await?;
    let found = found.ok_or_else(|| visit.fail(PageFault::Stale))?;
    if let Some(onwards) = &found.onwards {
        visit.speak(onwards.ui_locales());
    }
    Ok(found)
}

/// Handles `GET /rules`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let mut visit = Visit::new(services, call);
    let found = find(&mut visit).await?;
    shown(&visit, found, (StatusCode::OK, None)).await
}

async fn shown(visit: &Visit, found: Found, said: (StatusCode, Option<String>)) -> Result<Response, PageError> {
    let Found { rules, session, onwards, now } = found;
    let Some(rules) = rules else {
        // The policy was removed while the user was on the way here.
        return onwards.map_or_else(|| Err(visit.fail(PageFault::NotFound)), |on| Ok(page::see_other(&on.there())));
    };
    let realm = &visit.call.realm.key;
    let leads_on = onwards.as_ref().and_then(Onwards::request).is_some_and(|request| request.leads_on);
    let continuation = onwards.as_ref().map(|onwards| onwards.text().to_owned());
    let form = if let Some(session) = &session {
        let csrf = visit.view(Freshness::Local, |view| csrf::token(view, realm, session.hash())).await?;
        let form = Form { csrf, continuation, ..Form::new(visit.lang, PATH, &session.user().row, &rules, now) };
        if onwards.is_none() {
            // Nothing is waiting for the signature, so render this like the other account pages.
            let shell = visit.view(Freshness::Linearizable, |view| beside_menu(visit, view, session)).await?;
            let template = template(visit, shell, &rules, (Some(form), None), said.clone());
            return Ok(page::show_console(said.0, &template));
        }
        Ok(form)
    } else {
        let back = visit.view(Freshness::Local, |view| back(view, visit, continuation.as_deref())).await?;
        Err(format!("/login?continue={back}"))
    };
    draw(visit, &rules, form, said, leads_on).await
}

/// Returns the page layout with the navigation menu.
fn beside_menu(visit: &Visit, read: &impl Read, session: &LiveSession) -> Result<Shell, Abort> {
    let who = (session, &visit.call.caller(Some(session)));
    let menu = Menu::of(read, (&visit.call.realm.key, visit.lang), who, None)?;
    Ok(Shell { menu: Some(menu), ..visit.shell(read)? })
}

/// Returns the continuation for the sign-in page: the pending one if there is one, or else one that returns here.
fn back(read: &impl Read, visit: &Visit, continuation: Option<&str>) -> Result<String, Abort> {
    continuation.map_or_else(|| Onwards::to_page(read, &visit.call.realm.key, PATH), |text| Ok(text.to_owned()))
}

/// Handles `POST /rules`.
pub(crate) async fn submit(services: Services, OwnFormCall(call): OwnFormCall) -> Result<Response, PageError> {
    let mut visit = Visit::new(services, call);
    let found = find(&mut visit).await?;
    let version = version(&visit)?;
    let signed = visit.transact(|tx| {
        let Some(session) = visit.session(tx)? else { return Ok(TxDecision::NoWrite(None)) };
        let caller = visit.call.caller(Some(&session));
        let signed = rules::sign(tx, &visit.call.realm.key, session.user().key.1, Some(version), &caller)?;
        Ok(signed.map(|signed| Some(signed.map(drop))))
    });
    let there = found.onwards.as_ref().map_or_else(|| "/account?done=rules".to_owned(), Onwards::there);
    match signed.await? {
        // The user is no longer signed in: the page shows how to sign in.
        None => Ok(page::see_other(&address(found.onwards.as_ref().map(Onwards::text)))),
        Some(Err(SignError::Changed)) => {
            let refusal = Some(visit.lang.text("rules-changed"));
            let found =
                Found { rules: visit.view(Freshness::Linearizable, |view| current(view, &visit)).await?, ..found };
            shown(&visit, found, (StatusCode::CONFLICT, refusal)).await
        }
        Some(_) => Ok(page::see_other(&there)),
    }
}

pub(crate) fn current(read: &impl Read, visit: &Visit) -> Result<Option<Rules>, Abort> {
    rules::get(read, &visit.call.realm.key)
}

/// Parses the policy version that the form was shown for.
pub(crate) fn version(visit: &Visit) -> Result<u64, PageError> {
    let sent = visit.call.form.get("version").and_then(|text| text.parse().ok());
    sent.ok_or_else(|| visit.fail(PageFault::BadRequest))
}
