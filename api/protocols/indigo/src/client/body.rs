//! The request body for creating or replacing a client.

use schemars::JsonSchema;
use serde::de::{Deserializer, Error};
use serde::{Deserialize, Serialize};
use woad_identity::clients::client::{Client, ClientPatch};
use woad_identity::realms::realm::Realm;

use super::view::TokenLifetimes;
use crate::labels_and_attributes::LenientString;

/// The scope that requests a refresh token, and the grant type that it needs.
const OFFLINE_SCOPE_AND_GRANT: (&str, &str) = ("offline_access", "refresh_token");

/// Deserializes null as the empty value.
fn deserialize_or_default<'de, D: Deserializer<'de>, T: Deserialize<'de> + Default>(
    deserializer: D,
) -> Result<T, D::Error> {
    Ok(Option::deserialize(deserializer)?.unwrap_or_default())
}

/// Deserializes null as the empty value, for fields where it matters whether they were sent at all.
fn deserialize_present<'de, D: Deserializer<'de>, T: Deserialize<'de> + Default>(
    deserializer: D,
) -> Result<Option<T>, D::Error> {
    deserialize_or_default(deserializer).map(Some)
}

/// A list of strings. Entries that a form left blank are dropped.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "List")]
struct NonBlankList(Vec<String>);

impl<'de> Deserialize<'de> for NonBlankList {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let entries: Vec<Option<String>> = deserialize_or_default(deserializer)?;
        Ok(Self(entries.into_iter().flatten().filter(|entry| !entry.trim().is_empty()).collect()))
    }
}

/// A lifetime in seconds. A string is accepted too, because forms send a field's content as text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, JsonSchema)]
#[schemars(rename = "Seconds")]
struct LifetimeSeconds(u32);

impl<'de> Deserialize<'de> for LifetimeSeconds {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match LenientString::deserialize(deserializer)?.0.trim() {
            "" => Ok(Self(0)),
            text => text.parse().map(Self).map_err(|_| D::Error::custom("a number of seconds is expected")),
        }
    }
}

/// A client. A null or empty value unsets a field. Fields that only INDIGO IAM or Woad itself sets are ignored, as are
/// unknown members.
///
/// When a client is replaced, omitted basic fields (up to `code_challenge_method`) are unset, while omitted fields from
/// `client_name` onwards keep their values, because not every program that sends back what it has read knows them.
#[derive(Clone, Default, Deserialize, JsonSchema)]
#[serde(default)]
#[schemars(rename = "ClientBody")]
pub(super) struct SaveClientRequest {
    /// The ID of a new client. If omitted, a random one is generated.
    #[serde(deserialize_with = "deserialize_or_default")]
    pub(super) client_id: String,
    /// The secret of a new client. If omitted, a random one is generated, which is recommended.
    #[serde(deserialize_with = "deserialize_or_default")]
    pub(super) client_secret: String,

    #[serde(deserialize_with = "deserialize_or_default")]
    client_description: String,
    redirect_uris: NonBlankList,
    #[serde(deserialize_with = "deserialize_or_default")]
    client_uri: String,
    contacts: NonBlankList,
    grant_types: NonBlankList,
    /// The scopes, separated by spaces.
    #[serde(deserialize_with = "deserialize_or_default")]
    scope: String,
    access_token_validity_seconds: LifetimeSeconds,
    refresh_token_validity_seconds: LifetimeSeconds,
    id_token_validity_seconds: LifetimeSeconds,
    device_code_validity_seconds: LifetimeSeconds,
    #[serde(deserialize_with = "deserialize_or_default")]
    reuse_refresh_token: bool,
    #[serde(deserialize_with = "deserialize_or_default")]
    require_auth_time: bool,
    /// The PKCE method. `optional` is the same as none.
    #[serde(deserialize_with = "deserialize_or_default")]
    code_challenge_method: String,

