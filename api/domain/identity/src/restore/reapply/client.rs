//! Reapplies the revocations that concern a client.

use raft_store_core::{AbortError, Read, Tx};

use crate::clients::client::registration::document;
use crate::clients::client::{self, AuthMethod, Client, ClientNotBefore, Clients};
use crate::clients::workload;
use crate::ids::{ClientId, RealmId};
use crate::restore::revocation::Revocation;
use crate::restore::revocation_kind::RevocationKind;

/// Reapplies a revocation for a client. `last` is `None` if the credentials of the last state must not be copied.
/// Returns whether anything changed.
pub(super) fn reapply(
    tx: &mut Tx<'_>,
    last: Option<&impl Read>,
    realm: &RealmId,
    id: &ClientId,
    revocation: &Revocation,
) -> Result<bool, AbortError> {
    let Some(stored) = client::get(tx, realm, id)? else {
        let is_suspension = revocation.kind == RevocationKind::ClientSuspension;
        return Ok(is_suspension && document::store_suspended(tx, realm, id, &revocation.author)?);
    };
    let mut row = stored.row.clone();
    let revokes_tokens = matches!(revocation.kind, RevocationKind::ClientTokens | RevocationKind::ClientDeletion);
    match (revocation.kind, last.map(|last| client::get(last, realm, id)).transpose()?.flatten()) {
        (RevocationKind::ClientSuspension, _) | (RevocationKind::ClientDeletion, None) if row.active => {
            row.active = false;
            row.status_changed_ms = tx.now().0;
            row.status_changed_revision = tx.revision().0;
            row.status_changed_by = revocation.author.to_string();
        }
        // A deleted client may have a successor of the same ID.
        (RevocationKind::ClientSecret | RevocationKind::ClientDeletion, Some(last)) => {
            copy_credentials(&mut row, last.row)?;
        }
        (RevocationKind::ClientSecret, None) => {
            let token_endpoint_auth_method = row.token_endpoint_auth_method;
            copy_credentials(&mut row, Client { token_endpoint_auth_method, ..Client::default() })?;
        }
        _ => {}
    }
    // An issuer from after the restore point is lost, and a later one of its name must not inherit the client.
    if !row.workload_issuer.is_empty() && workload::get(tx, realm, &row.workload_issuer)?.is_none() {
        row.workload_issuer.clear();
    }
    let changed = row != stored.row;
    if changed {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<Clients>(stored.key.clone(), row)?;
    }
    if revokes_tokens {
        tx.touch::<ClientNotBefore>(&stored.key);
    }
    Ok(changed || revokes_tokens)
}

/// Copies the client's credentials, and nothing else, from the last state. A client that was public in the last state
/// gets no secret and does not become public: an operator has to generate a new secret.
fn copy_credentials(row: &mut Client, last: Client) -> Result<(), AbortError> {
    if last.auth_method()? != AuthMethod::None {
        row.token_endpoint_auth_method = last.token_endpoint_auth_method;
    }
    row.secrets = last.secrets;
    row.sealed_secret = last.sealed_secret;
    row.client_secret_expires_ms = last.client_secret_expires_ms;
    row.registration_access_token_hash = last.registration_access_token_hash;
    row.previous_registration_token_hash = last.previous_registration_token_hash;
    row.workload_issuer = last.workload_issuer;
    row.workload_claims = last.workload_claims;
    row.jwk = last.jwk;
    row.jwks_uri = last.jwks_uri;
    row.token_endpoint_auth_signing_alg = last.token_endpoint_auth_signing_alg;
    row.certificate_name_kind = last.certificate_name_kind;
    row.certificate_name = last.certificate_name;
    Ok(())
}
