//! Unchecked access for the domain crates that build on this one, such as `woad-enrolment`. They check permissions
//! themselves with [`may`](crate::access::may), and therefore read without a check.
//!
//! Protocols and pages read through [`see`](crate::access::see) instead; `scripts/arrows.py` verifies that they do not
//! use this module.

use raft_store_core::{Abort, Read, Revision, Timestamp, Tx};
use serde_json::Value;

use crate::access::{Allowed, Caller};
use crate::ids::{ManagerId, RealmId};

/// User lookups.
pub mod user {
    use raft_store_core::{Abort, Read, Stored};

    pub use crate::authentication::signin::last_login::last_login;
    use crate::obstacle::{self, Way};
    use crate::user::{CertificateIdentity, LinkedIdentity, Users};
    pub use crate::users::user::administrators::active as active_administrators;
    pub use crate::users::user::full_name::called_alike;
    pub use crate::users::user::lookup::{
        by_certificate, by_email, by_identity, by_name, by_subject, get, has_ended, is_active, list,
    };
    pub use crate::users::user::managed::{forget_password, of_manager, set_managed};
    pub use crate::users::user::prove_address::prove_address;
    use crate::{RealmId, UserId};

    /// Whether a user's tokens would be valid now: the account is neither suspended nor expired, and their upstream
    /// provider still confirms them.
    ///
    /// # Errors
    /// When storage fails.
    pub fn may_act(read: &impl Read, person: &Stored<Users>) -> Result<bool, Abort> {
        Ok(obstacle::before_what_is_there(read, person, Way::AccessToken)?.is_none())
    }

    /// Whether a user has a password.
    ///
    /// # Errors
    /// When storage fails.
    pub fn has_password(read: &impl Read, realm: &RealmId, id: UserId) -> Result<bool, Abort> {
        Ok(crate::password::stored(read, realm, id)?.is_some())
    }

    /// Whether an external identity belonged to an erased user.
    ///
    /// # Errors
    /// When storage fails.
    pub fn was_of_erased(read: &impl Read, realm: &RealmId, account: &LinkedIdentity) -> Result<bool, Abort> {
        crate::erasure::is_identity_of_erased(read, realm, &account.identity())
    }

    /// Whether a certificate belonged to an erased user.
    ///
    /// # Errors
    /// When storage fails.
    pub fn had_erased(read: &impl Read, realm: &RealmId, certificate: &CertificateIdentity) -> Result<bool, Abort> {
        crate::erasure::is_identity_of_erased(read, realm, &certificate.usual().identity())
    }
}

/// Group and membership lookups.
pub mod group {
    pub use crate::group::member::memberships_within;
    pub use crate::users::group::lookup::{
        by_full_name, chain, full_name, get, groups_of, list, managed_by, managers, members, memberships_of, subgroups,
    };
    pub use crate::users::group::manages::{manages, manages_any};
}

/// References between the objects of a realm.
pub mod references {
    pub use crate::references::cascade::cascade;
    pub use crate::references::find::{blockers, unresolved};
    pub use crate::references::settings::{bind_source, render_source, resolve_group};
}

/// Application role lookups.
pub mod app_role {
    pub use crate::users::app_role::held::{given_to, of_groups};
}

/// Client lookups, and the subjects by which clients know users.
pub mod client {
    use raft_store_core::{Abort, Read, Stored, View};

    use crate::client::{self, Clients};
    use crate::token::pairwise;
    use crate::{ClientId, RealmId, UserId};

    /// Returns the client with this id.
    ///
    /// # Errors
    /// When storage fails.
    pub fn get(read: &impl Read, realm: &RealmId, id: &ClientId) -> Result<Option<Stored<Clients>>, Abort> {
        client::get(read, realm, id)
    }

    /// Lists at most `limit` clients after `after`, ordered by id, and never more than [`client::MAX_PAGE`].
    ///
    /// # Errors
    /// When storage fails.
    pub fn list(
        view: &View<'_>,
        realm: &RealmId,
        after: Option<&ClientId>,
        limit: usize,
    ) -> Result<Vec<Stored<Clients>>, Abort> {
        client::list(view, realm, after, limit)
    }

    /// Whether any user owns the client.
    ///
    /// # Errors
    /// When storage fails.
    pub fn has_owners(read: &impl Read, realm: &RealmId, id: &ClientId) -> Result<bool, Abort> {
        Ok(!client::registration::owners(read, realm, id)?.is_empty())
    }

    /// Returns the `sub` by which a client knows a user.
    ///
    /// # Errors
    /// When storage fails.
    pub fn subject(read: &impl Read, client: &Stored<Clients>, person: UserId) -> Result<UserId, Abort> {
        pairwise::subject(read, &client.key.0, &client.row.pairwise_sector, person)
    }

    /// Returns the user whom a client knows by this `sub`.
    ///
    /// # Errors
    /// When storage fails.
    pub fn person(read: &impl Read, client: &Stored<Clients>, subject: UserId) -> Result<UserId, Abort> {
        pairwise::person(read, &client.key.0, &client.row.pairwise_sector, subject)
    }
}

/// Whether a revision predates the cluster's restore from a backup.
///
/// # Errors
/// When storage fails.
pub fn is_of_past_life(read: &impl Read, written: Revision) -> Result<bool, Abort> {
    crate::restore::is_of_past_life(read, written)
}

/// Administrative role lookups.
pub mod role {
    pub use crate::users::role::held::{are_given_to, given, groups_managed_by, of_person};
}

/// Grants access without a permission check. The calling function has just verified a secret that authorizes the
/// operation.
#[must_use]
pub const fn proven<'a>(realm: &'a RealmId, caller: &'a Caller) -> Allowed<'a> {
    Allowed::proven(realm, caller)
}

/// Returns the same caller with all permissions, for the consequences of an authorized action: a user who may approve a
/// registration request need not be allowed to create accounts otherwise. The audit log still names the original
/// caller.
#[must_use]
pub fn entrusted(caller: &Caller) -> Caller {
    caller.entrusted()
}

/// Returns a caller for the issuer of an invitation, to check whether they could still issue it.
#[must_use]
pub fn inviter(realm: &RealmId, id: crate::UserId) -> Caller {
    Caller::inviter(realm, id)
}

/// Returns a caller that acts as an identity source, with all permissions, as part of this caller's request or job. The
/// audit log names the source.
#[must_use]
pub fn as_manager(caller: &Caller, manager: &ManagerId) -> Caller {
    caller.as_manager(manager)
}

/// Writes an event into the realm's audit chain, as part of the transaction. `changes` must hold neither secrets nor
/// users' names, which would remain after the user is deleted.
///
/// # Errors
/// When storage fails.
pub fn record(tx: &mut Tx<'_>, allowed: &Allowed<'_>, what: &str, object: &str, changes: Value) -> Result<(), Abort> {
    allowed.record(tx, what, object, changes)
}

/// Records the use of a message that `signer` signed with this id, until `ends`. Returns `false` if it was already
/// used, on any replica.
///
/// # Errors
/// When storage fails.
pub fn use_once(tx: &mut Tx<'_>, realm: &RealmId, signer: &str, id: &str, ends: Timestamp) -> Result<bool, Abort> {
    crate::client::used_assertion::note(tx, realm, signer, id, ends)
}
