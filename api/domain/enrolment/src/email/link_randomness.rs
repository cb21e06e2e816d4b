//! Randomness for an email with a link.

use woad_identity::opaque_token::{OPAQUE_TOKEN_LEN, OpaqueToken};

/// The random values that an email with a link needs. A transaction may run several times, so its caller generates
/// them: `LinkRandomness::new(services.random()?, services.random()?)`.
#[derive(Clone, Debug)]
pub struct LinkRandomness {
    /// The secret in the link. Only its hash is stored.
    pub token: OpaqueToken,
    /// Random bytes for the message's ID.
    pub message_id_bytes: [u8; 10],
}

impl LinkRandomness {
    /// Creates the values from fresh random bytes.
    #[must_use]
    pub fn new(token: [u8; OPAQUE_TOKEN_LEN], message: [u8; 10]) -> Self {
        Self { token: OpaqueToken::from_random(&token), message_id_bytes: message }
    }
}
