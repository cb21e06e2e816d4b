//! LDAP directories: LDAP version 3 over TLS, including Active Directory's peculiarities.
//!
//! `ldap3` panics on malformed responses, so every call into it runs in a separate task. Referrals are never followed.

pub(crate) mod account_status;
mod connection;
mod entry;
mod filter;
mod group_graph;
pub(crate) mod groups;
mod lookup;
mod pool;

use tokio::task::JoinSet;

pub(crate) use connection::{LdapConnection, OPERATION_TIMEOUT, PagedSearch};
pub(crate) use filter::changed_since;
pub(crate) use group_graph::GroupGraph;
pub(crate) use lookup::{
    LookupKey, LookupOutcome, check_group_names, list_first_logins, look_up_user, to_source_attributes,
    user_attribute_names,
};
pub(crate) use pool::{ConnectionPool, with_failover};

use crate::error::ConnectorError;

/// Runs a future in a separate task, which is aborted when the caller stops waiting for it.
pub(crate) async fn run_isolated<T: Send + 'static>(
    work: impl Future<Output = Result<T, ConnectorError>> + Send + 'static,
) -> Result<T, ConnectorError> {
    let mut task = JoinSet::new();
    task.spawn(work);
    task.join_next().await.and_then(Result::ok).unwrap_or_else(|| Err(entry::malformed_response()))
}
