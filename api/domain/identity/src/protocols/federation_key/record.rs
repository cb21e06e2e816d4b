//! The stored records of federation keys.

use raft_store_core::{ClusterLevel, Table, TableId};

use crate::ids::{RealmId, SourceId};
use crate::tables;

/// The stored keys of one entity. A SAML key is stored with its certificate in PEM, an OpenID Federation key in PKCS#8.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct KeyRingRecord {
    /// The key that signs, sealed.
    #[prost(bytes = "vec", tag = "1")]
    pub(crate) sealed_active: Vec<u8>,
    /// The next or the previous key, sealed; empty if no rollover is in progress. Since level 4.
    #[prost(bytes = "vec", tag = "2")]
    pub(crate) sealed_standby: Vec<u8>,
    /// Whether the standby key is the previous one.
    #[prost(bool, tag = "3")]
    pub(crate) is_promoted: bool,
    /// When a key was last added, promoted or retired, as cluster time in ms; zero if never.
    #[prost(uint64, tag = "4")]
    pub(crate) changed_ms: u64,
}

/// The keys of the SAML identity provider, by realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SamlKeys;

impl Table for SamlKeys {
    type Key = RealmId;
    type Row = KeyRingRecord;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::SAML_KEYS;
    const NAME: &'static str = "keys for SAML applications";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

/// The keys for OpenID Federation, by realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct FederationKeys;

impl Table for FederationKeys {
    type Key = RealmId;
    type Row = KeyRingRecord;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::FEDERATION_KEYS;
    const NAME: &'static str = "keys for OpenID Federation";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

/// The keys of SAML service providers whose first rollover has begun, by realm and identity source. They replace the
/// source's `saml_key`. They are not part of its record, because a change of that record fails the sign-ins that are
/// being completed, and configuration files would revert it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SamlSpKeys;

impl Table for SamlSpKeys {
    type Key = (RealmId, SourceId);
    type Row = KeyRingRecord;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::SAML_SP_KEYS;
    const NAME: &'static str = "SAML service provider keys";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
}
