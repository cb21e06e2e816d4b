//! The identity domain: realms, keys, clients, scopes and tokens, as pure functions over a transaction or a view.
//!
//! The directories group the modules by area: users, lifecycle, clients, authentication, protocols, tokens, realms and
//! events. The modules are re-exported from the crate root, so import paths omit the area: `user` is in `users/`.
//!
//! Nothing here does I/O, reads a clock or generates random numbers: the time comes from the cluster ([`Read::now`])
//! and randomness is passed in as an argument. The two exceptions are [`keys::generate()`], which generates a key, and
//! the blinding inside a signature. A function that writes returns [`TxResult`]: the inner result is the domain
//! outcome, and the [`TxDecision`] around it says whether to commit.
//!
//! [`Read::now`]: raft_store_core::Read::now

pub mod access;
mod authentication;
mod clients;
pub mod domain;
mod domain_error;
mod events;
#[doc(hidden)]
pub mod fuzz;
pub mod ids;
mod json;
mod lifecycle;
pub mod listing;
pub mod opaque;
mod protocols;
mod realms;
pub mod references;
pub mod step;
pub mod tables;
pub mod text;
mod tokens;
mod users;

#[cfg(test)]
mod golden;
#[cfg(test)]
mod golden_tables_test;
#[cfg(test)]
mod testing;

use raft_store_core::{AbortError, TxDecision};

pub use access::{Caller, Principal};
pub use authentication::{backchannel, continuation, csrf, factor, link, logout, password, pending, session, signin};
pub use clients::{client, policy_set};
pub use domain_error::{ClassifiedError, DomainError, ErrorClass};
pub use events::{audit, outbox, rejection, schedule, stats, subscription};
pub use ids::{ClientId, GroupId, InvalidIdError, InvitationId, Kid, RealmId, RequestId, SourceId, UserId, VoName};
pub use lifecycle::{
    activity, aup, email_cursor, email_rate_limit, email_template, erasure, expiry, group_request, import,
    import_ledger, invitation, last_use, registration,
};
pub use protocols::oauth::{authorize, code, device, direct, exchange, refresh};
pub use protocols::{openid_federation, saml_idp, voms};
pub use realms::{applied_config, realm, restore, settings};
pub use tables::{late_indexes, tables};
pub use tokens::{audience, binding, consent, credential, discovery, grant, keys, policy, realm_scope, scope, token};
pub use users::{access_blocker, app_role, data_export, group, identity_source, organisation, review, role, user};

use events::event;

/// The result of a function that writes. The inner result is the domain outcome or error; the outer error is a store
/// failure.
pub type TxResult<T, E> = Result<TxDecision<Result<T, E>>, AbortError>;

/// Returns a domain error without writing anything.
#[expect(clippy::unnecessary_wraps, reason = "matches the return type of every function that writes")]
const fn reject<T, E>(error: E) -> TxResult<T, E> {
    Ok(TxDecision::NoWrite(Err(error)))
}
