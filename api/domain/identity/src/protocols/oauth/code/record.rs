//! The stored record of an authorization code.

use raft_store_core::{AbortError, Table, TableId, Timestamp};

use crate::ids::RealmId;
use crate::opaque_token::TokenHash;
use crate::tables;
use crate::tokens::grant::Grant;
use crate::tokens::token::GrantId;

/// How long a code can be redeemed, in ms. A browser redirect takes less time, even to a slow client.
pub const CODE_LIFETIME_MS: u64 = 60_000;
/// How long a used code is kept to detect reuse, in ms. A leaked code is tried immediately or when an attacker reads a
/// log; after this time, the access token issued for it has normally expired.
pub const USED_CODE_RETENTION_MS: u64 = 3_600_000;

/// The stored record of an authorization code.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct AuthorizationCode {
    /// The grant: user, client and scopes.
    #[prost(message, optional, tag = "1")]
    pub grant: Option<Grant>,
    /// The grant's ID.
    #[prost(bytes = "vec", tag = "2")]
    pub grant_id: Vec<u8>,
    /// The redirect URI that the code was sent to.
    #[prost(string, tag = "3")]
    pub redirect_uri: String,
    /// The request's S256 PKCE challenge; empty if it had none.
    #[prost(string, tag = "4")]
    pub code_challenge: String,
    /// The request's `nonce`.
    #[prost(string, optional, tag = "5")]
    pub nonce: Option<String>,
    /// Whether the request asked for the `auth_time` claim.
    #[prost(bool, tag = "6")]
    pub auth_time_requested: bool,
    /// Issue time, in ms of cluster time.
    #[prost(uint64, tag = "7")]
    pub created_ms: u64,
    /// When the record may be deleted, in ms of cluster time. For an unused code this is also its expiry.
    #[prost(uint64, tag = "8")]
    pub expires_ms: u64,
    /// Time of redemption, in ms of cluster time; zero if unused.
    #[prost(uint64, tag = "9")]
    pub used_ms: u64,
    /// Time of reuse, in ms of cluster time; zero if not reused.
    #[prost(uint64, tag = "10")]
    pub reused_ms: u64,
    /// Whether the authorization request included `redirect_uri`. If so, the token request must repeat it.
    #[prost(bool, tag = "11")]
    pub redirect_uri_sent: bool,
    /// The thumbprint of the DPoP key that the client must prove (RFC 9449 §10); empty if none.
    #[prost(string, tag = "12")]
    pub dpop_key: String,
    /// The `sid` of the user's session if the code is for forward authentication, and so yields no tokens; otherwise
    /// empty. Since level 4.
    #[prost(string, tag = "13")]
    pub forward_auth_sid: String,
}

impl AuthorizationCode {
    pub(crate) fn grant(&self) -> Result<&Grant, AbortError> {
        self.grant.as_ref().ok_or_else(|| AbortError::corrupt("code without grant"))
    }

    pub(super) fn grant_id(&self) -> Result<GrantId, AbortError> {
        <[u8; 16]>::try_from(self.grant_id.as_slice()).map(GrantId).map_err(|_| AbortError::corrupt("code grant"))
    }
}

/// Authorization codes by realm and hash. There is no index by user: every record expires within an hour, and its grant
/// becomes invalid as soon as the user is deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Codes;

impl Table for Codes {
    type Key = (RealmId, TokenHash);
    type Row = AuthorizationCode;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::CODES;
    const NAME: &'static str = "codes";
    fn expires(row: &AuthorizationCode) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}
