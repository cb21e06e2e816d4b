//! Accepts an invitation as an existing member, who was either invited to more groups or received an invitation meant
//! for another address.

use std::time::Duration;

use raft_store_core::{DAY_SECS, Read as _, StoredRecord, Timestamp, Tx, TxDecision};
use serde_json::json;
use woad_identity::RecordKey as _;
use woad_identity::TxResult;
use woad_identity::access::{self, Caller, Permission};
use woad_identity::lifecycle::invitation::{self, Invitation, Invitations};
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm::Realms;
use woad_identity::text::mailbox;
use woad_identity::unchecked::{self, user};
use woad_identity::users::user::User;

use super::fulfil::fulfil;
use super::link::{self, JoinError};
use super::notifications::request_approval;
use super::{InvitationNotFoundError, not_found};

/// How long an approver has to decide once approval is requested.
const APPROVAL_WINDOW: Duration = Duration::from_secs(30 * DAY_SECS);

/// Returns the deadline for an approval that is requested now.
pub(super) fn approval_deadline(now: Timestamp) -> Timestamp {
    now.plus_ms(u64::try_from(APPROVAL_WINDOW.as_millis()).unwrap_or(u64::MAX))
}

/// The result of accepting an invitation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AcceptOutcome {
    /// The user has joined the groups.
    Joined,
    /// The invitation is for another address, so the inviter must approve.
    ApprovalRequested,
    /// Another member has already requested approval. This member can request it once that is decided.
    ClaimedByOther,
    /// The invitation was requested through a link that cannot add this member to its groups.
    NotPermitted,
}

/// Returns whether one of a user's email addresses reaches the same mailbox as `address`.
#[must_use]
pub fn has_email(user: &User, address: &str) -> bool {
    user.emails.iter().any(|email| mailbox::is_same(&email.value, address))
}

/// Accepts an invitation as the signed-in member. Their profile is not changed.
///
/// # Errors
/// Inner error: [`InvitationNotFoundError`].
pub fn accept(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    token: &TokenHash,
    random: [u8; 10],
    caller: &Caller,
) -> TxResult<AcceptOutcome, InvitationNotFoundError> {
    let Some(stored) = invitation::find_by_token(tx, &realm.key, token)? else { return not_found() };
    if let Some(link_id) = stored.row.parent_link()? {
        let joined = link::join_by_id(tx, &realm.key, link_id, caller)?;
        if let TxDecision::Commit(Ok(())) = &joined {
            tx.delete::<Invitations>(&stored.key)?;
        }
        return Ok(joined.map(|result| match result {
            Ok(()) => Ok(AcceptOutcome::Joined),
            Err(JoinError::NotPermitted) => Ok(AcceptOutcome::NotPermitted),
            Err(JoinError::LinkNotFound) => Err(InvitationNotFoundError),
        }));
    }
    let Some(id) = caller.user_id() else { return not_found() };
    let write_access = access::authorize(tx, &realm.key, caller, Permission::ManageSessions(id))?;
    let Some(user) = user::get(tx, &realm.key, id)? else { return not_found() };
    let invitation_id = stored.id().to_string();
    let changes = json!({ "user": id.to_string() });
    let is_invited = has_email(&user.row, &stored.row.email);
    if is_invited && access::is_invitation_authorized(tx, &realm.key, &stored.row, Some(id))? {
        fulfil(tx, &stored, id, caller)?;
        unchecked::record_event(tx, &write_access, "invitation.accept", &invitation_id, changes)?;
        return Ok(TxDecision::Commit(Ok(AcceptOutcome::Joined)));
    }
    match stored.row.claimant()? {
        Some(claimant) if claimant == id => return Ok(TxDecision::NoWrite(Ok(AcceptOutcome::ApprovalRequested))),
        // Keep the existing claimant, so that an approver never admits a different user from the one shown on their
        // page.
        Some(claimant) if !is_invited && user::get(tx, &realm.key, claimant)?.is_some() => {
            return Ok(TxDecision::NoWrite(Ok(AcceptOutcome::ClaimedByOther)));
        }
        _ => {}
    }
    let now = tx.now();
    let row = Invitation {
        claimant: id.0.to_vec(),
        claimed_ms: now.0,
        expires_ms: approval_deadline(now).0,
        ..stored.row.clone()
    };
    // Cannot fail with `DuplicateKeyError`: the invitation keeps its token.
    let _ = tx.put::<Invitations>(stored.key.clone(), row)?;
    request_approval(tx, realm, &stored, id, random)?;
    unchecked::record_event(tx, &write_access, "invitation.claim", &invitation_id, changes)?;
    Ok(TxDecision::Commit(Ok(AcceptOutcome::ApprovalRequested)))
}
