//! Token exchange (RFC 8693) for a certificate: issues a token for the client certificate that a user's program
//! presents in TLS.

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

/// The `subject_token_type` that requests this exchange. RFC 8693 defines none for certificates.
pub(super) const TOKEN_TYPE: &str = "urn:x-woad:token-type:tls-certificate";

/// The reason why a certificate cannot be exchanged, regardless of its owner.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum NotExchanged {
    /// A `subject_token` was sent. Its content would be useless: a copy of a certificate proves nothing.
    #[error("subject_token must be left out: the certificate is taken from the TLS connection")]
    Token,
    /// The certificate is a limited proxy, which is given to a job only to transfer files.
    #[error("a limited proxy can't be exchanged for a token")]
    Limited,
    /// The certificate cannot be parsed.
    #[error("the certificate can't be parsed: {0}")]
    Malformed(String),
}

/// Issues the client a token for the user whose certificate was presented on the connection.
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
            // This grant never issues a refresh token.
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
