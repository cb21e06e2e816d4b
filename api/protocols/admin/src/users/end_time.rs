//! Handlers that set and clear an account's end time.

use axum::Json;
use woad_admin_api::EmptyBody;
use woad_admin_api::user::SetEndTimeRequest;
use woad_http::Problem;
use woad_identity::transaction_step::TransactionStep;
use woad_identity::users::user;

use super::{UserView, ZERO_END_TIME_ERROR, change_and_show};
use crate::call::{AdminCall, ClusterCall, bad_request};
use crate::path::UserPath;

/// Handles `PUT /v1/realms/{realm}/users/{user}/end-time`.
pub(crate) async fn set_end_time(call: AdminCall<SetEndTimeRequest, UserPath>) -> Result<Json<UserView>, Problem> {
    match call.body.end_time_ms {
        0 => Err(bad_request(ZERO_END_TIME_ERROR)),
        end => update_end_time(&call, &call.path, Some(end)).await,
    }
}

/// Handles `DELETE /v1/realms/{realm}/users/{user}/end-time`.
pub(crate) async fn clear_end_time(call: AdminCall<EmptyBody, UserPath>) -> Result<Json<UserView>, Problem> {
    update_end_time(&call, &call.path, None).await
}

async fn update_end_time(call: &ClusterCall, path: &UserPath, end_ms: Option<u64>) -> Result<Json<UserView>, Problem> {
    let changed = change_and_show(call, &path.user, |tx, realm, id| {
        Ok(user::set_end_time(tx, &realm.key, id, end_ms, &call.caller).into_result()?)
    });
    changed.await
}
