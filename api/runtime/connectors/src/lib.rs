//! Connectors to identity sources: LDAP directories, OpenID Connect and OAuth 2 providers, SAML metadata feeds, and web
//! services that supply groups.
//!
//! No transaction waits for another server: the source is queried first, and [`woad_identity_sources`] writes the
//! result afterwards. A [`SourceConnector`] holds the state that a node keeps for a source between requests.

mod endpoint;
mod error;
pub mod federation;
mod user_refresh;
mod ldap;
mod key_generation;
mod password;
pub mod provider;
mod connector;
pub mod saml_sp;
pub mod sync;
pub mod connection_test;
mod context;

pub use error::ConnectorError;
pub use user_refresh::{UserRefreshError, confirm_session, refresh_user, has_queryable_source};
pub use key_generation::with_generated_key;
pub use password::verify_password;
pub use connector::SourceConnector;
pub use context::SourceRequestContext;
