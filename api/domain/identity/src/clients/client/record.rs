//! The stored record of a client.

use raft_store_core::{AbortError, Marker, MarkerId, Read, Table, TableId};

use super::access_index::{ClientsByAccessGroup, ClientsWithAccessGroup};
use super::document_status::{DocumentClients, DocumentClientsByRealm, DocumentStatus};
use super::federation_trust::FederationTrust;
use super::field_enums::{AssertionAlg, AuthMethod, CertificateName, CodeChallengeMethod, GrantType, IdTokenAlg};
use super::forward_auth::{ClientsByOriginHost, ClientsWithOriginHost};
use super::home_page::ClientsWithHomePage;
use super::role_audiences::{ClientsByRoleAudience, ClientsWithRoleAudience};
use super::rotation_index::ClientsByOldSecretExpiry;
use super::saml::SamlSettings;
use super::workload_binding::{ClientsByWorkloadIssuer, ClientsWithWorkloadIssuer};
use crate::ids::{ClientId, RealmId};
use crate::mentions::MentionIndex;
use crate::realms::realm::{Realm, Realms};
use crate::tables;
use crate::tokens::keys::SigningAlg;
use crate::tokens::scope::ScopeList;

/// The stored hash of a client secret.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct SecretHash {
    /// HMAC-SHA-256 under the realm's sealed key.
    #[prost(bytes = "vec", tag = "1")]
    pub hash: Vec<u8>,
    /// The creation time, in milliseconds of cluster time.
    #[prost(uint64, tag = "2")]
    pub created_ms: u64,
    /// Whether the input was the secret's SHA-256, because the server that it was imported from stored only that.
    #[prost(bool, tag = "3")]
    pub is_prehashed: bool,
    /// The expiry of an old secret that a rotation has kept, in milliseconds of cluster time; zero for the current one.
    #[prost(uint64, tag = "4")]
    pub expires_ms: u64,
    /// The last recorded use, in milliseconds of cluster time; zero if there is none.
    #[prost(uint64, tag = "5")]
    pub last_used_ms: u64,
    /// For an old secret, the former value of [`Client::sealed_secret`].
    #[prost(bytes = "vec", tag = "6")]
    pub sealed: Vec<u8>,
}

impl std::fmt::Debug for SecretHash {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("SecretHash")
    }
}

