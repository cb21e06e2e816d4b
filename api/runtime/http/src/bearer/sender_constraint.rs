//! Proof of possession for sender-constrained access tokens.

use raft_store_core::{StoreError, StoredRecord, TxDecision};
use woad_identity::realms::realm::Realms;
use woad_identity::tokens::sender_constraint::{Confirmation, ProofOfPossession};

use super::call::VerifiedBearer;
use super::error::BearerError;
use super::extract;
use crate::context::RequestContext;
use crate::dpop;
use crate::services::Services;

/// Verifies that the request proves possession of the key or certificate that its valid token is bound to, if any. A
/// `DPoP` proof is consumed, which requires a write.
pub(super) async fn verify(
    services: &Services,
    context: &RequestContext,
    parts: &http::request::Parts,
    realm: &StoredRecord<Realms>,
    token: &str,
    bearer: &VerifiedBearer,
) -> Result<Result<(), BearerError>, StoreError> {
    let confirmation = bearer.token.confirmation.as_ref();
    let has_key = matches!(confirmation, Some(Confirmation::Key(_)));
    if has_key != extract::is_dpop(&parts.headers) {
        return Ok(Err(BearerError::KeyMismatch));
    }
    if !has_key {
        let is_verified = confirmation.is_none()
            || ProofOfPossession::from_client_certificate(context.cert_chain.leaf()).satisfies(confirmation);
        return Ok(if is_verified { Ok(()) } else { Err(BearerError::CertificateMismatch) });
    }
    let proof = match dpop::parse_proof(parts, &realm.row, Some(token)) {
        Ok(proof) => proof,
        Err(error) => return Ok(Err(error.into())),
    };
    let request = context.store_request();
    let consumed = services.store.transact(&request, |tx| {
        Ok(match proof.consume(tx, &bearer.client, ProofOfPossession::default())? {
            Ok(possession) if possession.satisfies(confirmation) => TxDecision::Commit(Ok(())),
            Ok(_) => TxDecision::NoWrite(Err(BearerError::KeyMismatch)),
            Err(error) => TxDecision::NoWrite(Err(error.into())),
        })
    });
    // Boxed, so that this future does not enlarge the futures of all other requests.
    Ok(Box::pin(consumed).await?.value)
}
