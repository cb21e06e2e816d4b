//! Exchanges a provider's authorization code for the user's upstream identity.

use http::StatusCode;
use serde_json::{Map, Value};
use woad_identity_sources::oidc_upstream::{
    ProviderMetadata, UpstreamIdTokenError, UpstreamIdentity, UpstreamLoginState, verify_id_token,
};
use woad_identity_sources::{Claims, SourceKind};
use zeroize::Zeroizing;

use super::callback::UpstreamLoginError;
use crate::connector::{HttpsRequest, SourceConnector};
use crate::error::ConnectorError;

fn required_field<'a>(tokens: &'a Map<String, Value>, name: &str) -> Result<&'a str, ConnectorError> {
    tokens
        .get(name)
        .and_then(Value::as_str)
        .ok_or_else(|| ConnectorError::BadResponse(format!("the provider's response has no {name}")))
}

impl SourceConnector {
    /// Fetches the userinfo claims with the access token. Returns `None` if the provider denies access.
    async fn fetch_userinfo(
        &self,
        url: &str,
        tokens: &Map<String, Value>,
    ) -> Result<Option<Map<String, Value>>, ConnectorError> {
        let authorization = Zeroizing::new(format!("Bearer {}", required_field(tokens, "access_token")?));
        let response =
            self.send_https(HttpsRequest { url, authorization: &authorization, ..HttpsRequest::default() }).await?;
        match (response.status, serde_json::from_slice(&response.body)) {
            (StatusCode::OK, Ok(claims)) => Ok(Some(claims)),
            (StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN, _) => Ok(None),
            (status, _) => {
                Err(ConnectorError::BadResponse(format!("{url} responded with {status} and no JSON claims")))
            }
        }
    }

    /// Redeems an authorization code.
    pub(super) async fn exchange_code(
        &self,
        metadata: &ProviderMetadata,
        login_state: &UpstreamLoginState,
        code: &str,
        redirect_uri: &str,
        now_secs: u64,
    ) -> Result<UpstreamIdentity, UpstreamLoginError> {
        let source = self.source();
        let verifier = login_state.code_verifier();
        let url = metadata.token_endpoint.as_str();
        let form = [
            ("grant_type", "authorization_code"),
            ("code", code),
            ("redirect_uri", redirect_uri),
            ("code_verifier", &verifier),
        ];
        let tokens = self.post(url, url, &form, now_secs).await?;
        if source.kind == SourceKind::OAuth2 {
            let identity = self
                .fetch_userinfo(&metadata.userinfo_endpoint, &tokens)
                .await?
                .and_then(|claims| UpstreamIdentity::from_claims(source, claims));
            return Ok(identity.ok_or_else(|| {
                ConnectorError::BadResponse("userinfo_url does not return the claim that id_from names".to_owned())
            })?);
        }
        let token = required_field(&tokens, "id_token")?;
        let mut identity =
            match self.cached_keys().map(|keys| verify_id_token(source, login_state, token, &keys, now_secs)) {
                // The provider may have rotated its keys.
                None | Some(Err(UpstreamIdTokenError::InvalidSignature)) => {
                    verify_id_token(source, login_state, token, &*self.fetch_keys(metadata).await?, now_secs)?
                }
                Some(checked) => checked?,
            };
        let claims = Claims::from_json(&identity.claims);
        let lacks_claims = self.mapping.referenced_names().into_iter().any(|name| claims.get_all(name).is_none());
        if lacks_claims
            && !metadata.userinfo_endpoint.is_empty()
            && let Some(userinfo) = self.fetch_userinfo(&metadata.userinfo_endpoint, &tokens).await?
        {
            identity.merge_userinfo(userinfo)?;
        }
        Ok(identity)
    }
}
