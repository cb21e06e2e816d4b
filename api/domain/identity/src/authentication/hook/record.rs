//! The stored record of a hook.

use raft_store_core::{AbortError, ClusterLevel, Read, RecordSet, SetAccessPath, SetId, StoredRecord, Table, TableId};

use crate::ids::RealmId;
use crate::tables;

/// The occasion on which a hook is asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HookPoint {
    /// Before a registration request, or the account of a provider's new user, is stored.
    Registration = 1,
    /// After a user has presented all factors, and before they get a session or anything else.
    SignIn = 2,
    /// Before one of the hook's clients gets a token, or another client gets a token for it.
    Token = 3,
}

impl HookPoint {
    /// All points.
    pub const ALL: [Self; 3] = [Self::Registration, Self::SignIn, Self::Token];

    /// Returns the name used in the API and in requests to hooks.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Registration => "registration",
            Self::SignIn => "sign_in",
            Self::Token => "token",
        }
    }

    /// Parses a name, in any letter case and with a hyphen or an underscore.
    #[must_use]
    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|point| point.name().eq_ignore_ascii_case(&name.trim().replace('-', "_")))
    }
}

/// A hook. [`super::HookSettings`] describes the fields.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(crate) struct Hook {
    /// A [`HookPoint`].
    #[prost(uint32, tag = "1")]
    pub(crate) point: u32,
    #[prost(bool, tag = "2")]
    pub(crate) is_authzen: bool,
    #[prost(string, tag = "3")]
    pub(crate) url: String,
    #[prost(string, repeated, tag = "4")]
    pub(crate) clients: Vec<String>,
    #[prost(string, repeated, tag = "5")]
    pub(crate) attributes: Vec<String>,
    #[prost(string, tag = "6")]
    pub(crate) redirect_url: String,
    #[prost(bool, tag = "7")]
    pub(crate) continues_on_failure: bool,
    #[prost(bool, tag = "8")]
    pub(crate) disabled: bool,
    #[prost(string, tag = "9")]
    pub(crate) token_url: String,
    #[prost(string, tag = "10")]
    pub(crate) client_id: String,
    /// The sealed signing key, bearer token or client secret; empty if there is none.
    #[prost(bytes = "vec", tag = "11")]
    pub(crate) secret: Vec<u8>,
    /// The sealed signing key that was replaced.
    #[prost(bytes = "vec", tag = "12")]
    pub(crate) previous_secret: Vec<u8>,
    /// The time until which the previous key also signs.
    #[prost(uint64, tag = "13")]
    pub(crate) previous_secret_until_ms: u64,
    /// The time at which the secret was set.
    #[prost(uint64, tag = "14")]
    pub(crate) secret_set_ms: u64,
}

impl Hook {
    pub(super) fn parse_point(&self) -> Result<HookPoint, AbortError> {
        HookPoint::ALL.into_iter().find(|point| *point as u32 == self.point).ok_or_else(|| AbortError::corrupt("hook"))
    }

    pub(super) const fn is_enabled_at(&self, point: HookPoint) -> bool {
        !self.disabled && self.point == point as u32
    }
}

/// Hooks by realm and name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Hooks;

impl Table for Hooks {
    type Key = (RealmId, String);
    type Row = Hook;
    type Indexes = ();
    type Sets = (HooksOfRealm,);
    const ID: TableId = tables::HOOKS;
    const NAME: &'static str = "hooks";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
}

/// All hooks of a realm, under one guard.
#[derive(Clone, Copy, Debug)]
pub(crate) struct HooksOfRealm;

impl RecordSet for HooksOfRealm {
    type Table = Hooks;
    type Prefix = RealmId;
    const ID: SetId = tables::HOOKS_OF_REALM;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;

    fn prefixes((realm, _): &(RealmId, String), _: &Hook) -> Vec<RealmId> {
        vec![realm.clone()]
    }
}

/// Loads a realm's hooks, ordered by name.
pub(super) fn load_all(read: &dyn Read, realm: &RealmId) -> Result<Vec<StoredRecord<Hooks>>, AbortError> {
    if read.level() < Hooks::SINCE { Ok(Vec::new()) } else { read.all::<HooksOfRealm>(realm) }
}

pub(super) fn get(read: &dyn Read, realm: &RealmId, name: &str) -> Result<Option<StoredRecord<Hooks>>, AbortError> {
    if read.level() < Hooks::SINCE { Ok(None) } else { read.get::<Hooks>(&(realm.clone(), name.to_owned())) }
}

/// Returns the key under which a hook's answer counts. A hook that is changed or re-created must answer again.
pub(super) fn format_answer_key(name: &str, revision: raft_store_core::Revision) -> String {
    format!("{name}@{}", revision.0)
}

/// Returns the name of the hook in a key from [`format_answer_key`].
pub(super) fn parse_answer_key(key: &str) -> &str {
    key.rsplit_once('@').map_or(key, |(name, _)| name)
}
