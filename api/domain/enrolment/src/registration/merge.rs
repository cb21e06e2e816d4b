//! Somebody applied who has an account already: whoever decides asks them, and they say so themselves, signed in to that account.
//! Nothing merges by itself.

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

/// Why an application does not go to an account that is there.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MergeError {
    /// There is no such application, or nobody was asked whether it is theirs.
    #[error(transparent)]
    NoSuchRequest(#[from] NoSuchRequest),
    /// The applicant has not proved the address yet, or somebody has decided.
    #[error("only a registration that is confirmed can go to a member: this one is {}", .0.name())]
    Status(RequestStatus),
    /// There is no such member.
    #[error("no such user")]
    NoSuchUser,
    /// Somebody else is signed in.
    #[error("sign in to the account that you were asked about")]
    SomebodyElse,
    /// The account can't have the certificate.
    #[error(transparent)]
    Certificate(#[from] LinkError),
    /// The account can't have the address.
    #[error(transparent)]
    Address(#[from] UpdateUserError),
    /// No mail can be written now.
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

/// Asks an applicant by mail whether an account is theirs already. The application waits on, and can still be decided.
///
/// # Errors
/// Inner: see [`MergeError`]; nothing is written then.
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

/// The member who is signed in says that the application is theirs: their account gets its certificate, its address and its groups, and
/// stays as it is otherwise. `token` is the secret from the newest mail to the applicant.
///
/// # Errors
/// Inner: see [`MergeError`]; nothing is written then.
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
    // The offer is an invitation: since then, its author may have lost a role, or a group may have gained one.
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
        // A group that is gone since is left out.
        let _ = group::add_member(tx, &realm.key, member, group, None, Provenance::Administrator, &by)?;
    }
    Ok(Ok(()))
}
