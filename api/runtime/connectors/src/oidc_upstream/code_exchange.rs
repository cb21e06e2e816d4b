//! Exchanges a provider's authorization code for the user's upstream identity.

use serde_json::{Map, Value};
use woad_identity_sources::SourceKind;
use woad_identity_sources::oidc_upstream::{
    ProviderMetadata, UpstreamIdTokenError, UpstreamIdentity, UpstreamLoginState, verify_id_token,
};
use zeroize::Zeroizing;

use super::callback::UpstreamLoginError;
use crate::connector::SourceConnector;
use crate::error::ConnectorError;

fn required_field<'a>(tokens: &'a Map<String, Value>, name: &str) -> Result<&'a str, ConnectorError> {
    tokens
        .get(name)
        .and_then(Value::as_str)
        .ok_or_else(|| ConnectorError::BadResponse(format!("the provider's response has no {name}")))
}

impl SourceConnector {
    /// Redeems an authorization code. Returns the user's identity, and the access token if there is one.
    pub(super) async fn exchange_code(
        &self,
        metadata: &ProviderMetadata,
        login_state: &UpstreamLoginState,
        code: &str,
        redirect_uri: &str,
        now_secs: u64,
    ) -> Result<(UpstreamIdentity, Zeroizing<String>), UpstreamLoginError> {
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
            let access_token = required_field(&tokens, "access_token")?;
            return Ok((
                self.fetch_identity(&metadata.userinfo_endpoint, access_token).await?,
                access_token.to_owned().into(),
            ));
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
        let access_token = required_field(&tokens, "access_token").unwrap_or_default();
        self.complete_claims(&mut identity, metadata, access_token).await?;
        Ok((identity, access_token.to_owned().into()))
    }
}
