//! Approves and rejects proposed role assignments.

use raft_store_core::Tx;
use serde_json::json;
use woad_identity::access::{self, Permission};
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::app_role::{CatalogueCache, RoleName, RoleProposals};
use woad_identity::users::group::MembershipPeriod;
use woad_identity::{Caller, RealmId, UserId, unchecked};

use super::assign::{store_assignment, validate_assignment};
use crate::error::{AuthorizationError, AuthorizationResult};
use crate::find;

/// Grants a role as proposed. The caller must be an operator, or an administrator who neither proposed the role nor
/// receives it. If `expected_expiry_ms` is set, the proposal must still be the one that expires at that time.
pub fn approve(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    role: &RoleName,
    holder: RoleHolder,
    expected_expiry_ms: Option<u64>,
    caller: &Caller,
) -> AuthorizationResult<()> {
    let write_access = find::authorize(tx, realm, caller, Permission::Administer)?;
    let key = (realm.clone(), holder, role.clone());
    let proposal = tx.get::<RoleProposals>(&key)?.map(|stored| stored.row);
    let proposal = proposal
        .filter(|row| expected_expiry_ms.is_none_or(|expected_expiry_ms| expected_expiry_ms == row.expires_ms))
        .ok_or(AuthorizationError::ProposalNotFound)?;
    if CatalogueCache::new(tx, realm).find_live_role(role, proposal.role_revision)?.is_none() {
        return AuthorizationError::ProposalNotFound.into_result();
    }
    let proposer = find::id_from_bytes(&proposal.proposed_by).map(UserId);
    if !access::can_approve(tx, realm, caller, proposer, holder)? {
        return AuthorizationError::SecondAdministratorRequired.into_result();
    }
    let validity = MembershipPeriod { starts_ms: proposal.starts_ms, expires_ms: proposal.assignment_expires_ms };
    validate_assignment(tx, &key, validity)?;
    store_assignment(tx, key, proposal.role_revision, validity, proposer, &write_access)
}

/// Rejects a proposal.
pub fn reject(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    role: &RoleName,
    holder: RoleHolder,
    caller: &Caller,
) -> AuthorizationResult<()> {
    let write_access = find::authorize(tx, realm, caller, Permission::Administer)?;
    if !tx.delete::<RoleProposals>(&(realm.clone(), holder, role.clone()))? {
        return AuthorizationError::ProposalNotFound.into_result();
    }
    Ok(unchecked::record_event(
        tx,
        &write_access,
        "app_role.turn_down",
        &holder.to_string(),
        json!({ "role": role.to_string() }),
    )?)
}
