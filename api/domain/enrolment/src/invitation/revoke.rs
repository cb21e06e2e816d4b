//! Revokes invitations.

use raft_store_core::{Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Caller};
use woad_identity::lifecycle::invitation::{self, Invitations};
use woad_identity::{InvitationId, RealmId, TxResult, unchecked};

use super::{InvitationNotFoundError, not_found};

/// Revokes an invitation. Its link stops working, and a member who has claimed it gets nothing.
///
/// # Errors
/// Inner error: [`InvitationNotFoundError`].
pub fn revoke(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: InvitationId,
    caller: &Caller,
) -> TxResult<(), InvitationNotFoundError> {
    let Some(stored) = invitation::get(tx, realm, id)? else { return not_found() };
    let write_access = access::authorize_admission(tx, realm, &stored.row.groups()?, caller)?;
    tx.delete::<Invitations>(&stored.key)?;
    unchecked::record_event(tx, &write_access, "invitation.withdraw", &id.to_string(), json!({}))?;
    Ok(TxDecision::Commit(Ok(())))
}
