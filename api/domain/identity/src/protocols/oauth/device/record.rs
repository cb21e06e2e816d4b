//! The stored record of a device code.

use std::net::IpAddr;

use raft_store_core::{AbortError, ClusterLevel, Index, IndexId, Table, TableId, Timestamp, UniqueIndex};

use super::user_code::UserCode;
use crate::ids::RealmId;
use crate::opaque_token::TokenHash;
use crate::protocols::oauth::authorize::AuthorizationRequest;
use crate::tables;
use crate::tokens::grant::Grant;
use crate::tokens::token::GrantId;

/// The state of a device code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeviceCodeState {
    /// The user has not decided yet.
    Pending,
    /// The user approved the request, and the device has not fetched its tokens yet.
    Approved,
    /// The user denied the request.
    Denied,
    /// The device has received its tokens.
    Redeemed,
    /// The code was used again long after its redemption, which revoked its grant.
    Reused,
}

impl DeviceCodeState {
    pub(super) const fn stored(self) -> i32 {
        match self {
            Self::Pending => 1,
            Self::Approved => 2,
            Self::Denied => 3,
            Self::Redeemed => 4,
            Self::Reused => 5,
        }
    }
}

/// The stored record of a device code.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct DeviceCode {
    /// The client's encoded [`AuthorizationRequest`].
    #[prost(bytes = "vec", tag = "1")]
    pub request: Vec<u8>,
    /// The letters of the user code.
    #[prost(bytes = "vec", tag = "2")]
    pub user_code: Vec<u8>,
    /// A [`DeviceCodeState`].
    #[prost(int32, tag = "3")]
    pub state: i32,
    /// Time of the request, in ms of cluster time.
    #[prost(uint64, tag = "4")]
    pub created_ms: u64,
    /// The deadline for the user's decision or, once approved, for redemption, in ms of cluster time.
    #[prost(uint64, tag = "5")]
    pub valid_until_ms: u64,
    /// When the record may be deleted, in ms of cluster time.
    #[prost(uint64, tag = "6")]
    pub expires_ms: u64,
    /// The IP address that the request came from; empty if unknown.
    #[prost(string, tag = "7")]
    pub ip: String,
    /// The grant, once a user has approved the request.
    #[prost(message, optional, tag = "8")]
    pub grant: Option<Grant>,
    /// The grant's ID.
    #[prost(bytes = "vec", tag = "9")]
    pub grant_id: Vec<u8>,
    /// Time of redemption, in ms of cluster time; zero if not redeemed.
    #[prost(uint64, tag = "10")]
    pub redeemed_ms: u64,
    /// The seed from which, together with the device code, the first refresh token's secret is derived.
    #[prost(bytes = "vec", tag = "11")]
    pub seed: Vec<u8>,
}

impl std::fmt::Debug for DeviceCode {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("DeviceCode").field("state", &self.state).field("grant", &self.grant).finish_non_exhaustive()
    }
}

impl DeviceCode {
    /// Returns the code's state.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn state(&self) -> Result<DeviceCodeState, AbortError> {
        let states = [
            DeviceCodeState::Pending,
            DeviceCodeState::Approved,
            DeviceCodeState::Denied,
            DeviceCodeState::Redeemed,
            DeviceCodeState::Reused,
        ];
        states
            .into_iter()
            .find(|state| state.stored() == self.state)
            .ok_or_else(|| AbortError::corrupt("device code state"))
    }

    pub(super) fn request(&self) -> Result<AuthorizationRequest, AbortError> {
        AuthorizationRequest::from_bytes(&self.request).ok_or_else(|| AbortError::corrupt("device code request"))
    }

    pub(super) fn ip(&self) -> Option<IpAddr> {
        self.ip.parse().ok()
    }

    pub(super) fn grant(&self) -> Result<(GrantId, &Grant), AbortError> {
        let id = <[u8; 16]>::try_from(self.grant_id.as_slice()).map(GrantId);
        id.ok().zip(self.grant.as_ref()).ok_or_else(|| AbortError::corrupt("device code without grant"))
    }
}

/// Device codes by realm and hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DeviceCodes;

impl Table for DeviceCodes {
    type Key = (RealmId, TokenHash);
    type Row = DeviceCode;
    type Indexes = (DeviceCodeByUserCode,);
    type Sets = ();
    const ID: TableId = tables::DEVICE_CODES;
    const NAME: &'static str = "device codes";
    // The first release does not know this table.
    const SINCE: ClusterLevel = ClusterLevel(2);
    fn expires(row: &DeviceCode) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// Index of device codes by user code.
#[derive(Clone, Copy, Debug)]
pub struct DeviceCodeByUserCode;

impl Index for DeviceCodeByUserCode {
    type Table = DeviceCodes;
    type Key = (RealmId, UserCode);
    const ID: IndexId = tables::DEVICE_CODE_BY_USER_CODE;
    const NAME: &'static str = "user code";
    const UNIQUE: bool = true;
    fn keys((realm, _): &(RealmId, TokenHash), row: &DeviceCode) -> Vec<(RealmId, UserCode)> {
        UserCode::from_bytes(&row.user_code).map(|code| (realm.clone(), code)).into_iter().collect()
    }
}

impl UniqueIndex for DeviceCodeByUserCode {}
