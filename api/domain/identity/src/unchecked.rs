//! Unchecked access for the domain crates that build on this one, such as `woad-enrolment`. They check permissions
//! themselves with [`authorize`](crate::access::authorize), and therefore read without a check.
//!
//! Protocols and pages read through [`authorize_read`](crate::access::authorize_read) instead; `scripts/arrows.py`
//! verifies that they do not use this module.

use raft_store_core::{AbortError, Read, Revision, Timestamp, Tx};
use serde_json::Value;

use crate::access::{Caller, WriteAccess};
use crate::ids::{RealmId, SourceId};

/// User lookups.
pub mod user {
    use raft_store_core::{AbortError, Read, StoredRecord};

    pub use crate::authentication::signin::last_login::last_login;
    use crate::users::access_blocker::{self, AccessMethod};
    pub use crate::users::user::administrators::active_administrators;
    pub use crate::users::user::equivalent_identity::{find_by_caseless_subject, find_by_equivalent_identity};
    pub use crate::users::user::lookup::{
        find_by_certificate, find_by_email, find_by_identity, find_by_name, find_by_subject, get, has_expired,
        is_active, list,
    };
    pub use crate::users::user::managed_fields::{delete_password, list_by_source, set_source_link};
    pub use crate::users::user::similar_names::find_by_similar_name;
    pub use crate::users::user::verify_email::mark_email_verified;
    use crate::users::user::{CertificateIdentity, LinkedIdentity, Users};
    use crate::{RealmId, UserId};

    /// Whether a user's tokens would be valid now: the account is neither suspended nor expired, and their upstream
    /// provider still confirms them.
    ///
    /// # Errors
    /// When storage fails.
    pub fn can_act(read: &dyn Read, user: &StoredRecord<Users>) -> Result<bool, AbortError> {
        Ok(access_blocker::find_for_existing_grant(read, user, AccessMethod::AccessToken)?.is_none())
    }

    /// Whether a user has a password.
    ///
    /// # Errors
    /// When storage fails.
    pub fn has_password(read: &dyn Read, realm: &RealmId, id: UserId) -> Result<bool, AbortError> {
        Ok(crate::authentication::password::load_hash(read, realm, id)?.is_some())
    }

    /// Whether an external identity belonged to an erased user.
    ///
    /// # Errors
    /// When storage fails.
    pub fn is_identity_of_erased_user(
        read: &dyn Read,
        realm: &RealmId,
        account: &LinkedIdentity,
    ) -> Result<bool, AbortError> {
        let is_erased = |identity: &LinkedIdentity| {
            crate::lifecycle::erasure::is_identity_of_erased(read, realm, &identity.identity_key())
        };
        Ok(is_erased(account)? || account.to_canonical().as_ref().map_or(Ok(false), is_erased)?)
    }

    /// Whether a certificate belonged to an erased user.
    ///
    /// # Errors
    /// When storage fails.
    pub fn is_certificate_of_erased_user(
        read: &dyn Read,
        realm: &RealmId,
        certificate: &CertificateIdentity,
    ) -> Result<bool, AbortError> {
        crate::lifecycle::erasure::is_identity_of_erased(read, realm, &certificate.normalised().identity_key())
    }
}

/// Group and membership lookups.
pub mod group {
    pub use crate::users::group::is_manager::{is_manager, is_manager_of_any};
    pub use crate::users::group::lookup::{
        effective_groups, find_by_full_name, full_name, get, list, list_managed_by, list_managers, list_members,
        list_memberships, list_subgroups, load_ancestry,
    };
    pub use crate::users::group::member::memberships_within;
}

/// References between the objects of a realm.
pub mod references {
    pub use crate::references::cascade::remove_references;
    pub use crate::references::find::{list_blockers, list_unresolved};
    pub use crate::references::settings::{bind_source, render_source, resolve_group};
}

/// Application role lookups.
pub mod app_role {
    pub use crate::users::app_role::effective::{assigned_to_groups, list_assignments, list_group_assignments};
}

/// Client lookups, and the subjects by which clients know users.
pub mod client {
    use raft_store_core::{AbortError, Read, StoredRecord, View};

    use crate::clients::client::{self, Clients};
    use crate::tokens::token::pairwise;
    use crate::{ClientId, RealmId, RecordKey as _, UserId};

