//! The metadata that a client may send when it registers.

use raft_store_core::{AbortError, ClusterLevel};
use serde::Deserialize;
use serde_json::Value;

use super::RegistrationError;
use super::scopes::{self, ScopeSelection};
use crate::access::sector_host;
use crate::clients::client::{
    AuthMethod, Client, ClientPatch, GrantType, InvalidClientError, ResponseType, SIGNED_USERINFO_SINCE, locked_fields,
    uris,
};
use crate::realms::realm::Realm;
use crate::tokens::discovery;
use crate::tokens::realm_scope::KnownScope;
use crate::tokens::scope::ScopeList;

/// Client metadata (RFC 7591 §2, OpenID Connect Dynamic Client Registration §2), with INDIGO IAM's names for the
/// remaining fields. Null and the empty string are treated as omitted. Other members are ignored, because an
/// administrator decides them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
#[expect(missing_docs, reason = "each field is the metadata member of the same name")]
pub struct ClientMetadata {
    pub client_id: Option<String>,
    pub client_name: Option<String>,
    pub client_description: Option<String>,
    pub redirect_uris: Option<Vec<String>>,
    pub post_logout_redirect_uris: Option<Vec<String>>,
    pub client_uri: Option<String>,
    pub logo_uri: Option<String>,
    pub tos_uri: Option<String>,
    pub policy_uri: Option<String>,
    pub jwks_uri: Option<String>,
    pub jwks: Option<Value>,
    pub jwk: Option<String>,
    pub contacts: Option<Vec<String>>,
    pub grant_types: Option<Vec<String>>,
    pub response_types: Option<Vec<String>>,
    pub token_endpoint_auth_method: Option<String>,
    pub scope: Option<String>,
    pub default_max_age: Option<u32>,
    pub require_auth_time: Option<bool>,
    pub reuse_refresh_token: Option<bool>,
    pub clear_access_tokens_on_refresh: Option<bool>,
    pub code_challenge_method: Option<String>,
    pub id_token_signed_response_alg: Option<String>,
    pub userinfo_signed_response_alg: Option<String>,
    pub subject_type: Option<String>,
    pub sector_identifier_uri: Option<String>,
    pub backchannel_logout_uri: Option<String>,
    pub require_pushed_authorization_requests: Option<bool>,
    pub require_signed_request_object: Option<bool>,
    pub dpop_bound_access_tokens: Option<bool>,
    pub tls_client_certificate_bound_access_tokens: Option<bool>,
    pub software_statement: Option<String>,
    /// Whether a federation vouches for the metadata.
    #[serde(skip)]
    pub is_federated: bool,
    /// The redirect URIs that the document at `sector_identifier_uri` lists, if it was fetched.
    #[serde(skip)]
    pub sector_redirect_uris: Option<Vec<String>>,
}

/// The grant types that any client may register. `offline_access` adds `refresh_token` automatically.
const OPEN_GRANTS: [GrantType; 3] = [GrantType::AuthorizationCode, GrantType::RefreshToken, GrantType::DeviceCode];

/// The value with which some clients request unsigned responses.
const UNSIGNED: &str = "none";

fn non_empty(text: Option<&String>) -> Option<&str> {
    text.map(String::as_str).filter(|text| !text.is_empty())
}

const fn invalid<T>(field: &'static str, reason: &'static str) -> Result<T, RegistrationError> {
    Err(RegistrationError::Invalid(InvalidClientError { field, reason }))
}

