//! Imports data from another server, preserving its ids, times and secrets. Only operators may import, and no emails
//! are sent.
//!
//! Objects that need no special handling, such as groups and policies, are created by the usual functions. Nothing is
//! written on error.

mod consent;
mod person;
mod subject;
mod token;

use raft_store_core::{Abort, Read, Tx};
use serde_json::json;

pub use consent::approve;
pub use person::{FormerPerson, differences, person};
pub use subject::pairwise_subject;
pub use token::{FormerToken, refresh_token, refresh_token_counts};

pub use crate::authentication::factor::FormerFactors;
pub use crate::clients::client::former::{FormerClient, FormerSecret, client, client_differences};
pub use crate::lifecycle::imported::{Entry, Ledger};
pub use crate::lifecycle::rules::take_over as rules;

use crate::access::{self, Allowed, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::RealmId;

/// The reason why a record was not imported.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct NotTaken(pub &'static str);

impl Refusal for NotTaken {
    fn kind(&self) -> (Class, &'static str) {
        (Class::Unfit, "not-imported")
    }
}

/// Returns the realm's import ledger, or `None` if the upgrade is not finalised.
///
/// # Errors
/// When the caller is not an operator, or storage fails.
pub fn ledger(read: &impl Read, realm: &RealmId, caller: &Caller) -> Result<Option<Ledger>, Abort> {
    access::may(read, realm, caller, Right::Operate)?;
    Ledger::of(read, realm)
}

/// Writes an audit event for something imported for a user that has no event of its own.
fn record(tx: &mut Tx<'_>, allowed: &Allowed<'_>, person: crate::UserId, kind: &str) -> Result<(), Abort> {
    allowed.record(tx, "user.import", &person.to_string(), json!({ "kind": kind }))
}
