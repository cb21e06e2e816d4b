//! The token exchange grant (RFC 8693).

use axum::response::Response;
use woad_http::{ClientCall, Services};
use woad_identity::clients::client::GrantType;
use woad_identity::protocols::oauth::exchange::{self, PresentedExchange};
use woad_identity::tokens::credential_holder::PresentedCredential;
use woad_identity::tokens::scope::ScopeList;
use woad_identity::tokens::token::GrantId;

use super::error::TokenError;
use super::redeem::{LoggedSubject, TokenIssuance, redeem_credential};
use super::{TokenRequest, certificate};

const ACCESS_TOKEN: &str = "urn:ietf:params:oauth:token-type:access_token";
const REFRESH_TOKEN: &str = "urn:ietf:params:oauth:token-type:refresh_token";
/// The token type of our access tokens, which are JWTs. INDIGO IAM also always returns this type.
pub(super) const JWT: &str = "urn:ietf:params:oauth:token-type:jwt";

/// Checks that a token type parameter specifies an access token. It may be absent, since clients of INDIGO IAM omit it.
pub(super) fn require_access_token_type(call: &ClientCall, parameter: &'static str) -> Result<(), TokenError> {
    match call.form.get(parameter) {
        None | Some(ACCESS_TOKEN | JWT) => Ok(()),
        Some(_) => Err(TokenError::UnsupportedTokenType(parameter)),
    }
}

/// Exchanges the token in one transaction, which writes only if a refresh token is issued. FTS requests a refresh token
/// and expects both tokens, each in its own field, whereas RFC 8693 would return the refresh token in `access_token`.
pub(super) async fn grant(
    services: &Services,
    call: &ClientCall,
    request: &TokenRequest,
) -> Result<Response, TokenError> {
    if call.form.get("subject_token_type") == Some(certificate::TOKEN_TYPE) {
        return Box::pin(certificate::grant(services, call, request)).await;
    }
    require_access_token_type(call, "subject_token_type")?;
    require_access_token_type(call, "actor_token_type")?;
    let wants_refresh_token = match call.form.get("requested_token_type") {
        Some(REFRESH_TOKEN) => true,
        _ => require_access_token_type(call, "requested_token_type").map(|()| false)?,
    };
    let scopes = call.form.get("scope").map(ScopeList::parse).transpose()?;
    let secret = services.random()?;
    let presented = PresentedExchange {
        subject_token: call.form.get("subject_token").ok_or(TokenError::MissingParameter("subject_token"))?,
        actor_token: call.form.get("actor_token"),
        scopes: scopes.as_ref(),
        wants_refresh_token,
        audience: &request.audience,
        expires_in: request.expires_in,
        grant_id: GrantId(services.random()?),
        refresh_secret: &secret,
    };
    let randoms = [services.random()?, services.random()?];
    let outcome = redeem_credential(
        services,
        call,
        PresentedCredential::AccessToken(presented.subject_token),
        |tx, realm, client, _| exchange::redeem(tx, realm, &services.keys, client, &presented),
        |exchanged| &exchanged.permit,
    );
    let outcome = outcome.await?;
    let (exchanged, signers) = outcome.value?;
    let redeemed = TokenIssuance {
        grant_type: GrantType::TokenExchange,
        permit: &exchanged.permit,
        subject: LoggedSubject { sub: exchanged.subject.to_string(), name: exchanged.user_name.as_deref() },
        refresh_token: exchanged.refresh_token.as_ref(),
        nonce: None,
        include_auth_time: false,
        issued_token_type: Some(JWT),
    };
    redeemed.respond(call, &signers, outcome.revision, randoms)
}
