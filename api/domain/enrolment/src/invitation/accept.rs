//! Accepts an invitation as an existing member, who was either invited to more groups or received an invitation meant
//! for another address.

use std::time::Duration;

use raft_store_core::{Read as _, Stored, Timestamp, Tx, TxDecision};
use serde_json::json;
use woad_identity::Decided;
use woad_identity::access::{self, Caller, Right};
use woad_identity::domain::{self, user};
use woad_identity::invitation::{self, Invitation, Invitations};
use woad_identity::opaque::TokenHash;
use woad_identity::realm::Realms;
use woad_identity::text::mailbox;
use woad_identity::user::User;

use super::give::fulfil;
use super::mail::request_approval;
use super::{NoInvitation, gone};

/// How long an approver has to decide once approval is requested.
const PATIENCE: Duration = Duration::from_secs(30 * 86_400);

/// Returns the deadline for an approval that is requested now.
pub(super) fn patience(now: Timestamp) -> Timestamp {
    now.plus_ms(u64::try_from(PATIENCE.as_millis()).unwrap_or(u64::MAX))
}

/// The result of accepting an invitation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Accepted {
    /// The user has joined the groups.
    Joined,
    /// The invitation is for another address, so the inviter must approve.
    Asked,
    /// Another member has already requested approval. This member can request it once that is decided.
    Later,
}

/// Returns whether one of a user's email addresses reaches the same mailbox as `address`.
#[must_use]
pub fn has_address(person: &User, address: &str) -> bool {
    person.emails.iter().any(|email| mailbox::is_same(&email.value, address))
}

/// Accepts an invitation as the signed-in member. Their profile is not changed.
///
/// # Errors
/// Inner: [`NoInvitation`].
pub fn accept(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    token: &TokenHash,
    random: [u8; 10],
    caller: &Caller,
) -> Decided<Accepted, NoInvitation> {
    let Some(found) = invitation::by_token(tx, &realm.key, token)? else { return gone() };
    let Some(id) = caller.person() else { return gone() };
    let allowed = access::may(tx, &realm.key, caller, Right::ActFor(id))?;
    let Some(person) = user::get(tx, &realm.key, id)? else { return gone() };
    let (named, of) = (found.key.1.to_string(), json!({ "user": id.to_string() }));
    let is_invited = has_address(&person.row, &found.row.email);
    if is_invited && access::is_invitation_authorized(tx, &realm.key, &found.row, Some(id))? {
        fulfil(tx, &found, id, caller)?;
        domain::record(tx, &allowed, "invitation.accept", &named, of)?;
        return Ok(TxDecision::Commit(Ok(Accepted::Joined)));
    }
    match found.row.claimant()? {
        Some(claimant) if claimant == id => return Ok(TxDecision::NoWrite(Ok(Accepted::Asked))),
        // Keep the existing claimant, so that an approver never admits a different user from the one shown on their
        // page.
        Some(claimant) if !is_invited && user::get(tx, &realm.key, claimant)?.is_some() => {
            return Ok(TxDecision::NoWrite(Ok(Accepted::Later)));
        }
        _ => {}
    }
    let now = tx.now();
    let row = Invitation { claimant: id.0.to_vec(), claimed_ms: now.0, ends_ms: patience(now).0, ..found.row.clone() };
    // Cannot fail with `Taken`: the invitation keeps its token.
    let _ = tx.put::<Invitations>(found.key.clone(), row)?;
    request_approval(tx, realm, &found, id, random)?;
    domain::record(tx, &allowed, "invitation.claim", &named, of)?;
    Ok(TxDecision::Commit(Ok(Accepted::Asked)))
}
