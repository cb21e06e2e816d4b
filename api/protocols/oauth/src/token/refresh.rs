//! The refresh grant (RFC 6749 §6).

use axum::response::Response;
use woad_http::{ClientCall, Services};
use woad_identity::clients::client::GrantType;
use woad_identity::protocols::oauth::refresh::{self, PresentedRefresh};
use woad_identity::tokens::credential_holder::PresentedCredential;
use woad_identity::tokens::scope::ScopeList;

use super::TokenRequest;
use super::error::TokenError;
use super::redeem::{LoggedSubject, TokenIssuance, redeem_credential};

/// Redeems the refresh token. This writes nothing if the client keeps both its refresh token and its earlier access
/// tokens. Even then a refresh needs a quorum, so that no tokens are issued after a suspension that this node has not
/// seen yet.
pub(super) async fn grant(
    services: &Services,
    call: &ClientCall,
    request: &TokenRequest,
) -> Result<Response, TokenError> {
    let scopes = call.form.get("scope").map(ScopeList::parse).transpose()?;
    let seed = services.random()?;
    let presented = PresentedRefresh {
        token: call.form.get("refresh_token").ok_or(TokenError::MissingParameter("refresh_token"))?,
        scopes: scopes.as_ref(),
        audience: &request.audience,
        expires_in: request.expires_in,
        seed: &seed,
    };
    let randoms = [services.random()?, services.random()?];
    let outcome = redeem_credential(
        services,
        call,
        PresentedCredential::RefreshToken(presented.token),
        |tx, realm, client, caller| refresh::redeem(tx, realm, client, &presented, caller),
        |refreshed| &refreshed.permit,
    );
    let outcome = outcome.await?;
    let (refreshed, signers) = outcome.value?;
    let redeemed = TokenIssuance {
        grant_type: GrantType::RefreshToken,
        permit: &refreshed.permit,
        subject: LoggedSubject::from_grant_subject(&refreshed.subject),
        refresh_token: Some(&refreshed.token),
        // Only the first ID token has the request's `nonce` (OpenID Connect Core §12.2).
        nonce: None,
        include_auth_time: false,
        issued_token_type: None,
    };
    redeemed.respond(call, &signers, outcome.revision, randoms)
}
