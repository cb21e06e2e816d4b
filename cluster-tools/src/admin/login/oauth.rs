//! The OAuth requests of a login: the device flow (RFC 8628), refresh and revocation. Every host name of a realm serves
//! these endpoints at fixed paths, so tokens are sent only to the URL that the user specified.

use std::time::{Duration, Instant};

use jiff::Timestamp;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use woad_admin_api::login::{LoginView, SCOPES, WHOAMI_PATH};

use super::errors::{client_rejected_error, login_ended_error, to_unreachable};
use super::file::{LoginServer, LoginTokens};
use crate::admin::{ApiCall, RawResponse, RemoteTransport};
use crate::error::CliError;

const DEVICE_GRANT: &str = "urn:ietf:params:oauth:grant-type:device_code";
/// The increase of the polling interval after `slow_down` (RFC 8628 §3.5).
const SLOW_DOWN_STEP: Duration = Duration::from_secs(5);

/// A device authorization response (RFC 8628 §3.2).
#[derive(Deserialize)]
pub(crate) struct DeviceAuthorization {
    device_code: String,
    pub(crate) user_code: String,
    pub(crate) verification_uri_complete: String,
    expires_in: u32,
    interval: u32,
}

#[derive(Deserialize)]
struct TokenResponse {
    access_token: String,
    refresh_token: Option<String>,
    expires_in: u32,
}

/// An error response (RFC 6749 §5.2).
#[derive(Deserialize)]
struct OAuthRejection {
    error: String,
    error_description: Option<String>,
}

impl OAuthRejection {
    /// A refresh by a suspended client fails with `invalid_grant`, so only the description identifies that case.
    fn is_about_client(&self, client_id: &str) -> bool {
        self.error == "invalid_client" || self.reason() == format!("Client {client_id} is suspended")
    }

    fn reason(&self) -> String {
        self.error_description.as_ref().unwrap_or(&self.error).replace(char::is_control, " ")
    }
}

fn parse<T: DeserializeOwned>(response: &RawResponse) -> Result<T, CliError> {
    serde_json::from_slice(&response.body).map_err(|_| CliError::InvalidResponse)
}

fn parse_tokens(response: &RawResponse) -> Result<LoginTokens, CliError> {
    let TokenResponse { access_token, refresh_token, expires_in } = parse(response)?;
    // The margin keeps the token from expiring during a request.
    let refresh_at = Timestamp::now().as_second() + i64::from(expires_in) * 9 / 10;
    Ok(LoginTokens { access_token, refresh_token, refresh_at })
}

/// Parses the response from [`WHOAMI_PATH`].
pub(super) fn parse_identity(response: &RawResponse) -> Result<LoginView, CliError> {
    match response.status {
        200 => parse(response),
        404 => Err(CliError::Aborted("this server's release does not support woadctl login".to_owned())),
        status => Err(CliError::from_response(status, &response.body)),
    }
}

/// A public OAuth client of one realm.
pub(crate) struct OAuthClient {
    pub(super) remote: RemoteTransport,
    client_id: String,
}

impl OAuthClient {
    pub(crate) fn new(server: &LoginServer) -> Result<Self, CliError> {
        let remote = RemoteTransport::without_token(&server.url, server.ca_file.as_deref())?;
        Ok(Self { remote, client_id: server.client_id.clone() })
    }

    /// Posts a form as this client. The inner error is a definite rejection.
    async fn post(&self, path: &str, fields: &[(&str, &str)]) -> Result<Result<RawResponse, OAuthRejection>, CliError> {
        let mut form = vec![("client_id", self.client_id.as_str())];
        form.extend_from_slice(fields);
        let response = self.remote.post_form(path, &form).await.map_err(to_unreachable)?;
        let summary = format!("{}{path} responded with status {}", self.remote.base_url(), response.status);
        match response.status {
            200 => Ok(Ok(response)),
            400 | 401 | 403 => parse(&response).map(Err),
            429 | 500.. => Err(CliError::Unavailable(summary)),
            _ => Err(CliError::Aborted(format!("{summary}; is this the URL of a realm?"))),
        }
    }

