//! The stored record of a realm.

use raft_store_core::{
    AbortError, Index, IndexId, Marker, MarkerId, RecordSet, SetAccessPath, SetId, Table, TableId, UniqueIndex,
};

use super::client_registration_policy::ClientRegistrationPolicy;
use super::mfa_requirement::MfaRequirement;
use super::registration_mode::RegistrationMode;
use super::restore_mark::{RestoreMark, RestoreStage};
use super::scim_include::ScimInclude;
use super::setting_type::SettingType;
use crate::clients::client::IdTokenAlg;
use crate::ids::RealmId;
use crate::lifecycle::aup::AupTerms;
use crate::tables;
use crate::tokens::keys::SigningAlg;
use crate::tokens::token::JwtProfile;

// `woad_settings::realm_settings!` below calls this with every entry of its list.
macro_rules! declare {
    ($(
        $(#[doc = $help:tt])+
        #[shown($($_shown:tt)+)]
        #[stored($kind:ident, tag = $tag:tt, $($_limits:tt)+)]
        $name:ident: $type:ty = $_default:expr,
    )*) => {
        /// A realm's record. Every setting is written explicitly at creation, so nothing depends on the defaults of the
        /// node that reads it.
        #[derive(Clone, PartialEq, Eq, prost::Message)]
        pub struct Realm {
            /// The issuer, which is published byte for byte.
            #[prost(string, tag = "1")]
            pub issuer: String,
            /// The host names that the realm serves, normalised.
            #[prost(string, repeated, tag = "2")]
            pub hosts: Vec<String>,
            /// The name shown to users.
            #[prost(string, tag = "3")]
            pub display_name: String,
            /// The creation time, as cluster time in ms.
            #[prost(uint64, tag = "4")]
            pub created_ms: u64,
            /// The [`IdTokenAlg`]s that clients have requested, besides the default two. EdDSA is listed once an
            /// operator has allowed it.
            #[prost(int32, repeated, tag = "32")]
            pub id_token_algs: Vec<i32>,
            /// The names of the realm's custom scopes that take a path; see [`crate::tokens::realm_scope`].
            #[prost(string, repeated, tag = "33")]
            pub path_scopes: Vec<String>,
            /// Whether any scope has [custom claims](crate::tokens::custom_claim), so that other realms need not look.
            #[prost(bool, tag = "66")]
            pub has_scope_claims: bool,
            /// See [`Self::extension_use`].
            #[prost(message, optional, tag = "110")]
            pub extensions: Option<super::extension_use::ExtensionUse>,
            /// The terms that decide which AUP signatures are valid; `None` if the realm has no AUP. See
            /// [`crate::lifecycle::aup`].
            #[prost(message, optional, tag = "53")]
            pub rules: Option<AupTerms>,
            /// The state of the realm's deletion; `None` unless the realm is deleted.
            #[prost(message, optional, tag = "120")]
            pub deletion: Option<RealmDeletion>,
            /// The [`RestoreStage`] of a running restore of this realm.
            #[prost(enumeration = "RestoreStage", tag = "130")]
            pub restore_stage: i32,
            /// The result of the realm's latest restore or move; `None` if there was none.
            #[prost(message, optional, tag = "131")]
            pub restore_mark: Option<RestoreMark>,
            /// The issuers that the realm had before, newest first.
            #[prost(message, repeated, tag = "121")]
            pub previous_issuers: Vec<PreviousIssuer>,
            /// The host name of the realm's first issuer; empty until the issuer is changed. It remains the default
            /// affiliation scope, which is part of users' identifiers.
            #[prost(string, tag = "123")]
            pub first_issuer_host: String,
            /// The time by which the tokens from before the last reduction of the token lifetimes have expired, as
            /// cluster time in ms.
            #[prost(uint64, tag = "122")]
            pub earlier_tokens_expire_ms: u64,
            $(
                $(#[doc = $help])+
                #[prost($kind, tag = $tag)]
                pub $name: <$type as SettingType>::StoredValue,
            )*
        }
    };
}
woad_settings::realm_settings!(declare);

/// The state of a deleted realm. All times are cluster time in ms.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct RealmDeletion {
    /// When the realm was deleted.
    #[prost(uint64, tag = "1")]
    pub deleted_ms: u64,
    /// When the purge begins, or began.
    #[prost(uint64, tag = "2")]
    pub purge_ms: u64,
    /// Whether the purge has begun. From then on the realm cannot be recovered.
    #[prost(bool, tag = "3")]
    pub is_purging: bool,
}

/// An earlier issuer of a realm. It stays in the record after its time has passed, until the issuer or the host names
/// are next changed.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct PreviousIssuer {
    /// The issuer, as it was published.
    #[prost(string, tag = "1")]
    pub issuer: String,
    /// The time from which it is no longer accepted, as cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub accepted_until_ms: u64,
}

