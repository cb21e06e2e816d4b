//! Passwords sent as part of a user resource. They are hashed on the bounded pool before the transaction starts.

use raft_store_core::{Freshness, StoredRecord, Tx};
use serde_json::Value;
use woad_http::{ScimType, Services};
use woad_identity::access::Permission;
use woad_identity::authentication::password::{self, PasswordHash, RemovePasswordError, check_policy};
use woad_identity::realms::realm::Realms;
use woad_identity::transaction_step::{HandlerError, TransactionStep};
use woad_identity::users::user::Users;
use woad_identity::{Caller, DomainError, RecordKey as _};
use zeroize::Zeroizing;

use crate::call::ScimCall;
use crate::error::ScimApiError;
use crate::input::InputError;

/// The change that a request makes to the user's password.
pub(super) enum PasswordChange {
    /// Leaves the password unchanged.
    Keep,
    /// Removes the password.
    Remove,
    /// Sets a new password.
    Set {
        /// The plain text, for checking against the realm's password policy.
        plain: Zeroizing<String>,
        /// The hash to store.
        hash: PasswordHash,
    },
}

impl PasswordChange {
    /// Builds the change from the attribute's value; `Null` removes the password. Hashing is slow, so it happens only
    /// after the caller's permission has been checked.
    pub(super) async fn from_attribute(
        services: &Services,
        call: &ScimCall,
        permission: Permission,
        value: Option<Value>,
    ) -> Result<Self, ScimApiError> {
        let plaintext = match value {
            None => return Ok(Self::Keep),
            Some(_) if call.source().is_some_and(|source| !source.sets_passwords) => return Ok(Self::Keep),
            Some(Value::Null) => return Ok(Self::Remove),
            // Provisioning services send all their fields, even empty ones.
            Some(Value::String(plain)) if plain.is_empty() => return Ok(Self::Keep),
            Some(Value::String(plain)) => Zeroizing::new(plain),
            Some(_) => return Err(InputError::WrongType("password".into(), "text").into()),
        };
        call.view(services, Freshness::Local, |view| call.authorize(view, permission).map(drop)).await?;
        let hashed = services.password_pool.hash(plaintext.clone(), services.random()?).await?;
        let hash = hashed.map_err(|error| ScimApiError::bad_request(ScimType::InvalidValue, error.to_string()))?;
        Ok(Self::Set { plain: plaintext, hash })
    }

    /// Returns the hash to store with a new user.
    pub(super) const fn hash(&self) -> Option<&PasswordHash> {
        match self {
            Self::Set { hash, .. } => Some(hash),
            Self::Keep | Self::Remove => None,
        }
    }

    /// Checks the password against the realm's password policy for this user.
    pub(super) fn check_policy(
        &self,
        realm: &StoredRecord<Realms>,
        user: &StoredRecord<Users>,
    ) -> Result<(), ScimApiError> {
        match self {
            Self::Set { plain, .. } => Ok(check_policy(&realm.row, &user.row, plain).map_err(DomainError::from)?),
            Self::Keep | Self::Remove => Ok(()),
        }
    }

    /// Sets or removes the password.
    pub(super) fn write(
        &self,
        tx: &mut Tx<'_>,
        user: &StoredRecord<Users>,
        caller: &Caller,
    ) -> Result<(), HandlerError<ScimApiError>> {
        let realm = user.realm_id();
        let id = user.id();
        match self {
            Self::Keep => Ok(()),
            Self::Set { hash, .. } => Ok(password::set(tx, realm, id, hash, caller).into_result()?),
            Self::Remove => match password::remove(tx, realm, id, caller)?.into_inner() {
                Ok(()) | Err(RemovePasswordError::PasswordNotSet) => Ok(()),
                Err(error) => Err(ScimApiError::from(DomainError::from(error)).into()),
            },
        }
    }
}
