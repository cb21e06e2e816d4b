//! Merges a registration request into the applicant's existing account. The approver offers the merge, and the user
//! confirms it while signed in to that account. Nothing is merged automatically.

use raft_store_core::{AbortError, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Permission};
use woad_identity::events::outbox::OutboxError;
use woad_identity::lifecycle::registration::{self, RegistrationRequest, RegistrationRequests, RequestStatus};
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm::Realms;
use woad_identity::text::fold;
use woad_identity::unchecked::{self, user as domain_user};
use woad_identity::users::group;
use woad_identity::users::user::{
    self, Email, LinkIdentityError, NewCertificate, Provenance, UpdateUserError, UserPatch, Users,
};
use woad_identity::{Caller, ClassifiedError, ErrorClass, RecordKey as _, RequestId, TxResult, UserId};

use super::account::to_certificate_identity;
use super::decide::{find_for_decision, mark_approved};
use super::notifications::send_merge_offer;
use super::{RegistrationNotFoundError, fail, save_request};
use crate::email::LinkRandomness;

/// An error from merging a registration request into an existing account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MergeRegistrationError {
    /// The request does not exist, or no merge was offered for it.
    #[error(transparent)]
    RequestNotFound(#[from] RegistrationNotFoundError),
    /// The applicant has not verified their address yet, or the request has been decided.
    #[error("only a confirmed registration can be merged into an account: this one is {}", .0.name())]
    NotConfirmed(RequestStatus),
    /// The member does not exist.
    #[error("no such user")]
    UserNotFound,
    /// A different user is signed in.
    #[error("sign in to the account that this registration is to be merged into")]
    WrongUser,
    /// The certificate cannot be added to the account.
    #[error(transparent)]
    Certificate(#[from] LinkIdentityError),
    /// The email address cannot be added to the account.
    #[error(transparent)]
    Email(#[from] UpdateUserError),
    /// No email can be queued at the moment.
    #[error(transparent)]
    Outbox(#[from] OutboxError),
}

impl ClassifiedError for MergeRegistrationError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::RequestNotFound(error) => error.kind(),
            Self::NotConfirmed(_) => (ErrorClass::Conflict, "not-confirmed"),
            Self::UserNotFound => (ErrorClass::Unprocessable, "no-such-user"),
            Self::WrongUser => (ErrorClass::Conflict, "somebody-else"),
            Self::Certificate(error) => error.kind(),
            Self::Email(error) => error.kind(),
            Self::Outbox(error) => error.kind(),
        }
    }
}

/// Asks an applicant by email whether an existing account is theirs. The request stays pending and can still be
/// decided.
///
/// # Errors
/// Inner error: see [`MergeRegistrationError`]; nothing is written in that case.
pub fn offer_merge(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: RequestId,
    member: UserId,
    randomness: &LinkRandomness,
    caller: &Caller,
) -> TxResult<StoredRecord<RegistrationRequests>, MergeRegistrationError> {
    let (stored, write_access) = match find_for_decision(tx, realm, id, caller)? {
        Ok(stored) => stored,
        Err(not_found) => return fail(not_found.into()),
    };
    let status = stored.row.status()?;
    if status != RequestStatus::Confirmed {
        return fail(MergeRegistrationError::NotConfirmed(status));
    }
    if domain_user::get(tx, &realm.key, member)?.is_none() {
        return fail(MergeRegistrationError::UserNotFound);
    }
    group::authorize_add_member(tx, &realm.key, member, &stored.row.groups()?, caller)?;
    let decided_by = access::identify_inviter(caller)?.map_or_default(|user| user.0.to_vec());
    let row = RegistrationRequest { decided_by, matching_user: member.0.to_vec(), ..stored.row };
    let row = match send_merge_offer(tx, realm, id, row, randomness)? {
        Ok(row) => row,
        Err(error) => return fail(error.into()),
    };
    let changes = json!({ "user": member.to_string() });
    unchecked::record_event(tx, &write_access, "registration.offer", &id.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(save_request(tx, &realm.key, id, row)?)))
}

/// Merges the request into the signed-in member's account, which gets the request's certificate, email address and
/// groups and is otherwise unchanged. `token` is the secret from the newest email to the applicant.
///
/// # Errors
/// Inner error: see [`MergeRegistrationError`]; nothing is written in that case.
pub fn merge(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    token: &TokenHash,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, MergeRegistrationError> {
    let Some(stored) = registration::find_by_link(tx, &realm.key, token)? else {
        return fail(RegistrationNotFoundError.into());
    };
    let Some(member) = stored.row.matching_user()? else { return fail(RegistrationNotFoundError.into()) };
    let status = stored.row.status()?;
    if status != RequestStatus::Confirmed {
        return fail(MergeRegistrationError::NotConfirmed(status));
    }
    if caller.user_id() != Some(member) {
        return fail(MergeRegistrationError::WrongUser);
    }
    let write_access = access::authorize(tx, &realm.key, caller, Permission::ManageSessions(member))?;
    access::deny_skipped_factor(tx, &realm.key, caller, member)?;
    // Treat the offer like an invitation: since it was made, its author may have lost a role, or a group may have
    // gained one.
    if let Some(author) = stored.row.decided_by()? {
        group::authorize_add_member(
            tx,
            &realm.key,
            member,
            &stored.row.groups()?,
            &unchecked::inviter_caller(&realm.key, author),
        )?;
    }
    if let Err(error) = apply_to_account(tx, realm, &stored.row, member, caller)? {
        return fail(error);
    }
    let user = domain_user::get(tx, &realm.key, member)?.ok_or_else(|| AbortError::corrupt("member"))?;
    let id = stored.id();
    let row = RegistrationRequest { account: member.0.to_vec(), ..stored.row };
    let row = mark_approved(tx, &write_access, id, row, &user, None)?;
    save_request(tx, &realm.key, id, row)?;
    Ok(TxDecision::Commit(Ok(user)))
}

fn apply_to_account(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    row: &RegistrationRequest,
    member: UserId,
    caller: &Caller,
) -> Result<Result<(), MergeRegistrationError>, AbortError> {
    let actor = unchecked::elevated_caller(caller);
    let Some(user) = domain_user::get(tx, &realm.key, member)? else {
        return Ok(Err(MergeRegistrationError::UserNotFound));
    };
    if user.row.emails.iter().all(|email| fold::email(&email.value) != fold::email(&row.email)) {
        let mut emails = user.row.emails;
        emails.push(Email { value: row.email.clone(), verified: true, ..Email::default() });
        let patch = UserPatch { emails: Some(emails), ..UserPatch::default() };
        let updated = user::update(tx, realm, member, &patch, None, Provenance::SelfService, &actor)?.into_inner();
        if let Err(error) = updated {
            return Ok(Err(error.into()));
        }
    }
    if let Some(certificate) = &row.certificate {
        let new =
            NewCertificate { identity: to_certificate_identity(certificate)?, label: String::new(), primary: false };
        let added = user::add_certificate(tx, &realm.key, member, &new, Provenance::SelfService, &actor)?.into_inner();
        if let Err(error) = added {
            return Ok(Err(error.into()));
        }
    }
    for group in row.groups()? {
        // A group that has since been deleted is skipped.
        let _ = group::add_member(tx, &realm.key, member, group, None, Provenance::Administrator, &actor)?;
    }
    Ok(Ok(()))
}
