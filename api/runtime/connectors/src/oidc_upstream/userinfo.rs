//! Fetches the claims that a provider did not put into an ID token.

use bytes::Bytes;
use http::StatusCode;
use serde_json::{Map, Value};
use woad_identity_sources::oidc_upstream::{ProviderMetadata, UpstreamIdentity, verify_userinfo};
use woad_identity_sources::{Claims, source_setting};
use zeroize::Zeroizing;

use super::callback::UpstreamLoginError;
use crate::connector::{HttpsRequest, SourceConnector};
use crate::error::ConnectorError;

fn invalid_body(url: &str) -> ConnectorError {
    ConnectorError::BadResponse(format!("{url} did not respond with the expected JSON"))
}

impl SourceConnector {
    async fn fetch_with_token(&self, url: &str, access_token: &str) -> Result<Bytes, ConnectorError> {
        let authorization = Zeroizing::new(format!("Bearer {access_token}"));
        let response =
            self.send_https(HttpsRequest { url, authorization: &authorization, ..HttpsRequest::default() }).await?;
        match response.status {
            StatusCode::OK => Ok(response.body),
            status => Err(ConnectorError::BadResponse(format!("{url} responded with {status}"))),
        }
    }

    /// Fetches the userinfo claims of an OpenID provider, which are JSON or a signed JWT.
    async fn fetch_userinfo(
        &self,
        metadata: &ProviderMetadata,
        issuer: &str,
        access_token: &str,
    ) -> Result<Map<String, Value>, ConnectorError> {
        let url = &metadata.userinfo_endpoint;
        let body = self.fetch_with_token(url, access_token).await?;
        let body = String::from_utf8_lossy(&body);
        if !body.trim_start().starts_with("ey") {
            return serde_json::from_str(&body).map_err(|_| invalid_body(url));
        }
        match self.cached_keys().map(|keys| verify_userinfo(self.source(), issuer, body.trim(), &keys)) {
            Some(Ok(claims)) => Ok(claims),
            // The provider may have rotated its keys.
            _ => verify_userinfo(self.source(), issuer, body.trim(), &*self.fetch_keys(metadata).await?)
                .map_err(|error| ConnectorError::BadResponse(error.to_string())),
        }
    }

    /// Lets a sign-in continue after a failed request, unless a claim that decides access is missing as a result.
    fn continue_without(&self, identity: &mut UpstreamIdentity, error: ConnectorError) -> Result<(), ConnectorError> {
        let claims = Claims::from_json(&identity.claims);
        if self.mapping.access_claim_names().into_iter().any(|name| claims.get_all(name).is_none()) {
            return Err(error);
        }
        self.record_failure("userinfo", &error);
        identity.has_partial_profile = true;
        Ok(())
    }

    /// Adds the mapped claims that an ID token lacks.
    pub(super) async fn complete_claims(
        &self,
        identity: &mut UpstreamIdentity,
        metadata: &ProviderMetadata,
        access_token: &str,
    ) -> Result<(), UpstreamLoginError> {
        let claims = Claims::from_json(&identity.claims);
        let lacks_claims = self.mapping.referenced_names().into_iter().any(|name| claims.get_all(name).is_none());
        if lacks_claims && !metadata.userinfo_endpoint.is_empty() && self.source().is_on(source_setting::USERINFO) {
            match self.fetch_userinfo(metadata, &identity.account.issuer, access_token).await {
                Ok(userinfo) => identity.merge_userinfo(userinfo)?,
                Err(error) => self.continue_without(identity, error)?,
            }
        }
        Ok(())
    }

    /// Fetches a GitHub user's verified email address, preferring the primary one.
    async fn fetch_github_email(&self, user_url: &str, access_token: &str) -> Result<Option<Value>, ConnectorError> {
        let url = format!("{}/emails?per_page=100", user_url.trim_end_matches('/'));
        let emails: Vec<Value> = serde_json::from_slice(&self.fetch_with_token(&url, access_token).await?)
            .map_err(|_| invalid_body(&url))?;
        let has_flag = |email: &Value, flag: &str| email.get(flag) == Some(&Value::Bool(true));
        let verified = emails.iter().filter(|email| has_flag(email, "verified"));
        Ok(verified.min_by_key(|email| !has_flag(email, "primary")).and_then(|email| email.get("email")).cloned())
    }

    /// Fetches the identity of a user at an OAuth 2 provider, which issues no ID token.
    pub(super) async fn fetch_identity(
        &self,
        url: &str,
        access_token: &str,
    ) -> Result<UpstreamIdentity, ConnectorError> {
        let claims =
            serde_json::from_slice(&self.fetch_with_token(url, access_token).await?).map_err(|_| invalid_body(url))?;
        let mut identity = UpstreamIdentity::from_claims(self.source(), claims).ok_or_else(|| {
            ConnectorError::BadResponse("userinfo_url does not return the claim that id_from names".to_owned())
        })?;
        if self.source().is_on(source_setting::GITHUB_EMAILS) {
            // The profile's public address may be another one than the verified one.
            identity.claims.remove("email");
            match self.fetch_github_email(url, access_token).await {
                Ok(email) => {
                    identity.claims.insert("email_verified".to_owned(), email.is_some().into());
                    identity.claims.insert("email".to_owned(), email.into());
                }
                Err(error) => self.continue_without(&mut identity, error)?,
            }
        }
        Ok(identity)
    }
}
