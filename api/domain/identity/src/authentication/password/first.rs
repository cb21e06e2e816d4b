//! Users of an identity provider get no first local password: it would bypass the provider's MFA and account locks.

use raft_store_core::{Abort, Read, Stored};

use crate::domain_error::{Class, Refusal};
use crate::idm::{self, IdentityManagers};
use crate::user::Users;

/// The user may not get a first local password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "the user signs in at an identity provider: to allow a local password, set local_passwords for that identity source"
)]
pub struct LocalPasswordError;

impl Refusal for LocalPasswordError {
    fn kind(&self) -> (Class, &'static str) {
        (Class::Conflict, "no-local-password")
    }
}

/// Returns the identity source that prevents this user from setting a password, if any. An existing password can always
/// be changed and reset.
///
/// # Errors
/// When storage fails.
pub fn forbidden_by(read: &impl Read, user: &Stored<Users>) -> Result<Option<Stored<IdentityManagers>>, Abort> {
    let (realm, id) = &user.key;
    let Some(source) = user.row.manager()? else { return Ok(None) };
    if super::stored(read, realm, *id)?.is_some() {
        return Ok(None);
    }
    Ok(idm::get(read, realm, &source)?.filter(|source| source.row.forbids_local_passwords()))
}
