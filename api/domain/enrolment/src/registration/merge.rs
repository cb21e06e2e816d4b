//! Merges a registration request into the applicant's existing account. The approver offers the merge, and the user
//! confirms it while signed in to that account. Nothing is merged automatically.

use raft_store_core::{Abort, Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Right};
use woad_identity::domain::{self, user as people};
use woad_identity::opaque::TokenHash;
use woad_identity::outbox::OutboxError;
use woad_identity::realm::Realms;
use woad_identity::registration::{self, RegistrationRequest, RegistrationRequests, RequestStatus};
use woad_identity::text::fold;
use woad_identity::user::{self, Email, LinkError, NewCertificate, Provenance, UpdateUserError, UserPatch, Users};
use woad_identity::{Caller, Class, Decided, Refusal, RequestId, UserId, group};

use super::account::identity;
use super::decide::{approved, find};
use super::mail::ask_to_merge;
use super::{NoSuchRequest, put, refuse};
use crate::letter::Fresh;

/// An error from merging a registration request into an existing account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MergeError {
    /// The request does not exist, or no merge was offered for it.
    #[error(transparent)]
    NoSuchRequest(#[from] NoSuchRequest),
    /// The applicant has not verified their address yet, or the request has been decided.
    #[error("only a confirmed registration can be merged into an account: this one is {}", .0.name())]
    Status(RequestStatus),
    /// The member does not exist.
    #[error("no such user")]
    NoSuchUser,
    /// A different user is signed in.
    #[error("sign in to the account that you were asked about")]
    SomebodyElse,
    /// The certificate cannot be added to the account.
    #[error(transparent)]
    Certificate(#[from] LinkError),
    /// The email address cannot be added to the account.
    #[error(transparent)]
    Address(#[from] UpdateUserError),
    /// No email can be queued at the moment.
    #[error(transparent)]
    Mail(#[from] OutboxError),
}

impl Refusal for MergeError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchRequest(error) => error.kind(),
            Self::Status(_) => (Class::Conflict, "not-confirmed"),
            Self::NoSuchUser => (Class::Unfit, "no-such-user"),
            Self::SomebodyElse => (Class::Conflict, "somebody-else"),
            Self::Certificate(error) => error.kind(),
            Self::Address(error) => error.kind(),
            Self::Mail(error) => error.kind(),
        }
    }
}

/// Asks an applicant by email whether an existing account is theirs. The request stays pending and can still be
/// decided.
///
/// # Errors
/// Inner: see [`MergeError`]; nothing is written in that case.
pub fn offer(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: RequestId,
    member: UserId,
    fresh: &Fresh,
    caller: &Caller,
) -> Decided<Stored<RegistrationRequests>, MergeError> {
    let (found, allowed) = match find(tx, realm, id, caller)? {
        Ok(found) => found,
        Err(none) => return refuse(none.into()),
    };
    let status = found.row.status()?;
    if status != RequestStatus::Confirmed {
        return refuse(MergeError::Status(status));
    }
    if people::get(tx, &realm.key, member)?.is_none() {
        return refuse(MergeError::NoSuchUser);
    }
    group::may_add_member(tx, &realm.key, member, &found.row.groups()?, caller)?;
    let decided_by = caller.person().map(|user| user.0.to_vec()).unwrap_or_default();
    let row = RegistrationRequest { decided_by, member: member.0.to_vec(), ..found.row };
    let row = match ask_to_merge(tx, realm, id, row, fresh)? {
        Ok(row) => row,
        Err(error) => return refuse(error.into()),
    };
    let changes = json!({ "user": member.to_string() });
    domain::record(tx, &allowed, "registration.offer", &id.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(put(tx, &realm.key, id, row)?)))
}

/// Merges the request into the signed-in member's account, which gets the request's certificate, email address and
/// groups and is otherwise unchanged. `token` is the secret from the newest email to the applicant.
///
/// # Errors
/// Inner: see [`MergeError`]; nothing is written in that case.
pub fn merge(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    token: &TokenHash,
    caller: &Caller,
) -> Decided<Stored<Users>, MergeError> {
    let Some(found) = registration::by_link(tx, &realm.key, token)? else { return refuse(NoSuchRequest.into()) };
    let Some(member) = found.row.member()? else { return refuse(NoSuchRequest.into()) };
    let status = found.row.status()?;
    if status != RequestStatus::Confirmed {
        return refuse(MergeError::Status(status));
    }
    if caller.person() != Some(member) {
        return refuse(MergeError::SomebodyElse);
    }
    let allowed = access::may(tx, &realm.key, caller, Right::ActFor(member))?;
    // Treat the offer like an invitation: since it was made, its author may have lost a role, or a group may have
    // gained one.
    if let Some(author) = found.row.decided_by()? {
        group::may_add_member(tx, &realm.key, member, &found.row.groups()?, &domain::inviter(&realm.key, author))?;
    }
    if let Err(error) = give(tx, realm, &found.row, member, caller)? {
        return refuse(error);
    }
    let person = people::get(tx, &realm.key, member)?.ok_or_else(|| Abort::corrupt("member"))?;
    let row = RegistrationRequest { account: member.0.to_vec(), ..found.row };
    let row = approved(tx, &allowed, found.key.1, row, &person, None)?;
    put(tx, &realm.key, found.key.1, row)?;
    Ok(TxDecision::Commit(Ok(person)))
}

fn give(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    row: &RegistrationRequest,
    member: UserId,
    caller: &Caller,
) -> Result<Result<(), MergeError>, Abort> {
    let by = domain::entrusted(caller);
    let Some(person) = people::get(tx, &realm.key, member)? else { return Ok(Err(MergeError::NoSuchUser)) };
    if person.row.emails.iter().all(|email| fold::email(&email.value) != fold::email(&row.email)) {
        let mut emails = person.row.emails;
        emails.push(Email { value: row.email.clone(), verified: true, ..Email::default() });
        let patch = UserPatch { emails: Some(emails), ..UserPatch::default() };
        let updated = user::update(tx, realm, member, &patch, None, Provenance::Themselves, &by)?.into_inner();
        if let Err(error) = updated {
            return Ok(Err(error.into()));
        }
    }
    if let Some(certificate) = &row.certificate {
        let new = NewCertificate { identity: identity(certificate)?, label: String::new(), primary: false };
        let added = user::add_certificate(tx, &realm.key, member, &new, Provenance::Themselves, &by)?.into_inner();
        if let Err(error) = added {
            return Ok(Err(error.into()));
        }
    }
    for group in row.groups()? {
        // A group that has since been deleted is skipped.
        let _ = group::add_member(tx, &realm.key, member, group, None, Provenance::Administrator, &by)?;
    }
    Ok(Ok(()))
}
