//! DPoP nonces (RFC 9449 §8 and §9), which prevent proofs from being created in advance.
//!
//! A nonce is an HMAC of the client and the current period, so every node accepts it and none stores it.

use std::fmt;

use aws_lc_rs::hmac;
use raft_store_core::{AbortError, Read};
use subtle::ConstantTimeEq as _;

use crate::ids::{ClientId, RealmId};
use crate::realms::realm::secrets::load_client_secret_key;

/// A nonce is valid in its own period and in the next, so for five to ten minutes.
const PERIOD_MS: u64 = 300_000;

/// A value for the `DPoP-Nonce` header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DpopNonce([u8; 12]);

impl fmt::Display for DpopNonce {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

/// Checks the nonce in a client's proof. The inner error is the nonce that the client has to use instead.
pub(super) fn check(
    read: &dyn Read,
    (realm, client): &(RealmId, ClientId),
    presented: &str,
) -> Result<Result<(), DpopNonce>, AbortError> {
    let key = hmac::Key::new(hmac::HMAC_SHA256, &load_client_secret_key(read, realm)?);
    let compute = |period: u64| {
        let tag = hmac::sign(&key, format!("woad dpop nonce v1\0{client}\0{period}").as_bytes());
        DpopNonce(tag.as_ref().first_chunk().copied().unwrap_or_default())
    };
    let current = read.now().0 / PERIOD_MS;
    // The node that issued the nonce may be slightly ahead of this one.
    let is_valid = (current.saturating_sub(1)..=current + 1)
        .any(|period| compute(period).to_string().as_bytes().ct_eq(presented.as_bytes()).into());
    Ok(if is_valid { Ok(()) } else { Err(compute(current)) })
}
