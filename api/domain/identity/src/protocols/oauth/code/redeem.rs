//! The authorization code grant.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::json;

use super::record::{AuthorizationCode, Codes, USED_CODE_KEPT_MS};
use crate::access::{Allowed, Caller};
use crate::audience::Audience;
use crate::authorize::pkce;
use crate::client::{AuthenticatedClient, GrantType};
use crate::grant::{self, First, FirstUse, Grant, GrantRefused};
use crate::opaque::TokenHash;
use crate::realm::Realms;
use crate::refresh::{self, RefreshToken};
use crate::token::{GrantId, Permit};
use crate::user::Users;
use crate::{Decided, refuse};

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
    pub secret: &'a [u8; 32],
}

impl std::fmt::Debug for PresentedCode<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("PresentedCode").field("redirect_uri", &self.redirect_uri).finish_non_exhaustive()
    }
}

/// The reason a code is not redeemed, for logging. The client learns the details of a [`GrantRefused`]; otherwise it
/// learns only that the code is invalid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RedeemError {
    /// The code does not exist or has expired.
    #[error("unknown code")]
    Unknown,
    /// The code belongs to another client. It stays valid.
    #[error("code belongs to another client")]
    OtherClient,
    /// `redirect_uri` differs from that of the authorization request.
    #[error("redirect_uri does not match the authorization request")]
    RedirectUri,
    /// The verifier is missing or wrong, or the authorization request had no challenge.
    #[error("code_verifier does not match the authorization request")]
    Verifier,
    /// The authorization request specified a DPoP key that the client has not proved.
    #[error("code presented without a DPoP proof of its key")]
    Unproven,
    /// The code was already used. Its grant and all tokens issued under it are revoked.
    #[error("code reused")]
    Reused,
    /// No token can be issued under the code's grant.
    #[error(transparent)]
    Grant(#[from] GrantRefused),
}

/// The result of redeeming a code.
#[derive(Clone, Debug)]
pub struct Redeemed {
    /// Permission to issue the access token.
    pub permit: Permit,
    /// The first token of a refresh family, if the grant has one.
    pub refresh: Option<RefreshToken>,
    /// The code's grant.
    pub grant: Grant,
    /// The grant's ID.
    pub grant_id: GrantId,
    /// The user.
    pub user: Stored<Users>,
    /// The request's `nonce`.
    pub nonce: Option<String>,
    /// Whether the request asked for the `auth_time` claim.
    pub auth_time_asked: bool,
}

/// Redeems a code, which works only once. The caller must issue the tokens at the transaction's revision.
///
/// # Errors
/// Inner: see [`RedeemError`]. The first [`RedeemError::Reused`] is committed and revokes the grant. Outer: when
/// storage fails, or this node is sealed.
pub fn redeem(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    client: &AuthenticatedClient,
    presented: &PresentedCode<'_>,
    caller: &Caller,
) -> Decided<Redeemed, RedeemError> {
    let Some(hash) = TokenHash::of_presented(presented.code) else { return refuse(RedeemError::Unknown) };
    let Some(code) = tx.get::<Codes>(&(realm.key.clone(), hash))? else { return refuse(RedeemError::Unknown) };
    let (held, id) = (code.row.grant()?.clone(), code.row.grant_id()?);
    // Check the proofs first: a client without them could never use the code, and must not be able to revoke its grant
    // either.
    if let Err(error) = proven(&code.row, &held, client, presented) {
        return refuse(error);
    }
    if code.row.used_ms != 0 {
        return reused(tx, realm, code, &held, id, caller);
    }
    let wanted = FirstUse {
        grant: GrantType::AuthorizationCode,
        audience: presented.audience,
        expires_in: presented.expires_in,
        groups: None,
    };
    let First { permit, user, lasting } = match grant::first(tx, realm, client, (id, &held), &wanted)? {
        Ok(first) => first,
        Err(refused) => return refuse(refused.into()),
    };
    let refresh =
        if lasting { Some(refresh::begin(tx, realm, client, id, held.clone(), presented.secret)?) } else { None };
    let now = tx.now();
    let used = AuthorizationCode { used_ms: now.0, expires_ms: now.plus_ms(USED_CODE_KEPT_MS).0, ..code.row.clone() };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Codes>(code.key, used)?;
    let (nonce, auth_time_asked) = (code.row.nonce, code.row.auth_time_asked);
    Ok(TxDecision::Commit(Ok(Redeemed { permit, refresh, grant: held, grant_id: id, user, nonce, auth_time_asked })))
}

fn proven(
    code: &AuthorizationCode,
    held: &Grant,
    client: &AuthenticatedClient,
    presented: &PresentedCode<'_>,
) -> Result<(), RedeemError> {
    if held.client_id != client.id().as_str() || client.record().saml.is_some() {
        return Err(RedeemError::OtherClient);
    }
    let same = presented.redirect_uri.map_or(!code.redirect_uri_sent, |sent| sent == code.redirect_uri);
    if !same {
        return Err(RedeemError::RedirectUri);
    }
    if !code.dpop_key.is_empty() && client.possession().key() != Some(&code.dpop_key) {
        return Err(RedeemError::Unproven);
    }
    let fits = match (presented.verifier, code.code_challenge.as_str()) {
        (None, "") => true,
        (Some(verifier), challenge) => !challenge.is_empty() && pkce::fits(verifier, challenge),
        (None, _) => false,
    };
    if fits { Ok(()) } else { Err(RedeemError::Verifier) }
}

/// Revokes the grant and all of its tokens, because a code that is used twice was probably stolen.
fn reused(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    code: Stored<Codes>,
    held: &Grant,
    id: GrantId,
    caller: &Caller,
) -> Result<TxDecision<Result<Redeemed, RedeemError>>, Abort> {
    if code.row.reused_ms != 0 {
        return refuse(RedeemError::Reused);
    }
    grant::end(tx, &realm.key, id)?;
    let row = AuthorizationCode { reused_ms: tx.now().0, ..code.row };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Codes>(code.key, row)?;
    let changes = json!({"client": held.client_id, "user": held.user()?.to_string()});
    Allowed::proven(&realm.key, caller).record(tx, "code.reuse", &id.to_string(), changes)?;
    Ok(TxDecision::Commit(Err(RedeemError::Reused)))
}
