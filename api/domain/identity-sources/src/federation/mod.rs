//! OpenID Federation 1.0: entity statements, trust chains, trust marks and metadata policies. This module fetches
//! nothing.
//!
//! Times are seconds since the Unix epoch. Errors are messages for logs and for the entity's operator.

pub mod entity_configuration;
mod metadata_policy;
mod signed_jwks;
mod statement;
mod trust_chain;
mod trust_mark;

#[cfg(test)]
mod metadata_policy_test;

pub use statement::{EntityStatement, STATEMENT_TYPE, configuration_url};
pub use trust_chain::TrustChain;
pub use trust_mark::TrustMark;

/// The entity type of an OpenID provider.
pub const PROVIDER_ENTITY_TYPE: &str = "openid_provider";
/// The entity type of a relying party.
pub const RELYING_PARTY_ENTITY_TYPE: &str = "openid_relying_party";

/// The members of a JSON object, by name.
pub type JsonObject = serde_json::Map<String, serde_json::Value>;
