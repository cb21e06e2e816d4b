//! Queries the web service that supplies a user's groups and attributes and can also verify passwords.

use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use http::StatusCode;
use serde_json::{Map, Value};
use tokio::time::timeout;
use url::form_urlencoded::Serializer;
use woad_identity_sources::attribute_endpoint::EndpointResponse;
use woad_identity_sources::{Claims, MappedUser, SourceAttributes, SourceKind, source_setting};
use woad_outgoing::OutgoingResponse;
use zeroize::Zeroizing;

use crate::connector::{HttpsRequest, SourceConnector};
use crate::error::ConnectorError;

/// The timeout of a request. It is short because token issuance waits for it.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);

fn unexpected_status(response: &OutgoingResponse) -> ConnectorError {
    ConnectorError::BadResponse(format!("the endpoint responded with {}", response.status))
}

fn parse_response<T: serde::de::DeserializeOwned>(response: &OutgoingResponse) -> Result<T, ConnectorError> {
    let message = r#"the endpoint's response is not {"groups": [{"name": "…"}], "authorizations": {"…": ["…"]}}"#;
    serde_json::from_slice(&response.body).map_err(|_| ConnectorError::BadResponse(message.to_owned()))
}

impl SourceConnector {
    async fn call_endpoint(&self, url: &str, form: &str) -> Result<OutgoingResponse, ConnectorError> {
        let source = self.source();
        let authorization = Zeroizing::new(
            match (source.text(source_setting::ENDPOINT_USER), source.secret(source_setting::ENDPOINT_PASSWORD)) {
                ("", "") => String::new(),
                (user, password) => format!("Basic {}", BASE64_STANDARD.encode(format!("{user}:{password}"))),
            },
        );
        let request = HttpsRequest {
            url,
            authorization: &authorization,
            form,
            client_identity_pem: source.secret(source_setting::ENDPOINT_IDENTITY),
        };
        timeout(REQUEST_TIMEOUT, self.send_https(request)).await.map_err(|_| ConnectorError::Timeout)?
    }

    async fn query_endpoint(&self, userid: &str) -> Result<OutgoingResponse, ConnectorError> {
        let base = self.source().text(source_setting::ENDPOINT);
        let query = Serializer::new(String::new()).append_pair("userid", userid).finish();
        self.call_endpoint(&format!("{base}{}{query}", if base.contains('?') { '&' } else { '?' }), "").await
    }

    /// Checks that the endpoint is reachable and accepts our credentials.
    pub(crate) async fn test_endpoint(&self) -> Result<(), ConnectorError> {
        let response = self.query_endpoint("woad-connection-test").await?;
        match response.status {
            StatusCode::OK => parse_response::<EndpointResponse>(&response).map(drop),
            StatusCode::NOT_FOUND => Ok(()),
            _ => Err(unexpected_status(&response)),
        }
    }

    /// Returns whether the endpoint has reassigned the user's name to a user with a different ID. A user who was moved
    /// to this source by name has no external ID yet.
    fn is_about_another_user(&self, response: &OutgoingResponse, user: &MappedUser) -> Result<bool, ConnectorError> {
        let source = self.source();
        let claims = Claims::from_json(&parse_response(response)?);
        let id = source.items(source_setting::ID_FROM).find_map(|name| claims.first(name));
        Ok(source.kind == SourceKind::Endpoint
            && !user.external_id.is_empty()
            && id.is_some_and(|id| id != user.external_id))
    }

    /// Adds a user's groups and attributes from the source's endpoint, if it has one. Returns false if the endpoint
    /// does not know the user.
    pub(crate) async fn enrich_from_endpoint(&self, user: &mut MappedUser) -> Result<bool, ConnectorError> {
        if !self.source().has_endpoint() || !user.active {
            return Ok(true);
        }
        // Many providers let users choose their user name, so a user could claim another user's name.
        let userid = if self.source().kind.is_provider() { &user.external_id } else { &user.login };
        let response = self.query_endpoint(userid).await?;
        match response.status {
            StatusCode::OK if self.is_about_another_user(&response, user)? => return Ok(false),
            StatusCode::OK => self.mapping.apply_endpoint_response(user, &parse_response(&response)?),
            StatusCode::NOT_FOUND => return Ok(false),
            _ => return Err(unexpected_status(&response)),
        }
        Ok(true)
    }

    /// Verifies a user name and password at the endpoint and returns the user, or `None` if the endpoint rejects them.
    pub(crate) async fn authenticate_at_endpoint(
        &self,
        login: &str,
        password: &str,
    ) -> Result<Option<MappedUser>, ConnectorError> {
        let form = Zeroizing::new(
            Serializer::new(String::new()).extend_pairs([("userid", login), ("password", password)]).finish(),
        );
        let response = self.call_endpoint(self.source().text(source_setting::ENDPOINT), &form).await?;
        match response.status {
            StatusCode::OK => {}
            StatusCode::FORBIDDEN | StatusCode::NOT_FOUND => return Ok(None),
            _ => return Err(unexpected_status(&response)),
        }
        let mut claims: Map<String, Value> = parse_response(&response)?;
        claims.entry("userid").or_insert_with(|| login.into());
        let attributes = SourceAttributes { claims: Claims::from_json(&claims), ..SourceAttributes::default() };
        let mut user =
            self.mapping.map_user(&attributes).map_err(|error| ConnectorError::BadResponse(error.to_string()))?;
        self.mapping.apply_endpoint_response(&mut user, &parse_response(&response)?);
        Ok(Some(user))
    }
}
