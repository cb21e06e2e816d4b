//! Handlers for a user's SSH keys. Adding one that the user already has is not an error: it gets the label in the body,
//! and becomes primary if the body says so.

use axum::Json;
use woad_admin_api::user::{RemoveSshKeyRequest, SshKey};
use woad_http::Problem;
use woad_identity::transaction_step::TransactionStep;
use woad_identity::users::user::{self, Provenance};

use super::linked_identities::{IdentityLinker, parse_ssh_key};
use super::{UserView, change_and_show};
use crate::call::AdminCall;
use crate::path::UserPath;

/// The prefix that OpenSSH writes before a fingerprint.
const FINGERPRINT_PREFIX: &str = "SHA256:";

/// Handles `POST /v1/realms/{realm}/users/{user}/ssh-keys`.
pub(crate) async fn add_ssh_key(call: AdminCall<SshKey, UserPath>) -> Result<Json<UserView>, Problem> {
    let new = parse_ssh_key(&call.body)?;
    let changed = change_and_show(&call, &call.path.user, |tx, realm, id| {
        IdentityLinker { tx, call: &call, realm: &realm.key, id, provenance: Provenance::Administrator }
            .add_ssh_key(&new)
    });
    changed.await
}

/// Handles `POST /v1/realms/{realm}/users/{user}/ssh-keys/remove`.
pub(crate) async fn remove_ssh_key(call: AdminCall<RemoveSshKeyRequest, UserPath>) -> Result<Json<UserView>, Problem> {
    let fingerprint = &call.body.fingerprint;
    let fingerprint = fingerprint.strip_prefix(FINGERPRINT_PREFIX).unwrap_or(fingerprint);
    let changed = change_and_show(&call, &call.path.user, |tx, realm, id| {
        Ok(user::remove_ssh_key(tx, &realm.key, id, fingerprint, &call.caller).into_result()?)
    });
    changed.await
}
