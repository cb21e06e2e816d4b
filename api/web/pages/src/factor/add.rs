//! `/login/factor/new`: a user adds a passkey or an authenticator app, either voluntarily or because a second factor is
//! required.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::Freshness;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_http::qr_code::QrCode;
use woad_identity::factor::{MAX_PASSKEYS, NewPasskey, NotAdded, RecoveryCodes, Seed};
use woad_identity::obstacle::Obstacle;
use woad_identity::opaque::OpaqueToken;
use woad_identity::pending::{self, FactorNotAdded, NewFactor, Purpose};
use woad_identity::text::trimmed;

use super::passkey_form::{self, Ceremony, Passkeys};
use super::waiting::{Waiting, over, realm_of};
use super::{mail, recovery_codes};
use crate::error::PageError;
use crate::faults::Faults;
use crate::html::around;
use crate::shell::Shell;
use crate::visit::Visit;
use crate::{language, login, page};

const CODE: &str = "code";

#[derive(Template)]
#[template(path = "factor_new.html")]
struct NewTemplate {
    shell: Shell,
    words: Safe<String>,
    refusal: Option<String>,
    faults: Faults,
    csrf: String,
    passkeys: Passkeys,
    qr: Option<QrCode>,
    /// The app's secret in groups of four characters, for users who cannot scan the QR code.
    seed: String,
    replaces_app: bool,
    is_voluntary: bool,
}

async fn draw(
    visit: &Visit,
    waiting: &Waiting,
    (status, refusal): (StatusCode, Option<String>),
    faults: Faults,
) -> Result<Response, PageError> {
    let fresh = Seed::from_random(&visit.random()?);
    let seed = visit.transact(|tx| {
        let realm = realm_of(visit, tx)?;
        pending::app_seed(tx, &realm, &waiting.token, &fresh)
    });
    let Ok(seed) = seed.await? else { return Ok(over()) };
    let (person, known) = (&waiting.pending.user, &waiting.factors.passkeys);
    let passkeys = if known.len() < MAX_PASSKEYS {
        let ceremony = Ceremony { browser: &waiting.token, known, new_for: Some(person) };
        Passkeys::of(visit, ceremony, waiting.onwards.as_ref()).await?
    } else {
        Passkeys::None
    };
    let shell = visit.view(Freshness::Local, |view| visit.shell(view)).await?;
    let is_voluntary = matches!(waiting.pending.record.purpose(), Ok(Purpose::NewFactor));
    let why = if is_voluntary { "factor-add-words" } else { "factor-required-words" };
    let letters: Vec<char> = seed.reveal().chars().collect();
    let template = NewTemplate {
        words: around(visit.lang, why, "user", &person.row.user_name),
        refusal,
        faults,
        csrf: visit.bind_to(&waiting.token).await?.proof,
        passkeys,
        qr: QrCode::of(&seed.uri(&shell.organisation, &person.row.user_name)),
        seed: letters.chunks(4).map(String::from_iter).collect::<Vec<_>>().join(" "),
        replaces_app: waiting.factors.app.is_some(),
        is_voluntary,
        shell: Shell { failed: status.is_client_error(), ..shell },
    };
    Ok(page::show_with_script(status, &template, waiting.leads_on()))
}

/// Handles `GET /login/factor/new`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let mut visit = Visit::new(services, call);
    let waiting = Waiting::at(&mut visit, Obstacle::FactorMissing).await?;
    if waiting.for_mail {
        return mail::draw(&visit, &waiting, (StatusCode::OK, None)).await;
    }
    draw(&visit, &waiting, (StatusCode::OK, None), Faults::none()).await
}

/// Handles `POST /login/factor/new`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut visit = Visit::new(services, call);
    let waiting = Waiting::at(&mut visit, Obstacle::FactorMissing).await?;
    if !waiting.is_own_form(&visit).await? {
        let refusal = Some(visit.lang.text("shell-expired"));
        return draw(&visit, &waiting, (StatusCode::FORBIDDEN, refusal), Faults::none()).await;
    }
    let form = &visit.call.form;
    let passkey = passkey_form::is_answered(form).then(|| NewPasskey {
        attestation: passkey_form::attestation(form),
        label: trimmed(form.get("label").unwrap_or_default()).to_owned(),
        signs_in_alone: form.has("alone"),
    });
    let new = passkey.as_ref().map_or(NewFactor::App(form.get(CODE).unwrap_or_default()), NewFactor::Passkey);
    let (next, caller) = (OpaqueToken::from_random(&visit.random()?), visit.call.caller(None));
    let codes = RecoveryCodes::from_random(&visit.random()?);
    let done = visit.transact(|tx| {
        let realm = realm_of(&visit, tx)?;
        pending::add_factor(tx, &realm, (&waiting.token, next.hash()), new, &codes, &caller)
    });
    let is_first = match done.await? {
        Ok(is_first) => is_first,
        Err(FactorNotAdded::NoPending(_)) => return Ok(over()),
        Err(FactorNotAdded::NotAdded(reason)) => return refuse(&visit, &waiting, reason).await,
    };
    let finished = login::finish(&visit, &next, waiting.onwards.as_ref()).await;
    if !is_first {
        return finished;
    }
    // This is the only time the codes are shown, so show them even if the session could not be created.
    recovery_codes::show_before(&visit, &codes, finished.unwrap_or_else(|_| over())).await
}

async fn refuse(visit: &Visit, waiting: &Waiting, reason: NotAdded) -> Result<Response, PageError> {
    tracing::info!(%reason, "second factor not added");
    let words = visit.lang.text(match reason {
        NotAdded::WrongCode => "factor-code-wrong",
        NotAdded::NoSeed => "shell-expired",
        NotAdded::Passkey(fault) => passkey_form::message(fault),
        NotAdded::Known => "factor-passkey-known",
        NotAdded::TooMany => "factor-passkey-too-many",
        NotAdded::Label => "factor-passkey-bad-label",
    });
    if reason == NotAdded::WrongCode {
        return draw(visit, waiting, (StatusCode::BAD_REQUEST, None), Faults::one(CODE, words)).await;
    }
    draw(visit, waiting, (StatusCode::BAD_REQUEST, Some(words)), Faults::none()).await
}
