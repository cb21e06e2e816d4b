//! A read-only view of an evaluated transaction, for audit observers.

use super::{Tx, decode};
use crate::abort::AbortError;
use crate::key::Key;
use crate::layout;
use crate::table::Table;
use crate::view::View;

/// Reads a transaction and the state it ran on, without recording guards. Do not use it for the transaction's own
/// decisions: they could depend on data that another transaction changes.
#[derive(Clone, Copy)]
pub struct EvaluatedTx<'t, 'v>(&'t Tx<'v>);

impl<'t, 'v> EvaluatedTx<'t, 'v> {
    /// Wraps a transaction whose closure has returned.
    #[must_use]
    pub const fn new(tx: &'t Tx<'v>) -> Self {
        Self(tx)
    }

    /// Returns the audit events that a commit would add, as chain names and bodies.
    pub fn events(self) -> impl Iterator<Item = (&'t str, &'t [u8])> {
        self.0.audit_events.iter().map(|event| (event.chain.as_str(), event.body.as_slice()))
    }

    /// Returns the state before the transaction.
    #[must_use]
    pub const fn before(self) -> &'t View<'v> {
        &self.0.view
    }

    /// Returns the record that the transaction writes at a key; `None` if it writes none there.
    ///
    /// # Errors
    /// When the record cannot be decoded.
    pub fn written_row<T: Table>(self, key: &T::Key) -> Result<Option<T::Row>, AbortError> {
        match self.0.rows.get(&layout::row_key(T::ID, &key.to_bytes())) {
            Some(super::PendingWrite::Put { fields, .. }) => decode::<T>(fields).map(Some),
            _ => Ok(None),
        }
    }
}
