//! Request types and endpoints of the admin API, shared by `woadctl` and the node.
//!
//! An [`Endpoint`] holds the method, path, query parameters and body type of an operation. The node's routes and its
//! OpenAPI document are generated from the endpoints, and `woadctl` calls them, so a field added here is known to all
//! three.

pub mod authorization;
pub mod backup;
pub mod client;
pub mod cluster;
pub mod configuration;
pub mod csv;
mod endpoint;
pub mod erasure;
pub mod exchange;
mod optional_fields;
pub mod group;
pub mod group_request;
pub mod identity_source;
pub mod import;
pub mod invitation;
pub mod email_template;
pub mod lifecycle;
mod object;
pub mod user_list;
pub mod outbox;
pub mod scope_policy;
pub mod realm;
pub mod registration;
pub mod role;
pub mod aup;
pub mod scope;
mod secret;
pub mod settings;
mod shell;
pub mod duration;
pub mod user;
pub mod voms;

pub use endpoint::{BodyRequirement, Endpoint, Method, EmptyBody};
pub use optional_fields::given;
pub use object::JsonObject;
pub use secret::Secret;
pub use shell::ShellVariable;
