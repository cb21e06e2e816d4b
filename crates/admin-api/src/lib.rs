//! Request types and endpoints of the admin API, shared by `woadctl` and the node.
//!
//! An [`Endpoint`] holds the method, path, query parameters and body type of an operation. The node's routes and its
//! OpenAPI document are generated from the endpoints, and `woadctl` calls them, so a field added here is known to all
//! three.

pub mod access_review;
pub mod app_policy;
pub mod app_role;
pub mod audit;
pub mod aup;
pub mod backup;
pub mod certificate_request;
pub mod claim;
pub mod client;
pub mod cluster;
pub mod configuration;
pub mod csv;
pub mod deletion_request;
pub mod duration;
pub mod email_template;
mod endpoint;
pub mod erasure;
pub mod exchange;
pub mod explain;
pub mod federation;
pub mod group;
pub mod group_request;
pub mod hook;
pub mod identity_source;
pub mod import;
pub mod invitation;
pub mod lifecycle;
pub mod login;
mod object;
mod optional_fields;
pub mod organisation;
pub mod outbox;
pub mod realm;
pub mod realm_restore;
pub mod registration;
pub mod report;
pub mod role;
pub mod scope;
pub mod scope_list;
pub mod scope_policy;
mod secret;
pub mod settings;
mod shell;
pub mod sign_in_rule;
pub mod signing_key;
pub mod subscription;
pub mod user;
pub mod user_list;
pub mod voms;
pub mod workload_issuer;

pub use endpoint::{BodyRequirement, EmptyBody, Endpoint, Method};
pub use object::JsonObject;
pub use optional_fields::deserialize_non_null;
pub use secret::Secret;
pub use shell::ShellVariable;
