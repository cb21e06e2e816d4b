//! Lists registration requests: `GET /registration/list`.

use axum::Json;
use woad_enrolment::registration;
use woad_http::IamError;
use woad_identity::lifecycle::registration::RequestStatus;

use super::view::{RegistrationView, status_name};
use crate::operation::{AuthenticatedCall, IamCall};

async fn list_by_status(
    call: &AuthenticatedCall,
    requested: &[RequestStatus],
) -> Result<Json<Vec<RegistrationView>>, IamError> {
    call.read(|view| {
        let requests = registration::list(view, &call.load_realm(view)?, requested, &call.caller)?;
        Ok(Json(requests.into_iter().map(RegistrationView::from_stored).collect::<Result<_, _>>()?))
    })
    .await
}

pub(super) async fn list_all(call: IamCall) -> Result<Json<Vec<RegistrationView>>, IamError> {
    let requested = call.param("status").map_or_default(str::trim);
    let parsed =
        RequestStatus::ALL.into_iter().find(|candidate| status_name(*candidate).eq_ignore_ascii_case(requested));
    match parsed {
        Some(candidate) => list_by_status(&call, &[candidate]).await,
        None if requested.is_empty() => list_by_status(&call, &RequestStatus::ALL).await,
        None => Err(IamError::bad_request("status must be NEW, CONFIRMED, APPROVED or REJECTED")),
    }
}

pub(super) async fn list_pending(call: IamCall) -> Result<Json<Vec<RegistrationView>>, IamError> {
    list_by_status(&call, &[RequestStatus::New, RequestStatus::Confirmed]).await
}
