//! What applications get: from a request for authorisation to the end of a token.

pub mod audience;
pub mod authorize;
pub mod binding;
pub mod code;
pub mod consent;
pub mod device;
pub mod direct;
pub mod discovery;
pub(crate) mod endpoints;
pub mod exchange;
pub mod federation;
pub mod grant;
pub mod keys;
pub mod policy;
pub mod presented;
pub mod realm_scope;
pub mod refresh;
pub mod saml;
pub mod scope;
pub mod token;
