//! `GET /device`: the page for entering a code, the consent page for a code, and the result page.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, Read, Timestamp, TxDecision};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::device::{self, DeviceAsk, UserCode};
use woad_identity::session::LiveSession;

use super::{decide, enter, kept, not_asked, somebody_else};
use crate::client_words::{self, ClientWords};
use crate::error::PageError;
use crate::faults::Faults;
use crate::html::{around, around_two};
use crate::moment::span;
use crate::scopes::OwnWords;
use crate::shell::Shell;
use crate::somebody_else::SomebodyElse;
use crate::visit::Visit;
use crate::{language, page};

#[derive(Template)]
#[template(path = "device_ask.html")]
struct AskTemplate {
    shell: Shell,
    csrf: String,
    code: String,
    shown: String,
    asks: Safe<String>,
    came: Safe<String>,
    warnings: Vec<Safe<String>>,
    client: ClientWords,
    audiences: Option<Safe<String>>,
    other: SomebodyElse,
}

#[derive(Template)]
#[template(path = "device_done.html")]
struct DoneTemplate {
    shell: Shell,
    title: String,
    words: String,
}

pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let visit = Visit::new(services, call);
    if let Some(done) = visit.call.query.get("done") {
        return self::done(&visit, done == "allowed").await;
    }
    let typed = kept(visit.call.query.get("user_code").unwrap_or_default());
    if typed.is_empty() {
        return enter(&visit, StatusCode::OK, "", None, Faults::none()).await;
    }
    let Some(code) = UserCode::parse(&typed) else {
        let faults = Faults::one("user_code", visit.lang.text("device-malformed"));
        return enter(&visit, StatusCode::BAD_REQUEST, &typed, None, faults).await;
    };
    let looked = decide(&visit, |tx, realm, session, caller| {
        let now = tx.now();
        let looked = device::look(tx, realm, session, code, caller)?;
        Ok(match looked {
            TxDecision::Commit(looked) => TxDecision::Commit(looked.map(|ask| (ask, session.clone(), now))),
            TxDecision::NoWrite(looked) => TxDecision::NoWrite(looked.map(|ask| (ask, session.clone(), now))),
        })
    });
    match looked.await? {
        Ok((ask, session, now)) => self::ask(&visit, code, &ask, &session, now).await,
        Err(why) => not_asked(&visit, &typed, why).await,
    }
}

async fn ask(
    visit: &Visit,
    code: UserCode,
    ask: &DeviceAsk,
    session: &LiveSession,
    now: Timestamp,
) -> Result<Response, PageError> {
    let lang = visit.lang;
    let realm = &visit.call.realm;
    let read = visit.view(Freshness::Local, |view| {
        let own = OwnWords::of(view, &realm.key)?;
        let audiences =
            client_words::audiences(view, &realm.key, lang, (&ask.audiences, &ask.client.row.role_audiences))?;
        Ok((visit.shell(view)?, audiences, ClientWords::new(lang, &own, &realm.row, &ask.client, &ask.scopes)?))
    });
    let (shell, audiences, client) = read.await?;
    let template = AskTemplate {
        csrf: visit.bind().await?.proof,
        code: code.to_string(),
        shown: ask.scopes.to_string(),
        asks: around(lang, "device-asks", "client", client_words::name(&ask.client)),
        came: came(visit, ask, now),
        warnings: client_words::warning(lang, &ask.client, &shell.organisation).into_iter().collect(),
        client,
        audiences,
        other: somebody_else(visit, session, &code.to_string()).await?,
        shell,
    };
    Ok(page::show(StatusCode::OK, &template))
}

/// Describes when and from where the request was made, so that a user who was sent a link can notice that the request
/// is not their own.
fn came(visit: &Visit, ask: &DeviceAsk, now: Timestamp) -> Safe<String> {
    let lang = visit.lang;
    let ago = span(lang, (now.0.saturating_sub(ask.asked_ms) / 1000).max(1));
    match ask.address.map(|address| (address.to_canonical(), visit.call.context.client())) {
        None => around(lang, "device-came", "span", &ago),
        Some((address, here)) => {
            let same = here.is_some_and(|here| here.to_canonical() == address);
            let key = if same { "device-came-from-here" } else { "device-came-from-elsewhere" };
            around_two(lang, key, ("span", &ago), ("address", &address.to_string()))
        }
    }
}

async fn done(visit: &Visit, allowed: bool) -> Result<Response, PageError> {
    let lang = visit.lang;
    let (title, words) =
        if allowed { ("device-allowed-title", "device-allowed") } else { ("device-denied-title", "device-denied") };
    let shell = visit.view(Freshness::Local, |view| visit.shell(view)).await?;
    let template = DoneTemplate { title: lang.text(title), words: lang.text(words), shell };
    Ok(page::show(StatusCode::OK, &template))
}
