//! `/iam/me/…`.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Right;

use super::authorities::{Authorities, of};
use super::existing;
use crate::operation::Call;

pub(super) async fn authorities(call: Call) -> Result<Json<Authorities>, IamError> {
    let id = call.person()?;
    let right = Right::ReadAccount(id);
    call.read(|view| Ok(Json(of(call.see(view, right)?, &existing(&call, view, right, id)?)?))).await
}
