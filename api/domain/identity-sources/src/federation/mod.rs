//! OpenID Federation 1.0: what entities say of themselves and of each other, and what follows from it. Nothing is fetched here.
//!
//! Times are seconds since 1970. Errors are words for logs, and for whoever runs the entity.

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

/// The type of entity that signs people in.
pub const PROVIDER: &str = "openid_provider";
/// The type of entity that people sign in to.
pub const RELYING_PARTY: &str = "openid_relying_party";

/// A JSON object.
pub type Members = serde_json::Map<String, serde_json::Value>;
