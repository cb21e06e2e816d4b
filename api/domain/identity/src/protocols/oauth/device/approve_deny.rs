//! Approves or denies a device's request.

use raft_store_core::{AbortError, Read, StoredRecord, Tx};
use serde_json::json;

use super::lookup::{UserCodeError, build_prompt, check_pending, commit_if_written, find};
use super::record::{DeviceCode, DeviceCodeState, DeviceCodes};
use super::user_code::UserCode;
use super::{APPROVED_LIFETIME_MS, EXPIRED_RETENTION_MS};
use crate::RecordKey as _;
use crate::TxResult;
use crate::access::{self, Caller, Permission};
use crate::authentication::session::LiveSession;
use crate::clients::client::registration;
use crate::realms::realm::Realms;
use crate::tokens::grant::Grant;
use crate::tokens::scope::ScopeList;

/// Approves the request with this user code, so that the device gets tokens with the scopes that the page showed. A
/// repeated approval by the same user changes nothing, so the form can be submitted twice. `grant_id` must be fresh
/// random bytes.
///
/// # Errors
/// Inner error: see [`UserCodeError`]. Outer error: when the caller lacks the permission, or storage fails.
pub fn approve(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    session: &LiveSession,
    user_code: UserCode,
    displayed_scopes: &ScopeList,
    grant_id: &[u8; 16],
    caller: &Caller,
) -> TxResult<(), UserCodeError> {
    let user = session.user().key.1;
    let result = match find(tx, &realm.key, user, user_code, caller)? {
        Ok(code) if is_approved_by(&code.row, session)? => Ok(()),
        Ok(code) => match check_pending(tx, &code)? {
            Ok(()) => approve_pending(tx, realm, session, code, displayed_scopes, grant_id, caller)?,
            Err(error) => Err(error),
        },
        Err(reason) => Err(reason),
    };
    commit_if_written(tx, result)
}

fn is_approved_by(code: &DeviceCode, session: &LiveSession) -> Result<bool, AbortError> {
    if !matches!(code.state()?, DeviceCodeState::Approved | DeviceCodeState::Redeemed) {
        return Ok(false);
    }
    let (_, grant) = code.grant()?;
    Ok(grant.user()? == session.user().key.1)
}

fn approve_pending(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    session: &LiveSession,
    code: StoredRecord<DeviceCodes>,
    displayed_scopes: &ScopeList,
    grant_id: &[u8; 16],
    caller: &Caller,
) -> Result<Result<(), UserCodeError>, AbortError> {
    let prompt = match build_prompt(tx, realm, session, &code.row)? {
        Ok(prompt) if prompt.scopes != *displayed_scopes => return Ok(Err(UserCodeError::ScopesChanged)),
        Ok(prompt) => prompt,
        Err(error) => return Ok(Err(error)),
    };
    let user = session.user().key.1;
    let client = prompt.client.client_id();
    let write_access = access::authorize(tx, &realm.key, caller, Permission::ManageSessions(user))?;
    registration::claim(tx, &prompt.client, user)?;
    let audience = code.row.request()?.audience();
    let expiry = code.row.valid_until_ms.max(tx.now().plus_ms(APPROVED_LIFETIME_MS).0);
    let row = DeviceCode {
        state: DeviceCodeState::Approved.stored(),
        valid_until_ms: expiry,
        expires_ms: expiry.saturating_add(EXPIRED_RETENTION_MS),
        grant: Some(Grant::new(tx, client, session, &prompt.scopes, &audience)),
        grant_id: grant_id.to_vec(),
        ..code.row
    };
    let changes = json!({
        "client": client.as_str(),
        "scope": prompt.scopes.to_string(),
        "asked_from": prompt.ip,
    });
    write_access.record_event(tx, "device_code.approve", &user.to_string(), changes)?;
    replace_record(tx, code.key, row)?;
    Ok(Ok(()))
}

/// Denies the request with this user code; the device learns of it when it polls. Any user who knows the code may do
/// this.
///
/// # Errors
/// Inner error: see [`UserCodeError`]. Outer error: when the caller lacks the permission, or storage fails.
pub fn deny(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    session: &LiveSession,
    user_code: UserCode,
    caller: &Caller,
) -> TxResult<(), UserCodeError> {
    let user = session.user().key.1;
    let result = match find(tx, &realm.key, user, user_code, caller)? {
        Ok(code) if code.row.state()? == DeviceCodeState::Denied => Ok(()),
        Ok(code) => {
            let pending = check_pending(tx, &code)?;
            if pending.is_ok() {
                let write_access = access::authorize(tx, &realm.key, caller, Permission::ManageSessions(user))?;
                let changes = json!({
                    "client": code.row.request()?.client_id(),
                    "asked_from": code.row.ip(),
                });
                write_access.record_event(tx, "device_code.deny", &user.to_string(), changes)?;
                replace_record(tx, code.key, DeviceCode { state: DeviceCodeState::Denied.stored(), ..code.row })?;
            }
            pending
        }
        Err(error) => Err(error),
    };
    commit_if_written(tx, result)
}

/// Replaces a record. The user code does not change, so it cannot conflict with another record.
pub(super) fn replace_record(
    tx: &mut Tx<'_>,
    key: <DeviceCodes as raft_store_core::Table>::Key,
    row: DeviceCode,
) -> Result<(), AbortError> {
    tx.put::<DeviceCodes>(key, row)?.map_err(|_| AbortError::corrupt("another device code has this user code"))
}