    /// Requests the code that the user approves in a browser.
    pub(crate) async fn begin_device_flow(&self) -> Result<DeviceAuthorization, CliError> {
        match self.post("/devicecode", &[("scope", SCOPES)]).await? {
            Ok(response) => parse(&response),
            Err(rejection) => Err(CliError::Aborted(format!(
                "the client {} cannot be used to sign in ({}); specify another with --client, or ask an operator to \
                 run: woadctl client create --id woadctl --name woadctl --template woadctl",
                self.client_id,
                rejection.reason()
            ))),
        }
    }

    /// Polls until the user has decided or the code has expired. Polling continues through an outage.
    pub(crate) async fn wait_for_approval(&self, codes: &DeviceAuthorization) -> Result<LoginTokens, CliError> {
        let deadline = Instant::now() + Duration::from_secs(codes.expires_in.into());
        let mut interval = Duration::from_secs(codes.interval.max(1).into());
        let form = [("grant_type", DEVICE_GRANT), ("device_code", codes.device_code.as_str())];
        while Instant::now() < deadline {
            tokio::time::sleep(interval).await;
            match self.post("/token", &form).await {
                Ok(Ok(response)) => return parse_tokens(&response),
                Ok(Err(rejection)) => match rejection.error.as_str() {
                    "authorization_pending" => {}
                    "slow_down" => interval += SLOW_DOWN_STEP,
                    "expired_token" => break,
                    _ => return Err(CliError::Aborted(format!("the sign-in was denied: {}", rejection.reason()))),
                },
                Err(CliError::Unavailable(_) | CliError::Unreachable { .. }) if Instant::now() < deadline => {}
                Err(error) => return Err(error),
            }
        }
        Err(CliError::Aborted("the code expired before it was approved; run woadctl login again".to_owned()))
    }

    /// Returns the user of new tokens, if the admin API admits them.
    pub(crate) async fn identify(&self, tokens: &LoginTokens) -> Result<LoginView, CliError> {
        let remote = self.remote.with_token(&tokens.access_token)?;
        parse_identity(&remote.send(&ApiCall::get(WHOAMI_PATH)).await.map_err(to_unreachable)?)
    }

    /// Replaces the tokens. A second use of the old refresh token would revoke the login.
    pub(super) async fn refresh(&self, tokens: &LoginTokens) -> Result<LoginTokens, CliError> {
        let token = tokens.refresh_token.as_deref().ok_or_else(|| login_ended_error("it has no refresh token"))?;
        let outcome = self.post("/token", &[("grant_type", "refresh_token"), ("refresh_token", token)]).await?;
        match outcome {
            Ok(response) => parse_tokens(&response),
            Err(rejection) if rejection.is_about_client(&self.client_id) => Err(client_rejected_error(&self.client_id)),
            Err(rejection) => Err(login_ended_error(&rejection.reason())),
        }
    }

    /// Revokes the tokens. Revoking a refresh token also revokes its access tokens.
    pub(crate) async fn revoke(&self, tokens: &LoginTokens) -> Result<(), CliError> {
        let token = tokens.refresh_token.as_ref().unwrap_or(&tokens.access_token);
        let outcome = self.post("/revoke", &[("token", token.as_str())]).await?;
        outcome.map(drop).map_err(|rejection| CliError::Aborted(rejection.reason()))
    }
}

#[cfg(test)]
mod tests {
    use super::OAuthRejection;

    #[test]
    fn suspended_client_is_distinguished_from_an_ended_login() {
        for (description, expected) in [("Client woadctl is suspended", true), ("Invalid refresh token", false)] {
            let rejection =
                OAuthRejection { error: "invalid_grant".into(), error_description: Some(description.into()) };
            assert_eq!(rejection.is_about_client("woadctl"), expected, "{description}");
        }
    }
}
