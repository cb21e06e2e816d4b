//! Asks identity managers: directories, OpenID Connect and OAuth 2 providers, sources of SAML metadata, and web services that tell groups.
//!
//! No transaction waits for another server: a manager is asked first, and what it said is written afterwards by
//! [`woad_identity_sources`]. What a node keeps of a manager between requests is its [`Remote`].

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
