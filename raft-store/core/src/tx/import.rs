//! Writes markers, sealed fields and audit chains that come from another store.

use super::Tx;
use crate::abort::{AbortCause, AbortError};
use crate::audit::{AuditChain, ChainBase, StoredEvent};
use crate::ids::{ClusterLevel, MarkerId};
use crate::kv::Keyspace;
use crate::layout;
use crate::read::Read as _;
use crate::seal::SealedValue;
use crate::table::Table;
use crate::view::SealedField;
use crate::wire::{AuditImport, mutation};

impl Tx<'_> {
    /// Creates the marker with this encoded key. An existing marker keeps its revision.
    ///
    /// # Errors
    /// An [`AbortError`], to be passed on with `?`.
    pub fn import_marker(&mut self, id: MarkerId, key: &[u8]) -> Result<(), AbortError> {
        let physical = layout::marker_key(id, key);
        let value = self.view.kv.get(Keyspace::State, &physical)?;
        self.guard(physical.clone(), value.as_deref().and_then(layout::parse_revision));
        if value.is_none() {
            self.touched_keys.insert(physical);
        }
        Ok(())
    }

    /// Seals a value within a record's encoded fields with this store's keys, unless this store can already open it.
    ///
    /// # Errors
    /// When the node is sealed, or the range does not fit the value.
    pub fn reseal<T: Table>(&self, key: &T::Key, fields: &mut [u8], sealed: &SealedField) -> Result<(), AbortError> {
        let invalid_range = || AbortError::corrupt("position of a sealed field");
        let ciphertext = fields.get_mut(sealed.range.clone()).ok_or_else(invalid_range)?;
        if self.unseal::<T>(key, &SealedValue(ciphertext.to_vec())).is_ok_and(|opened| opened == sealed.plaintext) {
            return Ok(());
        }
        let SealedValue(resealed) = self.seal::<T>(key, &sealed.plaintext)?;
        if resealed.len() != ciphertext.len() {
            return Err(invalid_range());
        }
        ciphertext.copy_from_slice(&resealed);
        Ok(())
    }

    /// Starts a chain after its pruned events. Does nothing unless the chain is empty.
    ///
    /// # Errors
    /// An [`AbortError`], to be passed on with `?`.
    pub fn import_audit_base(&mut self, chain: &AuditChain, base: &ChainBase) -> Result<(), AbortError> {
        self.push_audit_import(chain, 0, base.to_bytes())
    }

    /// Appends an event with its original index, time and digests. Does nothing unless the event's number follows the
    /// chain's head. The event is not verified, so a chain that was tampered with stays visibly broken.
    ///
    /// # Errors
    /// An [`AbortError`], to be passed on with `?`.
    pub fn import_audit_event(&mut self, chain: &AuditChain, event: &StoredEvent) -> Result<(), AbortError> {
        self.push_audit_import(chain, event.number, event.to_value())
    }

    fn push_audit_import(&mut self, chain: &AuditChain, number: u64, value: Vec<u8>) -> Result<(), AbortError> {
        if self.level() < ClusterLevel::RELEASE_0_4 {
            return Err(AbortCause::LevelTooLow("importing an audit chain").into());
        }
        let chain = chain.name().to_owned();
        self.audit_mutations.push(mutation::Kind::AuditImport(AuditImport { chain, number, value }));
        Ok(())
    }
}
