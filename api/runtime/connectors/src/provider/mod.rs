//! The client side of upstream OpenID Connect and OAuth 2 providers.

mod callback;
mod client;
mod discovery;
mod introspection;
mod code_exchange;

pub use callback::{UpstreamLoginError, UpstreamLoginOutcome, handle_callback};
pub use introspection::{TrustedProvider, introspect, find_trusted_provider};

pub(crate) use callback::process_identity;
pub(crate) use discovery::DiscoveryCache;
