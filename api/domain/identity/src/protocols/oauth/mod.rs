//! The OAuth 2.0 grants, from the authorization request to the refresh token.

pub mod authorize;
pub mod code;
pub mod device;
pub mod direct;
pub mod exchange;
pub mod refresh;
