//! Resends invitations.

use raft_store_core::{StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Caller};
use woad_identity::lifecycle::invitation::{self, Invitations};
use woad_identity::realms::realm::Realms;
use woad_identity::{InvitationId, TxResult, fail, unchecked};

use super::InvitationNotFoundError;
use super::create::InviteError;
use super::notifications::send_invitation;
use crate::email::LinkRandomness;

/// Resends an invitation with a new link that has its full lifetime. The earlier link is revoked.
///
/// # Errors
/// Inner error: see [`InviteError`]; nothing is written in that case.
pub fn resend(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: InvitationId,
    randomness: &LinkRandomness,
    caller: &Caller,
) -> TxResult<StoredRecord<Invitations>, InviteError> {
    let Some(existing) = invitation::get(tx, &realm.key, id)? else { return fail(InvitationNotFoundError.into()) };
    let write_access = access::authorize_admission(tx, &realm.key, &existing.row.groups()?, caller)?;
    let stored = match send_invitation(tx, realm, id, existing.row, randomness)? {
        Ok(stored) => stored,
        Err(error) => return fail(error.into()),
    };
    unchecked::record_event(tx, &write_access, "invitation.send_again", &id.to_string(), json!({}))?;
    Ok(TxDecision::Commit(Ok(stored)))
}
