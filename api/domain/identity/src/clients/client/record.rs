//! The stored record of a client.

use raft_store_core::{Abort, Marker, MarkerId, Table, TableId, Timestamp};

use super::home_page::ClientsWithHomePage;
use super::kinds::{AssertionAlg, AuthMethod, CertificateName, GrantType, IdTokenAlg};
use super::role_audiences::{ClientsByRoleAudience, ClientsWithRoleAudience};
use super::saml::SamlSettings;
use crate::ids::{ClientId, RealmId};
use crate::keys::SigningAlg;
use crate::realm::Realm;
use crate::scope::ScopeList;
use crate::tables;

/// A secret as it is kept: never the secret itself.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct SecretHash {
    /// HMAC-SHA-256 under the realm's sealed key.
    #[prost(bytes = "vec", tag = "1")]
    pub hash: Vec<u8>,
    /// When it was made, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub created_ms: u64,
    /// Whether what was hashed is the secret's SHA-256: the server that it was imported from knew no more.
    #[prost(bool, tag = "3")]
    pub of_digest: bool,
}

impl std::fmt::Debug for SecretHash {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("SecretHash")
    }
}

/// What is kept of a client's trust chain (OpenID Federation).
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Trust {
    /// The entity id of its anchor.
    #[prost(string, tag = "1")]
    pub anchor: String,
    /// When it ends, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub ends_ms: u64,
    /// When it was resolved, cluster time in ms.
    #[prost(uint64, tag = "3")]
    pub resolved_ms: u64,
    /// Whether the client has asked to be registered. Then it has to ask again, too.
    #[prost(bool, tag = "4")]
    pub explicit: bool,
}

