//! Passwords sent as part of a user resource. They are hashed on the bounded pool before the transaction starts.

use raft_store_core::{Freshness, Stored, Tx};
use serde_json::Value;
use woad_http::{ScimType, Services};
use woad_identity::access::Right;
use woad_identity::password::{self, NoPassword, PasswordHash, check_policy};
use woad_identity::realm::Realms;
use woad_identity::step::{Step, Stop};
use woad_identity::user::Users;
use woad_identity::{Caller, DomainError};
use zeroize::Zeroizing;

use crate::call::Call;
use crate::fault::Fault;
use crate::input::InputError;

/// The change that a request makes to the user's password.
pub(super) enum NewPassword {
    /// Leaves the password unchanged.
    Kept,
    /// Removes the password.
    Removed,
    /// Sets a new password.
    Set {
        /// The plain text, for checking against the realm's password policy.
        plain: Zeroizing<String>,
        /// The hash to store.
        hash: PasswordHash,
    },
}

impl NewPassword {
    /// Builds the change from the attribute's value; `Null` removes the password. Hashing is slow, so it happens only
    /// after the caller's permission has been checked.
    pub(super) async fn of(
        services: &Services,
        call: &Call,
        right: Right,
        value: Option<Value>,
    ) -> Result<Self, Fault> {
        let plain = match value {
            None => return Ok(Self::Kept),
            Some(_) if call.manager().is_some_and(|manager| !manager.sets_passwords) => return Ok(Self::Kept),
            Some(Value::Null) => return Ok(Self::Removed),
            // Provisioning services send all their fields, even empty ones.
            Some(Value::String(plain)) if plain.is_empty() => return Ok(Self::Kept),
            Some(Value::String(plain)) => Zeroizing::new(plain),
            Some(_) => return Err(InputError::Type("password".into(), "text").into()),
        };
        call.view(services, Freshness::Local, |view| call.may(view, right).map(drop)).await?;
        let hashed = services.passwords.hash(plain.clone(), services.random()?).await?;
        let hash = hashed.map_err(|fault| Fault::bad(ScimType::InvalidValue, fault.to_string()))?;
        Ok(Self::Set { plain, hash })
    }

    /// Returns the hash to store with a new user.
    pub(super) const fn hash(&self) -> Option<&PasswordHash> {
        match self {
            Self::Set { hash, .. } => Some(hash),
            Self::Kept | Self::Removed => None,
        }
    }

    /// Checks the password against the realm's password policy for this user.
    pub(super) fn check(&self, realm: &Stored<Realms>, person: &Stored<Users>) -> Result<(), Fault> {
        match self {
            Self::Set { plain, .. } => Ok(check_policy(&realm.row, &person.row, plain).map_err(DomainError::from)?),
            Self::Kept | Self::Removed => Ok(()),
        }
    }

    /// Sets or removes the password.
    pub(super) fn write(&self, tx: &mut Tx<'_>, person: &Stored<Users>, caller: &Caller) -> Result<(), Stop<Fault>> {
        let (realm, id) = (&person.key.0, person.key.1);
        match self {
            Self::Kept => Ok(()),
            Self::Set { hash, .. } => Ok(password::set(tx, realm, id, hash, caller).step()?),
            Self::Removed => match password::remove(tx, realm, id, caller)?.into_inner() {
                Ok(()) | Err(NoPassword::None) => Ok(()),
                Err(error) => Err(Fault::from(DomainError::from(error)).into()),
            },
        }
    }
}
