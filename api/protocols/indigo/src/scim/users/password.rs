//! The password in a user request. It is hashed on the bounded pool before the transaction.

use raft_store_core::{Freshness, StoredRecord, Tx};
use woad_http::IamError;
use woad_identity::DomainError;
use woad_identity::RecordKey as _;
use woad_identity::access::Permission;
use woad_identity::authentication::password::{self, PasswordHash, check_policy};
use woad_identity::realms::realm::Realms;
use woad_identity::transaction_step::{HandlerError, TransactionStep};
use woad_identity::users::user::Users;
use zeroize::Zeroizing;

use super::input::PasswordInput;
use crate::operation::AuthenticatedCall;

/// A new password with its hash.
pub(super) struct NewPassword {
    plain: Zeroizing<String>,
    pub(super) hash: PasswordHash,
}

impl NewPassword {
    /// Hashes the password, if there is one. Hashing is slow, so it is done only for callers who may set it.
    pub(super) async fn from_input(
        call: &AuthenticatedCall,
        input: Option<&PasswordInput>,
    ) -> Result<Option<Self>, IamError> {
        let Some(PasswordInput(plaintext)) = input else { return Ok(None) };
        call.view(Freshness::Local, |view| Ok(call.authorize(view, Permission::Provision).map(drop)?)).await?;
        let random = call.services.random()?;
        let hashed = call.services.password_pool.hash(plaintext.clone(), random).await?;
        let hash = hashed.map_err(|error| IamError::bad_request(error.to_string()))?;
        Ok(Some(Self { plain: plaintext.clone(), hash }))
    }

    /// Validates the password against the realm's password policy for this user.
    pub(super) fn validate(&self, realm: &StoredRecord<Realms>, user: &StoredRecord<Users>) -> Result<(), IamError> {
        check_policy(&realm.row, &user.row, &self.plain).map_err(|error| DomainError::from(error).into())
    }

    /// Validates the password and sets it for the user.
    pub(super) fn set(
        &self,
        tx: &mut Tx<'_>,
        call: &AuthenticatedCall,
        realm: &StoredRecord<Realms>,
        user: &StoredRecord<Users>,
    ) -> Result<(), HandlerError<IamError>> {
        self.validate(realm, user)?;
        Ok(password::set(tx, user.realm_id(), user.id(), &self.hash, &call.caller).into_result()?)
    }
}
