//! Step-up authentication: a user with a session presents or adds a second factor. This starts a sign-in that inherits
//! what the session has already verified.

use axum::response::Response;
use raft_store_core::Freshness;
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity::opaque::OpaqueToken;
use woad_identity::pending::{self, NoStepUp, Purpose};
use woad_identity::signin::Progress;

use crate::error::PageError;
use crate::pending::Onwards;
use crate::visit::Visit;
use crate::{login, page};

/// Returns the URL at which the user presents a second factor before continuing to this continuation's target.
pub(crate) fn address(continuation: &str) -> String {
    format!("/login/step-up?continue={continuation}")
}

/// Handles `GET /login/step-up`.
pub(crate) async fn begin(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let text = visit.call.query.get("continue").unwrap_or_default();
    go(&visit, text, Purpose::SecondFactor).await
}

/// Handles `GET /account/factors/add`.
pub(crate) async fn begin_adding(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let text = continuation(&visit, "/account?done=factor").await?;
    go(&visit, &text, Purpose::NewFactor).await
}

async fn continuation(visit: &Visit, address: &str) -> Result<String, PageError> {
    visit.view(Freshness::Local, |view| Onwards::to_page(view, &visit.call.realm.key, address)).await
}

async fn go(visit: &Visit, going: &str, purpose: Purpose) -> Result<Response, PageError> {
    let realm = &visit.call.realm;
    let onwards = visit.view(Freshness::Local, |view| Onwards::open(view, realm, going)).await?;
    let onwards = onwards.ok_or_else(|| visit.fail(PageFault::Stale))?;
    let token = OpaqueToken::from_random(&visit.random()?);
    let begun = match &visit.call.session {
        Some(session) => {
            visit.transact(|tx| pending::step_up(tx, &realm.key, session, (purpose, going), token.hash())).await?
        }
        None => Err(NoStepUp::SignInAgain),
    };
    match begun {
        Ok(missing) => Ok(login::go_on(visit, &token, &Progress::Missing(missing), None, str::to_owned)),
        Err(NoStepUp::Nothing) => Ok(page::see_other(&onwards.there())),
        Err(NoStepUp::TooEarly) => Err(visit.fail(PageFault::NotFound)),
        Err(NoStepUp::SignInAgain) => {
            let back = match purpose {
                Purpose::NewFactor => continuation(visit, "/account/factors/add").await?,
                Purpose::Session | Purpose::SecondFactor => going.to_owned(),
            };
            Ok(page::see_other(&format!("/login?done=again&continue={back}")))
        }
    }
}