    /// Returns the client with this ID.
    ///
    /// # Errors
    /// When storage fails.
    pub fn get(read: &dyn Read, realm: &RealmId, id: &ClientId) -> Result<Option<StoredRecord<Clients>>, AbortError> {
        client::get(read, realm, id)
    }

    /// Lists at most `limit` clients after `after`, ordered by ID, and never more than [`client::MAX_PAGE`].
    ///
    /// # Errors
    /// When storage fails.
    pub fn list(
        view: &View<'_>,
        realm: &RealmId,
        after: Option<&ClientId>,
        limit: usize,
    ) -> Result<Vec<StoredRecord<Clients>>, AbortError> {
        client::list(view, realm, after, limit)
    }

    /// Whether any user owns the client.
    ///
    /// # Errors
    /// When storage fails.
    pub fn has_owners(read: &dyn Read, realm: &RealmId, id: &ClientId) -> Result<bool, AbortError> {
        Ok(!client::registration::list_owners(read, realm, id)?.is_empty())
    }

    /// Returns the `sub` by which a client knows a user.
    ///
    /// # Errors
    /// When storage fails.
    pub fn pairwise_subject(
        read: &dyn Read,
        client: &StoredRecord<Clients>,
        user: UserId,
    ) -> Result<UserId, AbortError> {
        pairwise::to_subject(read, client.realm_id(), &client.row.pairwise_sector, user)
    }

    /// Returns the user whom a client knows by this `sub`.
    ///
    /// # Errors
    /// When storage fails.
    pub fn resolve_subject(
        read: &dyn Read,
        client: &StoredRecord<Clients>,
        subject: UserId,
    ) -> Result<UserId, AbortError> {
        pairwise::to_user_id(read, client.realm_id(), &client.row.pairwise_sector, subject)
    }
}

/// Whether a revision predates the cluster's restore from a backup.
///
/// # Errors
/// When storage fails.
pub fn is_pre_restore(read: &dyn Read, written: Revision) -> Result<bool, AbortError> {
    crate::restore::is_pre_restore(read, written)
}

/// Returns when a realm was last restored or moved, alone or with its cluster.
///
/// # Errors
/// When storage fails.
pub fn restored_at(read: &dyn Read, realm: &RealmId) -> Result<Option<raft_store_core::Timestamp>, AbortError> {
    crate::restore::restored_at(read, realm)
}

/// Administrative role lookups.
pub mod role {
    pub use crate::users::admin_role::effective::{
        effective_grants, groups_managed_by, is_any_granted_to, list_for_user,
    };
}

/// Grants access without a permission check. The caller has verified a secret, or records an event for work that is
/// already authorized.
#[must_use]
pub const fn unchecked_access<'a>(realm: &'a RealmId, caller: &'a Caller) -> WriteAccess<'a> {
    WriteAccess::from_verified_secret(realm, caller)
}

/// Returns the same caller with all permissions, for the consequences of an authorized action: a user who may approve a
/// registration request need not be allowed to create accounts otherwise. The audit log still names the original
/// caller.
#[must_use]
pub fn elevated_caller(caller: &Caller) -> Caller {
    caller.elevated()
}

/// Returns a caller for the issuer of an invitation, to check whether they could still issue it.
#[must_use]
pub fn inviter_caller(realm: &RealmId, id: crate::UserId) -> Caller {
    Caller::inviter(realm, id)
}

/// Returns a caller that acts as an identity source, with all permissions, as part of this caller's request or job. The
/// audit log names the source.
#[must_use]
pub fn source_caller(caller: &Caller, source: &SourceId) -> Caller {
    caller.as_source(source)
}

/// Writes an event into the realm's audit chain, as part of the transaction. `changes` must hold neither secrets nor
/// users' names, which would remain after the user is deleted.
///
/// # Errors
/// When storage fails.
pub fn record_event(
    tx: &mut Tx<'_>,
    access: &WriteAccess<'_>,
    action: &str,
    object: &str,
    changes: Value,
) -> Result<(), AbortError> {
    access.record_event(tx, action, object, changes)
}

/// Records the use of a message that `signer` signed with this ID, until `expires_at`. Returns `false` if it was
/// already used, on any replica.
///
/// # Errors
/// When storage fails.
pub fn mark_used(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    signer: &str,
    id: &str,
    expires_at: Timestamp,
) -> Result<bool, AbortError> {
    crate::clients::client::used_assertion::mark_used(tx, realm, signer, id, expires_at)
}
