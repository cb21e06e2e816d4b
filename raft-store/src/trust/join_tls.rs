//! TLS for a node that has no certificate yet.

use std::sync::Arc;

use rustls::ClientConfig;

use super::ca::CaPin;
use super::peer_tls::{self, PeerTlsError, WallClock};
use super::verify::PinnedServerVerifier;

/// Builds the client configuration for the join call. It presents no client certificate, and accepts any member whose
/// chain ends in the CA that the token pins. No other CA is ever accepted, not even on first use.
///
/// # Errors
/// When the provider lacks TLS 1.3.
pub fn join_client_config(pin: CaPin, clock: &WallClock) -> Result<Arc<ClientConfig>, PeerTlsError> {
    let provider = peer_tls::crypto_provider();
    let verifier = PinnedServerVerifier::new(&provider, pin);
    let config = peer_tls::client_config_builder(&provider, clock, Arc::new(verifier))?;
    Ok(Arc::new(peer_tls::apply_client_defaults(config.with_no_client_auth())))
}