// `woad_settings::client_fields!` below calls this with every entry of its list.
macro_rules! declare {
    ($(
        $(#[doc = $help:tt])+
        #[shown($($_shown:tt)+)]
        #[stored($kind:ident $($repeated:ident)?, tag = $tag:tt, $($_limits:tt)+)]
        $name:ident: $type:ty,
    )*) => {
        /// A client's record: INDIGO IAM's client object, with secrets as hashes. Empty and zero mean "not set" unless
        /// stated otherwise.
        #[derive(Clone, PartialEq, Eq, prost::Message)]
        #[prost(skip_debug)]
        pub struct Client {
            /// The display name.
            #[prost(string, tag = "1")]
            pub client_name: String,
            /// The URL of the client's key set.
            #[prost(string, tag = "7")]
            pub jwks_uri: String,
            /// The inline key set, as JSON text.
            #[prost(string, tag = "8")]
            pub jwk: String,
            /// Contact email addresses.
            #[prost(string, repeated, tag = "9")]
            pub contacts: Vec<String>,
            /// The [`GrantType`]s that the client may use.
            #[prost(int32, repeated, tag = "10")]
            pub grant_types: Vec<i32>,
            /// The [`super::ResponseType`]s that the client may use.
            #[prost(int32, repeated, tag = "11")]
            pub response_types: Vec<i32>,
            /// The client's [`AuthMethod`].
            #[prost(int32, tag = "12")]
            pub token_endpoint_auth_method: i32,
            /// The scopes that the client may request, in order, separated by spaces.
            #[prost(string, tag = "13")]
            pub scope: String,
            /// The required [`CodeChallengeMethod`]. Zero corresponds to INDIGO IAM's empty string.
            #[prost(int32, tag = "23")]
            pub code_challenge_method: i32,
            /// Whether the client registered itself or was registered by a user.
            #[prost(bool, tag = "24")]
            pub dynamically_registered: bool,
            /// The creation time, in milliseconds of cluster time.
            #[prost(uint64, tag = "25")]
            pub created_ms: u64,
            /// The time at which the client was last issued a token, in milliseconds of cluster time, accurate to a
            /// day.
            #[prost(uint64, tag = "26")]
            pub last_used_ms: u64,
            /// The expiry of the secret, in milliseconds of cluster time; zero means never.
            #[prost(uint64, tag = "27")]
            pub client_secret_expires_ms: u64,
            /// Whether the client is enabled.
            #[prost(bool, tag = "28")]
            pub active: bool,
            /// The time at which `active` last changed, in milliseconds of cluster time.
            #[prost(uint64, tag = "29")]
            pub status_changed_ms: u64,
            /// The name or ID of the caller who last changed `active`.
            #[prost(string, tag = "30")]
            pub status_changed_by: String,
            /// The SHA-256 of the registration access token.
            #[prost(bytes = "vec", tag = "33")]
            pub registration_access_token_hash: Vec<u8>,
            /// Woad extension: the hash of the current secret, followed by that of the old one during a rotation.
            #[prost(message, repeated, tag = "51")]
            pub secrets: Vec<SecretHash>,
            /// Woad extension: the sealed secret, for methods that use it as a key; empty for all others.
            #[prost(bytes = "vec", tag = "52")]
            pub sealed_secret: Vec<u8>,
            /// The [`IdTokenAlg`] that signs the client's ID tokens. Zero, as in records from before this setting
            /// existed, means the algorithm of the realm's access tokens.
            #[prost(int32, tag = "53")]
            pub id_token_signed_response_alg: i32,
            /// Woad extension: the revision at which `active` last changed or the access tokens were last revoked.
            /// Access tokens issued at or before it are invalid.
            #[prost(uint64, tag = "54")]
            pub status_changed_revision: u64,
            /// The only [`AssertionAlg`] that the client's assertions may use. Zero allows any that suits its keys.
            #[prost(int32, tag = "70")]
            pub token_endpoint_auth_signing_alg: i32,
            /// The [`CertificateName`] that identifies the client in its certificate; zero if none.
            #[prost(int32, tag = "71")]
            pub certificate_name_kind: i32,
            /// The value that this name must have in the certificate.
            #[prost(string, tag = "72")]
            pub certificate_name: String,
            /// The [`IdTokenAlg`] that signs userinfo responses for the client. Zero means plain JSON.
            #[prost(int32, tag = "75")]
            pub userinfo_signed_response_alg: i32,
            /// The settings of a client that uses SAML and no other protocol.
            #[prost(message, optional, boxed, tag = "84")]
            pub saml: Option<Box<SamlSettings>>,
            /// The trust chain on which the client depends, if it was registered through a federation.
            #[prost(message, optional, boxed, tag = "85")]
            pub trust: Option<Box<FederationTrust>>,
            /// The state of the client ID metadata document that the record follows, if any.
            #[prost(message, optional, boxed, tag = "95")]
            pub document: Option<Box<DocumentStatus>>,
            /// The SHA-256 of the registration access token that the current one replaced.
            #[prost(bytes = "vec", tag = "60")]
            pub previous_registration_token_hash: Vec<u8>,
            /// False in records from before `role_audiences` existed: see [`Self::has_legacy_role_access`].
            #[prost(bool, tag = "89")]
            pub has_role_audiences: bool,
            /// Whether the client has [custom claims](crate::tokens::custom_claim), so that other clients need not look.
            #[prost(bool, tag = "96")]
            pub has_custom_claims: bool,
            /// Whether the client has [sign-in rules](crate::authentication::sign_in_rule).
            #[prost(bool, tag = "110")]
            pub has_sign_in_rules: bool,
            /// Whether a [token hook](crate::authentication::hook) lists the client.
            #[prost(bool, tag = "111")]
            pub has_token_hooks: bool,
            /// The hash of the client's logo in [`super::ClientLogos`], so that lists link to it without reading it.
            #[prost(string, optional, tag = "102")]
            pub logo_hash: Option<String>,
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
    /// Returns the client's authentication method.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn auth_method(&self) -> Result<AuthMethod, AbortError> {
        AuthMethod::from_stored(self.token_endpoint_auth_method)
    }

    /// Returns the only algorithm that the client's assertions may use, if one is registered.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn assertion_alg(&self) -> Result<Option<AssertionAlg>, AbortError> {
        match self.token_endpoint_auth_signing_alg {
            0 => Ok(None),
            alg => AssertionAlg::from_stored(alg).map(Some),
        }
    }

    /// Returns the certificate name that identifies the client.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn certificate_name(&self) -> Result<Option<(CertificateName, &str)>, AbortError> {
        match self.certificate_name_kind {
            0 => Ok(None),
            kind => Ok(Some((CertificateName::from_stored(kind)?, &self.certificate_name))),
        }
    }

    /// Returns the algorithm that signs the client's ID tokens.
    ///
    /// # Errors
    /// When a record holds a value this version does not know.
    pub fn id_token_alg(&self, realm: &Realm) -> Result<IdTokenAlg, AbortError> {
        match self.id_token_signed_response_alg {
            0 if realm.access_token_alg()? == SigningAlg::Es256 => Ok(IdTokenAlg::Es256),
            0 => Ok(IdTokenAlg::Rs256),
            alg => IdTokenAlg::from_stored(alg),
        }
    }

    /// Returns the algorithm that signs userinfo responses for the client, or `None` for plain JSON.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn userinfo_alg(&self) -> Result<Option<IdTokenAlg>, AbortError> {
        decode_alg(self.userinfo_signed_response_alg)
    }

    /// Returns the algorithms that are configured for the client's ID tokens and userinfo responses.
    pub(super) fn configured_algs(&self) -> Result<impl Iterator<Item = IdTokenAlg>, AbortError> {
        Ok([decode_alg(self.id_token_signed_response_alg)?, self.userinfo_alg()?].into_iter().flatten())
    }

    /// Whether the server uses the client's secret as a key, so that a hash of it is not enough.
    pub(super) fn needs_plaintext_secret(&self) -> Result<bool, AbortError> {
        Ok(self.configured_algs()?.any(IdTokenAlg::needs_secret) || self.auth_method()? == AuthMethod::ClientSecretJwt)
    }

    /// Whether this client of `realm` is usable: it is not suspended and, if it is a member of a federation, its trust
    /// chain is valid.
    ///
    /// # Errors
    /// When storage fails.
    pub fn is_usable(&self, read: &dyn Read, realm: &RealmId) -> Result<bool, AbortError> {
        let Some(trust) = self.trust.as_ref().filter(|_| self.active) else { return Ok(self.active) };
        Ok(read.get::<Realms>(realm)?.is_some_and(|realm| trust.is_valid(&realm.row, read.now())))
    }

    /// Whether the client was registered automatically as a member of a federation.
    pub(crate) fn is_registered_automatically(&self) -> bool {
        self.trust.as_ref().is_some_and(|trust| !trust.explicit)
    }

    /// Whether the client may use a grant type.
    #[must_use]
    pub fn allows_grant(&self, grant: GrantType) -> bool {
        self.grant_types.contains(&grant.stored())
    }

    /// Returns the client's scopes.
    ///
    /// # Errors
    /// When the record holds no valid list of scopes.
    pub fn scopes(&self) -> Result<ScopeList, AbortError> {
        ScopeList::parse(&self.scope).map_err(|_| AbortError::corrupt("client scope"))
    }

    /// Returns the scopes that the client's owners chose, and the remaining scopes, which the owners' policies and
    /// status do not limit.
    ///
    /// # Errors
    /// When the record holds no valid list of scopes.
    pub fn scopes_by_origin(&self) -> Result<(ScopeList, ScopeList), AbortError> {
        let chosen = ScopeList::parse(&self.owner_scope).map_err(|_| AbortError::corrupt("client scope"))?;
        let exempt = self.scopes()?.iter().filter(|scope| !chosen.has(scope.as_str())).cloned().collect();
        Ok((chosen, exempt))
    }

    /// Whether the client can get tokens for itself. A public client cannot (RFC 6749 §4.4).
    #[must_use]
    pub fn can_act_for_itself(&self) -> bool {
        self.allows_grant(GrantType::ClientCredentials) && self.token_endpoint_auth_method != AuthMethod::None.stored()
    }

    /// Returns whether the client's authorization requests must use PKCE. Those of a public client always must.
    #[must_use]
    pub fn requires_pkce(&self) -> bool {
        let methods = [CodeChallengeMethod::Plain, CodeChallengeMethod::S256].map(CodeChallengeMethod::stored);
        self.token_endpoint_auth_method == AuthMethod::None.stored() || methods.contains(&self.code_challenge_method)
    }
}

