//! The assertion consumer service, `/saml/SSO`. A SAML IdP's response is posted cross-site and therefore without our
//! cookies; they arrive with the redirect that follows.

use axum::response::Response;
use http::header::SET_COOKIE;
use raft_store_core::{Freshness, Read as _, View};
use woad_connectors::provider::{NotWelcome, Welcome};
use woad_connectors::{Asker, Remote, saml};
use woad_http::page::{PageCall, PageFault, UploadCall};
use woad_http::{Services, cookie};
use woad_identity::opaque::{OpaqueToken, TokenHash};
use woad_identity_sources::provider::{Departure, WrongAnswer};
use woad_identity_sources::saml::answer::{self, Answer};
use woad_identity_sources::saml::{CONSUMER_PATH, Fault, Received, institutes};
use woad_identity_sources::{Kind, setting};
use woad_ui::address;

use super::{Refused, discovery, refuse};
use crate::error::PageError;
use crate::login::provider::back::{self, conclude, departed, without_departure};
use crate::login::provider::failure::Failure;
use crate::page;
use crate::visit::Visit;

/// The query parameter with the token of a stored response.
const ANSWER: &str = "answer";
/// The query parameter with the status that an IdP returned instead of signing the user in.
const DECLINED: &str = "declined";

async fn verified(visit: &Visit) -> Result<Result<Answer, Refused>, PageError> {
    let (form, realm) = (&visit.call.form, &visit.call.realm);
    let received = match Received::posted(
        form.get("SAMLResponse").unwrap_or_default(),
        form.get("RelayState").unwrap_or_default(),
    ) {
        Ok(received) => received,
        Err(fault) => return Ok(Err(fault.into())),
    };
    let Some(manager) = Departure::manager_of(received.in_response_to()) else {
        return Ok(Err(Fault::Unsolicited.into()));
    };
    let look = |view: &View<'_>| {
        let remote = Remote::get(&visit.services, view, &realm.key, &manager)?
            .filter(|one| one.source().is_on(setting::ENABLED));
        let institute =
            remote.as_ref().map(|remote| institutes::find(view, remote.source(), &received.issuer())).transpose()?;
        Ok((remote.zip(institute.flatten()), view.now().0 / 1000))
    };
    // Read linearizably: a key that was removed from the metadata must not be accepted by a lagging replica.
    let (Some((remote, institute)), now) = visit.view(Freshness::Linearizable, look).await? else {
        return Ok(Err(Refused::Issuer));
    };
    let Some(us) = remote.service_provider(&realm.row) else { return Ok(Err(Refused::Issuer)) };
    let assertion = us.assertion(&received, &institute, now);
    Ok(assertion.map(|assertion| Answer { assertion, relay_state: received.relay_state }).map_err(Refused::from))
}

/// Handles `POST /saml/SSO`. Nothing is written for a response that no IdP has signed.
pub(crate) async fn posted(services: Services, call: UploadCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call.page);
    let answer = match verified(&visit).await? {
        Ok(answer) => answer,
        Err(Refused::Message(Fault::Status(status))) => {
            return Ok(page::see_other(&address::of(CONSUMER_PATH, &[(DECLINED, &status)])));
        }
        Err(why) => return refuse(&visit, &why, true).await,
    };
    let token = OpaqueToken::from_random(&visit.random()?);
    if !visit.transact(|tx| answer::keep(tx, &visit.call.realm.key, &answer, token.hash())).await? {
        return refuse(&visit, &Refused::Replayed, true).await;
    }
    Ok(page::see_other(&address::of(CONSUMER_PATH, &[(ANSWER, token.reveal())])))
}

async fn take_up(visit: &Visit, remote: &Remote, departure: &Departure) -> Result<Response, PageError> {
    let (source, realm, query) = (remote.source(), &visit.call.realm, &visit.call.query);
    let Some(token) = query.get(ANSWER).and_then(TokenHash::of_presented) else {
        let status = woad_identity::text::one_line(query.get(DECLINED).unwrap_or("no response"), 80);
        return Ok(back::refuse(visit, source, departure.going(""), Failure::Declined, &status));
    };
    let answer =
        visit.transact(|tx| answer::take(tx, &realm.key, token)).await?.ok_or_else(|| visit.fail(PageFault::Stale))?;
    let welcome =
        saml::arrive(&Asker::of(&visit.services, &visit.call.context), (remote, &realm.row), departure, &answer).await;
    if matches!(welcome, Err(NotWelcome::Answer(WrongAnswer::State))) {
        return refuse(visit, &Refused::Browser, true).await;
    }
    let has_worked =
        matches!(welcome, Ok(Welcome::Known(_) | Welcome::Stranger(_))) && source.is_on(setting::FEDERATION);
    let mut response = conclude(visit, source, (departure, departure.going(&answer.relay_state)), welcome).await?;
    let remembered = has_worked.then(|| discovery::remember(&answer.assertion.issuer)).flatten();
    response.headers_mut().extend(remembered.map(|cookie| (SET_COOKIE, cookie)));
    Ok(response)
}

/// Handles `GET /saml/SSO`. A response is valid only in the browser that started the sign-in, and only once.
pub(crate) async fn back(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    if visit.call.cookie(cookie::DEPARTURE).is_none() {
        return refuse(&visit, &Refused::Browser, true).await;
    }
    let (departure, remote) = departed(&visit, |kind| kind == Kind::Saml).await?;
    Ok(without_departure(Box::pin(take_up(&visit, &remote, &departure)).await?))
}
