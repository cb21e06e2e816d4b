//! `POST /requests`: approves or rejects the selected registration requests.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::TxDecision;
use woad_enrolment::letter::Fresh;
use woad_enrolment::registration::{self, DecideError, Decision, NoSuchRequest};
use woad_http::page::{PageCall, PageFault};
use woad_http::{Form, Services};
use woad_identity::{RequestId, realm};
use woad_ui::visitor::Visitor;

use super::LISTED;
use super::line::REQUEST;
use super::outcome::{Settled, address};
use super::show::draw;
use woad_ui::error::PageError;
use woad_ui::page;

/// Parses the decision in a form; `None` if the form has none.
pub(super) fn decision(form: &Form) -> Option<Decision> {
    match form.get("act")? {
        "approve" => Some(Decision::Approve { labels: Vec::new() }),
        "refuse" => {
            let reason = form.get("reason").unwrap_or_default().to_owned();
            Some(Decision::Refuse { reason, tell: form.has("tell") })
        }
        _ => None,
    }
}

/// Decides one registration request.
pub(super) async fn settle(visitor: &Visitor, id: RequestId, decision: &Decision) -> Result<Settled, PageError> {
    let (visit, caller) = (&visitor.visit, &visitor.caller);
    let fresh = Fresh::new(visit.random()?, visit.random()?);
    let gone = || Ok(TxDecision::NoWrite(Err(DecideError::from(NoSuchRequest))));
    let done = visitor.transact(|tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else { return gone() };
        // The request has since lapsed, or is now for others to decide. That must not block the other selected
        // requests.
        if registration::one(tx, &realm.key, id, caller)?.is_none() {
            return gone();
        }
        Ok(registration::decide(tx, &realm, id, decision, &fresh, caller)?.map(|done| done.map(drop)))
    });
    Ok(Settled::new(id, &done.await?))
}

/// Approves or rejects the selected requests. Each is decided separately, so that one failure does not block the
/// others.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    if visitor.only_shows() {
        return draw(&visitor, (StatusCode::OK, None)).await;
    }
    let form = visitor.form();
    let decision = decision(form).ok_or_else(|| visitor.visit.fail(PageFault::BadRequest))?;
    let chosen = form.parameters().iter().filter_map(|(name, _)| RequestId::parse(name.strip_prefix(REQUEST)?).ok());
    let chosen: Vec<RequestId> = chosen.take(LISTED).collect();
    if chosen.is_empty() {
        let refusal = Some(visitor.lang().text("requests-none-chosen"));
        return draw(&visitor, (StatusCode::BAD_REQUEST, refusal)).await;
    }
    let mut all = Vec::with_capacity(chosen.len());
    for id in chosen {
        all.push(settle(&visitor, id, &decision).await?);
    }
    Ok(page::see_other(&address("/requests", &decision, &all)))
}
