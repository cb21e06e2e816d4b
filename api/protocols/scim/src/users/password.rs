//! Passwords that come with a record. They are hashed before the transaction, on the bounded pool.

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

/// What a request does with the user's password.
pub(super) enum NewPassword {
    /// It stays as it is.
    Kept,
    /// It is removed.
    Removed,
    /// It is set.
    Set {
        /// For the realm's rules.
        plain: Zeroizing<String>,
        /// What is stored.
        hash: PasswordHash,
    },
}

impl NewPassword {
    /// From the attribute's value; `Null` removes the password. Hashing is slow, so it is done only if the caller has
    /// the right.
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
            // Services send every field that they have, filled in or not.
            Some(Value::String(plain)) if plain.is_empty() => return Ok(Self::Kept),
            Some(Value::String(plain)) => Zeroizing::new(plain),
            Some(_) => return Err(InputError::Type("password".into(), "text").into()),
        };
        call.view(services, Freshness::Local, |view| call.may(view, right).map(drop)).await?;
        let hashed = services.passwords.hash(plain.clone(), services.random()?).await?;
        let hash = hashed.map_err(|fault| Fault::bad(ScimType::InvalidValue, fault.to_string()))?;
        Ok(Self::Set { plain, hash })
    }

    /// The hash to create a new record with.
    pub(super) const fn hash(&self) -> Option<&PasswordHash> {
        match self {
            Self::Set { hash, .. } => Some(hash),
            Self::Kept | Self::Removed => None,
        }
    }

    /// Checks the password against the realm's rules for this user.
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
