//! Verifies an applicant's email address.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::link::{self, LinkKind};
use woad_identity::opaque::TokenHash;
use woad_identity::realm::{Admission, Realms};
use woad_identity::registration::{self, RegistrationRequest, RegistrationRequests, RequestStatus};
use woad_identity::text::mailbox;
use woad_identity::{Caller, Decided, RealmId, RequestId, domain};

use super::decide::approved;
use super::mail::{LINK_LIFE, tell_admitted};
use super::{NoSuchRequest, account, put, refuse};

/// Finds the registration request whose emailed link has this secret. Any holder of the link may do this. It changes
/// nothing, because programs such as mail filters open links before users do.
///
/// # Errors
/// When storage fails.
pub fn look(
    read: &impl Read,
    realm: &RealmId,
    token: &TokenHash,
) -> Result<Option<Stored<RegistrationRequests>>, Abort> {
    registration::by_link(read, realm, token)
}

/// Records that the owner of the address has confirmed the request, and deletes other unverified requests with that
/// address. An approver then decides. In an open realm the account is created immediately, and the same secret leads to
/// the page for its first password, at `/link/…`.
///
/// If the link is used after a decision, it only verifies the account's email address. `random` is used for the ID of
/// an email.
///
/// # Errors
/// Inner: [`NoSuchRequest`].
pub fn confirm(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    token: &TokenHash,
    random: [u8; 10],
    caller: &Caller,
) -> Decided<Stored<RegistrationRequests>, NoSuchRequest> {
    let Some(found) = registration::by_link(tx, &realm.key, token)? else { return refuse(NoSuchRequest) };
    let allowed = domain::proven(&realm.key, caller);
    let id = found.key.1;
    let row = match found.row.status()? {
        RequestStatus::New => {
            end_others(tx, realm, &found)?;
            let proved = RegistrationRequest {
                status: RequestStatus::Confirmed.stored().into(),
                changed_ms: tx.now().0,
                ends_ms: 0,
                proved: true,
                ..found.row
            };
            admitted(tx, realm, (id, proved), token, random, caller)?
        }
        RequestStatus::Approved if !found.row.proved => {
            let is_it = |address: &str| mailbox::is_same(address, &found.row.email);
            domain::user::prove_address(tx, &realm.key, found.row.account()?, is_it, &allowed)?;
            RegistrationRequest { proved: true, ..found.row }
        }
        RequestStatus::Confirmed | RequestStatus::Approved | RequestStatus::Refused => {
            return Ok(TxDecision::NoWrite(Ok(found)));
        }
    };
    domain::record(tx, &allowed, "registration.confirm", &id.to_string(), json!({}))?;
    Ok(TxDecision::Commit(Ok(put(tx, &realm.key, id, row)?)))
}

/// Deletes other requests with this address: the unverified ones and, if the realm requires unique addresses, all
/// pending ones.
fn end_others(tx: &mut Tx<'_>, realm: &Stored<Realms>, proved: &Stored<RegistrationRequests>) -> Result<(), Abort> {
    for other in registration::with_address(tx, &realm.key, &proved.row.email)? {
        let is_over = match other.row.status()? {
            RequestStatus::New => true,
            RequestStatus::Confirmed => realm.row.email_unique,
            RequestStatus::Approved | RequestStatus::Refused => false,
        };
        if is_over && other.key != proved.key {
            tx.delete::<RegistrationRequests>(&other.key)?;
        }
    }
    Ok(())
}

/// Creates the account if the realm is open, and returns the updated request. The request still waits for a decision if
/// it asks for a group, came through an invitation to another address, or the account cannot be created as requested.
fn admitted(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    (id, row): (RequestId, RegistrationRequest),
    token: &TokenHash,
    random: [u8; 10],
    caller: &Caller,
) -> Result<RegistrationRequest, Abort> {
    let waits = realm.row.registration()? != Admission::Open || !row.groups.is_empty() || !row.invitation.is_empty();
    if waits {
        return Ok(row);
    }
    let Ok(person) = account::make(tx, realm, &row, caller)? else { return Ok(row) };
    let by = domain::entrusted(caller);
    let _ = link::create(tx, &realm.key, person.key.1, LinkKind::NewAccount, (*token, LINK_LIFE), &by)?;
    let message = tell_admitted(tx, realm, id, (&row, &person), random)?;
    approved(tx, &domain::proven(&realm.key, caller), id, row, &person, message)
}
