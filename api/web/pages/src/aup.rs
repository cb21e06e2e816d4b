//! `/rules`: users read and sign the acceptable use policy. Anyone may read it; signing requires being signed in.
//!
//! INDIGO IAM has this page at `/iam/aup/sign`, which its emails and dashboards link to.

use askama::Template;
use askama::filters::Safe;
use axum::response::{IntoResponse as _, Response};
use http::StatusCode;
use raft_store_core::{AbortError, Freshness, Read, Timestamp, TxDecision};
use woad_http::Services;
use woad_http::page::{CsrfCheckedCall, PageCall, PageErrorKind};
use woad_identity::authentication::csrf;
use woad_identity::authentication::session::LiveSession;
use woad_identity::lifecycle::aup::{self, AcceptableUsePolicy, SignAupError};
use woad_identity::users::user::User;
use woad_ui::markdown;
use woad_ui::menu::{Menu, MenuSection};

use crate::error::PageError;
use crate::html::{message_with_link, message_with_text};
use crate::i18n::Lang;
use crate::layout::PageLayout;
use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;
use crate::{language_switcher, page, time_format};

/// The path of this page.
pub(crate) const PATH: &str = "/rules";

#[derive(Template)]
#[template(path = "aup.html")]
struct AupPage {
    layout: PageLayout,
    error: Option<String>,
    aup: AupView,
    form: Option<SignAupForm>,
    /// The sign-in URL, for an anonymous visitor who wants to sign the policy.
    sign_in_url: Option<String>,
}

/// The content of the policy.
struct AupView {
    description: String,
    /// The effective date as text, such as "In force since 14 November 2027."
    since: String,
    /// The text, rendered from Markdown; `None` if it does not fit on the page, which then links to it.
    text: Option<Safe<String>>,
    /// A link to the policy, if it is published elsewhere.
    link: Option<Safe<String>>,
}

/// The form for signing the policy.
pub(crate) struct SignAupForm {
    pub(crate) action: &'static str,
    pub(crate) csrf: String,
    pub(crate) continuation: Option<String>,
    /// The link back to the sign-in page, if signing is a step of a sign-in.
    pub(crate) restart_url: Option<String>,
    /// The text that identifies the signing user.
    pub(crate) signer: Safe<String>,
    /// The deadline for signing, or the expiry of the last signature, as text.
    pub(crate) text: String,
    /// The version of the policy that the form signs.
    pub(crate) version: u64,
}

impl SignAupForm {
    pub(crate) fn new(
        lang: Lang,
        action: &'static str,
        user: &User,
        aup: &AcceptableUsePolicy,
        now: Timestamp,
    ) -> Self {
        Self {
            action,
            csrf: String::new(),
            continuation: None,
            restart_url: None,
            signer: message_with_text(lang, "aup-signer", "user", &user.user_name),
            text: signature_status(lang, aup, user, now).text,
            version: aup.terms.effective_at_ms,
        }
    }
}

/// A user's status regarding the policy.
pub(crate) struct SignatureStatus {
    pub(crate) text: String,
    /// Whether the user should sign soon.
    pub(crate) is_due: bool,
}

/// Describes whether and until when the user's signature is valid, or by when they have to sign.
pub(crate) fn signature_status(lang: Lang, aup: &AcceptableUsePolicy, user: &User, now: Timestamp) -> SignatureStatus {
    let format_day = |ms| time_format::format_date(lang, ms).text;
    let signed_ms = aup::signed_ms(user).filter(|signed_ms| aup.terms.is_current_version(*signed_ms));
    let (message, is_due) = match (aup.terms.blocked_from_ms(user), signed_ms) {
        (Some(deadline), _) if deadline <= now.0 => (lang.text("aup-due-now"), true),
        (Some(deadline), None) => {
            (lang.with("aup-due-by", "day", time_format::format_date_time(lang, deadline).text), true)
        }
        (Some(deadline), Some(_)) => (lang.with("aup-signed-until", "day", format_day(deadline)), false),
        (None, Some(signed)) => (lang.with("aup-signed", "day", format_day(signed)), false),
        // A service account, which does not sign.
        (None, None) => (lang.text("aup-not-needed"), false),
    };
    SignatureStatus { text: message, is_due }
}

