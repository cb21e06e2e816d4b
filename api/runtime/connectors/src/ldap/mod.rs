//! LDAP directories: LDAP version 3 over TLS, including Active Directory's peculiarities.
//!
//! `ldap3` panics on malformed responses, so every call into it runs in a separate task. Referrals are never followed.

mod connection;
mod entry;
mod filter;
mod graph;
mod person;
mod pool;

use tokio::task::JoinSet;

pub(crate) use connection::{Connection, Pages};
pub(crate) use filter::changed_since;
pub(crate) use graph::Graph;
pub(crate) use person::{Looked, Wanted, attributes, group_base, look_up, said};
pub(crate) use pool::{Pool, connect};

use crate::fault::Fault;

/// Runs a future in a separate task, which is aborted when the caller stops waiting for it.
pub(crate) async fn apart<T: Send + 'static>(
    work: impl Future<Output = Result<T, Fault>> + Send + 'static,
) -> Result<T, Fault> {
    let mut task = JoinSet::new();
    task.spawn(work);
    task.join_next().await.and_then(Result::ok).unwrap_or_else(|| Err(entry::malformed()))
}
