//! The token endpoint, `POST /token` (RFC 6749 §3.2), with one file per grant type. `certificate` is a variant of token
//! exchange.

mod authorization_code;
mod certificate;
mod client_credentials;
mod device_code;
mod error;
mod exchange;
mod extensions;
mod password;
mod redeem;
mod refresh;
mod response;

use axum::response::Response;
use woad_connectors::client_document::IfUnknown;
use woad_http::{ClientCall, OAuthError, Services, TokenCall, TokenOutcome};
use woad_identity::clients::client::SupportedGrant;
use woad_identity::tokens::audience::Audience;
use woad_identity::tokens::token::parse_expires_in;

use error::TokenError;
pub(crate) use error::map_issue_denial;

/// The metric label for requests with an unsupported grant type.
const UNKNOWN_GRANT: &str = "unknown";

/// The parameters that every grant type accepts.
struct TokenRequest {
    audience: Audience,
    expires_in: Option<u32>,
}

impl TokenRequest {
    fn from_call(call: &ClientCall) -> Result<Self, TokenError> {
        let form_values = |name| call.form.get_all(name);
        Ok(Self {
            audience: Audience::from_params(&form_values("resource"), &form_values("aud"), &form_values("audience"))?,
            expires_in: call.form.get("expires_in").map(parse_expires_in).transpose()?,
        })
    }
}

async fn dispatch_grant(services: &Services, call: &ClientCall) -> Result<Response, TokenError> {
    let name = call.form.get("grant_type").ok_or(TokenError::MissingGrantType)?;
    let grant = SupportedGrant::from_name(name).ok_or(TokenError::UnsupportedGrantType)?;
    let request = TokenRequest::from_call(call)?;
    match grant {
        SupportedGrant::ClientCredentials => client_credentials::grant(services, call, &request).await,
        // Boxed, so that requests for other grants do not reserve space for these futures.
        SupportedGrant::AuthorizationCode => Box::pin(authorization_code::grant(services, call, &request)).await,
        SupportedGrant::RefreshToken => Box::pin(refresh::grant(services, call, &request)).await,
        SupportedGrant::TokenExchange => Box::pin(exchange::grant(services, call, &request)).await,
        SupportedGrant::DeviceCode => Box::pin(device_code::grant(services, call, &request)).await,
        SupportedGrant::Password => Box::pin(password::grant(services, call, &request)).await,
    }
}

/// Handles a token request: runs its grant, records metrics and statistics, and converts failures to OAuth errors.
pub(crate) async fn handle(services: Services, TokenCall(mut call): TokenCall) -> Result<Response, OAuthError> {
    crate::client_document::refresh(&services, &mut call, IfUnknown::Ignore).await?;
    crate::federation::register_caller(&services, &mut call).await;
    let mut result = dispatch_grant(&services, &call).await;
    if let Err(error) = result {
        result = Box::pin(extensions::handle_error(&services, &mut call, error)).await;
    }
    let grant = call.form.get("grant_type").and_then(SupportedGrant::from_name);
    let label = grant.map_or(UNKNOWN_GRANT, |grant| grant.grant_type().name());
    let outcome = match &result {
        Ok(_) => TokenOutcome::Issued,
        Err(error) if error.is_pending() => TokenOutcome::Pending,
        Err(error) if error.is_server_error() => TokenOutcome::Unavailable,
        Err(_) => TokenOutcome::Rejected,
    };
    services.metrics.record_token(label, outcome);
    if outcome == TokenOutcome::Issued {
        services.stats.record_token(&call.realm.key);
        services.tokens_by_client.record(&call.realm.key, &call.credentials.client_id, 1);
    }
    // Pending polls are not counted against the rate limit: devices poll as often as they are told to.
    if outcome != TokenOutcome::Pending {
        services.count_client_request(&call);
    }
    if let Err(TokenError::Client(auth_error)) = &result {
        auth_error.record_failure(&services, &call);
    }
    result.map_err(|error| error.into_oauth_error(&call.credentials.client_id))
}
