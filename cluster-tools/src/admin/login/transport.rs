//! Sends admin API requests with the saved login, and refreshes its tokens.

use jiff::Timestamp;
use woad_admin_api::login::{LoginView, WHOAMI_PATH};

use super::errors::{not_signed_in_error, operator_only_error, to_unreachable};
use super::file::{LoginFile, LoginServer, SavedLogin};
use super::oauth::{OAuthClient, parse_identity};
use crate::admin::{ApiCall, RawResponse, TransportError};
use crate::error::CliError;

/// A connection to a realm as a signed-in user. The tokens are read for each request, because another process may have
/// replaced them.
pub(crate) struct LoginTransport {
    file: LoginFile,
    oauth: OAuthClient,
    server: LoginServer,
    realm: String,
    user: String,
}

impl LoginTransport {
    /// Returns `None` if no login is saved.
    pub(crate) fn open(file: LoginFile) -> Result<Option<Self>, CliError> {
        let Some(SavedLogin { server, realm, user, .. }) = file.load()? else { return Ok(None) };
        Ok(Some(Self { file, oauth: OAuthClient::new(&server)?, server, realm, user }))
    }

    pub(crate) fn realm(&self) -> &str {
        &self.realm
    }

    pub(crate) fn url(&self) -> &str {
        &self.server.url
    }

    /// Asks the realm for the user and their current roles.
    pub(crate) async fn identify(&self) -> Result<LoginView, CliError> {
        parse_identity(&self.send_with_token(&ApiCall::get(WHOAMI_PATH)).await?.map_err(to_unreachable)?)
    }

    /// Sends a request. After an outer error, the request has had no effect.
    pub(in crate::admin) async fn send(&self, call: &ApiCall) -> Result<Result<RawResponse, TransportError>, CliError> {
        if call.path.starts_with("/v1/cluster/audit") {
            let message = format!("the cluster's audit log is only for operators; pass --realm {}", self.realm);
            return Err(operator_only_error().with_message(message));
        }
        if !call.path.starts_with("/v1/realms/") {
            return Err(operator_only_error());
        }
        let result = self.send_with_token(call).await?;
        if result.as_ref().is_ok_and(is_unknown_route) { Err(operator_only_error()) } else { Ok(result) }
    }

    async fn send_with_token(&self, call: &ApiCall) -> Result<Result<RawResponse, TransportError>, CliError> {
        let tokens = self.load()?.tokens;
        if Timestamp::now().as_second() < tokens.refresh_at {
            let result = self.oauth.remote.with_token(&tokens.access_token)?.send(call).await;
            if !matches!(result, Ok(RawResponse { status: 401, .. })) {
                return Ok(result);
            }
        }
        let token = self.replace_token(&tokens.access_token).await?;
        let remote = self.oauth.remote.with_token(&token)?;
        Ok(remote.send(call).await)
    }

    /// Returns the successor of an access token. Of several concurrent commands, only the first one refreshes.
    async fn replace_token(&self, old_token: &str) -> Result<String, CliError> {
        let _lock = self.file.lock().await?;
        let mut login = self.load()?;
        if login.tokens.access_token == old_token {
            login.tokens = self.oauth.refresh(&login.tokens).await?;
            self.file.save(&login)?;
        }
        Ok(login.tokens.access_token)
    }

    /// Reads the login, which must still be for the same server and user.
    fn load(&self) -> Result<SavedLogin, CliError> {
        let login = self.file.load()?.ok_or_else(not_signed_in_error)?;
        if login.server != self.server || login.user != self.user {
            return Err(CliError::Aborted("the saved login was replaced while this command was running".to_owned()));
        }
        Ok(login)
    }
}

/// Returns whether the realm's URL does not serve the route. The error for a missing object always has a kind.
fn is_unknown_route(response: &RawResponse) -> bool {
    matches!(response.status, 404 | 405)
        && matches!(CliError::from_response(response.status, &response.body), CliError::Rejected { kind: None, .. })
}