impl AupView {
    fn new(lang: Lang, aup: &AcceptableUsePolicy) -> Self {
        let url = Some(aup.document.url.as_str()).filter(|url| !url.is_empty());
        Self {
            description: aup.document.description.clone(),
            since: lang.with("aup-since", "day", time_format::format_date(lang, aup.terms.effective_at_ms).text),
            text: markdown::render(&aup.document.text),
            link: url.map(|url| message_with_link(lang, "aup-there", "address", url, url)),
        }
    }
}

/// Returns the URL at which a signed-in user signs the policy and then continues.
pub(crate) fn page_url(continuation: Option<&str>) -> String {
    continuation.map_or_else(|| PATH.to_owned(), |text| format!("{PATH}?continue={text}"))
}

/// Renders the page: with the form for a signed-in user, and otherwise with a sign-in link.
pub(crate) async fn render(
    page_request: &PageRequest,
    aup: &AcceptableUsePolicy,
    form: Result<SignAupForm, String>,
    status: StatusCode,
    error: Option<String>,
    redirects_to_client: bool,
) -> Result<Response, PageError> {
    let layout = page_request.view(Freshness::Local, |view| page_request.layout(view)).await?;
    let (form, sign_in) = match form {
        Ok(form) => (Some(form), None),
        Err(sign_in) => (None, Some(sign_in)),
    };
    Ok(page::render_redirecting(
        status,
        &build_page(page_request, layout, aup, form, sign_in, status, error),
        redirects_to_client,
    ))
}

fn build_page(
    page_request: &PageRequest,
    layout: PageLayout,
    aup: &AcceptableUsePolicy,
    form: Option<SignAupForm>,
    sign_in_url: Option<String>,
    status: StatusCode,
    error: Option<String>,
) -> AupPage {
    let layout = PageLayout { failed: status.is_client_error(), wide: true, ..layout };
    AupPage { error, aup: AupView::new(page_request.lang, aup), form, sign_in_url, layout }
}

/// The state loaded for a request to this page.
struct AupPageContext {
    rules: Option<AcceptableUsePolicy>,
    session: Option<LiveSession>,
    next: Option<ReturnTarget>,
    now: Timestamp,
}

async fn load_context(page_request: &mut PageRequest) -> Result<AupPageContext, PageError> {
    let text =
        page_request.call.form.get("continue").or_else(|| page_request.call.query.get("continue")).map(str::to_owned);
    let context = page_request
        .view(Freshness::Linearizable, |view| {
            let realm = &page_request.call.realm;
            let return_target = text.as_ref().map(|text| ReturnTarget::open(view, realm, text)).transpose()?;
            let aup = aup::get(view, &realm.key)?;
            let session = page_request.session(view)?;
            let is_stale = matches!(return_target, Some(None));
            Ok((!is_stale).then(|| AupPageContext {
                rules: aup,
                session,
                next: return_target.flatten(),
                now: view.now(),
            }))
        })
        .await?;
    let context = context.ok_or_else(|| page_request.fail(PageErrorKind::Stale))?;
    if let Some(return_target) = &context.next {
        page_request.set_language(return_target.ui_locales());
    }
    Ok(context)
}

/// Handles `GET /rules`. With `as=text`, it returns the policy's source as plain text.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let mut page_request = PageRequest::new(services, call);
    let context = load_context(&mut page_request).await?;
    if let Some(aup) = context.rules.as_ref().filter(|_| page_request.call.query.get("as") == Some("text")) {
        return Ok(aup.document.text.clone().into_response());
    }
    respond(&page_request, context, StatusCode::OK, None).await
}

