//! Introspects a token at the trusted provider that issued it (AARC-G052).

use std::sync::Arc;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{AbortError, Read, StoredRecord};
use serde::Deserialize;
use serde_json::{Map, Value};
use woad_http::Services;
use woad_identity::realms::realm::Realms;
use woad_identity_sources::oidc_upstream::is_accepted_issuer;
use woad_identity_sources::{Claims, SourceConfig, source_setting};

use crate::connector::SourceConnector;
use crate::error::ConnectorError;

#[derive(Deserialize)]
struct IssuerClaim {
    iss: String,
}

/// A provider that introspects its own tokens, and its issuer as the token spells it.
pub struct TrustedProvider {
    connector: Arc<SourceConnector>,
    issuer: String,
    /// The current time, in seconds.
    now_secs: u64,
}

/// Finds the provider at which to introspect a token that we did not issue. The token's unverified claims are used only
/// to choose the provider.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn find_trusted_provider(
    services: &Services,
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    token: &str,
) -> Result<Option<TrustedProvider>, AbortError> {
    let claims = token.split('.').nth(1).and_then(|claims| BASE64_URL_SAFE_NO_PAD.decode(claims).ok());
    let issuer = claims.and_then(|claims| serde_json::from_slice::<IssuerClaim>(&claims).ok()).map(|claim| claim.iss);
    let Some(issuer) = issuer.filter(|issuer| !realm.row.is_own_issuer(issuer)) else { return Ok(None) };
    let is_candidate =
        |source: &SourceConfig| source.is_on(source_setting::INTROSPECTION) && is_accepted_issuer(source, &issuer);
    let connector = SourceConnector::list_enabled(services, read, &realm.key, is_candidate)?.into_iter().next();
    Ok(connector.map(|connector| TrustedProvider { connector, issuer, now_secs: read.now().0 / 1000 }))
}

/// Returns the provider's introspection response for an active token, or `None` if the token is inactive or not meant
/// for `audience`.
///
/// # Errors
/// When the provider gives no usable response.
pub async fn introspect(
    provider: TrustedProvider,
    token: &str,
    audience: Option<&str>,
) -> Result<Option<Map<String, Value>>, ConnectorError> {
    let TrustedProvider { connector, issuer, now_secs } = provider;
    let response = async {
        let metadata = connector.metadata().await?;
        if metadata.introspection_endpoint.is_empty() {
            return Err(ConnectorError::BadResponse(
                "the provider's discovery document has no introspection_endpoint".to_owned(),
            ));
        }
        connector.post(&metadata.introspection_endpoint, &metadata.token_endpoint, &[("token", token)], now_secs).await
    };
    let mut claims = response.await.inspect_err(|error| connector.record_failure("introspection", error))?;
    let has_audience = |audience: &str| {
        Claims::from_json(&claims).get_all("aud").unwrap_or_default().iter().any(|listed| listed == audience)
    };
    let is_active = claims.get("active") == Some(&Value::Bool(true)) && audience.is_none_or(has_audience);
    connector.record_outcome("introspection", if is_active { "done" } else { "refused" });
    // Overwrite `iss`, so that no provider can pass its token off as ours or as another provider's.
    claims.insert("iss".to_owned(), issuer.into());
    Ok(is_active.then_some(claims))
}