fn decode_alg(stored: i32) -> Result<Option<IdTokenAlg>, AbortError> {
    if stored == 0 { Ok(None) } else { IdTokenAlg::from_stored(stored).map(Some) }
}

/// Clients by realm and ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Clients;

impl Table for Clients {
    type Key = (RealmId, ClientId);
    type Row = Client;
    type Indexes = (
        ClientsWithHomePage,
        ClientsByRoleAudience,
        ClientsByAccessGroup,
        ClientsByWorkloadIssuer,
        DocumentClientsByRealm,
        ClientsByOriginHost,
        ClientsByOldSecretExpiry,
        MentionIndex<Self>,
    );
    type Sets = (
        ClientsWithRoleAudience,
        ClientsWithAccessGroup,
        ClientsWithWorkloadIssuer,
        DocumentClients,
        ClientsWithOriginHost,
    );
    const ID: TableId = tables::CLIENTS;
    const NAME: &'static str = "clients";
}

/// A marker that invalidates the access tokens, codes and refresh families issued to the client before it. It outlives
/// the client, so that a later client with the same ID does not revive them.
#[derive(Clone, Copy, Debug)]
pub struct ClientNotBefore;

impl Marker for ClientNotBefore {
    type Key = (RealmId, ClientId);
    const ID: MarkerId = tables::CLIENT_NOT_BEFORE;
}
