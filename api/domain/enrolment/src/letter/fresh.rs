//! Randomness for a mail with a link.

use woad_identity::opaque::{OPAQUE_TOKEN_LEN, OpaqueToken};

/// What a mail with a link needs of randomness. A transaction may run several times, so its caller makes this:
/// `Fresh::new(services.random()?, services.random()?)`.
#[derive(Clone, Debug)]
pub struct Fresh {
    /// The secret in the link. Its hash is stored.
    pub token: OpaqueToken,
    /// For the message's id.
    pub message: [u8; 10],
}

impl Fresh {
    /// From fresh random bytes.
    #[must_use]
    pub fn new(token: [u8; OPAQUE_TOKEN_LEN], message: [u8; 10]) -> Self {
        Self { token: OpaqueToken::from_random(&token), message }
    }
}
