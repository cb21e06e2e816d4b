//! Switches a VO to its next signer.

use raft_store_core::{Read, Tx, TxDecision};
use serde_json::json;

use super::error::VoError;
use super::record::{SignerSlot, VoSigner, VoSigners};
use super::signer::{get_signer, load_signer, put_signer, unseal_key};
use crate::access::{self, Caller, Permission};
use crate::ids::{RealmId, VoName};
use crate::{TxResult, fail};

/// Makes the next signer the current one. The previous signer moves to the next slot, so that calling this again
/// switches back.
///
/// # Errors
/// Returns [`VoError`] as the inner error, in which case nothing is written.
pub fn switch_signer(tx: &mut Tx<'_>, realm: &RealmId, name: &VoName, caller: &Caller) -> TxResult<(), VoError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Operate)?;
    let Some(vo) = super::get(tx, realm, name)? else { return fail(VoError::NotFound) };
    let Some(next) = get_signer(tx, &vo, SignerSlot::Next)? else { return fail(VoError::NoNextSigner) };
    let now = tx.now();
    let new = load_signer(tx, &next)?;
    if let Err(error) = new.validate(&vo.row.host, i64::try_from(now.seconds()).unwrap_or(i64::MAX)) {
        return fail(error.into());
    }
    match get_signer(tx, &vo, SignerSlot::Current)? {
        Some(previous) => {
            let old = unseal_key(tx, &previous)?;
            put_signer(tx, &vo, SignerSlot::Next, &old, VoSigner { replaced_ms: now.0, ..previous.row })?;
        }
        None => drop(tx.delete::<VoSigners>(&next.key)?),
    }
    put_signer(tx, &vo, SignerSlot::Current, new.key(), VoSigner { replaced_ms: 0, ..next.row })?;
    let changes = json!({ "subject": new.subject().to_openssl(), "issuer": new.issuer().to_openssl() });
    write_access.record_event(tx, "vo.switch_signer", name.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(())))
}
