//! OpenID Federation: resolves trust chains, both for clients of this server and for upstream providers.

mod registration;
mod resolver;

pub use registration::{FederationRegistrationError, register_automatically, register_explicitly};

pub(crate) use resolver::{EntityRequirements, TrustChainResolver};
