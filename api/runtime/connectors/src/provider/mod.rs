//! The client side of upstream OpenID Connect and OAuth 2 providers.

mod arrive;
mod client;
mod discovery;
mod introspection;
mod redeem;

pub use arrive::{NotWelcome, Welcome, arrive};
pub use introspection::{Trusted, introspect, trusted_for};

pub(crate) use arrive::receive;
pub(crate) use discovery::Discovered;
