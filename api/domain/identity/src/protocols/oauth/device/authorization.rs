//! Handles device authorization requests (RFC 8628 §3.1).

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};

use super::EXPIRED_RETENTION_MS;
use super::record::{DeviceCode, DeviceCodeState, DeviceCodes};
use super::user_code::UserCode;
use crate::access::Caller;
use crate::clients::client::{self, ClientAuthError, ClientProof, Clients, GrantType, PresentedCredentials};
use crate::ids::ClientId;
use crate::opaque_token::{OPAQUE_TOKEN_LEN, OpaqueToken};
use crate::protocols::oauth::authorize::{self, AuthorizationRequest};
use crate::realms::realm::{Realm, Realms};
use crate::tokens::token::IssueTokenError;
use crate::{RecordKey as _, TxResult, fail};

/// The lifetime of the codes in seconds, unless the client has its own. The same as in INDIGO IAM.
pub const DEFAULT_LIFETIME_SECONDS: u32 = 600;
/// The number of user codes to try. With a million pending codes, one in 25,000 is taken.
const USER_CODE_ATTEMPTS: usize = 4;

/// Fresh random bytes for a device code.
#[derive(Clone)]
pub struct DeviceSeed {
    /// The secret bytes of the device code.
    pub device_code: [u8; OPAQUE_TOKEN_LEN],
    /// Random bytes for each user code to try.
    pub user_codes: [[u8; 8]; USER_CODE_ATTEMPTS],
}

impl std::fmt::Debug for DeviceSeed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("DeviceSeed")
    }
}

/// The response to a device authorization request.
#[derive(Clone, Debug)]
pub struct DeviceAuthorization {
    /// The code that the device polls with.
    pub device_code: OpaqueToken,
    /// The code that the device shows to the user.
    pub user_code: UserCode,
    /// The lifetime of both codes in seconds.
    pub expires_in: u32,
}

/// The reason a device authorization request fails.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DeviceAuthorizationError {
    /// The client may not use this grant type or request these scopes.
    #[error(transparent)]
    Denied(#[from] IssueTokenError),
    /// All user codes that were tried are taken.
    #[error("no unused user code was found; try again")]
    UserCodesExhausted,
}

/// Identifies the client of a device authorization request. A client that presents no credentials is accepted, because
/// INDIGO IAM's clients send none and tokens are issued only against credentials. Wrong credentials are rejected.
///
/// # Errors
/// Inner error: see [`ClientAuthError`]. Outer error: when storage fails, or this node is sealed.
pub fn identify_client(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    presented: &PresentedCredentials<'_>,
) -> Result<Result<StoredRecord<Clients>, ClientAuthError>, AbortError> {
    if !matches!(presented.proof, ClientProof::None) {
        return Ok(client::authenticate_once(tx, realm, presented)?.map(|client| client.stored().clone()));
    }
    let Ok(id) = ClientId::parse(presented.client_id) else { return Ok(Err(ClientAuthError::UnknownClient)) };
    Ok(match client::get(tx, &realm.key, &id)? {
        Some(client) if client.row.fapi2 => Err(ClientAuthError::WrongMethod),
        Some(client) if client.row.is_usable(tx, &realm.key)? => Ok(client),
        Some(_) => Err(ClientAuthError::Suspended),
        None => Err(ClientAuthError::UnknownClient),
    })
}

/// Issues a device code and a user code. The client need not be authenticated: the approving user sees its name, and
/// tokens are issued only against its credentials.
///
/// # Errors
/// Inner error: see [`DeviceAuthorizationError`]; nothing is written then. Outer error: when storage fails, or the
/// cluster's level is too low.
pub fn create_authorization(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    client: &StoredRecord<Clients>,
    request: &AuthorizationRequest,
    seed: &DeviceSeed,
    caller: &Caller,
) -> TxResult<DeviceAuthorization, DeviceAuthorizationError> {
    if let Err(error) = check_request(&realm.row, client, request)? {
        return fail(error.into());
    }
    let expires_in = match client.row.device_code_validity_seconds {
        0 => DEFAULT_LIFETIME_SECONDS,
        seconds => seconds,
    };
    let now = tx.now();
    let device_code = OpaqueToken::from_random(&seed.device_code);
    let expiry = now.plus_ms(u64::from(expires_in) * 1000);
    for random in seed.user_codes {
        let user_code = UserCode::from_random(random);
        let row = DeviceCode {
            request: request.to_bytes(),
            user_code: user_code.to_bytes(),
            state: DeviceCodeState::Pending.stored(),
            created_ms: now.0,
            valid_until_ms: expiry.0,
            expires_ms: expiry.plus_ms(EXPIRED_RETENTION_MS).0,
            ip: caller.ip.map_or_default(|address| address.to_string()),
            ..DeviceCode::default()
        };
        if tx.insert::<DeviceCodes>((client.realm_id().clone(), device_code.hash()), row)?.is_ok() {
            return Ok(TxDecision::Commit(Ok(DeviceAuthorization { device_code, user_code, expires_in })));
        }
    }
    fail(DeviceAuthorizationError::UserCodesExhausted)
}

fn check_request(
    realm: &Realm,
    client: &StoredRecord<Clients>,
    request: &AuthorizationRequest,
) -> Result<Result<(), IssueTokenError>, AbortError> {
    if !client.row.active {
        return Ok(Err(IssueTokenError::ClientSuspended));
    }
    if !client.row.allows_grant(GrantType::DeviceCode) {
        return Ok(Err(IssueTokenError::GrantTypeNotAllowed(GrantType::DeviceCode)));
    }
    authorize::check_scopes(realm, &client.row, request)
}