async fn respond(
    page_request: &PageRequest,
    context: AupPageContext,
    status: StatusCode,
    error: Option<String>,
) -> Result<Response, PageError> {
    let AupPageContext { rules: aup, session, next: return_target, now } = context;
    let Some(aup) = aup else {
        // The policy was removed while the user was on the way here.
        return return_target.map_or_else(
            || Err(page_request.fail(PageErrorKind::NotFound)),
            |target| Ok(page::see_other(&target.url())),
        );
    };
    let realm = &page_request.call.realm.key;
    let redirects_to_client =
        return_target.as_ref().and_then(ReturnTarget::request).is_some_and(|request| request.redirects_to_client);
    let continuation = return_target.as_ref().map(|return_target| return_target.continuation().to_owned());
    let form = if let Some(session) = &session {
        let csrf = page_request.view(Freshness::Local, |view| csrf::issue_token(view, realm, session.hash())).await?;
        let form = SignAupForm {
            csrf,
            continuation,
            ..SignAupForm::new(page_request.lang, PATH, &session.user().row, &aup, now)
        };
        if return_target.is_none() {
            // Nothing is waiting for the signature, so render this like the other account pages.
            let layout = page_request
                .view(Freshness::Linearizable, |view| layout_with_menu(page_request, view, session))
                .await?;
            let template = build_page(page_request, layout, &aup, Some(form), None, status, error);
            return Ok(page::render_console(status, &template));
        }
        Ok(form)
    } else {
        let return_to = page_request
            .view(Freshness::Local, |view| login_continuation(view, page_request, continuation.as_deref()))
            .await?;
        Err(format!("/login?continue={return_to}"))
    };
    render(page_request, &aup, form, status, error, redirects_to_client).await
}

/// Returns the page layout with the navigation menu.
fn layout_with_menu(
    page_request: &PageRequest,
    read: &dyn Read,
    session: &LiveSession,
) -> Result<PageLayout, AbortError> {
    let caller = page_request.call.caller(Some(session));
    let menu = Menu::for_session(
        read,
        &page_request.call.realm.key,
        page_request.lang,
        session,
        &caller,
        Some(MenuSection::Aup),
    )?;
    Ok(PageLayout { menu: Some(menu), ..page_request.layout(read)? })
}

/// Returns the continuation for the sign-in page: the pending one if there is one, or else one that returns here.
fn login_continuation(
    read: &dyn Read,
    page_request: &PageRequest,
    continuation: Option<&str>,
) -> Result<String, AbortError> {
    continuation.map_or_else(
        || ReturnTarget::create_page_continuation(read, &page_request.call.realm.key, PATH),
        |text| Ok(text.to_owned()),
    )
}

/// Handles `POST /rules`.
pub(crate) async fn submit(services: Services, CsrfCheckedCall(call): CsrfCheckedCall) -> Result<Response, PageError> {
    let mut page_request = PageRequest::new(services, call);
    let context = load_context(&mut page_request).await?;
    let version = parse_version(&page_request)?;
    let signed = page_request.transact(|tx| {
        let Some(session) = page_request.session(tx)? else { return Ok(TxDecision::NoWrite(None)) };
        let caller = page_request.call.caller(Some(&session));
        let signed = aup::sign(tx, &page_request.call.realm.key, session.user().key.1, Some(version), &caller)?;
        Ok(signed.map(|signed| Some(signed.map(drop))))
    });
    let destination = context.next.as_ref().map_or_else(|| "/account?done=rules".to_owned(), ReturnTarget::url);
    match signed.await? {
        // The user is no longer signed in: the page shows how to sign in.
        None => Ok(page::see_other(&page_url(context.next.as_ref().map(ReturnTarget::continuation)))),
        Some(Err(SignAupError::VersionChanged)) => {
            let error = Some(page_request.lang.text("aup-changed"));
            let context = AupPageContext {
                rules: page_request.view(Freshness::Linearizable, |view| load_current(view, &page_request)).await?,
                ..context
            };
            respond(&page_request, context, StatusCode::CONFLICT, error).await
        }
        Some(_) => Ok(page::see_other(&destination)),
    }
}

pub(crate) fn load_current(
    read: &dyn Read,
    page_request: &PageRequest,
) -> Result<Option<AcceptableUsePolicy>, AbortError> {
    aup::get(read, &page_request.call.realm.key)
}

/// Parses the policy version that the form was shown for.
pub(crate) fn parse_version(page_request: &PageRequest) -> Result<u64, PageError> {
    let submitted = page_request.call.form.get("version").and_then(|text| text.parse().ok());
    submitted.ok_or_else(|| page_request.fail(PageErrorKind::BadRequest))
}
