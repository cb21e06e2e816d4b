//! `POST /requests`: approves or rejects the selected registration requests.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::TxDecision;
use woad_enrolment::email::LinkRandomness;
use woad_enrolment::registration::{self, DecideRegistrationError, RegistrationDecision, RegistrationNotFoundError};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Form, Services};
use woad_identity::RequestId;
use woad_identity::realms::realm;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::form_fields::ACTION_FIELD;

use super::PAGE_SIZE;
use super::list::render;
use super::outcome::{DecisionOutcome, outcomes_url};
use super::row::REQUEST_FIELD_PREFIX;
use woad_ui::error::PageError;
use woad_ui::page;

/// Parses the decision in a form; `None` if the form has none.
pub(super) fn parse_decision(form: &Form) -> Option<RegistrationDecision> {
    match form.get(ACTION_FIELD)? {
        "approve" => Some(RegistrationDecision::Approve { labels: Vec::new() }),
        "refuse" => {
            let reason = form.get("reason").unwrap_or_default().to_owned();
            Some(RegistrationDecision::Reject { reason, notify: form.has("tell") })
        }
        _ => None,
    }
}

/// Decides one registration request.
pub(super) async fn decide_one(
    request: &AuthenticatedRequest,
    id: RequestId,
    decision: &RegistrationDecision,
) -> Result<DecisionOutcome, PageError> {
    let page_request = &request.page;
    let caller = &request.caller;
    let randomness = LinkRandomness::new(page_request.random()?, page_request.random()?);
    let not_found = || Ok(TxDecision::NoWrite(Err(DecideRegistrationError::from(RegistrationNotFoundError))));
    let result = request.transact(|tx| {
        let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else { return not_found() };
        // The request has since lapsed, or is now for others to decide. That must not block the other selected
        // requests.
        if registration::find_request(tx, &realm.key, id, caller)?.is_none() {
            return not_found();
        }
        Ok(registration::decide(tx, &realm, id, decision, &randomness, caller)?.map(|result| result.map(drop)))
    });
    Ok(DecisionOutcome::new(id, &result.await?))
}

/// Approves or rejects the selected requests. Each is decided separately, so that one failure does not block the
/// others.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    if request.is_redisplay() {
        return render(&request, StatusCode::OK, None).await;
    }
    let form = request.form();
    let decision = parse_decision(form).ok_or_else(|| request.page.fail(PageErrorKind::BadRequest))?;
    let selected = form
        .parameters()
        .iter()
        .filter_map(|(name, _)| RequestId::parse(name.strip_prefix(REQUEST_FIELD_PREFIX)?).ok());
    let selected: Vec<RequestId> = selected.take(PAGE_SIZE).collect();
    if selected.is_empty() {
        let error = Some(request.lang().text("requests-none-chosen"));
        return render(&request, StatusCode::BAD_REQUEST, error).await;
    }
    let mut outcomes = Vec::with_capacity(selected.len());
    for id in selected {
        outcomes.push(decide_one(&request, id, &decision).await?);
    }
    Ok(page::see_other(&outcomes_url("/requests", &decision, &outcomes)))
}
