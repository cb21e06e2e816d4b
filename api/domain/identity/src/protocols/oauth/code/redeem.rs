//! The authorization code grant.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::record::{AuthorizationCode, Codes, USED_CODE_RETENTION_MS};
use crate::access::{Caller, WriteAccess};
use crate::clients::client::{AuthenticatedClient, GrantType};
use crate::opaque_token::TokenHash;
use crate::protocols::oauth::authorize::pkce;
use crate::protocols::oauth::refresh::{self, RefreshToken};
use crate::realms::realm::Realms;
use crate::tokens::audience::Audience;
use crate::tokens::grant::{self, FirstToken, FirstTokenRequest, Grant, GrantError};
use crate::tokens::token::{GrantId, TokenPermit};
use crate::users::user::Users;
use crate::{TxResult, fail};

/// The parameters that a client presents to redeem a code.
#[derive(Clone, Copy)]
pub struct PresentedCode<'a> {
    /// The code, as sent.
    pub code: &'a str,
    /// The `redirect_uri`, if sent.
    pub redirect_uri: Option<&'a str>,
    /// The `code_verifier`, if sent.
    pub verifier: Option<&'a str>,
    /// The requested audiences, a subset of those granted; empty means all of them.
    pub audience: &'a Audience,
    /// The requested access token lifetime in seconds. It can only shorten the default.
    pub expires_in: Option<u32>,
    /// Fresh random bytes for the first refresh token's secret.
    pub refresh_secret: &'a [u8; 32],
}

impl std::fmt::Debug for PresentedCode<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("PresentedCode").field("redirect_uri", &self.redirect_uri).finish_non_exhaustive()
    }
}

/// The reason a code is not redeemed, for logging. The client learns the details of a [`GrantError`]; otherwise it
/// learns only that the code is invalid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RedeemCodeError {
    /// The code does not exist or has expired.
    #[error("unknown code")]
    NotFound,
    /// The code belongs to another client. It stays valid.
    #[error("code belongs to another client")]
    ClientMismatch,
    /// `redirect_uri` differs from that of the authorization request.
    #[error("redirect_uri does not match the authorization request")]
    RedirectUriMismatch,
    /// The verifier is missing or wrong, or the authorization request had no challenge.
    #[error("code_verifier does not match the authorization request")]
    InvalidVerifier,
    /// The authorization request specified a DPoP key that the client has not proved.
    #[error("code presented without a DPoP proof of its key")]
    DpopKeyMismatch,
    /// The code was already used. Its grant and all tokens issued under it are revoked.
    #[error("code reused")]
    Reused,
    /// No token can be issued under the code's grant.
    #[error(transparent)]
    Grant(#[from] GrantError),
}

/// The result of redeeming a code.
#[derive(Clone, Debug)]
pub struct RedeemedGrant {
    /// Permission to issue the access token.
    pub permit: TokenPermit,
    /// The first token of a refresh family, if the grant has one.
    pub refresh_token: Option<RefreshToken>,
    /// The code's grant.
    pub grant: Grant,
    /// The grant's ID.
    pub grant_id: GrantId,
    /// The user who authorized the code.
    pub user: StoredRecord<Users>,
    /// The request's `nonce`.
    pub nonce: Option<String>,
    /// Whether the request asked for the `auth_time` claim.
    pub auth_time_requested: bool,
}

/// Redeems a code, which works only once. The caller must issue the tokens at the transaction's revision.
///
/// # Errors
/// Inner error: see [`RedeemCodeError`]. The first [`RedeemCodeError::Reused`] is committed and revokes the grant.
/// Outer error: when storage fails, or this node is sealed.
pub fn redeem(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    client: &AuthenticatedClient,
    presented: &PresentedCode<'_>,
    caller: &Caller,
) -> TxResult<RedeemedGrant, RedeemCodeError> {
    let Some(hash) = TokenHash::from_presented(presented.code) else { return fail(RedeemCodeError::NotFound) };
    let Some(code) = tx.get::<Codes>(&(realm.key.clone(), hash))? else { return fail(RedeemCodeError::NotFound) };
    let grant = code.row.grant()?.clone();
    let id = code.row.grant_id()?;
    // Check the proofs first: a client without them could never use the code, and must not be able to revoke its grant
    // either.
    if let Err(error) = verify_proofs(&code.row, &grant, client, presented) {
        return fail(error);
    }
    if code.row.used_ms != 0 {
        return handle_reuse(tx, realm, code, &grant, id, caller);
    }
    let request = FirstTokenRequest {
        grant_type: GrantType::AuthorizationCode,
        audience: presented.audience,
        expires_in: presented.expires_in,
        group_limit: None,
    };
    let FirstToken { permit, user, with_refresh_token } =
        match grant::authorize_first_token(tx, realm, client, id, &grant, &request)? {
            Ok(first) => first,
            Err(grant_error) => return fail(grant_error.into()),
        };
    let refresh_token = if with_refresh_token {
        Some(refresh::create_family(tx, realm, client, id, grant.clone(), presented.refresh_secret)?)
    } else {
        None
    };
    let now = tx.now();
    let used =
        AuthorizationCode { used_ms: now.0, expires_ms: now.plus_ms(USED_CODE_RETENTION_MS).0, ..code.row.clone() };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Codes>(code.key, used)?;
    let nonce = code.row.nonce;
    let auth_time_requested = code.row.auth_time_requested;
    Ok(TxDecision::Commit(Ok(RedeemedGrant {
        permit,
        refresh_token,
        grant,
        grant_id: id,
        user,
        nonce,
        auth_time_requested,
    })))
}

fn verify_proofs(
    code: &AuthorizationCode,
    grant: &Grant,
    client: &AuthenticatedClient,
    presented: &PresentedCode<'_>,
) -> Result<(), RedeemCodeError> {
    if grant.client_id != client.id().as_str() || client.record().saml.is_some() || !code.forward_auth_sid.is_empty() {
        return Err(RedeemCodeError::ClientMismatch);
    }
    let uri_matches = presented.redirect_uri.map_or(!code.redirect_uri_sent, |sent| sent == code.redirect_uri);
    if !uri_matches {
        return Err(RedeemCodeError::RedirectUriMismatch);
    }
    if !code.dpop_key.is_empty() && client.possession().key_thumbprint() != Some(&code.dpop_key) {
        return Err(RedeemCodeError::DpopKeyMismatch);
    }
    let verifier_matches = match (presented.verifier, code.code_challenge.as_str()) {
        (None, "") => true,
        (Some(verifier), challenge) => !challenge.is_empty() && pkce::verify(verifier, challenge),
        (None, _) => false,
    };
    if verifier_matches { Ok(()) } else { Err(RedeemCodeError::InvalidVerifier) }
}

/// Revokes the grant and all of its tokens, because a code that is used twice was probably stolen.
fn handle_reuse(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    code: StoredRecord<Codes>,
    grant: &Grant,
    id: GrantId,
    caller: &Caller,
) -> Result<TxDecision<Result<RedeemedGrant, RedeemCodeError>>, AbortError> {
    if code.row.reused_ms != 0 {
        return fail(RedeemCodeError::Reused);
    }
    grant::revoke(tx, &realm.key, id)?;
    let row = AuthorizationCode { reused_ms: tx.now().0, ..code.row };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Codes>(code.key, row)?;
    let changes = json!({"client": grant.client_id, "user": grant.user()?.to_string()});
    WriteAccess::from_verified_secret(&realm.key, caller).record_event(tx, "code.reuse", &id.to_string(), changes)?;
    Ok(TxDecision::Commit(Err(RedeemCodeError::Reused)))
}
