//! `/login/factor`: a user who has a second factor presents it, and continues to their destination.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::Freshness;
use woad_http::metrics::SignInOutcome;
use woad_http::page::PageCall;
use woad_http::{REFUSED_SIGN_IN, Services};
use woad_identity::factor::NotProved;
use woad_identity::obstacle::Obstacle;
use woad_identity::opaque::OpaqueToken;
use woad_identity::pending::{self, FactorRefused, ShownFactor};
use woad_identity::refusal::RefusalKind;

use super::passkey_form::{self, Ceremony, Passkeys};
use super::waiting::{Waiting, over, realm_of};
use crate::error::PageError;
use crate::faults::Faults;
use crate::html::around;
use crate::shell::Shell;
use crate::visit::Visit;
use crate::{language, login, moment, page, support};

/// The form fields for an authenticator app's code and for a recovery code.
const CODE: &str = "code";
const RECOVERY: &str = "recovery";

#[derive(Template)]
#[template(path = "factor.html")]
struct FactorTemplate {
    shell: Shell,
    words: Safe<String>,
    refusal: Option<String>,
    faults: Faults,
    csrf: String,
    has_app: bool,
    has_recovery_codes: bool,
    passkeys: Passkeys,
    /// Tells a user who has lost all factors whom to contact.
    ask: Safe<String>,
}

async fn draw(
    visit: &Visit,
    waiting: &Waiting,
    (status, refusal): (StatusCode, Option<String>),
    faults: Faults,
) -> Result<Response, PageError> {
    let (lang, factors) = (visit.lang, &waiting.factors);
    let passkeys = if factors.passkeys.is_empty() {
        Passkeys::None
    } else {
        let ceremony = Ceremony { browser: &waiting.token, known: &factors.passkeys, new_for: None };
        Passkeys::of(visit, ceremony, waiting.onwards.as_ref()).await?
    };
    let shell = visit.view(Freshness::Local, |view| visit.shell(view)).await?;
    let template = FactorTemplate {
        words: around(lang, "factor-words", "user", &waiting.pending.user.row.user_name),
        refusal,
        faults,
        csrf: visit.bind_to(&waiting.token).await?.proof,
        has_app: factors.app.is_some(),
        has_recovery_codes: !factors.recovery_codes.is_empty(),
        passkeys,
        ask: support::ask(lang, &visit.call.realm.row, &shell.organisation, "factor-ask", "factor-ask-general"),
        shell: Shell { failed: status.is_client_error(), ..shell },
    };
    Ok(match template.passkeys {
        Passkeys::Here(_) => page::show_with_script(status, &template, waiting.leads_on()),
        Passkeys::None | Passkeys::Elsewhere(_) => page::show_leading(status, &template, waiting.leads_on()),
    })
}

/// Handles `GET /login/factor`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let mut visit = Visit::new(services, call);
    let waiting = Waiting::at(&mut visit, Obstacle::FactorNotShown).await?;
    draw(&visit, &waiting, (StatusCode::OK, None), Faults::none()).await
}

/// Handles `POST /login/factor`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut visit = Visit::new(services, call);
    let waiting = Waiting::at(&mut visit, Obstacle::FactorNotShown).await?;
    if !waiting.is_own_form(&visit).await? {
        let refusal = Some(visit.lang.text("shell-expired"));
        return draw(&visit, &waiting, (StatusCode::FORBIDDEN, refusal), Faults::none()).await;
    }
    let form = &visit.call.form;
    let field = if form.has(RECOVERY) { RECOVERY } else { CODE };
    let assertion = passkey_form::is_answered(form).then(|| passkey_form::assertion(form));
    let shown = assertion.as_ref().map_or(ShownFactor::Code(form.get(field).unwrap_or_default()), ShownFactor::Passkey);
    let (next, caller) = (OpaqueToken::from_random(&visit.random()?), visit.call.caller(None));
    let done = visit.transact(|tx| {
        let realm = realm_of(&visit, tx)?;
        pending::show_factor(tx, &realm, &waiting.token, shown, next.hash(), &caller)
    });
    match done.await? {
        Ok(()) => login::finish(&visit, &next, waiting.onwards.as_ref()).await,
        Err(FactorRefused::NoPending(_)) => Ok(over()),
        Err(FactorRefused::NotProved(reason)) => refuse(&visit, &waiting, field, reason).await,
    }
}

async fn refuse(
    visit: &Visit,
    waiting: &Waiting,
    field: &'static str,
    reason: NotProved,
) -> Result<Response, PageError> {
    tracing::info!("@type" = REFUSED_SIGN_IN, category = "AUTHENTICATION", %reason, "second factor rejected");
    let (lang, user) = (visit.lang, Some(waiting.pending.user.key.1));
    if let NotProved::Throttled(throttled) = reason {
        visit.services.metrics.sign_in(SignInOutcome::Throttled);
        login::note(visit, RefusalKind::SignInDelayed, user);
        let said = (StatusCode::TOO_MANY_REQUESTS, Some(moment::try_later(lang, throttled.retry_after)));
        let mut response = draw(visit, waiting, said, Faults::none()).await?;
        page::retry_after(&mut response, throttled.retry_after);
        return Ok(response);
    }
    visit.services.metrics.sign_in(SignInOutcome::Refused);
    login::note(visit, RefusalKind::SignIn, user);
    let words = lang.text(match reason {
        NotProved::Passkey(fault) => passkey_form::message(fault),
        NotProved::UsedCode => "factor-code-used",
        NotProved::Blocked => "factor-code-blocked",
        _ if field == RECOVERY => "factor-recovery-wrong",
        NotProved::NoCode | NotProved::WrongCode | NotProved::Throttled(_) => "factor-code-wrong",
    });
    let has_field =
        if field == RECOVERY { !waiting.factors.recovery_codes.is_empty() } else { waiting.factors.app.is_some() };
    if has_field && !matches!(reason, NotProved::Passkey(_)) {
        return draw(visit, waiting, (StatusCode::FORBIDDEN, None), Faults::one(field, words)).await;
    }
    draw(visit, waiting, (StatusCode::FORBIDDEN, Some(words)), Faults::none()).await
}
