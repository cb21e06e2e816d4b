//! Resets all credentials of a client, for example after its secret has leaked.

use raft_store_core::Tx;

use super::lifecycle::{NoSecretUsed, NoSuchClient, NoSuchClientOr, SecretEnds, rotate_secret, set_active};
use super::registration;
use super::secret::ClientSecret;
use crate::Decided;
use crate::access::Caller;
use crate::domain_error::DomainError;
use crate::ids::{ClientId, RealmId};
use crate::step::{self, Step, Stop};

/// Revokes a client's secret, registration access token and all its tokens, sets `secret`, which must be fresh, and
/// enables the client. Returns whether the secret was set: a client whose authentication method uses none gets none.
///
/// # Errors
/// Inner: the client does not exist; nothing is written then.
pub fn start_afresh(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    secret: &ClientSecret,
    caller: &Caller,
) -> Decided<bool, DomainError> {
    step::all(tx, |tx| {
        let ends = SecretEnds::SecretAndTokens;
        let with_secret = match rotate_secret(tx, realm, id, secret, ends, caller)?.into_inner() {
            Ok(_) => true,
            Err(NoSuchClientOr::Other(NoSecretUsed)) => {
                super::end_tokens(tx, realm, id, caller).step()?;
                false
            }
            Err(NoSuchClientOr::NoSuchClient) => return Err(Stop::Answer(NoSuchClient.into())),
        };
        registration::set_token(tx, realm, id, None, caller).step()?;
        set_active(tx, realm, id, true, caller).step()?;
        Ok(with_secret)
    })
}
