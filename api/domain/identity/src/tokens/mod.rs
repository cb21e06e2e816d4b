//! Tokens for clients, from the authorization request to expiry or revocation.

pub mod audience;
pub mod binding;
pub mod consent;
pub mod credential;
pub mod discovery;
pub(crate) mod endpoints;
pub mod grant;
pub mod keys;
pub mod policy;
pub mod realm_scope;
pub mod scope;
pub mod token;
