//! Finds the email addresses of erased users in a restored state.
//!
//! A record can have an address before the user has it, or before the user exists: an invitation is the usual case. A
//! completed erasure keeps only fingerprints, so the restored records' addresses are compared with those.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{AbortError, Table, View};

use super::fingerprint::{FingerprintHasher, UserFingerprint};
use crate::clients::client::Clients;
use crate::events::outbox::Outbox;
use crate::ids::RealmId;
use crate::lifecycle::invitation::Invitations;
use crate::lifecycle::registration::RegistrationRequests;

/// Number of records read per batch.
const BATCH_SIZE: usize = if cfg!(test) { 2 } else { 1_000 };

/// The email addresses in a realm's emails, invitations, registration requests and client contacts that have one of the
/// given fingerprints.
pub(super) struct RestoredEmails(BTreeMap<UserFingerprint, BTreeSet<String>>);

impl RestoredEmails {
    pub(super) fn find<'a>(
        view: &View<'_>,
        realm: &RealmId,
        hasher: &FingerprintHasher,
        fingerprints: impl Iterator<Item = &'a Vec<u8>>,
    ) -> Result<Self, AbortError> {
        let fingerprints = fingerprints.filter_map(|fingerprint| fingerprint.as_slice().try_into().ok());
        let mut matches: BTreeMap<UserFingerprint, _> = fingerprints.map(|key| (key, BTreeSet::new())).collect();
        let mut compare = |address: String| {
            // A contact is free text, and must not be mistaken for an address if it equals an erased user's name.
            if address.contains('@')
                && let Some(addresses) = matches.get_mut(&hasher.hash_login(&address))
            {
                addresses.insert(address);
            }
        };
        for_each_row::<Outbox>(view, realm, |message| compare(message.to))?;
        for_each_row::<Invitations>(view, realm, |invitation| compare(invitation.email))?;
        for_each_row::<RegistrationRequests>(view, realm, |request| compare(request.email))?;
        for_each_row::<Clients>(view, realm, |client| client.contacts.into_iter().for_each(&mut compare))?;
        Ok(Self(matches))
    }

    /// Returns the addresses that have one of an erased user's fingerprints.
    pub(super) fn list(&self, fingerprints: &[Vec<u8>]) -> Vec<String> {
        fingerprints.iter().filter_map(|fingerprint| self.0.get(fingerprint.as_slice())).flatten().cloned().collect()
    }
}

fn for_each_row<T: Table>(view: &View<'_>, realm: &RealmId, mut visit: impl FnMut(T::Row)) -> Result<(), AbortError> {
    let mut after = None;
    loop {
        let records = view.scan::<T>(realm, after.as_ref(), BATCH_SIZE)?;
        let is_last_batch = records.len() < BATCH_SIZE;
        for record in records {
            visit(record.row);
            after = Some(record.key);
        }
        if is_last_batch {
            return Ok(());
        }
    }
}
