//! OpenID Federation: resolves trust chains, both for clients of this server and for upstream providers.

mod registration;
mod trust_chain_resolver;

pub use registration::{FederationRegistrationError, register_automatically, register_explicitly};

pub(crate) use trust_chain_resolver::{EntityRequirements, TrustChainResolver};
