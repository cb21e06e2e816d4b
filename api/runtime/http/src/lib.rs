//! The HTTP runtime shared by all endpoints: request context, authentication, errors, limits and the server.
//!
//! A protocol declares [`Routes`], each with a [`RouteRequirement`] that turns a request into its handler's input.
//! [`middleware::wrap`] adds limits, headers, logging and metrics around them, and [`server::serve`] serves the
//! connections.

mod archive_reader;
mod auth_attempt;
mod auth_throttle;
pub mod bearer;
pub mod body;
pub mod certificates;
mod client_authentication;
pub mod client_keys;
mod client_proof;
mod cluster_health;
pub mod context;
pub mod cookie;
mod cors;
pub mod credentials;
pub mod data_export;
pub mod device_flow_limiter;
mod dpop;
mod drain_body;
pub mod error;
mod extension_metrics;
pub mod form;
pub mod forwarded;
pub mod host;
pub mod idempotency;
pub mod incoming;
mod issuer_path;
pub mod json;
mod json_response;
pub mod limits;
pub mod listings;
pub mod load_shedding;
pub mod media_type;
pub mod metrics;
pub mod middleware;
pub mod multipart;
pub mod operation;
mod optional_auth;
mod pacing;
pub mod page;
mod page_size;
pub mod password_pool;
pub mod path;
mod permission_check;
mod public_call;
pub mod qr_code;
pub mod rate_limit;
mod rate_limit_error;
pub mod rejection_responder;
mod route;
mod rule_denial;
mod security_headers;
pub mod server;
pub mod services;
pub mod session_cookie;
mod staleness;
mod staleness_hints;
mod table_scan;
mod view_cache;

#[cfg(test)]
mod client_keys_test;
#[cfg(test)]
#[path = "../../../../crates/outgoing/src/test_server.rs"]
mod test_server;
#[cfg(test)]
mod testing;

pub use archive_reader::ArchiveReader;
pub use bearer::{BearerCall, BearerError, ScimCall, TokenLocation, UserinfoCall, VerifiedBearer};
pub use certificates::{
    CertificateAuthError, ClientCertChain, ClientCertError, ClientCertValidator, ClientCertificates, IssuedProxy,
    PendingCertificateKey, ProxyError, VerifiedProxy,
};
pub use client_authentication::{ClientCall, QueryCall, TokenCall};
pub use client_keys::ClientKeyCache;
pub use cluster_health::{ClusterHealthProvider, ClusterHealthSummary, NodeRole, NodeSummary};
pub use context::{Peer, RequestContext};
pub use credentials::Credentials;
pub use device_flow_limiter::DeviceFlowLimiter;
pub use error::{
    ErrorFormat, HttpRequestError, IamError, OAuthError, OAuthErrorCode, Problem, ScimError, ScimType, UnavailableError,
};
pub use extension_metrics::ExtensionMetrics;
pub use form::Form;
pub use forwarded::{ForwardedHeader, TrustedProxies};
pub use incoming::{BodyError, IncomingRequest, Rejection};
pub use json_response::json_response;
pub use listings::{ListingCache, run_blocking};
pub use load_shedding::{LoadLimits, LoadMetrics, LoadShedder};
pub use metrics::{DeviceCodeStep, HashOutcome, Metrics, RegistrationOutcome, SignInOutcome, TokenOutcome};
pub use optional_auth::{ClientPath, OptionalAuthCall, find_session_caller};
pub use pacing::{WorkPacer, run_in_steps};
pub use page::{
    CsrfCheckedCall, ErrorPage, PageCall, PageErrorKind, PageRenderer, RawParametersCall, render_error_page,
};
pub use password_pool::{PasswordPool, PasswordPoolError, SignInPermit};
pub use path::{NoPath, WithPath};
pub use permission_check::PermissionCheck;
pub use public_call::PublicCall;
pub use rate_limit_error::RateLimitError;
pub use rejection_responder::RejectionResponder;
pub use route::{RequirementKind, Route, RouteRequirement, Routes};
pub use services::{RandomSource, Services, SessionCheck, SystemRandom};
pub use staleness_hints::StalenessHints;
pub use table_scan::scan_table;
pub use woad_admission::IpNetwork;
pub use woad_identity::text::user_agent;

/// The server's version. Packagers can override it by setting `WOAD_VERSION` at build time.
pub const VERSION: &str = match option_env!("WOAD_VERSION") {
    Some(version) => version,
    None => env!("CARGO_PKG_VERSION"),
};

/// The `@type` of a log line that reports a failed user sign-in or client authentication. This is INDIGO IAM's event
/// name.
pub const AUTH_FAILURE_EVENT: &str = "IamAuthenticationFailureEvent";

/// Returns every table that requests write to: the domain's tables and the idempotency key table.
#[must_use]
pub fn tables() -> Vec<raft_store_core::TableDescriptor> {
    let idempotency_table = raft_store_core::TableDescriptor::for_table::<idempotency::IdempotencyRecords>();
    woad_identity::tables().into_iter().chain([idempotency_table]).collect()
}
