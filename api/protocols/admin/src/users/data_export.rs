//! The handler that exports all data about a user.

use axum::Json;
use serde_json::Value;
use woad_admin_api::EmptyBody;
use woad_http::Problem;
use woad_http::data_export::export_user_data;

use super::{UserRef, user_not_found};
use crate::call::AdminCall;
use crate::path::UserPath;

/// Handles `GET /v1/realms/{realm}/users/{user}/data`.
pub(crate) async fn export_data(call: AdminCall<EmptyBody, UserPath>) -> Result<Json<Value>, Problem> {
    let user_ref = UserRef::parse(&call.path.user)?;
    let result = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let id = user_ref.load(call.authorize_read(view, &realm)?)?.key.1;
        Ok((realm, id))
    });
    let (realm, id) = result.await?;
    let store = &call.services.store;
    export_user_data(store, &call.request, &realm, id, &call.caller).await?.map(Json).ok_or_else(user_not_found)
}
