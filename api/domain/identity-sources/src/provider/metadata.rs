//! A provider's issuer and endpoints.

use serde::Deserialize;
use serde_json::Value;
use woad_identity::text::one_line;
use woad_settings::idm;

use crate::check::is_https;
use crate::source::Source;

/// The placeholder for the tenant ID in Microsoft's issuer.
pub(crate) const TENANT: &str = "{tenantid}";

/// A provider's endpoints (OpenID Connect Discovery §3). Endpoints that it does not have are empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
#[expect(missing_docs, reason = "each field is the discovery document's member of the same name")]
pub struct Metadata {
    issuer: String,
    pub authorization_endpoint: String,
    pub token_endpoint: String,
    pub userinfo_endpoint: String,
    pub jwks_uri: String,
    pub introspection_endpoint: String,
    pub(super) authorization_response_iss_parameter_supported: bool,
    /// The expiry time of the trust chain that this metadata came from, in seconds since the Unix epoch.
    #[serde(skip)]
    pub ends: Option<u64>,
}

/// Returns whether an issuer belongs to the identity source: it is the configured issuer or that of one of its tenants.
#[must_use]
pub fn accepts_issuer(source: &Source, issuer: &str) -> bool {
    let own = source.text(idm::ISSUER);
    if own.contains(TENANT) {
        source.words(idm::TENANTS).any(|tenant| own.replace(TENANT, &tenant.to_ascii_lowercase()) == issuer)
    } else {
        source.kind.is_oauth() && own == issuer
    }
}

/// Returns the URL of the provider's discovery document, or `None` if the settings specify the endpoints.
#[must_use]
pub fn discovery_url(source: &Source) -> Option<String> {
    let tenant = match source.words(idm::TENANTS).collect::<Vec<_>>().as_slice() {
        [one] => *one,
        _ => "common",
    };
    let issuer = source.text(idm::ISSUER).replace(TENANT, tenant);
    let url = format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'));
    source.text(idm::AUTHORIZATION_URL).is_empty().then_some(url)
}

impl Metadata {
    /// Creates the metadata from the endpoints in the settings.
    #[must_use]
    pub fn of_settings(source: &Source) -> Self {
        let text = |setting| source.text(setting).to_owned();
        Self {
            authorization_endpoint: text(idm::AUTHORIZATION_URL),
            token_endpoint: text(idm::TOKEN_URL),
            userinfo_endpoint: text(idm::USERINFO_URL),
            jwks_uri: text(idm::KEYS_URL),
            ..Self::default()
        }
    }

    /// Parses and validates a discovery document.
    ///
    /// # Errors
    /// A description of why the document is invalid.
    pub fn parse(source: &Source, document: &[u8]) -> Result<Self, String> {
        let no_document = |_| "the response is not a discovery document".to_owned();
        let mut members: serde_json::Map<String, Value> = serde_json::from_slice(document).map_err(no_document)?;
        members.retain(|_, value| !value.is_null());
        let read: Self = serde_json::from_value(members.into()).map_err(no_document)?;
        if read.issuer != source.text(idm::ISSUER) && !accepts_issuer(source, &read.issuer) {
            return Err(format!(
                "the provider's issuer is {}, which does not match the issuer setting",
                one_line(&read.issuer, 200)
            ));
        }
        let needed = [
            ("authorization_endpoint", &read.authorization_endpoint),
            ("token_endpoint", &read.token_endpoint),
            ("jwks_uri", &read.jwks_uri),
        ];
        if let Some((name, _)) = needed.into_iter().find(|(_, url)| !is_https(url)) {
            return Err(format!("the discovery document has no https URL in {name}"));
        }
        Ok(read)
    }
}
