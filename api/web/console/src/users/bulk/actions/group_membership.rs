//! Adds a user to a group, or removes them from it. The user detail page uses this too.

use raft_store_core::Tx;
use woad_identity::transaction_step::{HandlerError, TransactionStep as _};
use woad_identity::users::group::{add_member, remove_member};
use woad_identity::users::user::Provenance;
use woad_identity::{Caller, DomainError, GroupId, RealmId, UserId};

use super::{ActionEffect, BulkAction};
use crate::groups::undo::load_memberships;

impl BulkAction {
    /// Applies `AddToGroup` or `RemoveFromGroup` to one user.
    pub(super) fn apply_to_memberships(
        self,
        tx: &mut Tx<'_>,
        realm: &RealmId,
        id: UserId,
        group: GroupId,
        caller: &Caller,
    ) -> Result<ActionEffect, HandlerError<DomainError>> {
        let before = load_memberships(tx, realm, id, caller)?;
        if let Self::AddToGroup(_) = self {
            add_member(tx, realm, id, group, None, Provenance::Administrator, caller).into_result()?;
        } else {
            remove_member(tx, realm, id, group, caller).into_result()?;
        }
        let after = load_memberships(tx, realm, id, caller)?;
        Ok(if before == after { ActionEffect::Unchanged } else { ActionEffect::Groups(before, after) })
    }
}
