//! What those who may invite decide about an invitation afterwards.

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

/// Takes an invitation back: its link works no more, and a member who wanted to use it gets nothing by it.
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

/// Lets the member with another address have what the invitation is for.
///
/// # Errors
/// Inner: [`NoInvitation`], also if nobody asks.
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

/// Does not let them. The invited person can still use the link, as long as it lives.
///
/// # Errors
/// Inner: [`NoInvitation`], also if nobody asks.
pub fn turn_down(tx: &mut Tx<'_>, realm: &RealmId, id: InvitationId, caller: &Caller) -> Decided<(), NoInvitation> {
    let Some((found, claimant, allowed)) = claimed(tx, realm, id, caller)? else { return gone() };
    let row = Invitation { claimant: Vec::new(), claimed_ms: 0, ends_ms: found.row.link_ends_ms, ..found.row };
    // Cannot fail with `Taken`: it keeps its own token.
    let _ = tx.put::<Invitations>(found.key, row)?;
    domain::record(tx, &allowed, "invitation.turn_down", &id.to_string(), json!({ "user": claimant.to_string() }))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// An invitation that a member with another address wants to use, if this caller may decide about it.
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
