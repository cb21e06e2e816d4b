//! Access to the admin API at a realm's URL, with the tokens that `woadctl login` saves.

mod errors;
mod file;
mod oauth;
mod transport;

pub(crate) use errors::{not_signed_in_error, operator_only_error};
pub(crate) use file::{LoginFile, LoginServer, SavedLogin};
pub(crate) use oauth::OAuthClient;
pub(crate) use transport::LoginTransport;
