//! Revokes invitations, and approves or rejects members' claims to them.

use raft_store_core::{Abort, Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Allowed, Caller};
use woad_identity::domain::{self, user};
use woad_identity::invitation::{self, Invitation, Invitations};
use woad_identity::realm::Realms;
use woad_identity::{Decided, InvitationId, RealmId, UserId};

use super::give::fulfil;
use super::mail::tell_claimant;
use super::{NoInvitation, gone};

/// Revokes an invitation. Its link stops working, and a member who has claimed it gets nothing.
///
/// # Errors
/// Inner: [`NoInvitation`].
pub fn withdraw(tx: &mut Tx<'_>, realm: &RealmId, id: InvitationId, caller: &Caller) -> Decided<(), NoInvitation> {
    let Some(found) = invitation::get(tx, realm, id)? else { return gone() };
    let allowed = access::may_admit(tx, realm, &found.row.groups()?, caller)?;
    tx.delete::<Invitations>(&found.key)?;
    domain::record(tx, &allowed, "invitation.withdraw", &id.to_string(), json!({}))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Approves a claim: the member with a different address joins the invitation's groups.
///
/// # Errors
/// Inner: [`NoInvitation`], also if the invitation has no claimant.
pub fn allow(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: InvitationId,
    random: [u8; 10],
    caller: &Caller,
) -> Decided<(), NoInvitation> {
    let Some((found, claimant, allowed)) = claimed(tx, &realm.key, id, caller)? else { return gone() };
    if user::get(tx, &realm.key, claimant)?.is_none() {
        return gone();
    }
    woad_identity::group::may_add_member(tx, &realm.key, claimant, &found.row.groups()?, caller)?;
    fulfil(tx, &found, claimant, caller)?;
    tell_claimant(tx, realm, &found, claimant, random)?;
    domain::record(tx, &allowed, "invitation.allow", &id.to_string(), json!({ "user": claimant.to_string() }))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Rejects a claim. The invitee can still use the link until it expires.
///
/// # Errors
/// Inner: [`NoInvitation`], also if the invitation has no claimant.
pub fn turn_down(tx: &mut Tx<'_>, realm: &RealmId, id: InvitationId, caller: &Caller) -> Decided<(), NoInvitation> {
    let Some((found, claimant, allowed)) = claimed(tx, realm, id, caller)? else { return gone() };
    let row = Invitation { claimant: Vec::new(), claimed_ms: 0, ends_ms: found.row.link_ends_ms, ..found.row };
    // Cannot fail with `Taken`: the invitation keeps its token.
    let _ = tx.put::<Invitations>(found.key, row)?;
    domain::record(tx, &allowed, "invitation.turn_down", &id.to_string(), json!({ "user": claimant.to_string() }))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Returns an invitation that a member with a different address has claimed, after checking that the caller may decide
/// on it.
fn claimed<'a>(
    tx: &Tx<'_>,
    realm: &'a RealmId,
    id: InvitationId,
    caller: &'a Caller,
) -> Result<Option<(Stored<Invitations>, UserId, Allowed<'a>)>, Abort> {
    let Some(found) = invitation::get(tx, realm, id)? else { return Ok(None) };
    let allowed = access::may_admit(tx, realm, &found.row.groups()?, caller)?;
    Ok(found.row.claimant()?.map(|claimant| (found, claimant, allowed)))
}
