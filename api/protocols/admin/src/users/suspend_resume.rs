//! Handlers that suspend and resume a user.

use axum::Json;
use woad_admin_api::EmptyBody;
use woad_http::Problem;
use woad_identity::transaction_step::TransactionStep;
use woad_identity::users::user;

use super::{UserView, change_and_show};
use crate::call::AdminCall;
use crate::path::UserPath;

/// Handles `POST /v1/realms/{realm}/users/{user}/suspend`.
pub(crate) async fn suspend(call: AdminCall<EmptyBody, UserPath>) -> Result<Json<UserView>, Problem> {
    let changed = change_and_show(&call, &call.path.user, |tx, realm, id| {
        Ok(user::suspend(tx, &realm.key, id, &call.caller).into_result()?)
    });
    changed.await
}

/// Handles `POST /v1/realms/{realm}/users/{user}/restore`.
pub(crate) async fn resume(call: AdminCall<EmptyBody, UserPath>) -> Result<Json<UserView>, Problem> {
    let changed = change_and_show(&call, &call.path.user, |tx, realm, id| {
        Ok(user::resume(tx, &realm.key, id, &call.caller).into_result()?)
    });
    changed.await
}
