//! `/scim/Me`.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Right;

use super::users::operations::PersonPatch;
use super::users::{PersonPart, Whose, change, told};
use crate::operation::{Call, Scim};

pub(super) async fn read(call: Call) -> Result<Scim<Json<PersonPart>>, IamError> {
    told(&call, call.person()?).await
}

pub(super) async fn patch(call: Call<PersonPatch>) -> Result<(), IamError> {
    let id = call.person()?;
    let body = call.body(Right::ChangeProfile(id)).await?;
    change(&call, Whose::Own(id), body).await
}
