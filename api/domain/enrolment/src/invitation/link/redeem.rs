//! The actions of a link's holder: joining as a member, or requesting an invitation.

use raft_store_core::{AbortError, Read as _, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Caller, Permission};
use woad_identity::events::outbox::OutboxError;
use woad_identity::lifecycle::invitation::Invitation;
use woad_identity::lifecycle::invitation::link::{self, InvitationLink, InvitationLinks};
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm::Realms;
use woad_identity::text::trim;
use woad_identity::users::group;
use woad_identity::users::user::Provenance;
use woad_identity::{InvitationId, RealmId, RecordKey as _, TxResult, UserId, fail, unchecked};

use super::lookup::{find_by_token, get_active};
use crate::email::{LinkRandomness, try_acquire_email_quota};
use crate::invitation::notifications::send_invitation;

/// An error from joining through a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum JoinError {
    /// The link does not exist or can no longer be used.
    #[error("the invitation link is no longer valid")]
    LinkNotFound,
    /// The link's creator could not add this member to its groups, or to one of their parents.
    #[error("the invitation link cannot add this user to its groups")]
    NotPermitted,
}

/// A visitor's request for an invitation.
#[derive(Clone, Copy, Debug)]
pub struct InvitationRequest<'a> {
    /// The ID for the invitation.
    pub id: InvitationId,
    /// The visitor's email address.
    pub email: &'a str,
    /// The language of the email, such as `de`.
    pub language: &'a str,
}

/// An error from requesting an invitation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RequestInvitationError {
    /// The link does not exist or can no longer be used.
    #[error("the invitation link is no longer valid")]
    LinkNotFound,
    /// Too many emails were requested for this address, or from this network.
    #[error("too many emails were requested; try again later")]
    RateLimited,
    /// The email cannot be sent.
    #[error(transparent)]
    Outbox(OutboxError),
}

/// Emails an invitation to a holder of the link. The result does not reveal whether the address has an account.
///
/// # Errors
/// Inner error: see [`RequestInvitationError`]; nothing is written in that case.
pub fn request_invitation(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    token: &TokenHash,
    request: &InvitationRequest<'_>,
    randomness: &LinkRandomness,
    caller: &Caller,
) -> TxResult<(), RequestInvitationError> {
    let Some(found) = find_by_token(tx, &realm.key, token)? else { return fail(RequestInvitationError::LinkNotFound) };
    let email = trim(request.email);
    if !try_acquire_email_quota(tx, &realm.key, email, caller.ip())? {
        return fail(RequestInvitationError::RateLimited);
    }
    let link_id = found.link.id();
    let row = Invitation {
        email: email.to_owned(),
        language: request.language.to_owned(),
        created_ms: tx.now().0,
        parent_link: link_id.0.to_vec(),
        ..found.link.row.to_invitation()
    };
    if let Err(error) = send_invitation(tx, realm, request.id, row, randomness)? {
        return fail(RequestInvitationError::Outbox(error));
    }
    let write_access = unchecked::unchecked_access(&realm.key, caller);
    unchecked::record_event(tx, &write_access, "invitation_link.request", &link_id.to_string(), json!({}))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Adds the signed-in member to the link's groups. No use is counted if they are already in all of them.
///
/// # Errors
/// Inner error: see [`JoinError`]; nothing is written in that case.
pub fn join(tx: &mut Tx<'_>, realm: &RealmId, token: &TokenHash, caller: &Caller) -> TxResult<(), JoinError> {
    let Some(stored) = link::find_by_token(tx, realm, token)? else { return fail(JoinError::LinkNotFound) };
    join_by_id(tx, realm, stored.id(), caller)
}

/// Like [`join()`], for a caller who is known to hold the link or an invitation requested through it.
pub(in crate::invitation) fn join_by_id(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: InvitationId,
    caller: &Caller,
) -> TxResult<(), JoinError> {
    let Some(stored) = get_active(tx, realm, id)? else { return fail(JoinError::LinkNotFound) };
    let Some(user) = caller.user_id() else { return fail(JoinError::NotPermitted) };
    access::authorize(tx, realm, caller, Permission::ManageSessions(user))?;
    let invitation = stored.row.to_invitation();
    if !access::is_invitation_authorized(tx, realm, &invitation, Some(user))? {
        return fail(JoinError::NotPermitted);
    }
    let actor = unchecked::elevated_caller(caller);
    let mut has_joined = false;
    for group_id in invitation.groups()? {
        let added = group::add_member(tx, realm, user, group_id, None, Provenance::Administrator, &actor)?;
        has_joined |= matches!(added, TxDecision::Commit(_));
        if added.into_inner().is_err() {
            return fail(JoinError::NotPermitted);
        }
    }
    if !has_joined {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    count_use(tx, &stored, user, caller)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Counts a use of a link. The transaction must have read `stored` itself, so that concurrent uses conflict.
pub(in crate::invitation) fn count_use(
    tx: &mut Tx<'_>,
    stored: &StoredRecord<InvitationLinks>,
    user: UserId,
    caller: &Caller,
) -> Result<(), AbortError> {
    let row = InvitationLink { uses: stored.row.uses + 1, ..stored.row.clone() };
    // Cannot fail with `DuplicateKeyError`: the link keeps its token.
    let _ = tx.put::<InvitationLinks>(stored.key.clone(), row)?;
    let write_access = unchecked::unchecked_access(stored.realm_id(), caller);
    let changes = json!({ "user": user.to_string() });
    unchecked::record_event(tx, &write_access, "invitation_link.use", &stored.id().to_string(), changes)?;
    Ok(())
}
