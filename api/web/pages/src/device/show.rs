//! `GET /device`: the page for entering a code, the consent page for a code, and the result page.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, Read, Timestamp, TxDecision};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::authentication::session::LiveSession;
use woad_identity::protocols::oauth::device::{self, DeviceConsentPrompt, UserCode};

use super::{handle_user_code_error, render_code_entry, switch_user_form, transact_as_user, truncate_code};
use crate::client_summary::{self, ClientSummary};
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::{message_with_text, message_with_two_texts};
use crate::layout::PageLayout;
use crate::page_request::PageRequest;
use crate::scopes::CustomScopeDescriptions;
use crate::shown_scopes::ShownScopesField;
use crate::switch_user::SwitchUserForm;
use crate::time_format::format_duration;
use crate::{language_switcher, page};

#[derive(Template)]
#[template(path = "device_consent.html")]
struct DeviceConsentPage {
    layout: PageLayout,
    csrf: String,
    code: String,
    shown_scopes: ShownScopesField,
    request_notice: Safe<String>,
    origin_notice: Safe<String>,
    warnings: Vec<Safe<String>>,
    client: ClientSummary,
    audiences: Option<Safe<String>>,
    switch_user: SwitchUserForm,
}

#[derive(Template)]
#[template(path = "device_result.html")]
struct DeviceResultPage {
    layout: PageLayout,
    title: String,
    text: String,
}

pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let page_request = PageRequest::new(services, call);
    if let Some(done) = page_request.call.query.get("done") {
        return self::render_result(&page_request, done == "allowed").await;
    }
    let entered = truncate_code(page_request.call.query.get("user_code").unwrap_or_default());
    if entered.is_empty() {
        return render_code_entry(&page_request, StatusCode::OK, "", None, FormErrors::empty()).await;
    }
    let Some(code) = UserCode::parse(&entered) else {
        let errors = FormErrors::single("user_code", page_request.lang.text("device-malformed"));
        return render_code_entry(&page_request, StatusCode::BAD_REQUEST, &entered, None, errors).await;
    };
    let lookup = transact_as_user(&page_request, |tx, realm, session, caller| {
        let now = tx.now();
        let lookup = device::lookup(tx, realm, session, code, caller)?;
        Ok(match lookup {
            TxDecision::Commit(lookup) => TxDecision::Commit(lookup.map(|prompt| (prompt, session.clone(), now))),
            TxDecision::NoWrite(lookup) => TxDecision::NoWrite(lookup.map(|prompt| (prompt, session.clone(), now))),
        })
    });
    match lookup.await? {
        Ok((prompt, session, now)) => self::render_consent(&page_request, code, &prompt, &session, now).await,
        Err(error) => handle_user_code_error(&page_request, &entered, error).await,
    }
}

async fn render_consent(
    page_request: &PageRequest,
    code: UserCode,
    prompt: &DeviceConsentPrompt,
    session: &LiveSession,
    now: Timestamp,
) -> Result<Response, PageError> {
    let lang = page_request.lang;
    let realm = &page_request.call.realm;
    let loaded = page_request.view(Freshness::Local, |view| {
        let descriptions = CustomScopeDescriptions::load(view, &realm.key)?;
        let audiences = client_summary::render_audiences(
            view,
            &realm.key,
            lang,
            &prompt.audiences,
            &prompt.client.row.role_audiences,
        )?;
        Ok((
            page_request.layout(view)?,
            audiences,
            ClientSummary::new(lang, &descriptions, &realm.row, &prompt.client, &prompt.scopes)?,
        ))
    });
    let (layout, audiences, client) = loaded.await?;
    let template = DeviceConsentPage {
        csrf: page_request.bind_csrf().await?.token,
        code: code.to_string(),
        shown_scopes: ShownScopesField::new(&prompt.scopes),
        request_notice: message_with_text(lang, "device-asks", "client", client_summary::display_name(&prompt.client)),
        origin_notice: describe_origin(page_request, prompt, now),
        warnings: client_summary::render_warning(lang, &prompt.client, &layout.organisation).into_iter().collect(),
        client,
        audiences,
        switch_user: switch_user_form(page_request, session, &code.to_string()).await?,
        layout,
    };
    Ok(page::render(StatusCode::OK, &template))
}

/// Describes when and from where the request was made, so that a user who was sent a link can notice that the request
/// is not their own.
fn describe_origin(page_request: &PageRequest, prompt: &DeviceConsentPrompt, now: Timestamp) -> Safe<String> {
    let lang = page_request.lang;
    let elapsed_text = format_duration(lang, (now.0.saturating_sub(prompt.requested_ms) / 1000).max(1));
    match prompt.ip.map(|ip| (ip.to_canonical(), page_request.call.context.client_ip())) {
        None => message_with_text(lang, "device-came", "duration", &elapsed_text),
        Some((ip, browser_ip)) => {
            let is_same_ip = browser_ip.is_some_and(|browser_ip| browser_ip.to_canonical() == ip);
            let key = if is_same_ip { "device-came-from-here" } else { "device-came-from-elsewhere" };
            message_with_two_texts(lang, key, ("duration", &elapsed_text), ("address", &ip.to_string()))
        }
    }
}

async fn render_result(page_request: &PageRequest, allowed: bool) -> Result<Response, PageError> {
    let lang = page_request.lang;
    let (title_key, message_key) =
        if allowed { ("device-allowed-title", "device-allowed") } else { ("device-denied-title", "device-denied") };
    let layout = page_request.view(Freshness::Local, |view| page_request.layout(view)).await?;
    let template = DeviceResultPage { title: lang.text(title_key), text: lang.text(message_key), layout };
    Ok(page::render(StatusCode::OK, &template))
}
