//! A client in the format of INDIGO IAM's API, without its secret.

use aws_lc_rs::digest::{SHA256, digest};
use raft_store_core::AbortError;
use schemars::JsonSchema;
use serde::Serialize;
use time::OffsetDateTime;

use super::field_enums::{AssertionAlg, CertificateName, CodeChallengeMethod, GrantType, IdTokenAlg, ResponseType};
use super::record::Client;
use super::saml::SamlSettings;
use crate::ids::ClientId;
use crate::text::hex;

/// INDIGO IAM's client object. Null and empty values are omitted; booleans are always present.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[expect(missing_docs, reason = "the fields are documented on `Client`")]
#[expect(clippy::struct_excessive_bools, reason = "mirrors INDIGO IAM's client object")]
pub struct ClientObject {
    pub client_id: String,
    pub client_name: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub client_description: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub redirect_uris: Vec<String>,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub client_uri: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub tos_uri: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub policy_uri: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub jwks_uri: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub jwk: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub contacts: Vec<String>,
    pub grant_types: Vec<&'static str>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub response_types: Vec<&'static str>,
    pub token_endpoint_auth_method: &'static str,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub scope: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub access_token_validity_seconds: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refresh_token_validity_seconds: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id_token_validity_seconds: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub device_code_validity_seconds: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub default_max_age: Option<u32>,
    pub reuse_refresh_token: bool,
    pub allow_introspection: bool,
    pub clear_access_tokens_on_refresh: bool,
    pub require_auth_time: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code_challenge_method: Option<&'static str>,
    pub dynamically_registered: bool,
    /// The creation time, in milliseconds since the Unix epoch.
    pub created_at: u64,
    /// The day on which the client was last issued a token, as `YYYY-MM-DD`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_used: Option<String>,
    pub active: bool,
    /// The time at which `active` last changed, in milliseconds since the Unix epoch.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status_changed_on: Option<u64>,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub status_changed_by: String,
    pub up_scoping_enabled: bool,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub post_logout_redirect_uris: Vec<String>,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub owner_scope: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub locked_fields: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub role_audiences: Vec<String>,
    pub introspect_own_audience_only: bool,
    pub rfc9068_access_tokens: bool,
    pub approved_for_everybody: bool,
    pub require_second_factor: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub restrict_access: bool,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub access_groups: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub access_roles: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub forward_auth_origins: Vec<String>,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub backchannel_logout_uri: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub pairwise_sector: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject_type: Option<&'static str>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub tls_client_certificate_bound_access_tokens: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub dpop_bound_access_tokens: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub require_dpop_nonce: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub fapi2: bool,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub workload_issuer: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub workload_claims: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub default_audiences: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub scope_audiences: Vec<String>,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub default_scope: String,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub keycloak_claims: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub require_signed_request_object: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub require_pushed_authorization_requests: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requests_per_minute: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_staleness_seconds: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id_token_signed_response_alg: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub userinfo_signed_response_alg: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub token_endpoint_auth_signing_alg: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tls_client_auth_subject_dn: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tls_client_auth_san_dns: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tls_client_auth_san_uri: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tls_client_auth_san_ip: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tls_client_auth_san_email: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trust_anchor: Option<String>,
    #[serde(rename = "trust_chain_ends_ms", skip_serializing_if = "Option::is_none")]
    pub trust_chain_expires_ms: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub document_fetched_ms: Option<u64>,
    /// The reason why the client cannot use its metadata document. Only the admin API reports it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub document_error: Option<String>,
    #[serde(flatten)]
    saml: Option<SamlObject>,
}

/// The additional fields of a SAML client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[expect(clippy::struct_field_names, reason = "the fields are flattened into the client object")]
struct SamlObject {
    saml_entity_id: String,
    /// Present only for a client that has no metadata.
    #[serde(skip_serializing_if = "Option::is_none")]
    saml_acs_url: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    saml_metadata_url: Option<String>,
    saml_name_id: String,
    saml_attributes: Vec<String>,
    saml_encrypt: bool,
    saml_minimum_context: bool,
    saml_logout_uri: String,
    /// The SHA-256 fingerprint of each of the client's certificates.
    saml_certificates: Vec<String>,
}

fn to_saml_object(saml: &SamlSettings) -> SamlObject {
    let saml_sp = &saml.service_provider;
    let certificates =
        saml_sp.certificates.iter().chain([&saml_sp.encryption_certificate]).filter(|der| !der.is_empty());
    let mut saml_certificates: Vec<_> = certificates.map(|der| hex(digest(&SHA256, der))).collect();
    saml_certificates.dedup();
    SamlObject {
        saml_entity_id: saml_sp.entity_id.clone(),
        saml_acs_url: saml.is_manual.then(|| saml_sp.default_acs_url.clone()),
        saml_metadata_url: Some(saml.metadata_url.clone()).filter(|url| !url.is_empty()),
        saml_name_id: saml.name_id.clone(),
        saml_attributes: saml.attributes.clone(),
        saml_encrypt: saml.encrypt,
        saml_minimum_context: saml.minimum_context,
        saml_logout_uri: saml_sp.logout_url.clone(),
        saml_certificates,
    }
}

fn non_zero(value: u32) -> Option<u32> {
    Some(value).filter(|value| *value != 0)
}

/// Formats a time in milliseconds as `YYYY-MM-DD`.
fn format_date(ms: u64) -> Option<String> {
    let timestamp = OffsetDateTime::from_unix_timestamp(i64::try_from(ms / 1000).ok()?).ok()?;
    Some(format!("{:04}-{:02}-{:02}", timestamp.year(), u8::from(timestamp.month()), timestamp.day()))
}

