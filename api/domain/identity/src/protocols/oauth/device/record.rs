//! The stored record of a device code.

use std::net::IpAddr;

use raft_store_core::{Abort, Index, IndexId, Level, Table, TableId, Timestamp, Unique};

use super::user_code::UserCode;
use crate::authorize::AuthorizationRequest;
use crate::grant::Grant;
use crate::ids::RealmId;
use crate::opaque::TokenHash;
use crate::tables;
use crate::token::GrantId;

/// The state of a device code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    /// Nobody has answered it yet.
    Waiting,
    /// Somebody approved it, and its device has not come for its tokens yet.
    Approved,
    /// Somebody denied it.
    Denied,
    /// Its device has its tokens.
    Redeemed,
    /// It was used again long after that, which ended its grant.
    Reused,
}

impl State {
    pub(super) const fn stored(self) -> i32 {
        match self {
            Self::Waiting => 1,
            Self::Approved => 2,
            Self::Denied => 3,
            Self::Redeemed => 4,
            Self::Reused => 5,
        }
    }
}

/// A device code's record.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct DeviceCode {
    /// What the client asks for: an [`AuthorizationRequest`].
    #[prost(bytes = "vec", tag = "1")]
    pub request: Vec<u8>,
    /// The letters of its user code.
    #[prost(bytes = "vec", tag = "2")]
    pub user_code: Vec<u8>,
    /// A [`State`].
    #[prost(int32, tag = "3")]
    pub state: i32,
    /// When the client asked, cluster time in ms.
    #[prost(uint64, tag = "4")]
    pub created_ms: u64,
    /// Until when it can be answered or, once approved, redeemed; cluster time in ms.
    #[prost(uint64, tag = "5")]
    pub ends_ms: u64,
    /// When the record may go, cluster time in ms.
    #[prost(uint64, tag = "6")]
    pub expires_ms: u64,
    /// Where the client asked from; empty: not known.
    #[prost(string, tag = "7")]
    pub address: String,
    /// What was approved, and by whom.
    #[prost(message, optional, tag = "8")]
    pub grant: Option<Grant>,
    /// The grant's id.
    #[prost(bytes = "vec", tag = "9")]
    pub grant_id: Vec<u8>,
    /// When it was redeemed, cluster time in ms; zero: it was not.
    #[prost(uint64, tag = "10")]
    pub redeemed_ms: u64,
    /// With the device code, it gives the secret of the first refresh token.
    #[prost(bytes = "vec", tag = "11")]
    pub seed: Vec<u8>,
}

impl std::fmt::Debug for DeviceCode {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("DeviceCode").field("state", &self.state).field("grant", &self.grant).finish_non_exhaustive()
    }
}

impl DeviceCode {
    /// Its state.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn state(&self) -> Result<State, Abort> {
        let all = [State::Waiting, State::Approved, State::Denied, State::Redeemed, State::Reused];
        all.into_iter().find(|state| state.stored() == self.state).ok_or_else(|| Abort::corrupt("device code state"))
    }

    pub(super) fn request(&self) -> Result<AuthorizationRequest, Abort> {
        AuthorizationRequest::from_bytes(&self.request).ok_or_else(|| Abort::corrupt("device code request"))
    }

    pub(super) fn address(&self) -> Option<IpAddr> {
        self.address.parse().ok()
    }

    pub(super) fn grant(&self) -> Result<(GrantId, &Grant), Abort> {
        let id = <[u8; 16]>::try_from(self.grant_id.as_slice()).map(GrantId);
        id.ok().zip(self.grant.as_ref()).ok_or_else(|| Abort::corrupt("device code without grant"))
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
    const SINCE: Level = Level(2);
    fn expires(row: &DeviceCode) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// A device code by what its user types.
#[derive(Clone, Copy, Debug)]
pub struct DeviceCodeByUserCode;

impl Index for DeviceCodeByUserCode {
    type Of = DeviceCodes;
    type Key = (RealmId, UserCode);
    const ID: IndexId = tables::DEVICE_CODE_BY_USER_CODE;
    const NAME: &'static str = "user code";
    const UNIQUE: bool = true;
    fn keys((realm, _): &(RealmId, TokenHash), row: &DeviceCode) -> Vec<(RealmId, UserCode)> {
        UserCode::from_bytes(&row.user_code).map(|code| (realm.clone(), code)).into_iter().collect()
    }
}

impl Unique for DeviceCodeByUserCode {}
