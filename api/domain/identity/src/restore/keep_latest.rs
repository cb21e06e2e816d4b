//! Records that a restore copies from the last state, because other systems or users already rely on them.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, AuditChain, Key as _, Read as _, Table, View};

use super::deleted_realms::{find_in_last_state, list_intact};
use super::diff::{for_each_change, realm_of};
use super::refresh_tokens::{UsedFamilyScanner, copy_refresh_families};
use super::retention::keep_longer_retention;
use super::signing_keys::{copy_signing_keys, copy_vo_signers};
use super::table_lifecycle::RestoreStep;
use crate::events::subscription::{self, ProvisionedGroups, ProvisionedUsers, Subscriptions};
use crate::ids::RealmId;
use crate::lifecycle::certificate_request::CertificateRequests;
use crate::lifecycle::deletion_request::DeletionRequests;
use crate::lifecycle::erasure;
use crate::protocols::oauth::refresh::RefreshFamilies;
use crate::users::user;

/// The number of records that one transaction writes. Each record uses a few of the mutations that a transaction may
/// hold.
const BATCH_SIZE: usize = 50;

type StepsResult<'a> = Result<Vec<RestoreStep<'a>>, AbortError>;

/// Returns the realms whose records may be copied from the last state.
fn realm_ids(restore_point: &View<'_>, last: &View<'_>) -> Result<BTreeSet<RealmId>, AbortError> {
    Ok(list_intact(restore_point, last)?.into_iter().map(|realm| realm.key).collect())
}

/// Returns the steps that write these records.
pub(super) fn put_steps<T: Table>(records: &[(T::Key, T::Row)]) -> Vec<RestoreStep<'static>> {
    let build_step = |records: &[(T::Key, T::Row)]| -> RestoreStep<'static> {
        let records = records.to_vec();
        Box::new(move |tx| {
            for (key, row) in &records {
                tx.put::<T>(key.clone(), row.clone())?.map_err(|_| AbortError::corrupt(T::NAME))?;
            }
            Ok(())
        })
    };
    records.chunks(BATCH_SIZE).map(build_step).collect()
}

/// Copies the records that were written after the restore point, in the realms that exist at that point.
pub(super) fn copy_records<'a, T: Table>(restore_point: &View<'_>, last: &'a View<'a>) -> StepsResult<'a> {
    let realms = realm_ids(restore_point, last)?;
    let mut records = Vec::new();
    for_each_change::<T>(restore_point, last, |change| {
        if realm_of(&change.key.to_bytes()).is_some_and(|realm| realms.contains(&realm)) {
            records.extend(change.after.map(|row| (change.key, row)));
        }
        Ok(())
    })?;
    Ok(put_steps::<T>(&records))
}

/// Removes the certificate link requests that were rejected, cancelled or approved after the restore point.
pub(crate) fn drop_decided_certificate_requests<'a>(restore_point: &View<'_>, last: &'a View<'a>) -> StepsResult<'a> {
    let mut steps: Vec<RestoreStep<'a>> = Vec::new();
    if restore_point.level() >= CertificateRequests::SINCE {
        for_each_change::<CertificateRequests>(restore_point, last, |change| {
            if change.after.is_none() {
                let key = change.key;
                steps.push(Box::new(move |tx| tx.delete::<CertificateRequests>(&key).map(drop)));
            }
            Ok(())
        })?;
    }
    Ok(steps)
}

/// Copies the latest deletion requests. A cancelled request must not return, because an administrator would approve it.
pub(crate) fn copy_deletion_requests<'a>(restore_point: &View<'_>, last: &'a View<'a>) -> StepsResult<'a> {
    let mut steps: Vec<RestoreStep<'a>> = Vec::new();
    if restore_point.level() < DeletionRequests::SINCE {
        return Ok(steps);
    }
    let mut records = Vec::new();
    for_each_change::<DeletionRequests>(restore_point, last, |change| {
        let key = change.key;
        match change.after {
            Some(row) if user::get(restore_point, &key.0, key.1)?.is_some() => records.push((key, row)),
            None if change.before.is_some() => {
                steps.push(Box::new(move |tx| tx.delete::<DeletionRequests>(&key).map(drop)));
            }
            _ => {}
        }
        Ok(())
    })?;
    for step in put_steps::<DeletionRequests>(&records) {
        steps.push(step);
    }
    Ok(steps)
}

