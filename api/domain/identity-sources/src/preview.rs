//! Previews the effect of an identity source's settings on a user.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, EvaluatedTx, Read, StoredRecord, Tx, TxDecision};
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::access::{self, Permission};
use woad_identity::realms::realm::Realms;
use woad_identity::users::user::{LinkedIdentity, UserStatus};
use woad_identity::{Caller, RealmId, UserId, unchecked};

use crate::mapping::{MappedUser, SourceAttributes, UserMapping};
use crate::resolve_group_path::resolve_group_path;
use crate::upsert::{AccountChange, UpsertRequest, upsert_user};

/// The parts of an account that an identity source controls.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "Snapshot")]
pub struct AccountSnapshot {
    /// The account's user name in Woad.
    pub user_name: String,
    /// The given name and family name.
    pub name: String,
    /// The primary email address.
    pub email: String,
    /// Whether the user is active, that is, not suspended.
    pub active: bool,
    /// The user's attributes.
    pub attributes: BTreeMap<String, String>,
    /// The full names of the user's groups.
    pub groups: Vec<String>,
}

/// The effect that an identity source's settings would have on a user.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "Preview")]
pub struct MappingPreview {
    /// `same`, `changed`, `created`, `moved`, `suspended` or `left-out`.
    pub outcome: &'static str,
    /// The claims or attributes that the source returned.
    #[serde(rename = "said")]
    pub source_attributes: BTreeMap<String, Vec<String>>,
    /// The current account; null if the user has none.
    pub before: Option<AccountSnapshot>,
    /// The account as it would be afterwards.
    pub after: Option<AccountSnapshot>,
    /// Notes on values that would not be imported unchanged, or the reason why the user would get no account.
    pub notes: Vec<String>,
}

fn load_snapshot(read: &dyn Read, realm: &RealmId, id: Option<UserId>) -> Result<Option<AccountSnapshot>, AbortError> {
    let Some(StoredRecord { key, row, .. }) = id.map(|id| unchecked::user::get(read, realm, id)).transpose()?.flatten()
    else {
        return Ok(None);
    };
    Ok(Some(AccountSnapshot {
        name: row.name.as_ref().map_or_default(|name| format!("{} {}", name.given, name.family).trim().to_owned()),
        email: row.primary_email().map_or_default(|email| email.value.clone()),
        active: row.status()? == UserStatus::Active,
        attributes: row.attributes.into_iter().map(|attribute| (attribute.name, attribute.value)).collect(),
        groups: unchecked::group::effective_groups(read, realm, key.1)?
            .into_iter()
            .map(|group| group.full_name)
            .collect(),
        user_name: row.user_name,
    }))
}

/// Simulates the account changes of this user's sign-in without writing anything.
///
/// # Errors
/// When the caller lacks permission, or storage fails.
pub fn preview_mapping(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    mapping: &UserMapping,
    attributes: &SourceAttributes,
    mapped_user: &MappedUser,
    account: Option<&LinkedIdentity>,
    caller: &Caller,
) -> Result<TxDecision<MappingPreview>, AbortError> {
    access::authorize(tx, &realm.key, caller, Permission::Administer)?;
    let source = mapping.source();
    // The IDs derived from this seed are never stored.
    let seed = [0xff; 16];
    let mut notes = mapped_user.notes.clone();
    let mut resolved = Vec::new();
    for path in mapped_user.groups.iter().flatten() {
        let resolution = resolve_group_path(tx, mapping, path, &seed, caller)?;
        resolved.extend(resolution.groups);
        notes.extend(resolution.notes.into_iter().chain(resolution.error));
    }
    let groups = mapped_user.groups.as_ref().map(|_| resolved.as_slice());
    let new_user_id = Some(UserId::from_random(seed));
    let read_ms = tx.now().0;
    let update =
        UpsertRequest { user: mapped_user, groups, account, new_user_id, fetched_at_ms: read_ms, allow_suspend: true };
    let upserted = upsert_user(tx, realm, source, &update, caller)?;
    let mut has_more = upserted.has_more;
    while has_more {
        has_more = upsert_user(tx, realm, source, &update, caller)?.has_more;
    }
    notes.extend(upserted.notes);
    let outcome = match upserted.change {
        AccountChange::Unchanged => "same",
        AccountChange::Changed => "changed",
        AccountChange::Created => "created",
        AccountChange::Moved => "moved",
        AccountChange::Suspended | AccountChange::SuspensionDue => "suspended",
        AccountChange::Skipped(reason) => {
            notes.push(reason.to_string());
            "left-out"
        }
    };
    Ok(TxDecision::NoWrite(MappingPreview {
        outcome,
        source_attributes: attributes.claims.as_map().clone(),
        before: load_snapshot(EvaluatedTx::new(tx).before(), &realm.key, upserted.user)?,
        after: load_snapshot(tx, &realm.key, upserted.user)?,
        notes,
    }))
}
