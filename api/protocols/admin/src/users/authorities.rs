//! Handlers that grant and revoke a user's administrator and reader authorities.

use axum::Json;
use woad_admin_api::EmptyBody;
use woad_http::Problem;
use woad_identity::transaction_step::TransactionStep;
use woad_identity::users::user::{self, Authority};

use super::{UserView, change_and_show};
use crate::call::{AdminCall, ClusterCall, not_found};
use crate::path::UserAuthorityPath;

/// Handles `PUT /v1/realms/{realm}/users/{user}/authorities/{authority}`.
pub(crate) async fn grant_authority(call: AdminCall<EmptyBody, UserAuthorityPath>) -> Result<Json<UserView>, Problem> {
    set_authority_granted(&call, &call.path, true).await
}

/// Handles `DELETE /v1/realms/{realm}/users/{user}/authorities/{authority}`.
pub(crate) async fn revoke_authority(call: AdminCall<EmptyBody, UserAuthorityPath>) -> Result<Json<UserView>, Problem> {
    set_authority_granted(&call, &call.path, false).await
}

async fn set_authority_granted(
    call: &ClusterCall,
    path: &UserAuthorityPath,
    granted: bool,
) -> Result<Json<UserView>, Problem> {
    let authority = match path.authority.as_str() {
        "administrator" => Authority::Administrator,
        "reader" => Authority::Reader,
        _ => return Err(not_found("authority: expected administrator or reader", "no-such-authority")),
    };
    let changed = change_and_show(call, &path.user, |tx, realm, id| {
        let change = if granted { user::grant_authority } else { user::revoke_authority };
        Ok(change(tx, &realm.key, id, authority, &call.caller).into_result()?)
    });
    changed.await
}
