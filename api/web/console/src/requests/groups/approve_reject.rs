//! `POST /requests/groups`: approves or rejects the selected requests.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{PermissionDenial, StoreError, TxDecision};
use woad_enrolment::group_request::{GroupRequestDecision, GroupRequestNotFoundError, decide};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Form, Services};
use woad_identity::realms::realm;
use woad_identity::text::trim;
use woad_identity::{Caller, RequestId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::expiry_date::parse_end_of_day;
use woad_ui::form_fields::ACTION_FIELD;

use super::show::{DECIDED, EXPIRY_FIELD, GroupRequestsPageState, PAGE_SIZE, REASON, REQUEST_FIELD_PREFIX, render};
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::page;
use woad_ui::page_request::PageRequest;

/// Parses the decision in a form; `None` if the form has none.
fn parse_decision(lang: Lang, form: &Form) -> Option<Result<GroupRequestDecision, FormErrors>> {
    let field_value = |name: &str| trim(form.get(name).unwrap_or_default()).to_owned();
    Some(match form.get(ACTION_FIELD)? {
        "approve" => match (field_value(EXPIRY_FIELD).as_str(), parse_end_of_day(&field_value(EXPIRY_FIELD))) {
            ("", _) => Ok(GroupRequestDecision::Approve { expires_ms: None }),
            (_, Some(expires_ms)) => Ok(GroupRequestDecision::Approve { expires_ms: Some(expires_ms) }),
            (_, None) => Err(FormErrors::single(EXPIRY_FIELD, lang.text("group-requests-invalid-date"))),
        },
        "refuse" => match field_value(REASON) {
            reason if reason.is_empty() => Err(FormErrors::single(REASON, lang.text("group-requests-no-reason"))),
            reason => Ok(GroupRequestDecision::Reject { reason }),
        },
        _ => return None,
    })
}

/// Decides one request. If the domain layer rejects the decision, the request is left unchanged, and the next page
/// reports that.
async fn decide_one(
    page_request: &PageRequest,
    id: RequestId,
    decision: &GroupRequestDecision,
    caller: &Caller,
) -> Result<(), PageError> {
    let random = page_request.random()?;
    let request = page_request.call.context.store_request();
    let result = page_request.services.store.transact(&request, |tx| {
        let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else {
            return Ok(TxDecision::NoWrite(Err(GroupRequestNotFoundError.into())));
        };
        Ok(decide(tx, &realm, id, decision, random, caller)?.map(|result| result.map(drop)))
    });
    match result.await {
        Ok(result) => {
            if let Err(error) = result.value {
                tracing::info!(refused = %error, request = %id, "group membership request could not be decided");
            }
            Ok(())
        }
        // Only an administrator can decide on a group that has a role.
        Err(StoreError::Denied(PermissionDenial::MissingPermission(_) | PermissionDenial::Outranked)) => Ok(()),
        Err(error) => Err(page_request.store_error(error)),
    }
}

/// Approves or rejects the selected requests. Each is decided separately, so that one failure does not block the
/// others.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    if request.is_redisplay() {
        return render(&request, GroupRequestsPageState::default()).await;
    }
    let page_request = &request.page;
    let form = request.form();
    let selected = form
        .parameters()
        .iter()
        .filter_map(|(name, _)| RequestId::parse(name.strip_prefix(REQUEST_FIELD_PREFIX)?).ok());
    let selected: Vec<RequestId> = selected.take(PAGE_SIZE).collect();
    let bad_request = GroupRequestsPageState { status: StatusCode::BAD_REQUEST, ..GroupRequestsPageState::default() };
    if selected.is_empty() {
        let error = Some(page_request.lang.text("requests-none-chosen"));
        return render(&request, GroupRequestsPageState { error, ..bad_request }).await;
    }
    let decision =
        match parse_decision(page_request.lang, form).ok_or_else(|| page_request.fail(PageErrorKind::BadRequest))? {
            Ok(decision) => decision,
            Err(errors) => return render(&request, GroupRequestsPageState { errors, ..bad_request }).await,
        };
    for id in &selected {
        decide_one(page_request, *id, &decision, &request.caller).await?;
    }
    let ids: Vec<String> = selected.iter().map(ToString::to_string).collect();
    Ok(page::see_other(&format!("/requests/groups?{DECIDED}={}", ids.join("."))))
}