/// Copies the list of accounts at each SCIM target, and marks the accounts of users who were created after the restore
/// point.
pub(crate) fn copy_scim_accounts<'a>(restore_point: &View<'_>, last: &'a View<'a>) -> StepsResult<'a> {
    let mut ledgers = BTreeSet::new();
    for target in restore_point.scan::<Subscriptions>(&(), None, usize::MAX)? {
        // IDs that another server has assigned would identify the wrong accounts at this target.
        if last.get::<Subscriptions>(&target.key)?.is_none_or(|newest| newest.row.url == target.row.url) {
            ledgers.insert((target.key.0.clone(), subscription::provisioning_key(&target)));
        }
    }
    let mut records = Vec::new();
    for_each_change::<ProvisionedUsers>(restore_point, last, |change| {
        let (realm, ledger, id) = &change.key;
        if let Some(mut row) = change.after.filter(|_| ledgers.contains(&(realm.clone(), ledger.clone()))) {
            row.lost_in_restore |=
                user::get(restore_point, realm, *id)?.is_none() && user::get(last, realm, *id)?.is_some();
            records.push((change.key, row));
        }
        Ok(())
    })?;
    Ok(put_steps::<ProvisionedUsers>(&records))
}

/// Copies the list of groups at each SCIM target, and marks the groups that were selected after the restore point.
pub(crate) fn copy_scim_groups<'a>(restore_point: &View<'_>, last: &'a View<'a>) -> StepsResult<'a> {
    let mut records = Vec::new();
    if restore_point.level() < ProvisionedGroups::SINCE {
        return Ok(Vec::new());
    }
    let realms = realm_ids(restore_point, last)?;
    let targets = restore_point.scan::<Subscriptions>(&(), None, usize::MAX)?;
    for target in targets.into_iter().filter(|target| realms.contains(&target.key.0)) {
        let ledger = (target.key.0.clone(), subscription::provisioning_key(&target));
        for mut group in last.scan::<ProvisionedGroups>(&ledger, None, usize::MAX)? {
            group.row.lost_in_restore |= target.row.groups.iter().all(|selected| *selected != group.key.2.0);
            records.push((group.key, group.row));
        }
    }
    Ok(put_steps::<ProvisionedGroups>(&records))
}

/// Returns a [`copy_signing_keys`] step for each realm.
pub(crate) fn plan_signing_keys<'a>(restore_point: &View<'_>, last: &'a View<'a>) -> StepsResult<'a> {
    let build_step = |realm| -> RestoreStep<'a> { Box::new(move |tx| copy_signing_keys(tx, last, &realm).map(drop)) };
    Ok(realm_ids(restore_point, last)?.into_iter().map(build_step).collect())
}

/// Returns a [`copy_vo_signers`] step for each realm.
pub(crate) fn plan_vo_signers<'a>(restore_point: &View<'_>, last: &'a View<'a>) -> StepsResult<'a> {
    let build_step = |realm| -> RestoreStep<'a> { Box::new(move |tx| copy_vo_signers(tx, last, &realm)) };
    Ok(realm_ids(restore_point, last)?.into_iter().map(build_step).collect())
}

/// Returns a [`keep_longer_retention`] step for the cluster's audit chain and for each realm's.
pub(crate) fn plan_retentions<'a>(restore_point: &View<'_>, last: &'a View<'a>) -> StepsResult<'a> {
    let build_step =
        |chain| -> RestoreStep<'a> { Box::new(move |tx| keep_longer_retention(tx, last, &chain).map(drop)) };
    let realms = realm_ids(restore_point, last)?.into_iter().map(|realm| AuditChain::Realm(realm.to_string()));
    Ok([AuditChain::Cluster].into_iter().chain(realms).map(build_step).collect())
}

/// Returns the [`copy_refresh_families`] steps for the families that were used after the restore point.
pub(crate) fn plan_refresh_families<'a>(restore_point: &View<'_>, last: &'a View<'a>) -> StepsResult<'a> {
    let mut families = UsedFamilyScanner::new(restore_point, last);
    let mut steps = Vec::<RestoreStep<'a>>::new();
    while let Some(keys) = families.next_step()? {
        steps.push(Box::new(move |tx| copy_refresh_families(tx, last, &keys).map(drop)));
    }
    // A restore of the realm alone may have dropped a family after its token was replaced.
    let mut restored_alone = BTreeSet::new();
    for realm in list_intact(restore_point, last)? {
        if find_in_last_state(last, &realm)?.is_some_and(|later| later.row.restore_mark != realm.row.restore_mark) {
            restored_alone.insert(realm.key);
        }
    }
    if !restored_alone.is_empty() {
        for_each_change::<RefreshFamilies>(restore_point, last, |change| {
            if change.after.is_none() && restored_alone.contains(&change.key.0) {
                steps.push(Box::new(move |tx| tx.delete::<RefreshFamilies>(&change.key).map(drop)));
            }
            Ok(())
        })?;
    }
    Ok(steps)
}

/// Returns the steps that reapply the erasure of users who were erased after the restore point.
pub(crate) fn plan_erasures<'a>(restore_point: &View<'_>, last: &'a View<'a>) -> StepsResult<'a> {
    let mut steps = Vec::<RestoreStep<'a>>::new();
    for realm in realm_ids(restore_point, last)? {
        for erased in erasure::list_erased_since(restore_point, last, &realm)? {
            steps.push(Box::new(move |tx| erasure::erase_again(tx, &erased)));
        }
    }
    Ok(steps)
}
