//! Revokes a signing key.

use raft_store_core::{Tx, TxDecision};

use super::record::{KeyState, SigningAlg};
use super::rotation::{retire, with_state};
use crate::access::{self, Caller, Permission};
use crate::clients::client::IdTokenAlg;
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{Kid, RealmId};
use crate::realms::realm;
use crate::{TxResult, fail};

/// The reason a key is not revoked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RevokeKeyError {
    /// The key is not in the key set.
    #[error("no such key")]
    NotFound,
    /// The key is active, so another key must replace it first.
    #[error("this key is active: replace it with `woadctl key rotate --immediately` before you revoke it")]
    StillActive,
}

impl ClassifiedError for RevokeKeyError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-key"),
            Self::StillActive => (ErrorClass::Conflict, "key-signs"),
        }
    }
}

/// Removes a possibly compromised key from the key set, which invalidates every token that it signed. A realm does not
/// need an EdDSA key, so that key is removed even if it is active. Clients can then no longer choose EdDSA.
///
/// # Errors
/// Inner error: see [`RevokeKeyError`]. Outer error: when the caller lacks the permission, or storage fails.
pub fn revoke(tx: &mut Tx<'_>, realm: &RealmId, kid: &Kid, caller: &Caller) -> TxResult<(), RevokeKeyError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Operate)?;
    let Some(mut key) = super::get(tx, realm, kid)? else { return fail(RevokeKeyError::NotFound) };
    match key.row.state()? {
        KeyState::Retired => fail(RevokeKeyError::NotFound),
        KeyState::Active if key.row.alg()? != SigningAlg::EdDsa => fail(RevokeKeyError::StillActive),
        state => {
            if state == KeyState::Active {
                key.row = with_state(key.row, KeyState::Published)?;
                realm::remove_id_token_alg(tx, realm, IdTokenAlg::EdDsa)?;
            }
            retire(tx, &write_access, key, "key.withdraw")?;
            Ok(TxDecision::Commit(Ok(())))
        }
    }
}
