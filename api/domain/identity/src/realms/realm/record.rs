//! What is stored of a realm.

use raft_store_core::{Abort, Index, IndexId, Marker, MarkerId, Set, SetId, Table, TableId, Through, Unique};

use super::admission::Admission;
use super::registrants::Registrants;
use super::scim_include::Include;
use super::second_factor_for::SecondFactorFor;
use super::setting_type::SettingType;
use crate::client::IdTokenAlg;
use crate::ids::RealmId;
use crate::keys::SigningAlg;
use crate::rules::Terms;
use crate::tables;
use crate::token::Profile;

// `woad_settings::realm_settings!` below calls this with every entry of its list.
macro_rules! declare {
    ($(
        $(#[doc = $help:tt])+
        #[shown($($_shown:tt)+)]
        #[stored($kind:ident, tag = $tag:tt, $($_limits:tt)+)]
        $name:ident: $type:ty = $_default:expr,
    )*) => {
        /// A realm's record. Every setting is written out at creation: nothing depends on a default of the reader.
        #[derive(Clone, PartialEq, Eq, prost::Message)]
        pub struct Realm {
            /// Published byte for byte.
            #[prost(string, tag = "1")]
            pub issuer: String,
            /// Host names under which it answers, normalised.
            #[prost(string, repeated, tag = "2")]
            pub hosts: Vec<String>,
            /// For people.
            #[prost(string, tag = "3")]
            pub display_name: String,
            /// When it was made, cluster time in ms.
            #[prost(uint64, tag = "4")]
            pub created_ms: u64,
            /// [`IdTokenAlg`]s that clients have asked for, besides the usual two. EdDSA stands here once an operator allowed it.
            #[prost(int32, repeated, tag = "32")]
            pub id_token_algs: Vec<i32>,
            /// Names of the realm's own scopes that a path follows: see [`crate::realm_scope`].
            #[prost(string, repeated, tag = "33")]
            pub path_scopes: Vec<String>,
            /// Whose signature under the realm's rules of use counts; `None`: it has no rules. See [`crate::rules`].
            #[prost(message, optional, tag = "53")]
            pub rules: Option<Terms>,
            $(
                $(#[doc = $help])+
                #[prost($kind, tag = $tag)]
                pub $name: <$type as SettingType>::Stored,
            )*
        }
    };
}
woad_settings::realm_settings!(declare);

impl Realm {
    /// Which algorithm signs access tokens.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn access_token_alg(&self) -> Result<SigningAlg, Abort> {
        SigningAlg::from_stored(self.access_token_alg)
    }

    /// The profile of clients that do not choose one.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn default_profile(&self) -> Result<Profile, Abort> {
        Profile::from_stored(self.default_profile)
    }

    /// Algorithms besides RS256 and ES256 by which clients can have, or have, their ID tokens signed.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn id_token_algs(&self) -> Result<Vec<IdTokenAlg>, Abort> {
        self.id_token_algs.iter().map(|alg| IdTokenAlg::from_stored(*alg)).collect()
    }

    /// Who may register clients.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn registrants(&self) -> Result<Registrants, Abort> {
        Registrants::from_stored(self.client_registration)
    }

    /// How people get an account for which they apply.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn registration(&self) -> Result<Admission, Abort> {
        Admission::from_stored(self.registration)
    }

    /// Of whom it requires a second factor.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn second_factor_for(&self) -> Result<SecondFactorFor, Abort> {
        SecondFactorFor::from_stored(self.second_factor_for)
    }

    /// What follows the `@` where tokens say whose member a person is.
    #[must_use]
    pub fn affiliation_scope(&self) -> &str {
        if !self.affiliation_scope.is_empty() {
            return &self.affiliation_scope;
        }
        let host = self.issuer.split_once("://").map_or(self.issuer.as_str(), |(_, rest)| rest);
        host.split([':', '/']).next().unwrap_or_default()
    }

    /// Whether INDIGO IAM's new dashboard belongs to the realm: it needs to be told of people's authorities.
    #[must_use]
    pub fn has_indigo_dashboard(&self) -> bool {
        Include::parse(&self.scim_include).is_ok_and(|include| include.authorities)
    }

    /// The grace as a duration.
    #[must_use]
    pub const fn grace(&self) -> std::time::Duration {
        std::time::Duration::from_millis(self.grace_ms)
    }
}

/// Realms by id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Realms;

impl Table for Realms {
    type Key = RealmId;
    type Row = Realm;
    type Indexes = (RealmByHost, RealmByIssuer);
    type Sets = (AllRealms, RealmSettings);
    const ID: TableId = tables::REALMS;
    const NAME: &'static str = "realms";
}

/// A realm by a host name it answers under.
#[derive(Clone, Copy, Debug)]
pub struct RealmByHost;

impl Index for RealmByHost {
    type Of = Realms;
    type Key = String;
    const ID: IndexId = tables::REALM_BY_HOST;
    const NAME: &'static str = "realm host";
    const UNIQUE: bool = true;
    fn keys(_: &RealmId, row: &Realm) -> Vec<String> {
        row.hosts.clone()
    }
}

impl Unique for RealmByHost {}

/// A realm by its issuer.
#[derive(Clone, Copy, Debug)]
pub struct RealmByIssuer;

impl Index for RealmByIssuer {
    type Of = Realms;
    type Key = String;
    const ID: IndexId = tables::REALM_BY_ISSUER;
    const NAME: &'static str = "realm issuer";
    const UNIQUE: bool = true;
    fn keys(_: &RealmId, row: &Realm) -> Vec<String> {
        vec![row.issuer.clone()]
    }
}

impl Unique for RealmByIssuer {}

/// Every realm.
#[derive(Clone, Copy, Debug)]
pub struct AllRealms;

impl Set for AllRealms {
    type Of = Realms;
    type Prefix = ();
    const ID: SetId = tables::ALL_REALMS;
    const THROUGH: Through = Through::Primary;
    fn prefixes(_: &RealmId, _: &Realm) -> Vec<()> {
        vec![()]
    }
}

/// The settings of one realm, all of them under one guard.
#[derive(Clone, Copy, Debug)]
pub struct RealmSettings;

impl Set for RealmSettings {
    type Of = Realms;
    type Prefix = RealmId;
    const ID: SetId = tables::REALM_SETTINGS;
    const THROUGH: Through = Through::Primary;
    fn prefixes(key: &RealmId, _: &Realm) -> Vec<RealmId> {
        vec![key.clone()]
    }
}

/// Tokens of the realm issued before this was touched are dead.
#[derive(Clone, Copy, Debug)]
pub struct RealmNotBefore;

impl Marker for RealmNotBefore {
    type Key = RealmId;
    const ID: MarkerId = tables::REALM_NOT_BEFORE;
}
