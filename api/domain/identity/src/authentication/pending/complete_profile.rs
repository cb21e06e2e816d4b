//! The step of people whose profile lacks something that the realm has come to ask for: they fill it in.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};

use super::live::{LivePending, NoPending, look};
use super::record::advance;
use crate::access::Caller;
use crate::obstacle::Obstacle;
use crate::opaque::TokenHash;
use crate::realm::{self, ProfileField, ProfileFields, Realms};
use crate::user::{self, InvalidUser, Provenance, UserPatch};
use crate::{Decided, refuse};

/// Why the sign-in doesn't go on.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ProfileNotComplete {
    /// It waits for something else, or is over.
    #[error(transparent)]
    NoPending(#[from] NoPending),
    /// These fields have no value, or none that can be taken.
    #[error("{} fields are missing or wrong", .0.len())]
    Fields(Vec<(ProfileField, Option<InvalidUser>)>),
}

/// The fields that a pending sign-in waits for; none: it waits for something else.
///
/// # Errors
/// When storage fails.
pub fn missing_fields(read: &impl Read, pending: &LivePending) -> Result<Vec<ProfileField>, Abort> {
    if pending.missing != Some(Obstacle::ProfileIncomplete) {
        return Ok(Vec::new());
    }
    let realm = realm::get(read, &pending.user.key.0)?;
    Ok(realm.map(|realm| realm.row.profile_fields().missing(&pending.user.row)).unwrap_or_default())
}

/// Fills in the missing fields, and no other: `value` says what the person wrote into each. The sign-in goes on under the hash of a
/// fresh token: `next`. `realm` must be read in the same transaction.
///
/// # Errors
/// Inner: see [`ProfileNotComplete`]; nothing is written then.
pub fn complete_profile(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    token: &TokenHash,
    value: impl Fn(&ProfileField) -> String,
    next: TokenHash,
    caller: &Caller,
) -> Decided<(), ProfileNotComplete> {
    let pending = match look(tx, &realm.key, token)? {
        Ok(pending) => pending,
        Err(none) => return refuse(none.into()),
    };
    let missing = missing_fields(tx, &pending)?;
    if missing.is_empty() {
        return refuse(NoPending.into());
    }
    let id = pending.user.key.1;
    // Attributes are set all together.
    let attributes = missing.iter().any(|field| field.attribute().is_some());
    let attributes = attributes.then(|| pending.user.row.attributes.clone());
    let mut patch = UserPatch { attributes, ..UserPatch::default() };
    let mut faults = Vec::new();
    for field in missing {
        let value = value(&field);
        match ProfileFields::set(&field, &value, &mut patch) {
            Ok(()) if !value.trim().is_empty() => {}
            Ok(()) => faults.push((field, None)),
            Err(invalid) => faults.push((field, Some(invalid))),
        }
    }
    if !faults.is_empty() {
        return refuse(ProfileNotComplete::Fields(faults));
    }
    // Whoever proved who they are may answer what they are asked, also where people change nothing themselves.
    let caller = caller.as_user(id).entrusted();
    let changed = user::update(tx, realm, id, &patch, None, Provenance::Themselves, &caller)?;
    if changed.into_inner().is_err() {
        // Cannot happen: each value was checked, and none of them can be taken by somebody else.
        return refuse(NoPending.into());
    }
    advance(tx, &realm.key, (token, next), pending.record, &[])?;
    Ok(TxDecision::Commit(Ok(())))
}
