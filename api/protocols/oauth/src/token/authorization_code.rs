//! The authorization code grant (RFC 6749 §4.1.3, RFC 7636 §4.5).

use axum::response::Response;
use woad_http::{ClientCall, Services};
use woad_identity::clients::client::GrantType;
use woad_identity::protocols::oauth::code::{self, PresentedCode};
use woad_identity::tokens::credential_holder::PresentedCredential;

use super::TokenRequest;
use super::error::TokenError;
use super::redeem::{TokenIssuance, redeem_credential};

/// Redeems the code.
pub(super) async fn grant(
    services: &Services,
    call: &ClientCall,
    request: &TokenRequest,
) -> Result<Response, TokenError> {
    let secret = services.random()?;
    let presented = PresentedCode {
        code: call.form.get("code").ok_or(TokenError::MissingParameter("code"))?,
        redirect_uri: call.form.get("redirect_uri"),
        verifier: call.form.get("code_verifier"),
        audience: &request.audience,
        expires_in: request.expires_in,
        refresh_secret: &secret,
    };
    let randoms = [services.random()?, services.random()?];
    let outcome = redeem_credential(
        services,
        call,
        PresentedCredential::Code(presented.code),
        |tx, realm, client, caller| code::redeem(tx, realm, client, &presented, caller),
        |redeemed| &redeemed.permit,
    );
    let outcome = outcome.await?;
    let (redeemed, signers) = outcome.value?;
    TokenIssuance::initial(GrantType::AuthorizationCode, &redeemed).respond(call, &signers, outcome.revision, randoms)
}
