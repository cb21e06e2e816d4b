//! Readmission of an erased user.

use raft_store_core::{Read as _, Tx, TxDecision};
use serde_json::Value;

use super::fingerprint::FingerprintHasher;
use super::record::{ErasedOfRealm, ErasedUser, ErasedUsers, ErasedWithFingerprint};
use crate::access::{self, Caller, Permission};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{RealmId, UserId};
use crate::{RecordKey as _, TxResult, fail};

/// An error from readmitting an erased user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReadmitError {
    /// No erased user had this user name or email address.
    #[error("no erased user had this user name or email address, so it is not blocked")]
    NotErased,
    /// The user's data is still being removed. Anything created for them now would be removed too.
    #[error("the user's data is still being removed; try again in a moment")]
    ErasureInProgress,
}

impl ClassifiedError for ReadmitError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotErased => (ErrorClass::NotFound, "nobody-erased"),
            Self::ErasureInProgress => (ErrorClass::Conflict, "being-removed"),
        }
    }
}

/// Releases the identifiers of an erased user who wants to return. An account with their user name, email addresses,
/// certificates and ID can then be created again, by any means. `login` is their user name or one of their email
/// addresses. Returns their pseudonyms in the audit log.
///
/// # Errors
/// Inner error: see [`ReadmitError`]; nothing is written then.
pub fn readmit(tx: &mut Tx<'_>, realm: &RealmId, login: &str, caller: &Caller) -> TxResult<Vec<UserId>, ReadmitError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    if tx.level() < raft_store_core::ClusterLevel::RELEASE_0_3 || tx.epoch::<ErasedOfRealm>(realm)?.is_none() {
        return fail(ReadmitError::NotErased);
    }
    let fingerprint = FingerprintHasher::load(tx, realm)?.hash_login(login);
    let erased_users = tx.all::<ErasedWithFingerprint>(&(realm.clone(), fingerprint))?;
    if erased_users.iter().any(|erased| erased.row.traces.is_some()) {
        return fail(ReadmitError::ErasureInProgress);
    }
    let mut readmitted = Vec::new();
    for erased in erased_users {
        let pseudonym = erased.user_id();
        let row = ErasedUser { fingerprints: Vec::new(), readmitted_ms: tx.now().0, ..erased.row };
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<ErasedUsers>(erased.key, row)?;
        write_access.record_event(tx, "user.readmit", &pseudonym.to_string(), Value::Null)?;
        readmitted.push(pseudonym);
    }
    if readmitted.is_empty() { fail(ReadmitError::NotErased) } else { Ok(TxDecision::Commit(Ok(readmitted))) }
}
