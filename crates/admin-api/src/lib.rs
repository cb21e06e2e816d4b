//! Request types and endpoints of the admin API, shared by `woadctl` and the node.
//!
//! An [`Endpoint`] holds the method, path, query parameters and body type of an operation. The node's routes and its
//! OpenAPI document are generated from the endpoints, and `woadctl` calls them, so a field added here is known to all
//! three.

pub mod authorisation;
pub mod backup;
pub mod client;
pub mod cluster;
pub mod configuration;
pub mod csv;
mod endpoint;
pub mod erasure;
pub mod exchange;
mod fields;
pub mod group;
pub mod group_request;
pub mod idm;
pub mod import;
pub mod invitation;
pub mod letter;
pub mod lifecycle;
mod object;
pub mod order;
pub mod outbox;
pub mod policy;
pub mod realm;
pub mod registration;
pub mod role;
pub mod rules;
pub mod scope;
mod secret;
pub mod settings;
mod shell;
pub mod span;
pub mod user;
pub mod voms;

pub use endpoint::{Body, Endpoint, Method, Nothing};
pub use fields::given;
pub use object::Object;
pub use secret::Secret;
pub use shell::ShellVariable;
