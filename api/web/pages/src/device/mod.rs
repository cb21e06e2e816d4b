//! `/device` (RFC 8628 §3.3): users enter the code that a device displays, and allow or deny it access.
//!
//! A user who is not signed in signs in first, and the code is carried along. The code and the link lead to the same
//! page. Opening that page grants nothing: that requires submitting a form, which states the code it is for.

mod answer;
mod show;
mod verify;

pub(crate) use answer::submit as answer;
pub(crate) use show::show;
pub(crate) use verify::submit as verify;
pub(crate) use woad_ui::language::device_page as address;

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, Stored, Tx, TxDecision};
use woad_http::DeviceCodeStep;
use woad_http::page::PageFault;
use woad_identity::authorize::AuthorizeError;
use woad_identity::continuation::{self, Kind};
use woad_identity::device::NotAsked;
use woad_identity::realm::{self, Realms};
use woad_identity::session::LiveSession;
use woad_identity::signin::Throttled;
use woad_identity::{Caller, Decided};

use crate::error::PageError;
use crate::faults::Faults;
use crate::shell::Shell;
use crate::somebody_else::SomebodyElse;
use crate::visit::Visit;
use crate::{factor, moment, page, rules};

/// The maximum number of characters kept from the entered code; anything longer is not a code.
const MAX_TYPED: usize = 64;

#[derive(Template)]
#[template(path = "device.html")]
struct EnterTemplate {
    shell: Shell,
    refusal: Option<String>,
    faults: Faults,
    csrf: String,
    typed: String,
    other: SomebodyElse,
}

/// Trims and truncates the entered code.
fn kept(typed: &str) -> String {
    typed.trim().chars().take(MAX_TYPED).collect()
}

/// Runs a signed-in user's action in one transaction.
async fn decide<T: Send>(
    visit: &Visit,
    mut act: impl FnMut(&mut Tx<'_>, &Stored<Realms>, &LiveSession, &Caller) -> Decided<T, NotAsked> + Send,
) -> Result<Result<T, NotAsked>, PageError> {
    let decided = visit.transact(|tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else {
            return Ok(TxDecision::NoWrite(Err(NotAsked::Client)));
        };
        let Some(session) = visit.session(tx)? else { return Ok(TxDecision::NoWrite(Err(NotAsked::SignIn))) };
        let caller = visit.call.caller(Some(&session));
        act(tx, &realm, &session, &caller)
    });
    decided.await
}

/// Creates a continuation that carries a code through the sign-in page.
async fn continuation(visit: &Visit, typed: &str) -> Result<String, PageError> {
    let realm = &visit.call.realm.key;
    visit.view(Freshness::Local, |view| continuation::write(view, realm, Kind::UserCode, typed.as_bytes())).await
}

async fn sign_in(visit: &Visit, typed: &str) -> Result<Response, PageError> {
    Ok(page::see_other(&format!("/login?continue={}", continuation(visit, typed).await?)))
}

/// Builds the switch-user form, after which the other user returns with the same code.
async fn somebody_else(visit: &Visit, session: &LiveSession, typed: &str) -> Result<SomebodyElse, PageError> {
    Ok(SomebodyElse::new(visit.lang, session, continuation(visit, typed).await?))
}

/// Renders the page on which a code is entered.
async fn enter(
    visit: &Visit,
    status: StatusCode,
    typed: &str,
    refusal: Option<String>,
    faults: Faults,
) -> Result<Response, PageError> {
    let session = visit.view(Freshness::Linearizable, |view| visit.session(view)).await?;
    let Some(session) = session else { return sign_in(visit, typed).await };
    let shell = visit.view(Freshness::Local, |view| visit.shell(view)).await?;
    let template = EnterTemplate {
        refusal,
        faults,
        csrf: visit.bind().await?.proof,
        typed: typed.to_owned(),
        other: somebody_else(visit, &session, typed).await?,
        shell: Shell { failed: status.is_client_error(), ..shell },
    };
    Ok(page::show(status, &template))
}

/// Builds the response when the user cannot be asked about a code: a redirect to sign in first, or the error and a form
/// for another code.
async fn not_asked(visit: &Visit, typed: &str, why: NotAsked) -> Result<Response, PageError> {
    tracing::info!(reason = %why, "user code not accepted");
    let lang = visit.lang;
    let (status, key) = match why {
        NotAsked::SignIn => return sign_in(visit, typed).await,
        NotAsked::Changed => return Err(visit.fail(PageFault::Stale)),
        NotAsked::Throttled(Throttled { retry_after }) => {
            visit.services.metrics.device_code(DeviceCodeStep::Throttled);
            let refusal = Some(moment::try_later(lang, retry_after));
            let status = StatusCode::TOO_MANY_REQUESTS;
            let mut response = enter(visit, status, typed, refusal, Faults::none()).await?;
            page::retry_after(&mut response, retry_after);
            return Ok(response);
        }
        NotAsked::Unknown => {
            visit.services.metrics.device_code(DeviceCodeStep::Unknown);
            let faults = Faults::one("user_code", lang.text("device-unknown"));
            return enter(visit, StatusCode::BAD_REQUEST, typed, None, faults).await;
        }
        NotAsked::Expired => (StatusCode::GONE, "device-expired"),
        NotAsked::Answered => (StatusCode::GONE, "device-answered"),
        NotAsked::Client => (StatusCode::BAD_REQUEST, "device-no-client"),
        NotAsked::Refused(AuthorizeError::RulesUnsigned) => {
            let continuation = continuation(visit, typed).await?;
            return Ok(page::see_other(&rules::address(Some(&continuation))));
        }
        NotAsked::Refused(AuthorizeError::SecondFactor) => {
            return Ok(page::see_other(&factor::step_up_address(&continuation(visit, typed).await?)));
        }
        NotAsked::Refused(_) => (StatusCode::FORBIDDEN, "device-refused"),
    };
    enter(visit, status, "", Some(lang.text(key)), Faults::none()).await
}
