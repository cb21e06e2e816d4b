//! Access control: every permission decision is made in this module.
//!
//! Every function of this crate that changes something calls [`authorize`] in its own transaction, so that the change
//! fails if the permission is revoked first. `authorize` returns [`WriteAccess`], which writes the audit event that
//! every change needs. A realm's data is read through [`ReadAccess`], which requires a permission in the same way: code
//! in another crate that bypasses it does not compile.
//!
//! ```compile_fail
//! fn list_users(view: &raft_store_core::View<'_>, realm: &woad_identity::RealmId) {
//!     let _ = woad_identity::users::user::list(view, realm, None, 100);
//! }
//! ```
//!
//! ```
//! use woad_identity::access::{Caller, Permission, authorize_read};
//!
//! fn list_users(view: &raft_store_core::View<'_>, realm: &woad_identity::RealmId, caller: &Caller) {
//!     let _ = authorize_read(view, realm, caller, Permission::ReadUsers).and_then(|read| read.users(None, 100));
//! }
//! ```
//!
//! Some operations need no permission, only a secret: a password, a code, a refresh token or a one-time link.
//! They obtain their `WriteAccess` without a permission check, as does code that records an event for work that is
//! already authorized. Other crates call [`unchecked_access`](crate::unchecked::unchecked_access) for this.

mod account_part;
mod audience;
mod batch_check;
mod caller;
mod cli_login;
mod client_access;
mod client_owners;
mod clients;
mod context;
mod enrolment;
mod governance;
mod mandatory_groups;
mod own_roles;
mod permission;
mod privileges;
mod proxy_generation;
mod rank;
mod read_access;
mod references;
mod role;
mod source_filter;
mod step_up;
mod user_summary;
mod user_view;

#[cfg(test)]
mod audience_test;
#[cfg(test)]
mod client_access_test;
#[cfg(test)]
mod escalation_test;
#[cfg(test)]
mod roles_test;
#[cfg(test)]
mod rule_author_test;
#[cfg(test)]
mod settings_test;
#[cfg(test)]
mod step_up_test;
#[cfg(test)]
mod tests;

use raft_store_core::{AbortError, AuditChain, PermissionDenial, Read, Tx};
use serde_json::Value;

pub use account_part::AccountPart;
pub(crate) use audience::{can_carry_roles, is_own_audience, requires_second_factor, roles_require_second_factor};
pub use batch_check::check_permissions;
pub use caller::{Caller, Principal};
pub use cli_login::authorize_cli_login;
pub(crate) use client_access::NO_EXPIRY;
pub use client_access::{AccessSubject, ClientAccessDenial, check_client_access};
pub use client_owners::has_unverified_sector;
pub(crate) use client_owners::{
    can_claim_client, can_delete_own_client, check_owner_update, check_privileged_update, check_sector, sector_host,
};
pub use clients::{authorize_chosen_client_id, can_request_decisions};
pub(crate) use clients::{authorize_client_extension, authorize_dependant_deletion};
pub use enrolment::{
    authorize_admission, authorize_deletion_request, authorize_own_session, can_add_invitee, can_admit,
    can_decide_request, can_invite, can_label_new_user, identify_inviter, is_invitation_authorized,
    joining_grants_roles,
};
pub use governance::{can_approve, can_confirm_access, can_skip_approval};
pub use mandatory_groups::first_mandatory_group;
pub use own_roles::extends_own_role;
pub(crate) use own_roles::{CurrentRoles, authorize_permanent_grant};
pub use permission::Permission;
pub use privileges::is_privileged_user;
pub(crate) use privileges::{is_privileged_client, user_privileges};
pub(crate) use proxy_generation::authorize_proxy_generation;
pub use rank::can_manage_client;
pub(crate) use rank::{PrivilegeHolder, authorize_client_management, authorize_group_rename, require_rank};
pub use read_access::ReadAccess;
pub(crate) use references::{
    can_delete_referenced_group, can_rename_policy_group, can_resolve_references, is_own_source,
};
pub use role::CLI_SCOPE;
pub use step_up::{
    FormStage, RECENT_SIGN_IN, authorize_new_credential, can_add_credential, deny_skipped_factor, has_recent_login,
    needs_step_up,
};
pub(crate) use step_up::{privileges_need_factor, require_strength, scopes_need_skipped_factor};
pub(crate) use user_view::authorize_user_view;
pub use user_view::can_view_user;

