//! The stored records of virtual organisations and their signers.

use raft_store_core::{
    AbortError, ClusterLevel, Index, IndexId, Key, KeyReader, KeyWriter, RecordSet, SetAccessPath, SetId, Table,
    TableId, UniqueIndex,
};

use crate::ids::{RealmId, VoName};
use crate::tables;

/// A VO's record.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Vo {
    /// The host name by which sites know the VO. It appears in every attribute certificate.
    #[prost(string, tag = "1")]
    pub host: String,
    /// The port that clients and sites use.
    #[prost(uint32, tag = "2")]
    pub port: u32,
    /// The maximum lifetime of an attribute certificate, in seconds.
    #[prost(uint32, tag = "3")]
    pub max_lifetime_seconds: u32,
    /// Whether FQANs are written without `/Role=NULL/Capability=NULL`.
    #[prost(bool, tag = "4")]
    pub short_fqans: bool,
    /// The label that makes a group a role.
    #[prost(string, tag = "5")]
    pub role_label: String,
    /// The label of groups that are included only on request.
    #[prost(string, tag = "6")]
    pub optional_label: String,
    /// Whether any host with a certificate may read the list of members.
    #[prost(bool, tag = "7")]
    pub public_member_list: bool,
    /// The creation time, as cluster time in ms.
    #[prost(uint64, tag = "8")]
    pub created_ms: u64,
    /// The time of the last modification, as cluster time in ms.
    #[prost(uint64, tag = "9")]
    pub modified_ms: u64,
    /// Whether a proxy that already has attribute certificates of the VO can get FQANs that they do not contain.
    #[prost(bool, tag = "10")]
    pub extendable_proxies: bool,
}

/// VOs by realm and name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Vos;

impl Table for Vos {
    type Key = (RealmId, VoName);
    type Row = Vo;
    type Indexes = (VoByName, VoByPort);
    type Sets = (AllVos,);
    const ID: TableId = tables::VOS;
    const NAME: &'static str = "virtual organisations";
    const SINCE: ClusterLevel = ClusterLevel::VOMS;
}

/// The cluster-wide index of VOs by name.
#[derive(Clone, Copy, Debug)]
pub struct VoByName;

impl Index for VoByName {
    type Table = Vos;
    type Key = VoName;
    const ID: IndexId = tables::VO_BY_NAME;
    const NAME: &'static str = "VO name";
    const UNIQUE: bool = true;
    fn keys((_, name): &(RealmId, VoName), _: &Vo) -> Vec<VoName> {
        vec![name.clone()]
    }
}

impl UniqueIndex for VoByName {}

/// The index of VOs by port. Every node has a listener for each.
#[derive(Clone, Copy, Debug)]
pub struct VoByPort;

impl Index for VoByPort {
    type Table = Vos;
    type Key = u32;
    const ID: IndexId = tables::VO_BY_PORT;
    const NAME: &'static str = "VO port";
    const UNIQUE: bool = true;
    fn keys(_: &(RealmId, VoName), row: &Vo) -> Vec<u32> {
        vec![row.port]
    }
}

impl UniqueIndex for VoByPort {}

/// Every VO of the cluster.
#[derive(Clone, Copy, Debug)]
pub struct AllVos;

impl RecordSet for AllVos {
    type Table = Vos;
    type Prefix = ();
    const ID: SetId = tables::ALL_VOS;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::VO_BY_NAME);
    fn prefixes(_: &(RealmId, VoName), _: &Vo) -> Vec<()> {
        vec![()]
    }
}

/// The slot that a signer occupies in its VO.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SignerSlot {
    /// The signer in use.
    Current,
    /// A signer whose certificate has a different subject or issuer, and that waits until the sites have its `.lsc`
    /// file. It can also be the previous signer, which can be switched back to.
    Next,
    /// A key whose certificate has been requested from a CA and not yet imported.
    Requested,
}

impl SignerSlot {
    /// All slots.
    pub const ALL: [Self; 3] = [Self::Current, Self::Next, Self::Requested];

    const fn to_stored(self) -> u8 {
        match self {
            Self::Current => 1,
            Self::Next => 2,
            Self::Requested => 3,
        }
    }
}

impl Key for SignerSlot {
    fn write(&self, to: &mut KeyWriter) {
        self.to_stored().write(to);
    }

    fn read(from: &mut KeyReader<'_>) -> Result<Self, AbortError> {
        let stored = u8::read(from)?;
        Self::ALL.into_iter().find(|slot| slot.to_stored() == stored).ok_or_else(|| AbortError::corrupt("signer slot"))
    }
}

/// A signing key and, once it is issued, its certificate.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct VoSigner {
    /// The private RSA key as PKCS#8, sealed.
    #[prost(bytes = "vec", tag = "1")]
    pub private_key: Vec<u8>,
    /// The certificates in DER: the key's own, then the intermediates up to the CA. Empty while the certificate is only
    /// requested.
    #[prost(bytes = "vec", repeated, tag = "2")]
    pub certificates: Vec<Vec<u8>>,
    /// When the key was generated or imported, as cluster time in ms.
    #[prost(uint64, tag = "3")]
    pub created_ms: u64,
    /// When the certificate was imported, as cluster time in ms; zero if there is none yet.
    #[prost(uint64, tag = "4")]
    pub certified_ms: u64,
    /// When another signer replaced this one, as cluster time in ms; zero if it is current or never was.
    #[prost(uint64, tag = "5")]
    pub replaced_ms: u64,
}

impl std::fmt::Debug for VoSigner {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("VoSigner").field("certificates", &self.certificates.len()).finish_non_exhaustive()
    }
}

/// Signers by realm, VO and slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct VoSigners;

impl Table for VoSigners {
    type Key = (RealmId, VoName, SignerSlot);
    type Row = VoSigner;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::VO_SIGNERS;
    const NAME: &'static str = "signers of virtual organisations";
    const SINCE: ClusterLevel = ClusterLevel::VOMS;
}