    #[serde(deserialize_with = "deserialize_present")]
    client_name: Option<String>,
    #[serde(deserialize_with = "deserialize_present")]
    token_endpoint_auth_method: Option<String>,
    #[serde(deserialize_with = "deserialize_present")]
    jwks_uri: Option<String>,
    /// A key set as text. `jwks_uri` takes precedence over it.
    #[serde(deserialize_with = "deserialize_present")]
    jwk: Option<String>,
    #[serde(deserialize_with = "deserialize_present")]
    response_types: Option<NonBlankList>,
    #[serde(deserialize_with = "deserialize_present")]
    post_logout_redirect_uris: Option<NonBlankList>,
    #[serde(deserialize_with = "deserialize_present")]
    tos_uri: Option<String>,
    #[serde(deserialize_with = "deserialize_present")]
    policy_uri: Option<String>,
    #[serde(deserialize_with = "deserialize_present")]
    default_max_age: Option<LifetimeSeconds>,
    #[serde(deserialize_with = "deserialize_present")]
    allow_introspection: Option<bool>,
    #[serde(deserialize_with = "deserialize_present")]
    clear_access_tokens_on_refresh: Option<bool>,
    /// Defaults to true for a new client.
    #[serde(deserialize_with = "deserialize_present")]
    up_scoping_enabled: Option<bool>,
    #[serde(deserialize_with = "deserialize_present")]
    introspect_own_audience_only: Option<bool>,
    #[serde(deserialize_with = "deserialize_present")]
    rfc9068_access_tokens: Option<bool>,
    #[serde(deserialize_with = "deserialize_present")]
    approved_for_everybody: Option<bool>,
    #[serde(deserialize_with = "deserialize_present")]
    require_second_factor: Option<bool>,
    #[serde(deserialize_with = "deserialize_present")]
    backchannel_logout_uri: Option<String>,
    #[serde(deserialize_with = "deserialize_present")]
    tls_client_certificate_bound_access_tokens: Option<bool>,
    #[serde(deserialize_with = "deserialize_present")]
    dpop_bound_access_tokens: Option<bool>,
    #[serde(deserialize_with = "deserialize_present")]
    require_signed_request_object: Option<bool>,
    #[serde(deserialize_with = "deserialize_present")]
    require_pushed_authorization_requests: Option<bool>,
    #[serde(deserialize_with = "deserialize_present")]
    requests_per_minute: Option<u32>,
    #[serde(deserialize_with = "deserialize_present")]
    id_token_signed_response_alg: Option<String>,
    #[serde(deserialize_with = "deserialize_present")]
    userinfo_signed_response_alg: Option<String>,
    #[serde(deserialize_with = "deserialize_present")]
    token_endpoint_auth_signing_alg: Option<String>,
    #[serde(deserialize_with = "deserialize_present")]
    tls_client_auth_subject_dn: Option<String>,
    #[serde(deserialize_with = "deserialize_present")]
    tls_client_auth_san_dns: Option<String>,
    #[serde(deserialize_with = "deserialize_present")]
    tls_client_auth_san_uri: Option<String>,
    #[serde(deserialize_with = "deserialize_present")]
    tls_client_auth_san_ip: Option<String>,
    #[serde(deserialize_with = "deserialize_present")]
    tls_client_auth_san_email: Option<String>,
}

impl SaveClientRequest {
    /// Returns the fields of a new client. Without scopes, it gets the realm's default scopes.
    pub(super) fn into_create_patch(self, realm: &Realm) -> ClientPatch {
        let patch = self.into_replace_patch(&Client::default(), realm);
        ClientPatch {
            scope: patch.scope.filter(|scope| !scope.trim().is_empty()),
            up_scoping_enabled: patch.up_scoping_enabled.or(Some(true)),
            ..patch
        }
    }

