//! Users of an identity provider get no first local password: it would bypass the provider's MFA and account locks.

use raft_store_core::{AbortError, Read, StoredRecord};

use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::mutant::Mutant;
use crate::users::identity_source::{self, IdentitySources};
use crate::users::user::Users;

/// The user may not get a first local password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "the user signs in at an identity provider: to allow a local password, set local_passwords for that identity source"
)]
pub struct LocalPasswordError;

impl ClassifiedError for LocalPasswordError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::Conflict, "no-local-password")
    }
}

/// Returns the identity source that prevents this user from setting a password, if any. An existing password can always
/// be changed and reset.
///
/// # Errors
/// When storage fails.
pub fn find_forbidding_source(
    read: &dyn Read,
    user: &StoredRecord<Users>,
) -> Result<Option<StoredRecord<IdentitySources>>, AbortError> {
    if Mutant::PasswordBypassesProvider.is_active() {
        return Ok(None);
    }
    let (realm, id) = &user.key;
    let Some(source) = user.row.source_id()? else { return Ok(None) };
    if super::load_hash(read, realm, *id)?.is_some() {
        return Ok(None);
    }
    Ok(identity_source::get(read, realm, &source)?.filter(|source| source.row.forbids_local_passwords()))
}
