//! Access control: every permission decision is made in this module.
//!
//! Every function of this crate that changes something calls [`may`] in its own transaction, so that the change fails
//! if the permission is revoked first. `may` returns [`Allowed`], which writes the audit event that every change needs.
//! A realm's data is read through [`Seen`], which requires a permission in the same way: code in another crate that
//! bypasses it does not compile.
//!
//! ```compile_fail
//! fn everybody(view: &raft_store_core::View<'_>, realm: &woad_identity::RealmId) {
//!     let _ = woad_identity::user::list(view, realm, None, 100);
//! }
//! ```
//!
//! ```
//! use woad_identity::access::{Caller, Right, see};
//!
//! fn everybody(view: &raft_store_core::View<'_>, realm: &woad_identity::RealmId, caller: &Caller) {
//!     let _ = see(view, realm, caller, Right::ReadPeople).and_then(|seen| seen.users(None, 100));
//! }
//! ```
//!
//! Some operations need no permission, only a secret: a password, a code, a refresh token or a one-time link.

mod audience;
mod caller;
mod client_owners;
mod clients;
mod enrolment;
mod governance;
mod leaving;
mod own_roles;
mod part;
mod privileges;
mod range;
mod rank;
mod references;
mod right;
mod role;
mod seen;
mod several;
mod standing;
mod step_up;
mod user_summary;

#[cfg(test)]
mod audience_test;
#[cfg(test)]
mod escalation_test;
#[cfg(test)]
mod roles_test;
#[cfg(test)]
mod settings_test;
#[cfg(test)]
mod step_up_test;
#[cfg(test)]
mod tests;

use raft_store_core::{Abort, Chain, Denied, Read, Tx};
use serde_json::Value;

pub(crate) use audience::{may_carry_roles, requires_second_factor, roles_require_second_factor};
pub use caller::{Caller, Who};
pub use client_owners::has_unverified_sector;
pub(crate) use client_owners::{
    can_claim_client, can_delete_own_client, check_owner_update, check_privileged_update, check_sector, sector_host,
};
pub use clients::can_request_decisions;
pub(crate) use clients::{may_delete_dependants_of, may_extend_client};
pub use enrolment::{
    can_add_invitee, can_admit, can_invite, can_label_new_user, is_invitation_authorized, joining_grants_roles,
    may_admit,
};
pub use governance::{can_approve, can_confirm_access, can_skip_approval};
pub use leaving::first_mandatory_group;
pub use own_roles::extends_own_role;
pub(crate) use own_roles::{CurrentRoles, may_grant_permanently};
pub use part::Part;
pub use privileges::is_privileged_user;
pub(crate) use privileges::{is_privileged_client, privileges};
pub use rank::manages_client;
pub(crate) use rank::{Whose, at_least, may_manage, may_rename_group};
pub(crate) use references::{can_delete_referenced_group, can_rename_policy_group, can_resolve_references};
pub use right::Right;
pub use seen::Seen;
pub use several::which;
pub use step_up::{can_add_credential, has_recent_login, needs_step_up};
pub(crate) use step_up::{may_add_credential, require_strength};

use crate::event;
use crate::ids::RealmId;
use crate::realm::Realm;
use standing::Standing;

/// Proof that a caller may act in a realm, valid for one state of the store. Obtained only from [`may`] or, within this
/// crate, by verifying a secret.
#[derive(Clone, Copy, Debug)]
pub struct Allowed<'a> {
    realm: &'a RealmId,
    caller: &'a Caller,
}

/// Checks that a caller has a permission in a realm. For a permission over another user, the caller must also have at
/// least that user's privileges. All inputs to the decision are read through `read`, so a transaction conflicts with a
/// concurrent loss of the permission.
///
/// # Errors
/// [`Abort::denied`] when the caller lacks the permission.
pub fn may<'a>(read: &impl Read, realm: &'a RealmId, caller: &'a Caller, right: Right) -> Result<Allowed<'a>, Abort> {
    require(read, realm, caller, right).map(|_| Allowed { realm, caller })
}

/// Performs the checks of [`may`] and returns the caller's access context.
fn require(read: &impl Read, realm: &RealmId, caller: &Caller, right: Right) -> Result<Standing, Abort> {
    let standing = Standing::of(read, realm, caller)?;
    if !standing.has(read, realm, right)? {
        return Err(Abort::denied(Denied::Needs(right.needed(caller.person()))));
    }
    if !right.is_self_service(caller.person()) && standing.lacks_required_factor(read)? {
        return Err(Abort::denied(Denied::StepUpRequired));
    }
    match right.over().filter(|person| caller.person() != Some(*person)) {
        Some(person) if !standing.is_at_least(read, realm, Whose::Person(person))? => {
            Err(Abort::denied(Denied::Outranked))
        }
        _ => Ok(standing),
    }
}

/// Whether the realm's user count is public.
#[must_use]
pub const fn shows_statistics(realm: &Realm) -> bool {
    !realm.hide_statistics
}

/// Checks a permission and returns read access to the realm's data.
///
/// # Errors
/// As [`may`].
pub fn see<'a, R: Read>(read: &'a R, realm: &'a RealmId, caller: &Caller, right: Right) -> Result<Seen<'a, R>, Abort> {
    let standing = require(read, realm, caller, right)?;
    let manager = standing.reads_as_group_manager(read, realm, right)?;
    Ok(Seen::new(read, realm).by(caller).for_group_manager(manager))
}

impl<'a> Allowed<'a> {
    /// Grants access without a permission check. The calling function has just verified a secret that authorizes the
    /// operation.
    pub(crate) const fn proven(realm: &'a RealmId, caller: &'a Caller) -> Self {
        Self { realm, caller }
    }

    /// Returns read access to the realm at another state, so that a caller who changed something can see the result.
    pub fn see<R: Read>(&self, read: &'a R) -> Seen<'a, R> {
        Seen::new(read, self.realm).by(self.caller)
    }

    /// Writes an event into the realm's audit chain, as part of the transaction. `changes` must never hold a secret.
    pub(crate) fn record(&self, tx: &mut Tx<'_>, what: &str, object: &str, changes: Value) -> Result<(), Abort> {
        event::record(tx, &Chain::Realm(self.realm.to_string()), what, object, changes, self.caller)
    }
}
