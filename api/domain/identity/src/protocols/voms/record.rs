//! The stored records of virtual organisations and their signers.

use raft_store_core::{
    Abort, Index, IndexId, Key, KeyReader, KeyWriter, Level, Set, SetId, Table, TableId, Through, Unique,
};

use crate::ids::{RealmId, VoName};
use crate::tables;

/// A VO's record.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Vo {
    /// The host that sites know the VO by. It stands in every attribute certificate.
    #[prost(string, tag = "1")]
    pub host: String,
    /// The port that clients and sites know.
    #[prost(uint32, tag = "2")]
    pub port: u32,
    /// The longest life of an attribute certificate, s.
    #[prost(uint32, tag = "3")]
    pub longest_seconds: u32,
    /// Whether FQANs are written without `/Role=NULL/Capability=NULL`.
    #[prost(bool, tag = "4")]
    pub short_fqans: bool,
    /// The label that makes a group a role.
    #[prost(string, tag = "5")]
    pub role_label: String,
    /// The label of groups that are told only when asked for.
    #[prost(string, tag = "6")]
    pub optional_label: String,
    /// Whether any host with a certificate may read the list of members.
    #[prost(bool, tag = "7")]
    pub member_list: bool,
    /// Cluster time in ms.
    #[prost(uint64, tag = "8")]
    pub created_ms: u64,
    /// Cluster time in ms.
    #[prost(uint64, tag = "9")]
    pub modified_ms: u64,
    /// Whether a proxy that already has attribute certificates of the VO can get FQANs that these don't name.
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
    const SINCE: Level = Level::VOMS;
}

/// A VO by its name, in the whole cluster.
#[derive(Clone, Copy, Debug)]
pub struct VoByName;

impl Index for VoByName {
    type Of = Vos;
    type Key = VoName;
    const ID: IndexId = tables::VO_BY_NAME;
    const NAME: &'static str = "VO name";
    const UNIQUE: bool = true;
    fn keys((_, name): &(RealmId, VoName), _: &Vo) -> Vec<VoName> {
        vec![name.clone()]
    }
}

impl Unique for VoByName {}

/// A VO by its port: every node has a listener for each.
#[derive(Clone, Copy, Debug)]
pub struct VoByPort;

impl Index for VoByPort {
    type Of = Vos;
    type Key = u32;
    const ID: IndexId = tables::VO_BY_PORT;
    const NAME: &'static str = "VO port";
    const UNIQUE: bool = true;
    fn keys(_: &(RealmId, VoName), row: &Vo) -> Vec<u32> {
        vec![row.port]
    }
}

impl Unique for VoByPort {}

/// Every VO of the cluster.
#[derive(Clone, Copy, Debug)]
pub struct AllVos;

impl Set for AllVos {
    type Of = Vos;
    type Prefix = ();
    const ID: SetId = tables::ALL_VOS;
    const THROUGH: Through = Through::Index(tables::VO_BY_NAME);
    fn prefixes(_: &(RealmId, VoName), _: &Vo) -> Vec<()> {
        vec![()]
    }
}

/// The role of a signer in its VO.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Place {
    /// It signs.
    Current,
    /// It has a certificate with another name or issuer, and waits until the sites have its `.lsc` file. Or it signed before
    /// the current one, and can come back.
    Next,
    /// A key whose certificate was requested from an authority, and has not come yet.
    Requested,
}

impl Place {
    /// All places.
    pub const ALL: [Self; 3] = [Self::Current, Self::Next, Self::Requested];

    const fn stored(self) -> u8 {
        match self {
            Self::Current => 1,
            Self::Next => 2,
            Self::Requested => 3,
        }
    }
}

impl Key for Place {
    fn write(&self, to: &mut KeyWriter) {
        self.stored().write(to);
    }

    fn read(from: &mut KeyReader<'_>) -> Result<Self, Abort> {
        let stored = u8::read(from)?;
        Self::ALL.into_iter().find(|place| place.stored() == stored).ok_or_else(|| Abort::corrupt("place of a signer"))
    }
}

/// A key, and its certificate once there is one.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct VoSigner {
    /// The private RSA key as PKCS#8, sealed.
    #[prost(bytes = "vec", tag = "1")]
    pub private_key: Vec<u8>,
    /// Certificates in DER: the key's, then those between it and the authority's. Empty: it was requested, and has not come.
    #[prost(bytes = "vec", repeated, tag = "2")]
    pub certificates: Vec<Vec<u8>>,
    /// When the key came here, cluster time in ms.
    #[prost(uint64, tag = "3")]
    pub created_ms: u64,
    /// When the certificate came here, cluster time in ms; zero: there is none yet.
    #[prost(uint64, tag = "4")]
    pub certified_ms: u64,
    /// When another signer took its place, cluster time in ms; zero: it signs, or never did.
    #[prost(uint64, tag = "5")]
    pub replaced_ms: u64,
}

impl std::fmt::Debug for VoSigner {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("VoSigner").field("certificates", &self.certificates.len()).finish_non_exhaustive()
    }
}

/// Signers by realm, VO and place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct VoSigners;

impl Table for VoSigners {
    type Key = (RealmId, VoName, Place);
    type Row = VoSigner;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::VO_SIGNERS;
    const NAME: &'static str = "signers of virtual organisations";
    const SINCE: Level = Level::VOMS;
}
