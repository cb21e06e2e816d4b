//! Updates and deletes VOs.

use raft_store_core::{Read, Revision, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::create::settings_for_audit;
use super::error::VoError;
use super::record::{SignerSlot, VoSigners, Vos};
use super::settings::VoSettings;
use super::signer::{get_signer, load_signer};
use crate::access::{self, Caller, Permission};
use crate::ids::{RealmId, VoName};
use crate::{TxResult, fail};

/// Updates a VO's settings. `edit` receives the settings as of this transaction, so that two operators who concurrently
/// change different settings both succeed. Administrators may change the lifetime, the publication of the member list
/// and the extension of proxies; the other settings require an operator.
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
) -> TxResult<StoredRecord<Vos>, VoError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let Some(vo) = super::get(tx, realm, name)? else { return fail(VoError::NotFound) };
    if if_revision.is_some_and(|expected| expected != vo.revision) {
        return fail(VoError::RevisionMismatch);
    }
    let old = vo.row.settings();
    let mut edited = old.clone();
    edit(&mut edited);
    if !old.differs_only_in_policy(&edited) {
        access::authorize(tx, realm, caller, Permission::Operate)?;
    }
    let new = match edited.validate() {
        Ok(new) if new == old => return Ok(TxDecision::NoWrite(Ok(vo))),
        Ok(new) => new,
        Err(error) => return fail(error.into()),
    };
    let now = tx.now();
    if new.host != old.host
        && let Some(current) = get_signer(tx, &vo, SignerSlot::Current)?
        && let Err(error) =
            load_signer(tx, &current)?.validate(&new.host, i64::try_from(now.seconds()).unwrap_or(i64::MAX))
    {
        return fail(error.into());
    }
    let mut row = vo.row.clone();
    new.write_to(&mut row);
    row.modified_ms = now.0;
    if tx.put::<Vos>(vo.key.clone(), row.clone())?.is_err() {
        return fail(VoError::PortTaken);
    }
    let changes = json!({ "from": settings_for_audit(&old), "to": settings_for_audit(&new) });
    write_access.record_event(tx, "vo.update", name.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(StoredRecord::uncommitted(vo.key, row))))
}

/// Deletes a VO with its keys. Its groups are kept.
///
/// # Errors
/// Returns [`VoError::NotFound`] or [`VoError::RevisionMismatch`] as the inner error.
pub fn delete(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    name: &VoName,
    if_revision: Option<Revision>,
    caller: &Caller,
) -> TxResult<(), VoError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Operate)?;
    let Some(vo) = super::get(tx, realm, name)? else { return fail(VoError::NotFound) };
    if if_revision.is_some_and(|expected| expected != vo.revision) {
        return fail(VoError::RevisionMismatch);
    }
    for slot in SignerSlot::ALL {
        tx.delete::<VoSigners>(&(realm.clone(), name.clone(), slot))?;
    }
    tx.delete::<Vos>(&vo.key)?;
    write_access.record_event(tx, "vo.delete", name.as_str(), settings_for_audit(&vo.row.settings()))?;
    Ok(TxDecision::Commit(Ok(())))
}
