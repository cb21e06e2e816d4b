//! Switches a VO to its next signer.

use raft_store_core::{Read, Tx, TxDecision};
use serde_json::json;

use super::error::VoError;
use super::record::{Place, VoSigner, VoSigners};
use super::signer::{key, put, ready, signer};
use crate::access::{self, Caller, Right};
use crate::ids::{RealmId, VoName};
use crate::{Decided, refuse};

/// Makes the next signer the current one. The previous signer moves to the next slot, so that calling this again
/// switches back.
///
/// # Errors
/// Returns [`VoError`] as the inner error, in which case nothing is written.
pub fn switch(tx: &mut Tx<'_>, realm: &RealmId, name: &VoName, caller: &Caller) -> Decided<(), VoError> {
    let allowed = access::may(tx, realm, caller, Right::Operate)?;
    let Some(vo) = super::get(tx, realm, name)? else { return refuse(VoError::NotFound) };
    let Some(next) = signer(tx, &vo, Place::Next)? else { return refuse(VoError::NothingWaits) };
    let (now, new) = (tx.now(), ready(tx, &next)?);
    if let Err(fault) = new.check(&vo.row.host, i64::try_from(now.seconds()).unwrap_or(i64::MAX)) {
        return refuse(fault.into());
    }
    match signer(tx, &vo, Place::Current)? {
        Some(before) => {
            let old = key(tx, &before)?;
            put(tx, &vo, Place::Next, &old, VoSigner { replaced_ms: now.0, ..before.row })?;
        }
        None => drop(tx.delete::<VoSigners>(&next.key)?),
    }
    put(tx, &vo, Place::Current, new.key(), VoSigner { replaced_ms: 0, ..next.row })?;
    let changes = json!({ "subject": new.subject().slash(), "issuer": new.issuer().slash() });
    allowed.record(tx, "vo.switch_signer", name.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(())))
}
