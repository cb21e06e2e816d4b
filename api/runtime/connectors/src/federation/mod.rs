//! OpenID Federation: resolves trust chains, both for clients of this server and for upstream providers.

mod attempts;
mod registration;
mod trust_chain_resolver;

pub use registration::{
    FederationRegistrationError, SignedProof, register_automatically, register_explicitly, renew_trust_chain,
};

pub(crate) use trust_chain_resolver::{EntityRequirements, TrustChainResolver};
