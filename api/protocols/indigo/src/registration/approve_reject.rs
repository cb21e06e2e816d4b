//! `POST /registration/approve/{uuid}` and `/reject/{uuid}`.

use axum::Json;
use schemars::JsonSchema;
use serde::Deserialize;
use woad_enrolment::email::LinkRandomness;
use woad_enrolment::registration::{DecideRegistrationError, RegistrationDecision, decide};
use woad_http::IamError;
use woad_identity::transaction_step::HandlerError;
use woad_identity::{DomainError, RequestId};

use super::view::{RegistrationView, status_name};
use crate::operation::{AuthenticatedCall, IamCall};
use crate::path::RegistrationPath;

pub(super) async fn approve(call: IamCall<(), RegistrationPath>) -> Result<Json<RegistrationView>, IamError> {
    apply_decision(&call, &call.path, &RegistrationDecision::Approve { labels: Vec::new() }).await
}

/// The reason for rejecting a registration request. INDIGO IAM's older dashboard sends it as a form or in the query.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, rename_all = "camelCase")]
#[schemars(rename = "Rejection")]
pub(super) struct RejectRegistrationRequest {
    motivation: Option<String>,
    do_not_send_email: bool,
}

pub(super) async fn reject(
    call: IamCall<RejectRegistrationRequest, RegistrationPath>,
) -> Result<Json<RegistrationView>, IamError> {
    let is_form = call.param("motivation").is_some() || call.param("doNotSendEmail").is_some();
    let body = if is_form || !call.has_body() { RejectRegistrationRequest::default() } else { call.public_body()? };
    let reason = call.param("motivation").map(str::to_owned).or(body.motivation).unwrap_or_default();
    let silent = call.param("doNotSendEmail").map_or(body.do_not_send_email, |text| text.eq_ignore_ascii_case("true"));
    apply_decision(&call, &call.path, &RegistrationDecision::Reject { reason, notify: !silent }).await
}

async fn apply_decision(
    call: &AuthenticatedCall,
    path: &RegistrationPath,
    decision: &RegistrationDecision,
) -> Result<Json<RegistrationView>, IamError> {
    // A malformed ID becomes one that cannot exist.
    let id = RequestId::parse(&path.request).unwrap_or(RequestId([0; 16]));
    let fresh = LinkRandomness::new(call.services.random()?, call.services.random()?);
    let result = call.transact(|tx| {
        let realm = call.load_realm(tx)?;
        let decided = decide(tx, &realm, id, decision, &fresh, &call.caller)?.into_inner();
        Ok(RegistrationView::from_stored(
            decided.map_err(|error| HandlerError::Response(map_decide_error(path, error)))?,
        )?)
    });
    Ok(Json(result.await?.value))
}

fn map_decide_error(path: &RegistrationPath, error: DecideRegistrationError) -> IamError {
    match error {
        DecideRegistrationError::NotFound(_) => {
            IamError::not_found(format!("No request mapped to uuid [{}]", path.request))
        }
        DecideRegistrationError::AlreadyDecided { from, to } => IamError::bad_request(format!(
            "Bad status transition from [{}] to [{}]",
            status_name(from),
            status_name(to)
        )),
        error => DomainError::from(error).into(),
    }
}
