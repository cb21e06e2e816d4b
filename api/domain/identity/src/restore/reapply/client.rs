//! Reapplies the revocations that concern a client.

use raft_store_core::{AbortError, Read, Tx};

use crate::clients::client::registration::document;
use crate::clients::client::{self, AuthMethod, Client, ClientNotBefore, Clients};
use crate::clients::workload;
use crate::ids::{ClientId, RealmId};
use crate::restore::revocation::Revocation;
use crate::restore::revocation_kind::RevocationKind;

/// Reapplies a revocation for a client. Returns whether anything changed.
pub(super) fn reapply(
    tx: &mut Tx<'_>,
    last: &dyn Read,
    realm: &RealmId,
    id: &ClientId,
    revocation: &Revocation,
    copies_credentials: bool,
) -> Result<bool, AbortError> {
    let Some(stored) = client::get(tx, realm, id)? else {
        let is_suspension = revocation.kind == RevocationKind::ClientSuspension;
        return Ok(is_suspension && document::store_suspended(tx, realm, id, &revocation.author)?);
    };
    let mut row = stored.row.clone();
    let revokes_tokens = matches!(revocation.kind, RevocationKind::ClientTokens | RevocationKind::ClientDeletion);
    let last = client::get(last, realm, id)?.map(|client| client.row);
    match (revocation.kind, last.as_ref().filter(|_| copies_credentials)) {
        (RevocationKind::ClientSuspension, _) | (RevocationKind::ClientDeletion, None) if row.active => {
            row.active = false;
            row.status_changed_ms = tx.now().0;
            row.status_changed_revision = tx.revision().0;
            row.status_changed_by = revocation.author.to_string();
        }
        // A deleted client may have a successor of the same ID.
        (RevocationKind::ClientSecret | RevocationKind::ClientDeletion, Some(last)) => {
            if find_credential_conflict(tx, realm, &row, last)?.is_some() {
                remove_credentials(&mut row, Some(last))?;
            } else {
                copy_credentials(&mut row, last.clone())?;
            }
        }
        (RevocationKind::ClientSecret, None) => remove_credentials(&mut row, last.as_ref())?,
        _ => {}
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

/// Finds the reason why a restored client cannot take its credentials from the last state.
pub(in crate::restore) fn find_credential_conflict(
    restore_point: &dyn Read,
    realm: &RealmId,
    restored: &Client,
    last: &Client,
) -> Result<Option<String>, AbortError> {
    let issuer = &last.workload_issuer;
    // The issuer is lost, and a later one of its name must not inherit the client.
    if !issuer.is_empty() && workload::get(restore_point, realm, issuer)?.is_none() {
        return Ok(Some(format!("its workload issuer {issuer} was created after the restore point")));
    }
    let mut merged = restored.clone();
    copy_credentials(&mut merged, last.clone())?;
    Ok(merged.violates_fapi()?.then(|| "FAPI 2.0 forbids its latest authentication settings".to_owned()))
}

/// Leaves the client without credentials. A client that has since become confidential does not become public again.
fn remove_credentials(row: &mut Client, last: Option<&Client>) -> Result<(), AbortError> {
    let token_endpoint_auth_method = match last {
        Some(last) if row.auth_method()? == AuthMethod::None => last.token_endpoint_auth_method,
        _ => row.token_endpoint_auth_method,
    };
    copy_credentials(row, Client { token_endpoint_auth_method, ..Client::default() })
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
