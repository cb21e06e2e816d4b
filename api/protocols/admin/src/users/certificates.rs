//! Handlers for a user's X.509 certificates. Adding one that the user already has is not an error: it gets the label in
//! the body, and becomes primary if the body says so.

use axum::Json;
use woad_admin_api::user::Certificate;
use woad_http::Problem;
use woad_identity::transaction_step::TransactionStep;
use woad_identity::users::user::{self, Provenance};

use super::linked_identities::{IdentityLinker, parse_certificate};
use super::{UserView, change_and_show};
use crate::call::AdminCall;
use crate::path::UserPath;

/// Handles `POST /v1/realms/{realm}/users/{user}/certificates`.
pub(crate) async fn add_certificate(call: AdminCall<Certificate, UserPath>) -> Result<Json<UserView>, Problem> {
    let new = parse_certificate(&call.body)?;
    let changed = change_and_show(&call, &call.path.user, |tx, realm, id| {
        call.authorize_credential_change(tx, id)?;
        IdentityLinker { tx, call: &call, realm: &realm.key, id, provenance: Provenance::Administrator }
            .add_certificate(&new)
    });
    changed.await
}

/// Handles `POST /v1/realms/{realm}/users/{user}/certificates/remove`.
pub(crate) async fn remove_certificate(call: AdminCall<Certificate, UserPath>) -> Result<Json<UserView>, Problem> {
    let certificate = parse_certificate(&call.body)?;
    let changed = change_and_show(&call, &call.path.user, |tx, realm, id| {
        call.authorize_credential_change(tx, id)?;
        Ok(user::remove_certificate(tx, &realm.key, id, &certificate.identity, &call.caller).into_result()?)
    });
    changed.await
}
