//! Stores the attributes that hooks return.

use std::collections::BTreeMap;

use raft_store_core::{StoredRecord, Tx, TxDecision};

use crate::access::Caller;
use crate::ids::UserId;
use crate::realms::realm::Realms;
use crate::users::user::{self, Attribute, Provenance, UpdateUserError, UserPatch};
use crate::{TxResult, fail};

/// Sets a user's attributes, and removes those without a value. The audit log names the job `hooks` as the author.
/// Nothing is written if the user already has these values.
///
/// # Errors
/// Inner error: the user does not exist, or cannot have these attributes.
pub fn store_attributes(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: UserId,
    changes: &BTreeMap<String, Option<String>>,
) -> TxResult<(), UpdateUserError> {
    let Some(stored) = user::get(tx, &realm.key, id)? else { return fail(UpdateUserError::NotFound) };
    let provenance = Provenance::Provisioning;
    let mut attributes = stored.row.attributes.clone();
    for (name, value) in changes {
        let is_current =
            |old: &Attribute| old.name == *name && Some(&old.value) == value.as_ref() && !old.is_self_entered();
        if !attributes.iter().any(is_current) {
            attributes.retain(|old| old.name != *name);
            attributes.extend(value.clone().map(|value| Attribute {
                name: name.clone(),
                value,
                provenance: provenance.to_stored(),
            }));
        }
    }
    if attributes == stored.row.attributes {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    let patch = UserPatch { attributes: Some(attributes), ..UserPatch::default() };
    Ok(user::update(tx, realm, id, &patch, None, provenance, &Caller::job("hooks"))?.map(|result| result.map(drop)))
}
