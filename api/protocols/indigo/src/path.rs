//! The path parameters that handlers take. Values stay strings: each handler decides when, and with which error, it
//! rejects a malformed one.

use serde::Deserialize;

/// The path parameters that specify an account and a group.
#[derive(Deserialize)]
pub(crate) struct AccountGroupPath {
    #[serde(rename = "id")]
    pub(crate) account: String,
    pub(crate) group: String,
}

/// The path parameter that specifies an account.
#[derive(Deserialize)]
pub(crate) struct AccountPath {
    pub(crate) account: String,
}

/// The path parameters that specify a client and one of its owners.
#[derive(Deserialize)]
pub(crate) struct ClientOwnerPath {
    pub(crate) client: String,
    pub(crate) account: String,
}

/// The path parameter that specifies a client.
#[derive(Deserialize)]
pub(crate) struct ClientPath {
    pub(crate) client: String,
}

/// The path parameter that specifies an email address.
#[derive(Deserialize)]
pub(crate) struct EmailPath {
    pub(crate) email: String,
}

/// The path parameter that specifies a group.
#[derive(Deserialize)]
pub(crate) struct GroupPath {
    pub(crate) group: String,
}

/// The path parameter that specifies an object by its ID.
#[derive(Deserialize)]
pub(crate) struct IdPath {
    pub(crate) id: String,
}

/// The path parameter that specifies a registration request.
#[derive(Deserialize)]
pub(crate) struct RegistrationPath {
    #[serde(rename = "uuid")]
    pub(crate) request: String,
}

/// The path parameter that specifies the token of an emailed link.
#[derive(Deserialize)]
pub(crate) struct TokenPath {
    pub(crate) token: String,
}

/// The path parameter that specifies a user name.
#[derive(Deserialize)]
pub(crate) struct UserNamePath {
    pub(crate) name: String,
}
