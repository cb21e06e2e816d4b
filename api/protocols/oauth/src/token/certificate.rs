//! Token exchange (RFC 8693) for a certificate: issues a token for the client certificate that a user's program
//! presents in TLS.

use axum::response::Response;
use raft_store_core::Timestamp;
use woad_http::{ClientCall, Services};
use woad_identity::clients::client::GrantType;
use woad_identity::protocols::oauth::direct::{DirectGrantRequest, PresentedCertificate, redeem_certificate};
use woad_identity::protocols::voms;
use woad_identity::tokens::credential_holder::PresentedCredential;
use woad_identity::tokens::scope::ScopeList;
use woad_identity::tokens::token::GrantId;
use woad_identity::users::user::CertificateIdentity;

use super::TokenRequest;
use super::error::TokenError;
use super::exchange::{JWT, require_access_token_type};
use super::redeem::{TokenIssuance, redeem_credential};

/// The `subject_token_type` that requests this exchange. RFC 8693 defines none for certificates.
pub(super) const TOKEN_TYPE: &str = "urn:x-woad:token-type:tls-certificate";

/// The reason why a certificate cannot be exchanged, regardless of its owner.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum CertificateExchangeError {
    /// A `subject_token` was sent. Its content would be useless: a copy of a certificate proves nothing.
    #[error("subject_token must be omitted: the certificate is taken from the TLS connection")]
    UnexpectedSubjectToken,
    /// The certificate is a limited proxy, which is given to a job only to transfer files.
    #[error("a limited proxy cannot be exchanged for a token")]
    LimitedProxy,
    /// The certificate cannot be parsed.
    #[error("the certificate cannot be parsed: {0}")]
    Malformed(String),
}

/// Issues the client a token for the user whose certificate was presented on the connection.
pub(super) async fn grant(
    services: &Services,
    call: &ClientCall,
    request: &TokenRequest,
) -> Result<Response, TokenError> {
    if call.form.get("subject_token").is_some_and(|token| !token.is_empty()) {
        return Err(CertificateExchangeError::UnexpectedSubjectToken.into());
    }
    if call.form.has("actor_token") {
        return Err(TokenError::UnsupportedTokenType("actor_token"));
    }
    require_access_token_type(call, "requested_token_type")?;
    let scopes = call.form.get("scope").map(ScopeList::parse).transpose()?;
    let presented = services.verify_client_certificate(&call.context)?;
    if presented.limited {
        return Err(CertificateExchangeError::LimitedProxy.into());
    }
    let proxy_fqans = voms::proxy_fqans(&presented.attribute_certificates, None);
    let certificate = CertificateIdentity::from_presented(&presented.certificate)
        .map_err(|error| CertificateExchangeError::Malformed(error.to_string()))?;
    let presented = PresentedCertificate {
        certificate: &certificate,
        fqans: proxy_fqans.as_ref(),
        expires_at: Timestamp(presented.chain_not_after.as_secs().saturating_mul(1000)),
        request: DirectGrantRequest {
            scopes: scopes.as_ref(),
            audience: &request.audience,
            expires_in: request.expires_in,
            grant_id: GrantId(services.random()?),
            // This grant never issues a refresh token.
            refresh_secret: &[0; 32],
        },
    };
    let randoms = [services.random()?, services.random()?];
    let outcome = redeem_credential(
        services,
        call,
        PresentedCredential::Certificate(&certificate),
        |tx, realm, client, _| redeem_certificate(tx, realm, client, &presented),
        |redeemed| &redeemed.permit,
    );
    let outcome = outcome.await?;
    let (redeemed, signers) = outcome.value?;
    let first = TokenIssuance::initial(GrantType::TokenExchange, &redeemed);
    TokenIssuance { issued_token_type: Some(JWT), ..first }.respond(call, &signers, outcome.revision, randoms)
}
