//! OpenID Federation 1.0: entity statements, trust chains, trust marks and metadata policies. This module fetches
//! nothing.
//!
//! Times are seconds since the Unix epoch. Errors are messages for logs and for the entity's operator.

mod chain;
mod mark;
pub mod own;
mod policy;
mod statement;

#[cfg(test)]
mod policy_test;

pub use chain::Chain;
pub use mark::Mark;
pub use statement::{STATEMENT_TYPE, Statement, configuration_url};

/// The entity type of an OpenID provider.
pub const PROVIDER: &str = "openid_provider";
/// The entity type of a relying party.
pub const RELYING_PARTY: &str = "openid_relying_party";

/// A JSON object.
pub type Members = serde_json::Map<String, serde_json::Value>;