impl Realm {
    /// Returns the algorithm that signs access tokens.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn access_token_alg(&self) -> Result<SigningAlg, AbortError> {
        SigningAlg::from_stored(self.access_token_alg)
    }

    /// Returns the profile of clients that do not choose one.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn default_profile(&self) -> Result<JwtProfile, AbortError> {
        JwtProfile::from_stored(self.default_profile)
    }

    /// Returns the algorithms besides RS256 and ES256 that clients use, or may use, for their ID tokens.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn id_token_algs(&self) -> Result<Vec<IdTokenAlg>, AbortError> {
        self.id_token_algs.iter().map(|alg| IdTokenAlg::from_stored(*alg)).collect()
    }

    /// Returns who may register clients.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn client_registration_policy(&self) -> Result<ClientRegistrationPolicy, AbortError> {
        ClientRegistrationPolicy::from_stored(self.client_registration)
    }

    /// Returns the way in which users who register get an account.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn registration(&self) -> Result<RegistrationMode, AbortError> {
        RegistrationMode::from_stored(self.registration)
    }

    /// Returns which users must have a second factor.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn second_factor_for(&self) -> Result<MfaRequirement, AbortError> {
        MfaRequirement::from_stored(self.second_factor_for)
    }

    /// Returns the part after the `@` in token claims that state a user's affiliation.
    #[must_use]
    pub fn affiliation_scope(&self) -> &str {
        let scopes = [&self.affiliation_scope, &self.first_issuer_host];
        scopes.into_iter().find(|scope| !scope.is_empty()).map_or_else(|| self.issuer_host(), String::as_str)
    }

    /// Returns the issuer's host name, without a port.
    pub(super) fn issuer_host(&self) -> &str {
        let host = self.issuer.split_once("://").map_or(self.issuer.as_str(), |(_, rest)| rest);
        host.split([':', '/']).next().unwrap_or_default()
    }

    /// Returns whether the realm is used with INDIGO IAM's new dashboard, which needs to receive users' authorities.
    #[must_use]
    pub fn has_indigo_dashboard(&self) -> bool {
        ScimInclude::parse(&self.scim_include).is_ok_and(|include| include.authorities)
    }

    /// Returns the grace period, during which tokens are issued without a quorum.
    #[must_use]
    pub const fn grace(&self) -> std::time::Duration {
        std::time::Duration::from_millis(self.grace_ms)
    }
}

/// Realms by ID.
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

/// The index of realms by host name.
#[derive(Clone, Copy, Debug)]
pub struct RealmByHost;

impl Index for RealmByHost {
    type Table = Realms;
    type Key = String;
    const ID: IndexId = tables::REALM_BY_HOST;
    const NAME: &'static str = "realm host";
    const UNIQUE: bool = true;
    fn keys(_: &RealmId, row: &Realm) -> Vec<String> {
        row.hosts.clone()
    }
}

impl UniqueIndex for RealmByHost {}

/// The index of realms by their current and previous issuers.
#[derive(Clone, Copy, Debug)]
pub struct RealmByIssuer;

impl Index for RealmByIssuer {
    type Table = Realms;
    type Key = String;
    const ID: IndexId = tables::REALM_BY_ISSUER;
    const NAME: &'static str = "realm issuer";
    const UNIQUE: bool = true;
    fn keys(_: &RealmId, row: &Realm) -> Vec<String> {
        row.reserved_issuers().map(str::to_owned).collect()
    }
}

impl UniqueIndex for RealmByIssuer {}

/// Every realm, including the deleted ones.
#[derive(Clone, Copy, Debug)]
pub struct AllRealms;

impl RecordSet for AllRealms {
    type Table = Realms;
    type Prefix = ();
    const ID: SetId = tables::ALL_REALMS;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
    fn prefixes(_: &RealmId, _: &Realm) -> Vec<()> {
        vec![()]
    }
}

/// The settings of one realm, all of them under one guard.
#[derive(Clone, Copy, Debug)]
pub struct RealmSettings;

impl RecordSet for RealmSettings {
    type Table = Realms;
    type Prefix = RealmId;
    const ID: SetId = tables::REALM_SETTINGS;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
    fn prefixes(key: &RealmId, _: &Realm) -> Vec<RealmId> {
        vec![key.clone()]
    }
}

/// A marker that invalidates all tokens of the realm that were issued before it was last touched.
#[derive(Clone, Copy, Debug)]
pub struct RealmNotBefore;

impl Marker for RealmNotBefore {
    type Key = RealmId;
    const ID: MarkerId = tables::REALM_NOT_BEFORE;
}
