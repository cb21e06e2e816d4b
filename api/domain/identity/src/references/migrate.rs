//! Binds stored group names to group IDs. A name is unbound if release 0.3 stored it, or if it was set before its group
//! existed.
//!
//! Binding changes nothing that administrators see, so it writes no audit event.

use raft_store_core::{AbortError, Read as _, StoredRecord, Tx, TxDecision};
use woad_settings::source_setting::GROUP_PARENT;

use super::declarations::TargetKind;
use super::find::find_by_kind;
use super::reference::{Reference, ReferenceTarget, ReferrerKind};
use super::settings::{bind_realm, bind_source};
use crate::clients::cedar_policies;
use crate::clients::cedar_policies::{BINDINGS_SINCE, GroupNameMarker, PolicySets, PolicyVersions};
use crate::ids::{ClientId, RealmId, SourceId};
use crate::realms::realm;
use crate::realms::realm::Realms;
use crate::users::identity_source;
use crate::users::identity_source::IdentitySources;

fn bind_version(tx: &mut Tx<'_>, mut version: StoredRecord<PolicyVersions>) -> Result<(), AbortError> {
    version.row.bindings = cedar_policies::load_bindings(tx.unguarded(), &version)?;
    for bindings in version.row.bindings.values_mut() {
        bindings.bind(tx.unguarded(), &version.key.0)?;
    }
    tx.put::<PolicyVersions>(version.key, version.row).map(drop)
}

/// Returns whether a reference by name can be bound now.
pub(super) fn can_bind(tx: &Tx<'_>, reference: &Reference) -> bool {
    match reference.kind {
        ReferrerKind::RealmSetting => true,
        ReferrerKind::IdentitySource | ReferrerKind::CedarPolicies => tx.level() >= BINDINGS_SINCE,
        _ => false,
    }
}

/// Binds all names in the record that holds a reference.
pub(super) fn bind(tx: &mut Tx<'_>, realm: &RealmId, reference: &Reference) -> Result<(), AbortError> {
    tx.marker::<GroupNameMarker>(realm)?;
    let missing_referrer = || AbortError::corrupt("referrer");
    // No write here changes a unique index, so none fails with `DuplicateKeyError`.
    match reference.kind {
        ReferrerKind::RealmSetting => {
            let mut stored = realm::get(tx, realm)?.ok_or_else(missing_referrer)?;
            bind_realm(tx.unguarded(), realm, &mut stored.row)?;
            tx.put::<Realms>(stored.key, stored.row).map(drop)
        }
        ReferrerKind::IdentitySource => {
            let id = SourceId::parse(&reference.name).map_err(|_| missing_referrer())?;
            let mut stored = identity_source::get(tx, realm, &id)?.ok_or_else(missing_referrer)?;
            bind_source(tx, realm, &mut stored.row.settings)?;
            tx.put::<IdentitySources>(stored.key, stored.row).map(drop)
        }
        ReferrerKind::CedarPolicies => {
            let client = ClientId::parse(&reference.name).map_err(|_| missing_referrer())?;
            let set = tx.get::<PolicySets>(&(realm.clone(), client.clone()))?.ok_or_else(missing_referrer)?;
            bind_version(
                tx,
                tx.get::<PolicyVersions>(&(realm.clone(), client, set.row.version))?.ok_or_else(missing_referrer)?,
            )
        }
        _ => Ok(()),
    }
}

/// Binds the names in one record of a realm. Returns `false` if none is left.
///
/// # Errors
/// When storage fails.
pub fn migrate_step(tx: &mut Tx<'_>, realm: &RealmId) -> Result<TxDecision<bool>, AbortError> {
    if tx.level() < BINDINGS_SINCE {
        return Ok(TxDecision::NoWrite(false));
    }
    let versions = tx.unguarded().scan::<PolicyVersions>(realm, None, usize::MAX)?;
    if let Some(version) = versions.into_iter().find(|version| version.row.bindings.len() != version.row.files.len()) {
        tx.marker::<GroupNameMarker>(realm)?;
        return bind_version(tx, version).map(|()| TxDecision::Commit(true));
    }
    for reference in find_by_kind(tx, realm, TargetKind::Group)? {
        // Writing a source interrupts its synchronisation, which may just have created the parent group. That reference
        // is bound when the group is renamed.
        if matches!(reference.target, ReferenceTarget::GroupName(_))
            && reference.field != GROUP_PARENT.name
            && can_bind(tx, &reference)
            && reference.resolve_target_group(tx.unguarded(), realm)?.is_some()
        {
            return bind(tx, realm, &reference).map(|()| TxDecision::Commit(true));
        }
    }
    Ok(TxDecision::NoWrite(false))
}