use crate::events::event;
use crate::ids::RealmId;
use crate::realms::realm::Realm;
use context::AccessContext;

/// Proof that a caller may act in a realm, valid for one state of the store. Obtained only from [`authorize`] or,
/// within this crate, by verifying a secret.
#[derive(Clone, Copy, Debug)]
pub struct WriteAccess<'a> {
    realm: &'a RealmId,
    caller: &'a Caller,
}

/// Checks that a caller has a permission in a realm. For a permission over another user, the caller must also have at
/// least that user's privileges. All inputs to the decision are read through `read`, so a transaction conflicts with a
/// concurrent loss of the permission.
///
/// # Errors
/// [`AbortError::denied`] when the caller lacks the permission.
pub fn authorize<'a>(
    read: &dyn Read,
    realm: &'a RealmId,
    caller: &'a Caller,
    permission: Permission,
) -> Result<WriteAccess<'a>, AbortError> {
    require_permission(read, realm, caller, permission).map(|_| WriteAccess { realm, caller })
}

/// Performs the checks of [`authorize`] and returns the caller's access context.
fn require_permission(
    read: &dyn Read,
    realm: &RealmId,
    caller: &Caller,
    permission: Permission,
) -> Result<AccessContext, AbortError> {
    let context = AccessContext::resolve(read, realm, caller)?;
    if !context.has_permission(read, realm, permission)? {
        return Err(AbortError::denied(PermissionDenial::MissingPermission(
            permission.required_scope(caller.user_id()),
        )));
    }
    if !permission.is_self_service(caller.user_id()) && context.lacks_required_factor(read)? {
        return Err(AbortError::denied(PermissionDenial::StepUpRequired));
    }
    match permission.target_user().filter(|user| caller.user_id() != Some(*user)) {
        Some(user) if !context.has_rank(read, realm, PrivilegeHolder::User(user))? => {
            Err(AbortError::denied(PermissionDenial::Outranked))
        }
        _ => Ok(context),
    }
}

/// Whether the realm's user count is public.
#[must_use]
pub const fn has_public_statistics(realm: &Realm) -> bool {
    !realm.hide_statistics
}

/// Checks a permission and returns read access to the realm's data.
///
/// # Errors
/// As [`authorize`].
pub fn authorize_read<'a, R: Read + ?Sized>(
    read: &'a R,
    realm: &'a RealmId,
    caller: &Caller,
    permission: Permission,
) -> Result<ReadAccess<'a, R>, AbortError> {
    let context = require_permission(read.as_dyn(), realm, caller, permission)?;
    let group_manager = context.reads_as_group_manager(read.as_dyn(), realm, permission)?;
    Ok(ReadAccess::new(read, realm).for_caller(caller).for_group_manager(group_manager))
}

impl<'a> WriteAccess<'a> {
    /// Grants access without a permission check. The calling function has just verified a secret that authorizes the
    /// operation.
    pub(crate) const fn from_verified_secret(realm: &'a RealmId, caller: &'a Caller) -> Self {
        Self { realm, caller }
    }

    /// Returns read access to the realm at another state, so that a caller who changed something can see the result.
    pub fn read_access<R: Read + ?Sized>(&self, read: &'a R) -> ReadAccess<'a, R> {
        ReadAccess::new(read, self.realm).for_caller(self.caller)
    }

    /// Writes an event into the realm's audit chain, as part of the transaction. `changes` must never hold a secret.
    pub(crate) fn record_event(
        &self,
        tx: &mut Tx<'_>,
        action: &str,
        object: &str,
        changes: Value,
    ) -> Result<(), AbortError> {
        if matches!(self.caller.credential, caller::CallerCredential::UserView(..)) {
            return Err(AbortError::denied(PermissionDenial::MissingPermission("the user's own session")));
        }
        event::record(tx, &AuditChain::Realm(self.realm.to_string()), action, object, changes, self.caller)
    }
}