    /// Returns the fields to set on an existing client.
    pub(super) fn into_replace_patch(self, old: &Client, realm: &Realm) -> ClientPatch {
        let defaults = TokenLifetimes::from_realm(realm);
        // A client without its own lifetime is shown with the realm's default, which must not become its own when it is
        // sent back.
        let resolve_lifetime =
            |new: LifetimeSeconds, old: u32, defaults| Some(if old == 0 && new.0 == defaults { 0 } else { new.0 });
        let grants = add_refresh_grant(self.grant_types.0, &self.scope, &old.scope);
        let has_jwks_uri = self.jwks_uri.as_ref().is_some_and(|uri| !uri.is_empty());
        let challenge = Some(self.code_challenge_method).filter(|method| method != "optional");
        ClientPatch {
            client_name: self.client_name,
            client_description: Some(self.client_description),
            redirect_uris: Some(self.redirect_uris.0),
            client_uri: Some(self.client_uri),
            tos_uri: self.tos_uri,
            policy_uri: self.policy_uri,
            jwks_uri: self.jwks_uri,
            jwk: if has_jwks_uri { Some(String::new()) } else { self.jwk },
            contacts: Some(self.contacts.0),
            grant_types: Some(grants),
            response_types: self.response_types.map(|types| types.0),
            token_endpoint_auth_method: self.token_endpoint_auth_method.filter(|method| !method.is_empty()),
            scope: Some(self.scope),
            access_token_validity_seconds: resolve_lifetime(
                self.access_token_validity_seconds,
                old.access_token_validity_seconds,
                defaults.access_token,
            ),
            refresh_token_validity_seconds: resolve_lifetime(
                self.refresh_token_validity_seconds,
                old.refresh_token_validity_seconds,
                defaults.refresh_token,
            ),
            id_token_validity_seconds: resolve_lifetime(
                self.id_token_validity_seconds,
                old.id_token_validity_seconds,
                defaults.id_token,
            ),
            device_code_validity_seconds: resolve_lifetime(
                self.device_code_validity_seconds,
                old.device_code_validity_seconds,
                defaults.device_code,
            ),
            default_max_age: self.default_max_age.map(|age| age.0),
            reuse_refresh_token: Some(self.reuse_refresh_token),
            allow_introspection: self.allow_introspection,
            clear_access_tokens_on_refresh: self.clear_access_tokens_on_refresh,
            require_auth_time: Some(self.require_auth_time),
            code_challenge_method: Some(challenge.unwrap_or_default()),
            up_scoping_enabled: self.up_scoping_enabled,
            post_logout_redirect_uris: self.post_logout_redirect_uris.map(|uris| uris.0),
            introspect_own_audience_only: self.introspect_own_audience_only,
            rfc9068_access_tokens: self.rfc9068_access_tokens,
            approved_for_everybody: self.approved_for_everybody,
            require_second_factor: self.require_second_factor,
            backchannel_logout_uri: self.backchannel_logout_uri,
            // Owners must not set this: with another client's sector, their client would learn the user IDs that the
            // other client sees.
            pairwise_sector: None,
            owner_scope: None,
            locked_fields: None,
            require_dpop_nonce: None,
            fapi2: None,
            workload_issuer: None,
            workload_claims: None,
            default_audiences: None,
            scope_audiences: None,
            default_scope: None,
            keycloak_claims: None,
            max_staleness_seconds: None,
            role_audiences: None,
            restrict_access: None,
            access_groups: None,
            access_roles: None,
            forward_auth_origins: None,
            allows_forward_references: false,
            locks_named_fields: false,
            saml_metadata: None,
            saml_metadata_url: None,
            saml_entity_id: None,
            saml_acs_url: None,
            resets_saml_logout_uri: false,
            is_saml_metadata_fetched: false,
            metadata_document: None,
            saml_name_id: None,
            saml_attributes: None,
            saml_encrypt: None,
            saml_minimum_context: None,
            tls_client_certificate_bound_access_tokens: self.tls_client_certificate_bound_access_tokens,
            dpop_bound_access_tokens: self.dpop_bound_access_tokens,
            require_signed_request_object: self.require_signed_request_object,
            require_pushed_authorization_requests: self.require_pushed_authorization_requests,
            requests_per_minute: self.requests_per_minute,
            id_token_signed_response_alg: self.id_token_signed_response_alg,
            userinfo_signed_response_alg: self.userinfo_signed_response_alg,
            token_endpoint_auth_signing_alg: self.token_endpoint_auth_signing_alg,
            tls_client_auth_subject_dn: self.tls_client_auth_subject_dn,
            tls_client_auth_san_dns: self.tls_client_auth_san_dns,
            tls_client_auth_san_uri: self.tls_client_auth_san_uri,
            tls_client_auth_san_ip: self.tls_client_auth_san_ip,
            tls_client_auth_san_email: self.tls_client_auth_san_email,
        }
    }
}

/// Adds the refresh token grant when a client gains the scope for offline access.
fn add_refresh_grant(mut grants: Vec<String>, new_scopes: &str, old_scopes: &str) -> Vec<String> {
    let (offline_scope, refresh_grant) = OFFLINE_SCOPE_AND_GRANT;
    let has_offline_scope = |scopes: &str| scopes.split_whitespace().any(|scope| scope == offline_scope);
    if has_offline_scope(new_scopes)
        && !has_offline_scope(old_scopes)
        && !grants.iter().any(|grant| grant == refresh_grant)
    {
        grants.push(refresh_grant.to_owned());
    }
    grants
}
