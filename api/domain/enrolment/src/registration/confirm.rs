//! Verifies an applicant's email address.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::authentication::password_reset_link::{self, LinkKind};
use woad_identity::lifecycle::registration::{self, RegistrationRequest, RegistrationRequests, RequestStatus};
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm::{Realms, RegistrationMode};
use woad_identity::text::mailbox;
use woad_identity::{Caller, RealmId, RecordKey as _, RequestId, TxResult, unchecked};

use super::decide::mark_approved;
use super::notifications::{LINK_LIFETIME, applicant_recipient, notify_without_password_link, signs_in_at_provider};
use super::{RegistrationNotFoundError, account, fail, save_request};

/// Finds the registration request whose emailed link has this secret. Any holder of the link may do this. It changes
/// nothing, because programs such as spam filters open links before users do.
///
/// # Errors
/// When storage fails.
pub fn find_by_link(
    read: &dyn Read,
    realm: &RealmId,
    token: &TokenHash,
) -> Result<Option<StoredRecord<RegistrationRequests>>, AbortError> {
    registration::find_by_link(read, realm, token)
}

/// Records that the owner of the address has confirmed the request, and deletes other unverified requests with that
/// address. An approver then decides. In an open realm the account is created immediately, and the same secret leads to
/// the page for its first password, at `/link/…`.
///
/// If the link is used after a decision, it only verifies the account's email address. `random` is used for the ID of
/// an email.
///
/// # Errors
/// Inner error: [`RegistrationNotFoundError`].
pub fn confirm(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    token: &TokenHash,
    random: [u8; 10],
    caller: &Caller,
) -> TxResult<StoredRecord<RegistrationRequests>, RegistrationNotFoundError> {
    let Some(stored) = registration::find_by_link(tx, &realm.key, token)? else {
        return fail(RegistrationNotFoundError);
    };
    let write_access = unchecked::unchecked_access(&realm.key, caller);
    let id = stored.id();
    let row = match stored.row.status()? {
        RequestStatus::New => {
            delete_other_requests(tx, realm, &stored)?;
            let confirmed = RegistrationRequest {
                status: RequestStatus::Confirmed.stored().into(),
                changed_ms: tx.now().0,
                expires_ms: 0,
                email_verified: true,
                ..stored.row
            };
            auto_approve(tx, realm, id, confirmed, token, random, caller)?
        }
        RequestStatus::Approved if !stored.row.email_verified => {
            let is_same_address = |address: &str| mailbox::is_same(address, &stored.row.email);
            unchecked::user::mark_email_verified(
                tx,
                &realm.key,
                stored.row.account()?,
                is_same_address,
                &write_access,
            )?;
            RegistrationRequest { email_verified: true, ..stored.row }
        }
        RequestStatus::Confirmed | RequestStatus::Approved | RequestStatus::Rejected => {
            return Ok(TxDecision::NoWrite(Ok(stored)));
        }
    };
    unchecked::record_event(tx, &write_access, "registration.confirm", &id.to_string(), json!({}))?;
    Ok(TxDecision::Commit(Ok(save_request(tx, &realm.key, id, row)?)))
}

/// Deletes other requests with this address: the unverified ones and, if the realm requires unique addresses, all
/// pending ones.
fn delete_other_requests(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    confirmed: &StoredRecord<RegistrationRequests>,
) -> Result<(), AbortError> {
    for other in registration::list_by_email(tx, &realm.key, &confirmed.row.email)? {
        let is_superseded = match other.row.status()? {
            RequestStatus::New => true,
            RequestStatus::Confirmed => realm.row.email_unique,
            RequestStatus::Approved | RequestStatus::Rejected => false,
        };
        if is_superseded && other.key != confirmed.key {
            tx.delete::<RegistrationRequests>(&other.key)?;
        }
    }
    Ok(())
}

/// Creates the account if the realm is open, and returns the updated request. The request still waits for a decision if
/// it asks for a group, came through an invitation to another address, or the account cannot be created as requested.
fn auto_approve(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: RequestId,
    row: RegistrationRequest,
    token: &TokenHash,
    random: [u8; 10],
    caller: &Caller,
) -> Result<RegistrationRequest, AbortError> {
    let needs_approval =
        realm.row.registration()? != RegistrationMode::Open || !row.groups.is_empty() || !row.invitation.is_empty();
    if needs_approval {
        return Ok(row);
    }
    let Ok(user) = account::create_account(tx, realm, &row, caller)? else { return Ok(row) };
    if !signs_in_at_provider(&user) {
        let actor = unchecked::elevated_caller(caller);
        let _ = password_reset_link::create(
            tx,
            &realm.key,
            user.id(),
            LinkKind::NewAccount,
            *token,
            LINK_LIFETIME,
            &actor,
        )?;
    }
    let message = notify_without_password_link(tx, realm, id, &applicant_recipient(&row), &user, random)?;
    mark_approved(tx, &unchecked::unchecked_access(&realm.key, caller), id, row, &user, message)
}
