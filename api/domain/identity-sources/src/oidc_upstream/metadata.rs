//! A provider's issuer and endpoints.

use serde::Deserialize;
use serde_json::Value;
use woad_identity::text::to_single_line;
use woad_settings::source_setting;

use crate::https_url::is_https;
use crate::source::SourceConfig;

/// The placeholder for the tenant ID in Microsoft's issuer.
pub(crate) const TENANT_PLACEHOLDER: &str = "{tenantid}";

/// A provider's endpoints (OpenID Connect Discovery §3). Endpoints that it does not have are empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
#[expect(missing_docs, reason = "each field is the discovery document's member of the same name")]
pub struct ProviderMetadata {
    issuer: String,
    pub authorization_endpoint: String,
    pub token_endpoint: String,
    pub userinfo_endpoint: String,
    pub jwks_uri: String,
    /// The keys of a federated provider that has no `jwks_uri`.
    pub jwks: Value,
    pub introspection_endpoint: String,
    pub(super) end_session_endpoint: String,
    // Optional capabilities are untyped, so that a malformed one does not invalidate the document.
    pub(super) acr_values_supported: Value,
    pub(super) prompt_values_supported: Value,
    pub(super) claims_parameter_supported: Value,
    pub(super) authorization_response_iss_parameter_supported: bool,
    /// The expiry time of the trust chain that this metadata came from, in seconds since the Unix epoch.
    #[serde(skip)]
    pub trust_chain_expires_at: Option<u64>,
}

/// Returns whether an issuer belongs to the identity source: it is the configured issuer or that of one of its tenants.
#[must_use]
pub fn is_accepted_issuer(source: &SourceConfig, issuer: &str) -> bool {
    let configured = source.text(source_setting::ISSUER);
    if configured.contains(TENANT_PLACEHOLDER) {
        source
            .items(source_setting::TENANTS)
            .any(|tenant| configured.replace(TENANT_PLACEHOLDER, &tenant.to_ascii_lowercase()) == issuer)
    } else {
        source.kind.is_oauth() && configured == issuer
    }
}

/// Returns the URL of the provider's discovery document, or `None` if the settings specify the endpoints.
#[must_use]
pub fn discovery_url(source: &SourceConfig) -> Option<String> {
    let tenant = match source.items(source_setting::TENANTS).collect::<Vec<_>>().as_slice() {
        [single] => *single,
        _ => "common",
    };
    let issuer = source.text(source_setting::ISSUER).replace(TENANT_PLACEHOLDER, tenant);
    let url = format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'));
    source.text(source_setting::AUTHORIZATION_URL).is_empty().then_some(url)
}

impl ProviderMetadata {
    /// Creates the metadata from the endpoints in the settings.
    #[must_use]
    pub fn from_settings(source: &SourceConfig) -> Self {
        let setting_text = |setting| source.text(setting).to_owned();
        Self {
            authorization_endpoint: setting_text(source_setting::AUTHORIZATION_URL),
            token_endpoint: setting_text(source_setting::TOKEN_URL),
            userinfo_endpoint: setting_text(source_setting::USERINFO_URL),
            jwks_uri: setting_text(source_setting::KEYS_URL),
            ..Self::default()
        }
    }

    /// Parses and validates a discovery document.
    ///
    /// # Errors
    /// A description of why the document is invalid.
    pub fn parse(source: &SourceConfig, document: &[u8]) -> Result<Self, String> {
        let invalid_document = |_| "the response is not a discovery document".to_owned();
        let mut members: serde_json::Map<String, Value> = serde_json::from_slice(document).map_err(invalid_document)?;
        members.retain(|_, value| !value.is_null());
        let metadata: Self = serde_json::from_value(members.into()).map_err(invalid_document)?;
        if metadata.issuer != source.text(source_setting::ISSUER) && !is_accepted_issuer(source, &metadata.issuer) {
            return Err(format!(
                "the provider's issuer is {}, which does not match the issuer setting",
                to_single_line(&metadata.issuer, 200)
            ));
        }
        let required = [
            ("authorization_endpoint", &metadata.authorization_endpoint),
            ("token_endpoint", &metadata.token_endpoint),
            ("jwks_uri", &metadata.jwks_uri),
        ];
        let has_inline_keys = source.is_federated() && metadata.jwks_uri.is_empty() && metadata.jwks.is_object();
        let is_missing = |(name, url): &(&str, &String)| !(is_https(url) || (has_inline_keys && *name == "jwks_uri"));
        if let Some((name, _)) = required.into_iter().find(is_missing) {
            return Err(format!("the discovery document has no https URL in {name}"));
        }
        Ok(metadata)
    }
}
