//! Updates and deletes VOs.

use raft_store_core::{Read, Revision, Stored, Tx, TxDecision};
use serde_json::json;

use super::create::described;
use super::error::VoError;
use super::record::{Place, VoSigners, Vos};
use super::settings::VoSettings;
use super::signer::{ready, signer};
use crate::access::{self, Caller, Right};
use crate::ids::{RealmId, VoName};
use crate::{Decided, refuse};

/// Updates a VO's settings. `edit` receives the settings as of this transaction, so that two operators who concurrently
/// change different settings both succeed.
///
/// # Errors
/// Returns [`VoError`] as the inner error, in which case nothing is written.
pub fn update(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    name: &VoName,
    edit: impl FnOnce(&mut VoSettings),
    if_revision: Option<Revision>,
    caller: &Caller,
) -> Decided<Stored<Vos>, VoError> {
    let allowed = access::may(tx, realm, caller, Right::Operate)?;
    let Some(vo) = super::get(tx, realm, name)? else { return refuse(VoError::NotFound) };
    if if_revision.is_some_and(|seen| seen != vo.revision) {
        return refuse(VoError::Changed);
    }
    let old = vo.row.settings();
    let mut edited = old.clone();
    edit(&mut edited);
    let new = match edited.checked() {
        Ok(new) if new == old => return Ok(TxDecision::NoWrite(Ok(vo))),
        Ok(new) => new,
        Err(fault) => return refuse(fault.into()),
    };
    let now = tx.now();
    if new.host != old.host
        && let Some(current) = signer(tx, &vo, Place::Current)?
        && let Err(fault) = ready(tx, &current)?.check(&new.host, i64::try_from(now.seconds()).unwrap_or(i64::MAX))
    {
        return refuse(fault.into());
    }
    let mut row = vo.row.clone();
    new.write_to(&mut row);
    row.modified_ms = now.0;
    if tx.put::<Vos>(vo.key.clone(), row.clone())?.is_err() {
        return refuse(VoError::PortTaken);
    }
    let changes = json!({ "from": described(&old), "to": described(&new) });
    allowed.record(tx, "vo.update", name.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(Stored::uncommitted(vo.key, row))))
}

/// Deletes a VO with its keys. Its groups are kept.
///
/// # Errors
/// Returns [`VoError::NotFound`] or [`VoError::Changed`] as the inner error.
pub fn delete(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    name: &VoName,
    if_revision: Option<Revision>,
    caller: &Caller,
) -> Decided<(), VoError> {
    let allowed = access::may(tx, realm, caller, Right::Operate)?;
    let Some(vo) = super::get(tx, realm, name)? else { return refuse(VoError::NotFound) };
    if if_revision.is_some_and(|seen| seen != vo.revision) {
        return refuse(VoError::Changed);
    }
    for place in Place::ALL {
        tx.delete::<VoSigners>(&(realm.clone(), name.clone(), place))?;
    }
    tx.delete::<Vos>(&vo.key)?;
    allowed.record(tx, "vo.delete", name.as_str(), described(&vo.row.settings()))?;
    Ok(TxDecision::Commit(Ok(())))
}
