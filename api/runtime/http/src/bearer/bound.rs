//! Proof of possession for sender-constrained access tokens.

use raft_store_core::{StoreError, Stored, TxDecision};
use woad_identity::binding::{Confirmation, Possession};
use woad_identity::realm::Realms;

use super::error::BearerError;
use super::presented;
use crate::context::RequestContext;
use crate::dpop;
use crate::services::Services;

/// Verifies that the request proves possession of the key or certificate that its valid token is bound to, if any. A
/// `DPoP` proof is consumed, which requires a write.
pub(super) async fn check(
    services: &Services,
    (context, parts): (&RequestContext, &http::request::Parts),
    realm: &Stored<Realms>,
    (token, confirmation): (&str, Option<&Confirmation>),
) -> Result<Result<(), BearerError>, StoreError> {
    let has_key = matches!(confirmation, Some(Confirmation::Key(_)));
    if has_key != presented::is_dpop(&parts.headers) {
        return Ok(Err(BearerError::Key));
    }
    if !has_key {
        let is_proved = confirmation.is_none() || Possession::of_connection(context.chain.own()).proves(confirmation);
        return Ok(if is_proved { Ok(()) } else { Err(BearerError::Certificate) });
    }
    let proof = match dpop::proof(parts, &realm.row, Some(token)) {
        Ok(proof) => proof,
        Err(fault) => return Ok(Err(fault.into())),
    };
    let request = context.request();
    let taken = services.store.transact(&request, |tx| {
        Ok(match proof.take(tx, &realm.key, Possession::default())? {
            Ok(held) if held.proves(confirmation) => TxDecision::Commit(Ok(())),
            Ok(_) => TxDecision::NoWrite(Err(BearerError::Key)),
            Err(fault) => TxDecision::NoWrite(Err(fault.into())),
        })
    });
    // Boxed, so that this future does not enlarge the futures of all other requests.
    Ok(Box::pin(taken).await?.answer)
}
