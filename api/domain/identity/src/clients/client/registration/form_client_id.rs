//! The ID of a client that a user registers with a form: a readable prefix and a suffix that identifies the form.
//!
//! A client's ID is the `sub` of its own tokens, so a user must not be able to take an ID that a service trusts. The
//! suffix is therefore an HMAC with the realm's key, which the user cannot predict.

use aws_lc_rs::hmac;
use raft_store_core::{AbortError, Read};

use super::list_owned_clients;
use crate::clients::client;
use crate::ids::{ClientId, RealmId, UserId};
use crate::opaque_token::TokenHash;
use crate::realms::realm::secrets::load_client_secret_key;

/// Separates this use of the realm's key from any other.
const PURPOSE: &[u8] = b"woad form client id v1\0";
/// The length of the suffix. It has 10 hexadecimal digits and a UUID ends in 12, so no prefix can produce a UUID.
const SUFFIX_BYTES: usize = 5;

/// The client ID that belongs to a form.
#[derive(Debug)]
pub enum FormClientId {
    /// No client has ever had this ID, and the user owns no client from this form.
    Unused(ClientId),
    /// The form has already created this client, possibly with another prefix.
    Owned(ClientId),
    /// The form has already created a client with this prefix, which was deleted or has other owners now.
    NoLongerOwned,
}

/// Derives the client ID for the form that `idempotency_key` identifies. This checks no permission: `user` must be the
/// signed-in user, and [`register`](super::register()) authorizes the registration.
///
/// # Errors
/// When storage fails, or `prefix` cannot begin a client ID.
pub fn derive_form_client_id(
    read: &dyn Read,
    realm: &RealmId,
    user: UserId,
    idempotency_key: &TokenHash,
    prefix: &str,
) -> Result<FormClientId, AbortError> {
    let key = hmac::Key::new(hmac::HMAC_SHA256, &load_client_secret_key(read, realm)?);
    let tag = hmac::sign(&key, &[PURPOSE, &user.0, idempotency_key.as_bytes()].concat());
    let number = tag.as_ref().iter().take(SUFFIX_BYTES).fold(0, |number, byte| (number << 8) | u64::from(*byte));
    let suffix = format!("-{number:010x}");
    if let Some(id) = list_owned_clients(read, realm, user)?.into_iter().find(|id| id.as_str().ends_with(&suffix)) {
        return Ok(FormClientId::Owned(id));
    }
    let id = ClientId::parse(&format!("{prefix}{suffix}")).map_err(|_| AbortError::corrupt("client ID prefix"))?;
    let is_used = client::get(read, realm, &id)?.is_some() || client::was_deleted(read, realm, &id)?;
    Ok(if is_used { FormClientId::NoLongerOwned } else { FormClientId::Unused(id) })
}
