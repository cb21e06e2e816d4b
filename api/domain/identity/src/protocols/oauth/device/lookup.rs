//! Looks up an entered user code for the device consent page.

use std::net::IpAddr;

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};

use super::record::{DeviceCode, DeviceCodeByUserCode, DeviceCodeState, DeviceCodes};
use super::throttle::UserCodeThrottle;
use super::user_code::UserCode;
use crate::access::Caller;
use crate::authentication::session::LiveSession;
use crate::authentication::signin::ThrottledError;
use crate::clients::client::{self, Clients, GrantType};
use crate::ids::{ClientId, RealmId, UserId};
use crate::protocols::oauth::authorize::{self, AuthorizeContext, AuthorizeError};
use crate::realms::realm::Realms;
use crate::tokens::scope::ScopeList;
use crate::{TxResult, restore};

/// The content of the page that asks the user whether a device may have access.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeviceConsentPrompt {
    /// The client that runs on the device.
    pub client: StoredRecord<Clients>,
    /// The scopes that the client will get.
    pub scopes: ScopeList,
    /// The audiences that the client requested.
    pub audiences: Vec<String>,
    /// Time of the device's request, in ms of cluster time.
    pub requested_ms: u64,
    /// The IP address that the request came from.
    pub ip: Option<IpAddr>,
}

/// The reason a user code cannot be shown, approved or denied.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UserCodeError {
    /// The user entered too many wrong codes, so this one was not checked.
    #[error(transparent)]
    Throttled(#[from] ThrottledError),
    /// No device has this user code.
    #[error("unknown user code")]
    NotFound,
    /// The code has expired.
    #[error("user code expired")]
    Expired,
    /// The code was already approved or denied.
    #[error("user code already approved or denied")]
    AlreadyDecided,
    /// The request or the client requires a more recent login.
    #[error("sign-in is required")]
    LoginRequired,
    /// The client was deleted or is suspended.
    #[error("the client is unknown or suspended")]
    ClientUnavailable,
    /// The request cannot be granted.
    #[error(transparent)]
    Denied(AuthorizeError),
    /// The scopes that would be granted differ from those that the page showed.
    #[error("the scopes have changed")]
    ScopesChanged,
}

/// Finishes a transaction that may have counted a wrong code. The count is committed whatever the result.
#[expect(clippy::unnecessary_wraps, reason = "all functions that write share this return type")]
pub(super) fn commit_if_written<T>(tx: &Tx<'_>, result: Result<T, UserCodeError>) -> TxResult<T, UserCodeError> {
    Ok(if tx.has_written() { TxDecision::Commit(result) } else { TxDecision::NoWrite(result) })
}

/// Finds the device code for an entered user code, in any state. An unknown code is counted as a failed attempt.
pub(super) fn find(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    user_code: UserCode,
    caller: &Caller,
) -> Result<Result<StoredRecord<DeviceCodes>, UserCodeError>, AbortError> {
    let throttle = UserCodeThrottle::load(tx, realm, user, caller)?;
    if let Err(throttled) = throttle.check(tx) {
        return Ok(Err(throttled.into()));
    }
    let device_code = tx.find::<DeviceCodeByUserCode>(&(realm.clone(), user_code))?;
    if device_code.is_none() {
        throttle.record_failure(tx)?;
    }
    Ok(device_code.ok_or(UserCodeError::NotFound))
}

/// Checks that a code is still awaiting a decision.
pub(super) fn check_pending(
    read: &dyn Read,
    code: &StoredRecord<DeviceCodes>,
) -> Result<Result<(), UserCodeError>, AbortError> {
    let expired = code.row.valid_until_ms <= read.now().0 || restore::is_pre_restore(read, code.revision)?;
    Ok(match code.row.state()? {
        DeviceCodeState::Pending if expired => Err(UserCodeError::Expired),
        DeviceCodeState::Pending => Ok(()),
        _ => Err(UserCodeError::AlreadyDecided),
    })
}

/// Builds the prompt for a pending code, with the scopes that the user would grant now.
pub(super) fn build_prompt(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    session: &LiveSession,
    code: &DeviceCode,
) -> Result<Result<DeviceConsentPrompt, UserCodeError>, AbortError> {
    let request = code.request()?;
    let id = ClientId::parse(request.client_id()).map_err(|_| AbortError::corrupt("device code client"))?;
    let client = match client::get(read, &realm.key, &id)? {
        Some(client) if client.row.is_usable(read, &realm.key)? => client,
        _ => return Ok(Err(UserCodeError::ClientUnavailable)),
    };
    // A login after the device's request is a login for this request.
    let context = AuthorizeContext { request: &request, session: Some(session), login_after_ms: Some(code.created_ms) };
    if !authorize::is_session_acceptable(read, &client.row, session, &context) {
        // Another sign-in at the same provider would not yield a time either.
        let is_hopeless = session.auth_time_ms() == 0 && session.self_service_auth_time_ms() >= code.created_ms;
        return Ok(Err(if is_hopeless {
            UserCodeError::Denied(AuthorizeError::UnknownAuthTime)
        } else {
            UserCodeError::LoginRequired
        }));
    }
    let scopes = authorize::admit_session(read, realm, &client, session, GrantType::DeviceCode, &request)?;
    Ok(scopes.map_err(UserCodeError::Denied).map(|scopes| DeviceConsentPrompt {
        client,
        scopes,
        audiences: request.audience().values().to_vec(),
        requested_ms: code.created_ms,
        ip: code.ip(),
    }))
}

/// Returns the request with this user code, without changing it.
///
/// # Errors
/// Inner error: see [`UserCodeError`]; an unknown code is counted as a failed attempt. Outer error: when storage fails.
pub fn lookup(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    session: &LiveSession,
    user_code: UserCode,
    caller: &Caller,
) -> TxResult<DeviceConsentPrompt, UserCodeError> {
    let lookup_result = find(tx, &realm.key, session.user().key.1, user_code, caller)?;
    let result = match lookup_result {
        Ok(code) => match check_pending(tx, &code)? {
            Ok(()) => build_prompt(tx, realm, session, &code.row)?,
            Err(error) => Err(error),
        },
        Err(reason) => Err(reason),
    };
    commit_if_written(tx, result)
}