impl ClientMetadata {
    /// Returns the patch for `row`, an existing or a new client, and the scopes that were rejected. All fields that a
    /// client controls are set, so omitted ones return to their defaults (RFC 7592 §2.2). The client keeps grant types
    /// that an administrator has given it.
    pub(super) fn to_patch(
        &self,
        realm: &Realm,
        known_scopes: &[KnownScope],
        row: &Client,
        by_user: bool,
        level: ClusterLevel,
    ) -> Result<Result<(ClientPatch, ScopeList), RegistrationError>, AbortError> {
        if let Err(error) = self.validate() {
            return Ok(Err(error));
        }
        let ScopeSelection { granted, rejected } =
            match scopes::select(realm, known_scopes, row, non_empty(self.scope.as_ref()))? {
                Ok(chosen) => chosen,
                Err(invalid) => return Ok(Err(invalid.into())),
            };
        let (grants, responses) = match self.select_grant_types(row, by_user, &granted).and_then(|grants| {
            let responses = self.select_response_types(&grants)?;
            Ok((grants, responses))
        }) {
            Ok(grants) => grants,
            Err(error) => return Ok(Err(error)),
        };
        let pairwise_sector = match self.select_sector(row, level) {
            Ok(sector) => sector,
            Err(error) => return Ok(Err(error)),
        };
        let text_or_empty = |text: &Option<String>| Some(text.clone().unwrap_or_default());
        let list_or_empty = |list: &Option<Vec<String>>| Some(list.clone().unwrap_or_default());
        // A client can only switch these on: an administrator may have required them, and a stolen registration access
        // token must not undo that. Nodes of 0.2 ignore them, and so do all nodes until the upgrade is finalised.
        let flag_if_supported =
            |requested: Option<bool>| requested.filter(|requested| *requested && level >= ClusterLevel::RELEASE_0_3);
        let grant_names = |grants: &[GrantType]| grants.iter().map(|grant| grant.name().to_owned()).collect();
        let jwks = self.inline_jwks().filter(|_| non_empty(self.jwk.as_ref()).is_none()).map(Value::to_string);
        let patch = ClientPatch {
            client_name: non_empty(self.client_name.as_ref()).map(str::to_owned),
            client_description: text_or_empty(&self.client_description),
            redirect_uris: list_or_empty(&self.redirect_uris),
            post_logout_redirect_uris: list_or_empty(&self.post_logout_redirect_uris),
            client_uri: text_or_empty(&self.client_uri),
            tos_uri: text_or_empty(&self.tos_uri),
            policy_uri: text_or_empty(&self.policy_uri),
            jwks_uri: text_or_empty(&self.jwks_uri),
            jwk: jwks.map_or_else(|| text_or_empty(&self.jwk), Some),
            contacts: list_or_empty(&self.contacts),
            grant_types: Some(grant_names(&grants)),
            response_types: Some(responses.iter().map(|kind| kind.name().to_owned()).collect()),
            token_endpoint_auth_method: non_empty(self.token_endpoint_auth_method.as_ref()).map(str::to_owned),
            scope: Some(granted.to_string()),
            default_max_age: Some(self.default_max_age.unwrap_or_default()),
            require_auth_time: Some(self.require_auth_time.unwrap_or_default()),
            reuse_refresh_token: Some(self.reuse_refresh_token.unwrap_or_default()),
            clear_access_tokens_on_refresh: Some(self.clear_access_tokens_on_refresh.unwrap_or_default()),
            code_challenge_method: text_or_empty(&self.code_challenge_method),
            id_token_signed_response_alg: text_or_empty(&self.id_token_signed_response_alg),
            userinfo_signed_response_alg: Some(self.userinfo_alg(level).to_owned()),
            backchannel_logout_uri: Some(self.backchannel_logout_uri(level).to_owned()),
            require_pushed_authorization_requests: flag_if_supported(self.require_pushed_authorization_requests),
            require_signed_request_object: flag_if_supported(self.require_signed_request_object),
            dpop_bound_access_tokens: flag_if_supported(self.dpop_bound_access_tokens),
            tls_client_certificate_bound_access_tokens: flag_if_supported(
                self.tls_client_certificate_bound_access_tokens,
            ),
            pairwise_sector,
            ..ClientPatch::default()
        };
        Ok(Ok((patch, rejected)))
    }

    /// Returns the userinfo signing algorithm, or an empty string for plain JSON. Until the upgrade to this release is
    /// finalised, nodes ignore it, as those of the previous release do.
    fn userinfo_alg(&self, level: ClusterLevel) -> &str {
        let requested =
            non_empty(self.userinfo_signed_response_alg.as_ref()).filter(|_| level >= SIGNED_USERINFO_SINCE);
        requested.filter(|alg| *alg != UNSIGNED).unwrap_or_default()
    }

    /// Returns the back-channel logout URI. Clients registered non-TLS URIs while this field was ignored, and still
    /// can: the response then omits the URI.
    fn backchannel_logout_uri(&self, level: ClusterLevel) -> &str {
        let requested = non_empty(self.backchannel_logout_uri.as_ref());
        requested.filter(|uri| level >= ClusterLevel::RELEASE_0_3 && uri.starts_with("https://")).unwrap_or_default()
    }

    /// Returns the sector for a client that requests pairwise subjects: the single host of its redirect URIs. A client
    /// that already has a sector keeps it, whatever it sends later.
    fn select_sector(&self, row: &Client, level: ClusterLevel) -> Result<Option<String>, RegistrationError> {
        match non_empty(self.subject_type.as_ref()) {
            None | Some("public") => return Ok(None),
            Some("pairwise") if level >= ClusterLevel::RELEASE_0_3 => {}
            Some(_) => return invalid("subject_type", "must be a type that the discovery document lists"),
        }
        if let Some(listed) = &self.sector_redirect_uris {
            let sector = self.sector_identifier_uri.as_deref().and_then(sector_host);
            let is_listed = self.redirect_uris.iter().flatten().all(|uri| listed.contains(uri));
            let reason = "must be an https URL whose document lists all redirect_uris";
            let select = |host| Ok(row.pairwise_sector.is_empty().then_some(host));
            return sector.filter(|_| is_listed).map_or(invalid("sector_identifier_uri", reason), select);
        }
        if !row.pairwise_sector.is_empty() {
            return Ok(None);
        }
        if non_empty(self.sector_identifier_uri.as_ref()).is_some() {
            return invalid(
                "sector_identifier_uri",
                "must be omitted: only an administrator can give a client a sector other than its host",
            );
        }
        let mut hosts = self.redirect_uris.iter().flatten().map(|uri| sector_host(uri));
        match hosts.next().flatten() {
            Some(first) if hosts.all(|other| other.as_ref() == Some(&first)) => Ok(Some(first)),
            _ => invalid("subject_type", "pairwise requires all redirect URIs to be https URLs on one host"),
        }
    }

