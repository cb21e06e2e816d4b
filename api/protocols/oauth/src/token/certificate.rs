//! A certificate for a token: the exchange (RFC 8693) of what a person's program presents in TLS.

use axum::response::Response;
use raft_store_core::Timestamp;
use woad_http::{ClientCall, Services};
use woad_identity::client::GrantType;
use woad_identity::direct::{DirectAsk, PresentedCertificate, redeem_certificate};
use woad_identity::presented::Presented;
use woad_identity::scope::ScopeList;
use woad_identity::token::GrantId;
use woad_identity::user::CertificateIdentity;
use woad_identity::voms;

use super::TokenRequest;
use super::error::TokenError;
use super::exchange::{JWT, is_access_token};
use super::person::{Redeemed, take};

/// The `subject_token_type` that asks for it. RFC 8693 has none for a certificate.
pub(super) const TOKEN_TYPE: &str = "urn:x-woad:token-type:tls-certificate";

/// Why a certificate is not exchanged, whoever's it is.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum NotExchanged {
    /// Its content would be of no use: a copy of a certificate proves nothing.
    #[error("subject_token must be left out: the certificate is that of the connection")]
    Token,
    /// A limited proxy was given to a job, to move files only.
    #[error("a limited proxy can't be exchanged for a token")]
    Limited,
    /// It can't be read.
    #[error("the certificate can't be read: {0}")]
    Malformed(String),
}

/// Gives the client a token about the person whose certificate its connection has.
pub(super) async fn grant(
    services: &Services,
    call: &ClientCall,
    request: &TokenRequest,
) -> Result<Response, TokenError> {
    if call.form.get("subject_token").is_some_and(|token| !token.is_empty()) {
        return Err(NotExchanged::Token.into());
    }
    if call.form.has("actor_token") {
        return Err(TokenError::TokenType("actor_token"));
    }
    is_access_token(call, "requested_token_type")?;
    let scopes = call.form.get("scope").map(ScopeList::parse).transpose()?;
    let presented = services.certificate_of(&call.context)?;
    if presented.limited {
        return Err(NotExchanged::Limited.into());
    }
    let held = voms::held(&presented.attribute_certificates, None);
    let certificate = CertificateIdentity::presented(&presented.certificate)
        .map_err(|fault| NotExchanged::Malformed(fault.to_string()))?;
    let presented = PresentedCertificate {
        certificate: &certificate,
        held: held.as_ref(),
        ends: Timestamp(presented.ends.as_secs().saturating_mul(1000)),
        ask: DirectAsk {
            scopes: scopes.as_ref(),
            audience: &request.audience,
            expires_in: request.expires_in,
            grant: GrantId(services.random()?),
            // There is never a refresh token.
            secret: &[0; 32],
        },
    };
    let randoms = [services.random()?, services.random()?];
    let done = take(
        services,
        call,
        Presented::Certificate(&certificate),
        |tx, realm, client, _| redeem_certificate(tx, realm, client, &presented),
        |redeemed| &redeemed.permit,
    );
    let done = done.await?;
    let (redeemed, signers) = done.answer?;
    let first = Redeemed::first(GrantType::TokenExchange, &redeemed);
    Redeemed { issued_token_type: Some(JWT), ..first }.respond(call, &signers, done.revision, randoms)
}
