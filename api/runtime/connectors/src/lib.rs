//! Connectors to identity sources: LDAP directories, OpenID Connect and OAuth 2 providers, SAML metadata feeds, and web
//! services that supply groups. [`hooks`] asks a realm's hooks.
//!
//! No transaction waits for another server: the source is queried first, and [`woad_identity_sources`] writes the
//! result afterwards. A [`SourceConnector`] holds the state that a node keeps for a source between requests.
//!
//! Some functions return a boxed future, because the body of an `async fn` is compiled again in each crate that awaits
//! it (ADR 89).

mod attribute_endpoint;
pub mod client_document;
pub mod connection_check;
mod connector;
mod context;
mod error;
pub mod federation;
pub mod hooks;
mod key_generation;
mod ldap;
pub mod ldap_sync;
mod lookup_cache;
pub mod mapping_preview;
pub mod oidc_upstream;
mod password;
pub mod saml_client_metadata;
pub mod saml_sp;
mod store_user;
mod user_refresh;

#[cfg(test)]
#[path = "../../../../crates/outgoing/src/test_server.rs"]
mod test_server;
#[cfg(test)]
mod testing;
#[cfg(test)]
mod user_refresh_test;

pub use connector::SourceConnector;
pub use context::SourceRequestContext;
pub use error::ConnectorError;
pub use key_generation::{generate_federation_key, with_generated_key};
pub use password::verify_password;
pub use user_refresh::{UserRefreshError, confirm_session, has_queryable_source, is_refresh_due, refresh_user};
