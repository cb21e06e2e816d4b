//! The path parameters that handlers take. Values stay strings: each handler decides when, and with which error, it
//! rejects a malformed one.

use serde::Deserialize;

/// The path parameter that specifies a client.
#[derive(Deserialize)]
pub(crate) struct ClientPath {
    pub(crate) client: String,
}

/// The path parameter that specifies the secret of an emailed link.
#[derive(Deserialize)]
pub(crate) struct SecretPath {
    pub(crate) secret: String,
}

/// The path parameter that specifies an identity source.
#[derive(Deserialize)]
pub(crate) struct SourcePath {
    #[serde(rename = "id")]
    pub(crate) source: String,
}

/// The path parameter that specifies the token of an emailed link.
#[derive(Deserialize)]
pub(crate) struct TokenPath {
    pub(crate) token: String,
}
