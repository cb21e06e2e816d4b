//! Approves or rejects members' claims to invitations.

use raft_store_core::{AbortError, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Caller, WriteAccess};
use woad_identity::lifecycle::invitation::{self, Invitation, Invitations};
use woad_identity::realms::realm::Realms;
use woad_identity::unchecked::{self, user};
use woad_identity::{InvitationId, RealmId, TxResult, UserId};

use super::fulfil::fulfil;
use super::notifications::notify_claimant;
use super::{InvitationNotFoundError, not_found};

/// Approves a claim: the member with a different address joins the invitation's groups.
///
/// # Errors
/// Inner error: [`InvitationNotFoundError`], also if the invitation has no claimant.
pub fn approve_claim(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: InvitationId,
    random: [u8; 10],
    caller: &Caller,
) -> TxResult<(), InvitationNotFoundError> {
    let Some((stored, claimant, write_access)) = find_claimed(tx, &realm.key, id, caller)? else { return not_found() };
    if user::get(tx, &realm.key, claimant)?.is_none() {
        return not_found();
    }
    woad_identity::users::group::authorize_add_member(tx, &realm.key, claimant, &stored.row.groups()?, caller)?;
    fulfil(tx, &stored, claimant, caller)?;
    notify_claimant(tx, realm, &stored, claimant, random)?;
    unchecked::record_event(
        tx,
        &write_access,
        "invitation.allow",
        &id.to_string(),
        json!({ "user": claimant.to_string() }),
    )?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Rejects a claim. The invitee can still use the link until it expires.
///
/// # Errors
/// Inner error: [`InvitationNotFoundError`], also if the invitation has no claimant.
pub fn reject_claim(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: InvitationId,
    caller: &Caller,
) -> TxResult<(), InvitationNotFoundError> {
    let Some((stored, claimant, write_access)) = find_claimed(tx, realm, id, caller)? else { return not_found() };
    let row = Invitation { claimant: Vec::new(), claimed_ms: 0, expires_ms: stored.row.link_expires_ms, ..stored.row };
    // Cannot fail with `DuplicateKeyError`: the invitation keeps its token.
    let _ = tx.put::<Invitations>(stored.key, row)?;
    unchecked::record_event(
        tx,
        &write_access,
        "invitation.turn_down",
        &id.to_string(),
        json!({ "user": claimant.to_string() }),
    )?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Returns an invitation that a member with a different address has claimed, after checking that the caller may decide
/// on it.
fn find_claimed<'a>(
    tx: &Tx<'_>,
    realm: &'a RealmId,
    id: InvitationId,
    caller: &'a Caller,
) -> Result<Option<(StoredRecord<Invitations>, UserId, WriteAccess<'a>)>, AbortError> {
    let Some(stored) = invitation::get(tx, realm, id)? else { return Ok(None) };
    let write_access = access::authorize_admission(tx, realm, &stored.row.groups()?, caller)?;
    Ok(stored.row.claimant()?.map(|claimant| (stored, claimant, write_access)))
}
