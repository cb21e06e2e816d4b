//! Connectors to identity sources: LDAP directories, OpenID Connect and OAuth 2 providers, SAML metadata feeds, and web
//! services that supply groups.
//!
//! No transaction waits for another server: the source is queried first, and [`woad_identity_sources`] writes the
//! result afterwards. A [`Remote`] holds the state that a node keeps for a source between requests.

mod endpoint;
mod fault;
pub mod federation;
mod fresh;
mod ldap;
mod own_key;
mod password;
pub mod provider;
mod remote;
pub mod saml;
pub mod sync;
pub mod trial;
mod write;

pub use fault::Fault;
pub use fresh::{NotFresh, confirm_session, freshen, has_queryable_source};
pub use own_key::with_key;
pub use password::prove;
pub use remote::Remote;
pub use write::Asker;
