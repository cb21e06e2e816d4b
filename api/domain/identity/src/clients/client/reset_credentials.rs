//! Resets all credentials of a client, for example after its secret has leaked.

use raft_store_core::Tx;

use super::enable_disable::set_active;
use super::error::{ClientNotFoundError, ClientOperationError};
use super::registration;
use super::rotate_secret::{RevocationScope, SecretNotUsedError, rotate_secret};
use super::secret::ClientSecret;
use crate::TxResult;
use crate::access::Caller;
use crate::domain_error::DomainError;
use crate::ids::{ClientId, RealmId};
use crate::transaction_step::{self, HandlerError, TransactionStep};

/// Revokes a client's secret, registration access token and all its tokens, sets `secret`, which must be fresh, and
/// enables the client. Returns whether the secret was set: a client whose authentication method uses none gets none.
///
/// # Errors
/// Inner error: the client does not exist; nothing is written then.
pub fn reset_credentials(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    secret: &ClientSecret,
    caller: &Caller,
) -> TxResult<bool, DomainError> {
    transaction_step::run_all(tx, |tx| {
        let revocation = RevocationScope::IncludingTokens;
        let with_secret = match rotate_secret(tx, realm, id, secret, revocation, caller)?.into_inner() {
            Ok(_) => true,
            Err(ClientOperationError::Other(SecretNotUsedError)) => {
                super::revoke_tokens(tx, realm, id, caller).into_result()?;
                false
            }
            Err(ClientOperationError::NotFound) => return Err(HandlerError::Response(ClientNotFoundError.into())),
        };
        registration::set_token(tx, realm, id, None, caller).into_result()?;
        set_active(tx, realm, id, true, caller).into_result()?;
        Ok(with_secret)
    })
}