    fn inline_jwks(&self) -> Option<&Value> {
        self.jwks.as_ref().filter(|jwks| !jwks.is_null())
    }

    /// Rejects metadata that would be misunderstood if it were ignored.
    fn validate(&self) -> Result<(), RegistrationError> {
        if non_empty(self.software_statement.as_ref()).is_some() {
            return invalid("software_statement", "software statements are not supported: send the metadata directly");
        }
        for (field, uri) in [("logo_uri", &self.logo_uri), ("sector_identifier_uri", &self.sector_identifier_uri)] {
            if non_empty(uri.as_ref()).is_some_and(|uri| !uris::is_page_url(uri)) {
                return invalid(field, "must be a URL of at most 2048 bytes");
            }
        }
        // Our own responses contain both, and clients send them back.
        if let (Some(jwks), Some(jwk)) = (self.inline_jwks(), non_empty(self.jwk.as_ref()))
            && serde_json::from_str::<Value>(jwk).ok().as_ref() != Some(jwks)
        {
            return invalid("jwks", "must contain the same keys as jwk, or be omitted");
        }
        // The name is shown to users on the consent page.
        if non_empty(self.client_name.as_ref()).is_some_and(|name| name.contains(['<', '>'])) {
            return invalid("client_name", "must not contain < or >");
        }
        let method = non_empty(self.token_endpoint_auth_method.as_ref());
        let is_supported = |name: &str| {
            AuthMethod::from_name(name).is_some_and(|candidate| {
                discovery::AUTH_METHODS.contains(&candidate)
                    || (self.is_federated && candidate == AuthMethod::SelfSignedTlsClientAuth)
            })
        };
        if method.is_some_and(|name| !is_supported(name)) {
            return invalid("token_endpoint_auth_method", "must be a method that the discovery document lists");
        }
        Ok(())
    }

    fn select_grant_types(
        &self,
        row: &Client,
        by_user: bool,
        scopes: &ScopeList,
    ) -> Result<Vec<GrantType>, RegistrationError> {
        let mut grants = Vec::new();
        let has_code = self.grant_types.iter().flatten().any(|name| name == GrantType::AuthorizationCode.name());
        for name in self.grant_types.iter().flatten() {
            let Some(grant) = GrantType::from_name(name) else {
                return invalid("grant_types", "contains an unknown value");
            };
            // A member publishes one list for all providers, which use the grant types that they support.
            if self.is_federated && has_code && grant == GrantType::Implicit {
                continue;
            }
            let open = OPEN_GRANTS.contains(&grant) || (by_user && grant == GrantType::ClientCredentials);
            if !open && !row.allows_grant(grant) {
                return Err(RegistrationError::GrantNotAllowed(grant.name()));
            }
            grants.push(grant);
        }
        if locked_fields::is_locked(row, locked_fields::GRANT_TYPES) {
            // The response lists the grant types that were accepted (RFC 7591 §3.2.1).
            grants.retain(|grant| row.allows_grant(*grant));
            let current_grants = row.grant_types.iter().flat_map(|stored| GrantType::from_stored(*stored));
            return Ok(if grants.is_empty() { current_grants.collect() } else { grants });
        }
        if grants.is_empty() {
            grants.push(GrantType::AuthorizationCode);
        }
        let has_user_grant = grants.iter().any(|grant| *grant != GrantType::ClientCredentials);
        if has_user_grant && scopes.has("offline_access") && !grants.contains(&GrantType::RefreshToken) {
            grants.push(GrantType::RefreshToken);
        }
        Ok(grants)
    }

    /// Only the response type `code` is supported. Some clients list every type they know.
    fn select_response_types(&self, grants: &[GrantType]) -> Result<Vec<ResponseType>, RegistrationError> {
        if !grants.contains(&GrantType::AuthorizationCode) {
            return Ok(Vec::new());
        }
        let mut requested = self.response_types.iter().flatten().peekable();
        if requested.peek().is_some() && !requested.any(|name| name == ResponseType::Code.name()) {
            return invalid("response_types", "must include code for the authorization_code grant");
        }
        Ok(vec![ResponseType::Code])
    }
}
