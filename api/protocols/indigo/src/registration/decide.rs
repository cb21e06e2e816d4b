//! `POST /registration/approve/{uuid}` and `/reject/{uuid}`.

use axum::Json;
use schemars::JsonSchema;
use serde::Deserialize;
use woad_enrolment::letter::Fresh;
use woad_enrolment::registration::{DecideError, Decision, decide};
use woad_http::IamError;
use woad_identity::step::Stop;
use woad_identity::{DomainError, RequestId};

use super::view::{RegistrationView, status};
use crate::operation::{Call, MemberCall};

pub(super) async fn approve(call: Call) -> Result<Json<RegistrationView>, IamError> {
    settle(&call, &Decision::Approve { labels: Vec::new() }).await
}

/// The reason for rejecting a registration request. INDIGO IAM's older dashboard sends it as a form or in the query.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Rejection {
    motivation: Option<String>,
    do_not_send_email: bool,
}

pub(super) async fn reject(call: Call<Rejection>) -> Result<Json<RegistrationView>, IamError> {
    let is_form = call.text("motivation").is_some() || call.text("doNotSendEmail").is_some();
    let sent = if is_form || !call.has_body() { Rejection::default() } else { call.sent()? };
    let reason = call.text("motivation").map(str::to_owned).or(sent.motivation).unwrap_or_default();
    let silent = call.text("doNotSendEmail").map_or(sent.do_not_send_email, |text| text.eq_ignore_ascii_case("true"));
    settle(&call, &Decision::Refuse { reason, tell: !silent }).await
}

async fn settle(call: &MemberCall, decision: &Decision) -> Result<Json<RegistrationView>, IamError> {
    // A malformed ID becomes one that cannot exist.
    let id = RequestId::parse(call.parameter(0)).unwrap_or(RequestId([0; 16]));
    let fresh = Fresh::new(call.services.random()?, call.services.random()?);
    let done = call.transact(|tx| {
        let realm = call.realm(tx)?;
        let decided = decide(tx, &realm, id, decision, &fresh, &call.caller)?.into_inner();
        Ok(RegistrationView::of(decided.map_err(|error| Stop::Answer(refused(call, error)))?)?)
    });
    Ok(Json(done.await?.answer))
}

fn refused(call: &MemberCall, error: DecideError) -> IamError {
    match error {
        DecideError::NoSuchRequest(_) => {
            IamError::not_found(format!("No request mapped to uuid [{}]", call.parameter(0)))
        }
        DecideError::Decided { from, to } => {
            IamError::bad(format!("Bad status transition from [{}] to [{}]", status(from), status(to)))
        }
        error => DomainError::from(error).into(),
    }
}
