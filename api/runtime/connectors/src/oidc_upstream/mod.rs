//! The client side of upstream OpenID Connect and OAuth 2 providers.

mod callback;
mod client;
mod code_exchange;
mod discovery;
mod introspection;
mod online_ca;
mod userinfo;

pub use callback::{UpstreamLoginError, UpstreamLoginOutcome, handle_callback};
pub use introspection::{TrustedProvider, find_trusted_provider, introspect};

pub(crate) use callback::process_identity;
pub(crate) use discovery::DiscoveryCache;
