//! The password in a user request. It is hashed on the bounded pool before the transaction.

use raft_store_core::{Freshness, Stored, Tx};
use woad_http::IamError;
use woad_identity::DomainError;
use woad_identity::access::Right;
use woad_identity::password::{self, PasswordHash, check_policy};
use woad_identity::realm::Realms;
use woad_identity::step::{Step, Stop};
use woad_identity::user::Users;
use zeroize::Zeroizing;

use super::sent::SentPassword;
use crate::operation::MemberCall;

/// A new password with its hash.
pub(super) struct NewPassword {
    plain: Zeroizing<String>,
    pub(super) hash: PasswordHash,
}

impl NewPassword {
    /// Hashes the password, if there is one. Hashing is slow, so it is done only for callers who may set it.
    pub(super) async fn of(call: &MemberCall, sent: Option<&SentPassword>) -> Result<Option<Self>, IamError> {
        let Some(SentPassword(plain)) = sent else { return Ok(None) };
        call.view(Freshness::Local, |view| Ok(call.may(view, Right::Provision).map(drop)?)).await?;
        let random = call.services.random()?;
        let hashed = call.services.passwords.hash(plain.clone(), random).await?;
        let hash = hashed.map_err(|fault| IamError::bad(fault.to_string()))?;
        Ok(Some(Self { plain: plain.clone(), hash }))
    }

    /// Validates the password against the realm's password policy for this user.
    pub(super) fn check(&self, realm: &Stored<Realms>, person: &Stored<Users>) -> Result<(), IamError> {
        check_policy(&realm.row, &person.row, &self.plain).map_err(|fault| DomainError::from(fault).into())
    }

    /// Validates the password and sets it for the user.
    pub(super) fn set(
        &self,
        tx: &mut Tx<'_>,
        call: &MemberCall,
        realm: &Stored<Realms>,
        person: &Stored<Users>,
    ) -> Result<(), Stop<IamError>> {
        self.check(realm, person)?;
        Ok(password::set(tx, &person.key.0, person.key.1, &self.hash, &call.caller).step()?)
    }
}
