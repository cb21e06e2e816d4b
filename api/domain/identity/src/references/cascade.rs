//! Removes the references to a target that is being deleted.

use prost::Message as _;
use raft_store_core::{AbortError, ClusterLevel, Read as _, Tx};
use serde_json::{Value, json};

use super::declarations::OnDelete;
use super::find::list_referrers;
use super::reference::{Reference, ReferenceTarget, ReferrerKind};
use crate::access::{Caller, WriteAccess};
use crate::clients::cedar_policies::{BINDINGS_SINCE, GroupNameMarker, PolicySets};
use crate::clients::client::{Client, ClientsWithAccessGroup, access_lists};
use crate::events::subscription::{DeliveryCursors, Subscriptions};
use crate::ids::{GroupId, RealmId, SourceId};
use crate::mutant::Mutant;
use crate::protocols::oauth::exchange;
use crate::protocols::oauth::exchange::policy::ExchangePolicyId;
use crate::tokens::scope_policy;
use crate::tokens::scope_policy::PolicyId;
use crate::users::identity_source;
use crate::users::identity_source::IdentitySources;
use crate::users::organisation::{OrganisationBySource, Organisations};
use crate::users::user::PurgeProgress;

/// The part of a transaction's 1024 mutations and 1024 KiB that one batch of clients may take.
const CLIENT_BATCH_BUDGET: usize = 400;
/// The most mutations that a client's record takes, with the indexes that have one entry for each client.
const CLIENT_RECORD_COST: usize = 9;

/// Gives a client's policies a new revision, so that every node compiles them again with current group names.
pub(super) fn invalidate_compiled_policies(tx: &mut Tx<'_>, realm: &RealmId, client: &str) -> Result<(), AbortError> {
    if let Ok(client) = crate::ClientId::parse(client)
        && let Some(set) = tx.get::<PolicySets>(&(realm.clone(), client))?
    {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<PolicySets>(set.key, set.row)?;
    }
    Ok(())
}

fn remove_reference(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    reference: &Reference,
    caller: &Caller,
) -> Result<(), AbortError> {
    let name = &reference.name;
    let write_access = WriteAccess::from_verified_secret(realm, caller);
    let parse_id = || name.parse().map_err(|_| AbortError::corrupt("id of a policy"));
    // No write here adds a key to a unique index, so none fails with `DuplicateKeyError`.
    match (reference.kind, &reference.target) {
        (ReferrerKind::PermittingScopePolicy | ReferrerKind::DenyingScopePolicy, _) => {
            scope_policy::delete(tx, realm, PolicyId(parse_id()?), None, caller).map(drop)
        }
        (ReferrerKind::ExchangePolicy, _) if Mutant::ExchangePolicyOutlivesClient.is_active() => Ok(()),
        (ReferrerKind::ExchangePolicy, _) => {
            exchange::policy::delete(tx, realm, ExchangePolicyId(parse_id()?), caller).map(drop)
        }
        (ReferrerKind::Subscription, ReferenceTarget::Client(_)) => {
            tx.delete::<Subscriptions>(&(realm.clone(), name.clone()))?;
            tx.delete::<DeliveryCursors>(&(realm.clone(), name.clone()))?;
            write_access.record_event(tx, "receiver.delete", name, Value::Null)
        }
        (ReferrerKind::Organisation, ReferenceTarget::IdentitySource(id)) => {
            let Some(mut stored) = tx.find::<OrganisationBySource>(&(realm.clone(), id.clone()))? else {
                return Ok(());
            };
            stored.row.source.clear();
            let _ = tx.put::<Organisations>(stored.key.clone(), stored.row)?;
            write_access.record_event(
                tx,
                "organisation.set",
                &stored.key.1.to_string(),
                json!({ "identity_manager": "" }),
            )
        }
        (ReferrerKind::IdentitySource, ReferenceTarget::IdentitySource(_)) => {
            let Some(mut stored) = SourceId::parse(name).map_or(Ok(None), |id| identity_source::get(tx, realm, &id))?
            else {
                return Ok(());
            };
            stored.row.settings.remove(&reference.field);
            let changes = json!({ "kind": stored.row.kind, "values": { &reference.field: "" } });
            let _ = tx.put::<IdentitySources>(stored.key, stored.row)?;
            write_access.record_event(tx, "idm.update", name, changes)
        }
        (ReferrerKind::CedarPolicies, ReferenceTarget::Group(_)) => invalidate_compiled_policies(tx, realm, name),
        (ReferrerKind::Client, ReferenceTarget::Role(_)) => {
            let changes = access_lists::remove_entry(tx, realm, name, &reference.target)?;
            changes.map_or(Ok(()), |changes| write_access.record_event(tx, "client.update", name, changes))
        }
        // The others are keyed or indexed by their target, whose own deletion removes them.
        _ => Ok(()),
    }
}

/// Removes the references to a target that the caller is authorized to delete, each with its audit event. Creating a
/// client or an identity source calls this too, to remove references to a predecessor that release 0.3 deleted.
///
/// # Errors
/// When storage fails.
pub fn remove_references(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    target: &ReferenceTarget,
    caller: &Caller,
) -> Result<(), AbortError> {
    if matches!(target, ReferenceTarget::Group(_)) && tx.level() >= BINDINGS_SINCE {
        tx.touch::<GroupNameMarker>(realm);
    }
    for reference in
        list_referrers(tx, realm, target)?.iter().filter(|reference| reference.on_delete() != OnDelete::Keep)
    {
        remove_reference(tx, realm, reference, &caller.elevated())?;
    }
    Ok(())
}

/// Estimates the mutations plus the KiB that writing a client takes. Each listed group or audience has an index entry
/// and a set.
fn estimate_write_cost(client: &Client) -> usize {
    CLIENT_RECORD_COST
        + 2 * (client.access_groups.len() + client.role_audiences.len())
        + client.encoded_len().div_ceil(1024)
}

/// Removes a deleted group from the access groups of a batch of clients, each with its audit event. Any number of
/// clients can list a group, so [`remove_references`] leaves them to this function.
pub(crate) fn remove_access_group(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    group: GroupId,
    caller: &Caller,
) -> Result<PurgeProgress, AbortError> {
    if tx.level() < ClusterLevel::RELEASE_0_4 {
        return Ok(PurgeProgress::Done);
    }
    let write_access = WriteAccess::from_verified_secret(realm, caller);
    // So many clients exceed the budget, so the loop ends early unless the list is complete.
    let limit = CLIENT_BATCH_BUDGET / CLIENT_RECORD_COST + 1;
    let clients = tx.first::<ClientsWithAccessGroup>(&(realm.clone(), group), limit)?;
    let mut cost = 0;
    for (position, client) in clients.iter().enumerate() {
        cost += estimate_write_cost(&client.row);
        if position > 0 && cost > CLIENT_BATCH_BUDGET {
            return Ok(PurgeProgress::More);
        }
        let id = client.key.1.as_str();
        if let Some(changes) = access_lists::remove_entry(tx, realm, id, &ReferenceTarget::Group(group))? {
            write_access.record_event(tx, "client.update", id, changes)?;
        }
    }
    Ok(PurgeProgress::Done)
}
