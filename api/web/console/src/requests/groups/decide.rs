//! `POST /requests/groups`: approves or rejects the selected requests.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Denied, StoreError, TxDecision};
use woad_enrolment::group_request::{Decision, NoRequest, decide};
use woad_http::page::{PageCall, PageFault};
use woad_http::{Form, Services};
use woad_identity::text::trimmed;
use woad_identity::{Caller, RequestId, realm};
use woad_ui::last_day::end_of;
use woad_ui::visitor::Visitor;

use super::show::{DECIDED, ENDS, LISTED, REASON, REQUEST, Said, draw};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::page;
use woad_ui::text::Lang;
use woad_ui::visit::Visit;

/// Parses the decision in a form; `None` if the form has none.
fn decision(lang: Lang, form: &Form) -> Option<Result<Decision, Faults>> {
    let sent = |name: &str| trimmed(form.get(name).unwrap_or_default()).to_owned();
    Some(match form.get("act")? {
        "approve" => match (sent(ENDS).as_str(), end_of(&sent(ENDS))) {
            ("", _) => Ok(Decision::Approve { ends_ms: None }),
            (_, Some(ends_ms)) => Ok(Decision::Approve { ends_ms: Some(ends_ms) }),
            (_, None) => Err(Faults::one(ENDS, lang.text("group-requests-no-day"))),
        },
        "refuse" => match sent(REASON) {
            reason if reason.is_empty() => Err(Faults::one(REASON, lang.text("group-requests-no-reason"))),
            reason => Ok(Decision::Refuse { reason }),
        },
        _ => return None,
    })
}

/// Decides one request. If the domain layer rejects the decision, the request is left unchanged, and the next page
/// reports that.
async fn settle(visit: &Visit, id: RequestId, decision: &Decision, caller: &Caller) -> Result<(), PageError> {
    let (random, request) = (visit.random()?, visit.call.context.request());
    let done = visit.services.store.transact(&request, |tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else {
            return Ok(TxDecision::NoWrite(Err(NoRequest.into())));
        };
        Ok(decide(tx, &realm, id, decision, random, caller)?.map(|done| done.map(drop)))
    });
    match done.await {
        Ok(done) => {
            if let Err(refused) = done.answer {
                tracing::info!(%refused, request = %id, "group membership request could not be decided");
            }
            Ok(())
        }
        // Only an administrator can decide on a group that has a role.
        Err(StoreError::Denied(Denied::Needs(_) | Denied::Outranked)) => Ok(()),
        Err(error) => Err(visit.store(error)),
    }
}

/// Approves or rejects the selected requests. Each is decided separately, so that one failure does not block the
/// others.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    if visitor.only_shows() {
        return draw(&visitor, Said::default()).await;
    }
    let (visit, form) = (&visitor.visit, visitor.form());
    let chosen = form.parameters().iter().filter_map(|(name, _)| RequestId::parse(name.strip_prefix(REQUEST)?).ok());
    let chosen: Vec<RequestId> = chosen.take(LISTED).collect();
    let wrong = Said { status: StatusCode::BAD_REQUEST, ..Said::default() };
    if chosen.is_empty() {
        let refusal = Some(visit.lang.text("requests-none-chosen"));
        return draw(&visitor, Said { refusal, ..wrong }).await;
    }
    let decision = match decision(visit.lang, form).ok_or_else(|| visit.fail(PageFault::BadRequest))? {
        Ok(decision) => decision,
        Err(faults) => return draw(&visitor, Said { faults, ..wrong }).await,
    };
    for id in &chosen {
        settle(visit, *id, &decision, &visitor.caller).await?;
    }
    let ids: Vec<String> = chosen.iter().map(ToString::to_string).collect();
    Ok(page::see_other(&format!("/requests/groups?{DECIDED}={}", ids.join("."))))
}
