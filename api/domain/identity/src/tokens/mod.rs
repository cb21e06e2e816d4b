//! Tokens for clients, from the authorization request to expiry or revocation.

pub mod audience;
pub mod consent;
pub mod credential_holder;
pub mod discovery;
pub(crate) mod endpoints;
pub mod grant;
pub mod keys;
pub mod realm_scope;
pub mod scope;
pub mod scope_policy;
pub mod sender_constraint;
pub mod token;
