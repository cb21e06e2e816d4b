//! Imports data from another server, preserving its IDs, times and secrets. Only operators may import, and no emails
//! are sent.
//!
//! Objects that need no special handling, such as groups and policies, are created by the usual functions. Nothing is
//! written on error.

mod consent;
mod subject;
mod token;
mod user;

use raft_store_core::{AbortError, Read, Tx};
use serde_json::json;

pub use consent::create_consent;
pub use subject::set_pairwise_subject;
pub use token::{ImportedRefreshToken, create_refresh_token, has_refresh_token};
pub use user::{ImportedUser, create_user, diff_user};

pub use crate::authentication::factor::ImportedFactors;
pub use crate::clients::client::import::{ImportedClient, ImportedSecret, create_client, diff_client};
pub use crate::clients::client::import_problems::list_client_problems;
pub use crate::lifecycle::aup::import as aup;
pub use crate::lifecycle::import_ledger::{ImportLedger, LedgerEntry};

use crate::access::{self, Caller, Permission, WriteAccess};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::RealmId;

/// The reason why a record was not imported.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct NotImportedError(pub &'static str);

impl ClassifiedError for NotImportedError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::Unprocessable, "not-imported")
    }
}

/// Returns the realm's import ledger, or `None` if the upgrade is not finalised.
///
/// # Errors
/// When the caller is not an operator, or storage fails.
pub fn load_ledger(read: &dyn Read, realm: &RealmId, caller: &Caller) -> Result<Option<ImportLedger>, AbortError> {
    access::authorize(read, realm, caller, Permission::Operate)?;
    ImportLedger::load(read, realm)
}

/// Writes an audit event for something imported for a user that has no event of its own.
fn record_import(tx: &mut Tx<'_>, access: &WriteAccess<'_>, user: crate::UserId, kind: &str) -> Result<(), AbortError> {
    access.record_event(tx, "user.import", &user.to_string(), json!({ "kind": kind }))
}
