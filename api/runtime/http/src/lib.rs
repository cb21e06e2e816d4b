//! The HTTP runtime shared by all endpoints: request context, authentication, errors, limits and the server.
//!
//! A protocol declares [`Routes`], each with a [`Requirement`] that turns a request into its handler's input.
//! [`edge::wrap`] adds limits, headers, logging and metrics around them, and [`server::serve`] serves the connections.

pub mod answers;
mod anyone;
pub mod bearer;
pub mod body;
pub mod browser;
pub mod call;
pub mod certificates;
pub mod client_keys;
mod cluster_news;
pub mod context;
pub mod cookie;
mod counted;
pub mod credentials;
pub mod device_flow;
mod dpop;
pub mod edge;
pub mod error;
pub mod form;
pub mod forwarded;
mod glances;
mod guarded;
pub mod host;
pub mod idempotency;
pub mod incoming;
mod issuer_path;
pub mod json;
mod leftover;
pub mod limits;
pub mod listings;
pub mod load;
pub mod media;
pub mod metrics;
pub mod multipart;
pub mod operation;
pub mod own_data;
pub mod page;
pub mod passwords;
mod presentation;
mod proof;
pub mod qr_code;
pub mod rates;
mod route;
pub mod server;
pub mod services;
pub mod session_cookie;
mod steps;
mod walk;

#[cfg(test)]
mod client_keys_test;
#[cfg(test)]
#[path = "../../../../crates/outgoing/src/test_server.rs"]
mod test_server;
#[cfg(test)]
mod testing;

pub use answers::Answers;
pub use anyone::{AnyoneCall, session_caller};
pub use bearer::{Accepts, Bearer, BearerCall, BearerError, ScimCall, UserinfoCall};
pub use call::{ClientCall, PublicCall, QueryCall, TokenCall};
pub use certificates::{CertificateFault, ClientCertificates, ClientChain, Judge, NoCertificate};
pub use client_keys::ClientKeys;
pub use cluster_news::{ClusterNews, Fares};
pub use context::{Peer, RequestContext};
pub use counted::TooMany;
pub use credentials::Credentials;
pub use device_flow::DeviceFlow;
pub use error::{Code, IamError, OAuthError, Problem, RequestRejected, ScimError, ScimType, Shape, Unavailable};
pub use form::Form;
pub use forwarded::{ForwardedHeader, Proxies};
pub use incoming::{BodyError, Incoming, Rejection};
pub use listings::{Listings, aside};
pub use load::{Load, LoadLimits, LoadMetrics};
pub use metrics::{DeviceCodeStep, HashOutcome, Metrics, RegistrationOutcome, SignInOutcome, TokenOutcome};
pub use page::{ErrorPage, OwnFormCall, PageCall, PageFault, PageRenderer, ParametersCall, error_page};
pub use passwords::{PasswordPool, PoolError, Turn};
pub use route::{Requirement, Requires, Route, Routes};
pub use services::{Random, Services, SessionCheck, SystemRandom};
pub use steps::{Pace, in_steps};
pub use walk::walk;
pub use woad_admission::Network;

/// The server's version. Packagers can override it by setting `WOAD_VERSION` at build time.
pub const VERSION: &str = match option_env!("WOAD_VERSION") {
    Some(version) => version,
    None => env!("CARGO_PKG_VERSION"),
};

/// The `@type` of a log line that reports a failed user sign-in or client authentication. This is INDIGO IAM's event
/// name.
pub const REFUSED_SIGN_IN: &str = "IamAuthenticationFailureEvent";

/// Returns every table that requests write to: the domain's tables and the idempotency key table.
#[must_use]
pub fn tables() -> Vec<raft_store_core::Declared> {
    let own = raft_store_core::Declared::of::<idempotency::Records>();
    woad_identity::tables().into_iter().chain([own]).collect()
}
