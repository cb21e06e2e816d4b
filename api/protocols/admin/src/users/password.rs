//! Handlers that set a password, or create a link at which users set their own.

use std::time::Duration;

use raft_store_core::{StoredRecord, Tx};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::Secret;
use woad_admin_api::user::{CreatePasswordLinkRequest, SetPasswordRequest};
use woad_http::{Problem, UnavailableError};
use woad_identity::authentication::password::{self, PasswordHash, check_policy};
use woad_identity::authentication::password_reset_link::{self, LinkKind, MAX_LIFETIME};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::realms::realm::Realms;
use woad_identity::transaction_step::{HandlerError, TransactionStep};
use woad_identity::{Caller, DomainError, UserId};

use super::{change_user, read_realm, read_user};
use crate::call::{AdminCall, ClusterCall};
use crate::path::UserPath;
use crate::responses::CreatedResponse;

/// Hashes a password on the password pool. The caller has checked it against the realm's policy.
pub(crate) async fn hash_password(call: &ClusterCall, Secret(password): &Secret) -> Result<PasswordHash, Problem> {
    let hashed = call.services.password_pool.hash(password.clone(), call.random_bytes()?).await;
    let hashed = hashed.map_err(|error| Problem::from(UnavailableError::from(error)))?;
    Ok(hashed.map_err(DomainError::from)?)
}

/// Handles `PUT /v1/realms/{realm}/users/{user}/password`.
pub(crate) async fn set(call: AdminCall<SetPasswordRequest, UserPath>) -> Result<(), Problem> {
    let Secret(plaintext) = &call.body.password;
    let (_, realm) = read_realm(&call).await?;
    read_user(&call, &call.path, |_, user| Ok(check_policy(&realm.row, &user.row, plaintext)))
        .await?
        .map_err(DomainError::from)?;
    let hash = hash_password(&call, &call.body.password).await?;
    let set = change_user(&call, &call.path.user, |tx, realm, id| {
        call.authorize_credential_change(tx, id)?;
        let realm = &realm.key;
        let caller = &call.caller;
        let set = if call.body.temporary {
            password::set_temporary(tx, realm, id, &hash, caller).into_result()
        } else {
            password::set(tx, realm, id, &hash, caller).into_result()
        };
        Ok(set?)
    });
    set.await?;
    Ok(())
}

/// A single-use link at which a user sets their password. The URL is a secret: anyone who has it can set the password.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "LinkView")]
pub(crate) struct PasswordLinkView {
    url: String,
    expires_ms: u64,
}

impl PasswordLinkView {
    /// Creates a single-use link to a page of this realm. `token` must be newly generated.
    pub(super) fn create(
        tx: &mut Tx<'_>,
        realm: &StoredRecord<Realms>,
        id: UserId,
        kind: LinkKind,
        token: &OpaqueToken,
        lifetime: Duration,
        caller: &Caller,
    ) -> Result<Self, HandlerError<Problem>> {
        let created =
            password_reset_link::create(tx, &realm.key, id, kind, token.hash(), lifetime, caller).into_result()?;
        let base = woad_identity::tokens::discovery::endpoint_url(&realm.row.issuer, "");
        Ok(Self { url: format!("{base}/link/{}", token.reveal()), expires_ms: created.expires_at.0 })
    }
}

/// Handles `POST /v1/realms/{realm}/users/{user}/set-password-link`.
pub(crate) async fn create_link(
    call: AdminCall<CreatePasswordLinkRequest, UserPath>,
) -> Result<CreatedResponse<PasswordLinkView>, Problem> {
    let lifetime = call.body.valid_seconds.map_or(MAX_LIFETIME, Duration::from_secs);
    let token = OpaqueToken::from_random(&call.random_bytes()?);
    let created = change_user(&call, &call.path.user, |tx, realm, id| {
        call.authorize_credential_change(tx, id)?;
        PasswordLinkView::create(tx, realm, id, LinkKind::SetPassword, &token, lifetime, &call.caller)
    });
    Ok(CreatedResponse { location: None, replayed: false, body: created.await?.value.1 })
}