// `woad_settings::client_fields!` below calls this with every entry of its list.
macro_rules! declare {
    ($(
        $(#[doc = $help:tt])+
        #[shown($($_shown:tt)+)]
        #[stored($kind:ident $($repeated:ident)?, tag = $tag:tt, $($_limits:tt)+)]
        $name:ident: $type:ty,
    )*) => {
        /// A client's record: INDIGO's client object, secrets as hashes. Empty and zero mean "not set" unless said otherwise.
        #[derive(Clone, PartialEq, Eq, prost::Message)]
        #[prost(skip_debug)]
        pub struct Client {
            /// For people.
            #[prost(string, tag = "1")]
            pub client_name: String,
            /// Where its key set is.
            #[prost(string, tag = "7")]
            pub jwks_uri: String,
            /// Its key set, as JSON text.
            #[prost(string, tag = "8")]
            pub jwk: String,
            /// E-mail addresses.
            #[prost(string, repeated, tag = "9")]
            pub contacts: Vec<String>,
            /// [`GrantType`]s it may use.
            #[prost(int32, repeated, tag = "10")]
            pub grant_types: Vec<i32>,
            /// [`super::ResponseType`]s it may use.
            #[prost(int32, repeated, tag = "11")]
            pub response_types: Vec<i32>,
            /// An [`AuthMethod`].
            #[prost(int32, tag = "12")]
            pub token_endpoint_auth_method: i32,
            /// Scopes it may have, in order, separated by spaces.
            #[prost(string, tag = "13")]
            pub scope: String,
            /// A [`super::CodeChallengeMethod`]; zero: the empty string of INDIGO.
            #[prost(int32, tag = "23")]
            pub code_challenge_method: i32,
            /// Whether it registered itself, or a user registered it.
            #[prost(bool, tag = "24")]
            pub dynamically_registered: bool,
            /// When it was made, cluster time in ms.
            #[prost(uint64, tag = "25")]
            pub created_ms: u64,
            /// When it was last given a token, cluster time in ms, to the day.
            #[prost(uint64, tag = "26")]
            pub last_used_ms: u64,
            /// When its secret ceases to work, cluster time in ms; zero: never.
            #[prost(uint64, tag = "27")]
            pub client_secret_expires_ms: u64,
            /// Whether it may do anything at all.
            #[prost(bool, tag = "28")]
            pub active: bool,
            /// When `active` last changed, cluster time in ms.
            #[prost(uint64, tag = "29")]
            pub status_changed_ms: u64,
            /// Who changed it.
            #[prost(string, tag = "30")]
            pub status_changed_by: String,
            /// SHA-256 of its registration access token.
            #[prost(bytes = "vec", tag = "33")]
            pub registration_access_token_hash: Vec<u8>,
            /// Ours: hashes of the secrets that work.
            #[prost(message, repeated, tag = "51")]
            pub secrets: Vec<SecretHash>,
            /// Ours: the secret, sealed, for methods that compute with it; empty for all others.
            #[prost(bytes = "vec", tag = "52")]
            pub sealed_secret: Vec<u8>,
            /// An [`IdTokenAlg`]: what signs its ID tokens; zero, as in records from before there was a choice: what signs the
            /// realm's access tokens.
            #[prost(int32, tag = "53")]
            pub id_token_signed_response_alg: i32,
            /// Ours: the state from which `active` last changed, or the access tokens were last ended. Those issued from it or an
            /// earlier one are dead.
            #[prost(uint64, tag = "54")]
            pub status_changed_revision: u64,
            /// An [`AssertionAlg`]: the only one that its assertions may be signed by; zero: any that fits its keys.
            #[prost(int32, tag = "70")]
            pub token_endpoint_auth_signing_alg: i32,
            /// A [`CertificateName`]: which name of its certificate tells who it is; zero: none.
            #[prost(int32, tag = "71")]
            pub certificate_name_kind: i32,
            /// That name.
            #[prost(string, tag = "72")]
            pub certificate_name: String,
            /// An [`IdTokenAlg`]: what signs the answers of userinfo to it; zero: nothing, they are plain JSON.
            #[prost(int32, tag = "75")]
            pub userinfo_signed_response_alg: i32,
            /// What it has as a client that speaks SAML, and nothing else.
            #[prost(message, optional, boxed, tag = "84")]
            pub saml: Option<Box<SamlSettings>>,
            /// The trust chain on which it rests, if a federation has brought it.
            #[prost(message, optional, boxed, tag = "85")]
            pub trust: Option<Box<Trust>>,
            /// SHA-256 of the registration access token that the present one replaced.
            #[prost(bytes = "vec", tag = "60")]
            pub previous_registration_token_hash: Vec<u8>,
            /// False in records from before `role_audiences` existed: see [`Self::has_legacy_role_access`].
            #[prost(bool, tag = "89")]
            pub has_role_audiences: bool,
            $(
                $(#[doc = $help])+
                #[prost($kind $(, $repeated)?, tag = $tag)]
                pub $name: $type,
            )*
        }
    };
}
woad_settings::client_fields!(declare);

impl std::fmt::Debug for Client {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Client")
            .field("client_name", &self.client_name)
            .field("active", &self.active)
            .finish_non_exhaustive()
    }
}

impl Client {
    /// How it authenticates.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn auth_method(&self) -> Result<AuthMethod, Abort> {
        AuthMethod::from_stored(self.token_endpoint_auth_method)
    }

    /// The only algorithm that may sign its assertions, if one is registered.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn assertion_alg(&self) -> Result<Option<AssertionAlg>, Abort> {
        match self.token_endpoint_auth_signing_alg {
            0 => Ok(None),
            alg => AssertionAlg::from_stored(alg).map(Some),
        }
    }

    /// The name in its certificate that tells who it is.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn certificate_name(&self) -> Result<Option<(CertificateName, &str)>, Abort> {
        match self.certificate_name_kind {
            0 => Ok(None),
            kind => Ok(Some((CertificateName::from_stored(kind)?, &self.certificate_name))),
        }
    }

    /// What signs its ID tokens.
    ///
    /// # Errors
    /// When a record holds a value this version does not know.
    pub fn id_token_alg(&self, realm: &Realm) -> Result<IdTokenAlg, Abort> {
        match self.id_token_signed_response_alg {
            0 if realm.access_token_alg()? == SigningAlg::Es256 => Ok(IdTokenAlg::Es256),
            0 => Ok(IdTokenAlg::Rs256),
            alg => IdTokenAlg::from_stored(alg),
        }
    }

    /// What signs the answers of userinfo to it; `None`: they are plain JSON.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn userinfo_alg(&self) -> Result<Option<IdTokenAlg>, Abort> {
        known_alg(self.userinfo_signed_response_alg)
    }

    /// The algorithms by which something is signed for it, as far as it was asked.
    pub(super) fn chosen_algs(&self) -> Result<impl Iterator<Item = IdTokenAlg>, Abort> {
        Ok([known_alg(self.id_token_signed_response_alg)?, self.userinfo_alg()?].into_iter().flatten())
    }

    /// Whether the server computes with the client's secret, so that a hash of it is not enough.
    pub(super) fn computes_with_secret(&self) -> Result<bool, Abort> {
        Ok(self.chosen_algs()?.any(IdTokenAlg::needs_secret) || self.auth_method()? == AuthMethod::ClientSecretJwt)
    }

    /// Whether it may do anything at this time: it is not suspended, and has not ended with its trust chain.
    #[must_use]
    pub fn is_active_at(&self, now: Timestamp) -> bool {
        self.active && self.trust.as_ref().is_none_or(|trust| now.0 < trust.ends_ms)
    }

    /// Whether it may use a grant.
    #[must_use]
    pub fn may_use(&self, grant: GrantType) -> bool {
        self.grant_types.contains(&grant.stored())
    }

    /// The scopes it holds.
    ///
    /// # Errors
    /// When the record holds what is no list of scopes.
    pub fn scopes(&self) -> Result<ScopeList, Abort> {
        ScopeList::parse(&self.scope).map_err(|_| Abort::corrupt("client scope"))
    }

    /// The scopes that its owners chose, and then the others, which their policies and status don't limit.
    ///
    /// # Errors
    /// When the record holds no valid list of scopes.
    pub fn scopes_by_origin(&self) -> Result<(ScopeList, ScopeList), Abort> {
        let chosen = ScopeList::parse(&self.owner_scope).map_err(|_| Abort::corrupt("client scope"))?;
        let exempt = self.scopes()?.iter().filter(|scope| !chosen.has(scope.as_str())).cloned().collect();
        Ok((chosen, exempt))
    }

    /// Whether it can get tokens for itself. A public client cannot (RFC 6749 §4.4).
    #[must_use]
    pub fn acts_for_itself(&self) -> bool {
        self.may_use(GrantType::ClientCredentials) && self.token_endpoint_auth_method != AuthMethod::None.stored()
    }
}

fn known_alg(stored: i32) -> Result<Option<IdTokenAlg>, Abort> {
    if stored == 0 { Ok(None) } else { IdTokenAlg::from_stored(stored).map(Some) }
}

/// Clients by realm and id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Clients;

impl Table for Clients {
    type Key = (RealmId, ClientId);
    type Row = Client;
    type Indexes = (ClientsWithHomePage, ClientsByRoleAudience);
    type Sets = (ClientsWithRoleAudience,);
    const ID: TableId = tables::CLIENTS;
    const NAME: &'static str = "clients";
}

/// A marker: access tokens, codes and refresh families that the client got before it are invalid. It stays when the
/// client is deleted, so that a later client of the same id does not revive them.
#[derive(Clone, Copy, Debug)]
pub struct ClientNotBefore;

impl Marker for ClientNotBefore {
    type Key = (RealmId, ClientId);
    const ID: MarkerId = tables::CLIENT_NOT_BEFORE;
}
