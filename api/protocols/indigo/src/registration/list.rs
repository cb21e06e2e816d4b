//! `GET /registration/list`.

use axum::Json;
use woad_enrolment::registration;
use woad_http::IamError;
use woad_identity::registration::RequestStatus;

use super::view::{RegistrationView, status};
use crate::operation::{Call, MemberCall};

async fn of(call: &MemberCall, wanted: &[RequestStatus]) -> Result<Json<Vec<RegistrationView>>, IamError> {
    call.read(|view| {
        let found = registration::list(view, &call.realm(view)?, wanted, &call.caller)?;
        Ok(Json(found.into_iter().map(RegistrationView::of).collect::<Result<_, _>>()?))
    })
    .await
}

pub(super) async fn every(call: Call) -> Result<Json<Vec<RegistrationView>>, IamError> {
    let wanted = call.text("status").map(str::trim).unwrap_or_default();
    let named = RequestStatus::ALL.into_iter().find(|one| status(*one).eq_ignore_ascii_case(wanted));
    match named {
        Some(one) => of(&call, &[one]).await,
        None if wanted.is_empty() => of(&call, &RequestStatus::ALL).await,
        None => Err(IamError::bad("status must be NEW, CONFIRMED, APPROVED or REJECTED")),
    }
}

pub(super) async fn pending(call: Call) -> Result<Json<Vec<RegistrationView>>, IamError> {
    of(&call, &[RequestStatus::New, RequestStatus::Confirmed]).await
}