/// Converts a client's record to INDIGO IAM's client object.
///
/// # Errors
/// When the record holds a value this version does not know.
pub fn to_object(id: &ClientId, row: &Client) -> Result<ClientObject, AbortError> {
    let grants = row.grant_types.iter().map(|kind| GrantType::from_stored(*kind).map(GrantType::name));
    let responses = row.response_types.iter().map(|kind| ResponseType::from_stored(*kind).map(ResponseType::name));
    let challenge = match row.code_challenge_method {
        0 => None,
        kind => Some(CodeChallengeMethod::from_stored(kind)?.name()),
    };
    let id_token_alg = match row.id_token_signed_response_alg {
        0 => None,
        alg => Some(IdTokenAlg::from_stored(alg)?.name()),
    };
    let name = row.certificate_name()?;
    let name_of_kind = |kind| name.filter(|(name_kind, _)| *name_kind == kind).map(|(_, name)| name.to_owned());
    Ok(ClientObject {
        client_id: id.to_string(),
        client_name: row.client_name.clone(),
        client_description: row.client_description.clone(),
        redirect_uris: row.redirect_uris.clone(),
        client_uri: row.client_uri.clone(),
        tos_uri: row.tos_uri.clone(),
        policy_uri: row.policy_uri.clone(),
        jwks_uri: row.jwks_uri.clone(),
        jwk: row.jwk.clone(),
        contacts: row.contacts.clone(),
        grant_types: grants.collect::<Result<_, _>>()?,
        response_types: responses.collect::<Result<_, _>>()?,
        token_endpoint_auth_method: row.auth_method()?.name(),
        scope: row.scope.clone(),
        access_token_validity_seconds: non_zero(row.access_token_validity_seconds),
        refresh_token_validity_seconds: non_zero(row.refresh_token_validity_seconds),
        id_token_validity_seconds: non_zero(row.id_token_validity_seconds),
        device_code_validity_seconds: non_zero(row.device_code_validity_seconds),
        default_max_age: non_zero(row.default_max_age),
        reuse_refresh_token: row.reuse_refresh_token,
        allow_introspection: row.allow_introspection,
        clear_access_tokens_on_refresh: row.clear_access_tokens_on_refresh,
        require_auth_time: row.require_auth_time,
        code_challenge_method: challenge,
        dynamically_registered: row.dynamically_registered,
        created_at: row.created_ms,
        last_used: Some(row.last_used_ms).filter(|ms| *ms != 0).and_then(format_date),
        active: row.active,
        status_changed_on: Some(row.status_changed_ms).filter(|ms| *ms != 0),
        status_changed_by: row.status_changed_by.clone(),
        up_scoping_enabled: row.up_scoping_enabled,
        post_logout_redirect_uris: row.post_logout_redirect_uris.clone(),
        owner_scope: row.owner_scope.clone(),
        role_audiences: row.effective_role_audiences(),
        locked_fields: row.locked_fields.clone(),
        introspect_own_audience_only: row.introspect_own_audience_only,
        rfc9068_access_tokens: row.rfc9068_access_tokens,
        approved_for_everybody: row.approved_for_everybody,
        require_second_factor: row.require_second_factor,
        restrict_access: row.restrict_access,
        access_groups: row.access_groups.clone(),
        access_roles: row.access_roles.clone(),
        forward_auth_origins: row.forward_auth_origins.clone(),
        backchannel_logout_uri: row.backchannel_logout_uri.clone(),
        pairwise_sector: row.pairwise_sector.clone(),
        subject_type: (!row.pairwise_sector.is_empty()).then_some("pairwise"),
        tls_client_certificate_bound_access_tokens: row.tls_client_certificate_bound_access_tokens,
        dpop_bound_access_tokens: row.dpop_bound_access_tokens,
        require_dpop_nonce: row.require_dpop_nonce,
        fapi2: row.fapi2,
        workload_issuer: row.workload_issuer.clone(),
        workload_claims: row.workload_claims.clone(),
        default_audiences: row.default_audiences.clone(),
        scope_audiences: row.scope_audiences.clone(),
        default_scope: row.default_scope.clone(),
        keycloak_claims: row.keycloak_claims,
        require_signed_request_object: row.require_signed_request_object,
        require_pushed_authorization_requests: row.require_pushed_authorization_requests,
        requests_per_minute: non_zero(row.requests_per_minute),
        max_staleness_seconds: non_zero(row.max_staleness_seconds),
        id_token_signed_response_alg: id_token_alg,
        userinfo_signed_response_alg: row.userinfo_alg()?.map(IdTokenAlg::name),
        token_endpoint_auth_signing_alg: row.assertion_alg()?.map(AssertionAlg::name),
        tls_client_auth_subject_dn: name_of_kind(CertificateName::Subject),
        tls_client_auth_san_dns: name_of_kind(CertificateName::Dns),
        tls_client_auth_san_uri: name_of_kind(CertificateName::Uri),
        tls_client_auth_san_ip: name_of_kind(CertificateName::Ip),
        tls_client_auth_san_email: name_of_kind(CertificateName::Email),
        trust_anchor: row.trust.as_ref().map(|trust| trust.anchor.clone()),
        trust_chain_expires_ms: row.trust.as_ref().map(|trust| trust.expires_at_ms),
        document_fetched_ms: row.document.as_ref().map(|status| status.fetched_ms),
        document_error: None,
        saml: row.saml.as_deref().map(to_saml_object),
    })
}
