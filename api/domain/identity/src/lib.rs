//! The identity domain: realms, keys, clients, scopes and tokens, as pure functions over a transaction or a view.
//!
//! Nothing here does I/O, reads a clock or generates random numbers: the time comes from the cluster ([`Read::now`])
//! and randomness is passed in as an argument. The two exceptions are [`tokens::keys::generate()`], which generates a key, and
//! the blinding inside a signature. A function that writes returns [`TxResult`]: the inner result is the domain
//! outcome, and the [`TxDecision`] around it says whether to commit.
//!
//! [`Read::now`]: raft_store_core::Read::now

pub mod access;
pub mod authentication;
pub mod clients;
pub mod cluster_settings;
mod domain_error;
pub mod events;
#[doc(hidden)]
pub mod fuzz;
pub mod ids;
mod json;
pub mod lifecycle;
pub mod listing;
pub mod mentions;
pub mod mutant;
pub mod opaque_token;
pub mod protocols;
pub mod query_cache;
pub mod realms;
mod record_key;
pub mod references;
pub mod restore;
pub mod tables;
pub mod text;
pub mod tokens;
pub mod transaction_step;
pub mod unchecked;
pub mod users;

#[cfg(test)]
mod golden;
#[cfg(test)]
mod golden_tables_test;
#[cfg(test)]
mod testing;

use raft_store_core::{AbortError, TxDecision};

pub use access::{Caller, Principal};
pub use domain_error::{ClassifiedError, DomainError, ErrorClass};
pub use ids::{ClientId, GroupId, InvalidIdError, InvitationId, Kid, RealmId, RequestId, SourceId, UserId, VoName};
pub use record_key::{KeyPart, PairKey, RecordKey};
pub use tables::{late_indexes, tables};

/// The result of a function that writes. The inner result is the domain outcome or error; the outer error aborts the
/// transaction, for example because the caller lacks the permission or storage fails.
pub type TxResult<T, E> = Result<TxDecision<Result<T, E>>, AbortError>;

/// Returns a domain error without writing anything.
///
/// # Errors
/// Never: `error` is the inner result.
pub const fn fail<T, E>(error: E) -> TxResult<T, E> {
    Ok(TxDecision::NoWrite(Err(error)))
}
