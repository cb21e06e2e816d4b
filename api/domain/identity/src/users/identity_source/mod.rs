//! Identity sources: the directories and identity providers that users come from.
//!
//! This module holds their records, and the facts that sessions and tokens depend on: which source owns a user, and who
//! has suspended them. Their settings are interpreted in `woad-identity-sources`. A user without a
//! [`SourceLink`](crate::users::user::SourceLink) is a local user of the realm.

mod group_binding;
mod posted_response;
mod record;
mod saml_idp;
pub(crate) mod saml_rejection;
mod scim_key;
mod sync_state;

#[cfg(test)]
mod golden_test;

use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord, Timestamp};

pub use group_binding::{BindingsByExternalId, BindingsOfDirectoryGroup, GroupBinding, GroupBindingKey, GroupBindings};
pub use posted_response::{PostedSamlResponse, PostedSamlResponses};
pub use record::{IdentitySource, IdentitySources, SourcesOfRealm};
pub use saml_idp::{SamlIdpRecord, SamlIdps};
pub(crate) use saml_rejection::SamlRejections;
pub use saml_rejection::{SamlRejection, SamlRejectionCause, list_saml_rejections};
pub use scim_key::{ScimKey, ScimKeys, ScimKeysOfSource, find_valid_key, is_key_valid};
pub use sync_state::{MetadataFeed, SyncReport, SyncState, SyncStates};

use crate::RecordKey as _;
use crate::ids::{RealmId, SourceId};
use crate::users::user::Users;

/// The cluster level from which identity sources exist. Nodes of 0.2 would let a source's users sign in with a local
/// password.
pub const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;

/// Returns the identity source with this ID.
///
/// # Errors
/// When storage fails.
pub fn get(
    read: &dyn Read,
    realm: &RealmId,
    id: &SourceId,
) -> Result<Option<StoredRecord<IdentitySources>>, AbortError> {
    if read.level() < SINCE { Ok(None) } else { read.get::<IdentitySources>(&(realm.clone(), id.clone())) }
}

/// Lists a realm's identity sources in order of ID.
///
/// # Errors
/// When storage fails.
pub fn list(read: &dyn Read, realm: &RealmId) -> Result<Vec<StoredRecord<IdentitySources>>, AbortError> {
    if read.level() < SINCE { Ok(Vec::new()) } else { read.all::<SourcesOfRealm>(realm) }
}

/// Returns the identity source that verifies this user's password, or `None` if their password, if any, is stored
/// locally.
///
/// # Errors
/// When storage fails.
pub fn password_source(read: &dyn Read, user: &StoredRecord<Users>) -> Result<Option<SourceId>, AbortError> {
    let Some(id) = user.row.source_id()? else { return Ok(None) };
    Ok(get(read, user.realm_id(), &id)?.is_some_and(|source| source.row.checks_passwords).then_some(id))
}

/// Returns whether a user's identity source is deleted, no longer lists them, or last authenticated them too long ago.
pub(crate) fn is_unconfirmed(read: &dyn Read, user: &StoredRecord<Users>) -> Result<bool, AbortError> {
    let (Some(managed), Some(id)) = (&user.row.managed, user.row.source_id()?) else { return Ok(false) };
    if managed.missing {
        return Ok(true);
    }
    Ok(match get(read, user.realm_id(), &id)?.map(|source| source.row.login_validity_ms) {
        None => true,
        Some(0) => false,
        Some(validity_ms) => read.has_passed(Timestamp(managed.authenticated_ms).plus_ms(validity_ms)),
    })
}

/// Returns the time from which a user must sign in at their identity source again, if the source sets a limit.
pub(crate) fn login_expiry_ms(read: &dyn Read, user: &StoredRecord<Users>) -> Result<Option<u64>, AbortError> {
    let (Some(managed), Some(id)) = (&user.row.managed, user.row.source_id()?) else { return Ok(None) };
    let validity_ms = get(read, user.realm_id(), &id)?.map_or(0, |source| source.row.login_validity_ms);
    Ok((validity_ms != 0).then(|| managed.authenticated_ms.saturating_add(validity_ms)))
}
