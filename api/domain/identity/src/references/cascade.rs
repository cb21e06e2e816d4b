//! Removes the references to a target that is being deleted.

use raft_store_core::{Abort, Read as _, Tx};
use serde_json::{Value, json};

use super::declarations::OnDelete;
use super::find::referrers;
use super::reference::{Reference, ReferrerKind as Kind, Target};
use crate::access::{Allowed, Caller};
use crate::exchange::policy::ExchangePolicyId;
use crate::idm::IdentityManagers;
use crate::ids::{ManagerId, RealmId};
use crate::organisation::{OrganisationByManager, Organisations};
use crate::policy::PolicyId;
use crate::policy_set::{BINDINGS_SINCE, GroupNamesChanged, PolicySets};
use crate::receiver::{Bookmarks, Receivers};
use crate::{exchange, idm, policy};

/// Gives a client's policies a new revision, so that every node compiles them again with current group names.
pub(super) fn invalidate_compiled_policies(tx: &mut Tx<'_>, realm: &RealmId, client: &str) -> Result<(), Abort> {
    if let Ok(client) = crate::ClientId::parse(client)
        && let Some(set) = tx.get::<PolicySets>(&(realm.clone(), client))?
    {
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<PolicySets>(set.key, set.row)?;
    }
    Ok(())
}

fn remove(tx: &mut Tx<'_>, realm: &RealmId, reference: &Reference, caller: &Caller) -> Result<(), Abort> {
    let (name, allowed) = (&reference.name, Allowed::proven(realm, caller));
    let number = || name.parse().map_err(|_| Abort::corrupt("id of a policy"));
    // No write here adds a key to a unique index, so none fails with `Taken`.
    match (reference.kind, &reference.target) {
        (Kind::PermittingScopePolicy | Kind::DenyingScopePolicy, _) => {
            policy::delete(tx, realm, PolicyId(number()?), None, caller).map(drop)
        }
        (Kind::ExchangePolicy, _) => exchange::policy::delete(tx, realm, ExchangePolicyId(number()?), caller).map(drop),
        (Kind::Subscription, Target::Client(_)) => {
            tx.delete::<Receivers>(&(realm.clone(), name.clone()))?;
            tx.delete::<Bookmarks>(&(realm.clone(), name.clone()))?;
            allowed.record(tx, "receiver.delete", name, Value::Null)
        }
        (Kind::Organisation, Target::IdentitySource(id)) => {
            let Some(mut stored) = tx.find::<OrganisationByManager>(&(realm.clone(), id.clone()))? else {
                return Ok(());
            };
            stored.row.manager.clear();
            let _ = tx.put::<Organisations>(stored.key.clone(), stored.row)?;
            allowed.record(tx, "organisation.set", &stored.key.1.to_string(), json!({ "identity_manager": "" }))
        }
        (Kind::IdentitySource, Target::IdentitySource(_)) => {
            let Some(mut stored) = ManagerId::parse(name).map_or(Ok(None), |id| idm::get(tx, realm, &id))? else {
                return Ok(());
            };
            stored.row.settings.remove(&reference.field);
            let changes = json!({ "kind": stored.row.kind, "values": { &reference.field: "" } });
            let _ = tx.put::<IdentityManagers>(stored.key, stored.row)?;
            allowed.record(tx, "idm.update", name, changes)
        }
        (Kind::CedarPolicies, Target::Group(_)) => invalidate_compiled_policies(tx, realm, name),
        // The others are keyed or indexed by their target, whose own deletion removes them.
        _ => Ok(()),
    }
}

/// Removes the references to a target that the caller is authorized to delete, each with its audit event. Creating a
/// client or an identity source calls this too, to remove references to a predecessor that release 0.3 deleted.
///
/// # Errors
/// When storage fails.
pub fn cascade(tx: &mut Tx<'_>, realm: &RealmId, target: &Target, caller: &Caller) -> Result<(), Abort> {
    if matches!(target, Target::Group(_)) && tx.level() >= BINDINGS_SINCE {
        tx.touch::<GroupNamesChanged>(realm);
    }
    for reference in referrers(tx, realm, target)?.iter().filter(|reference| reference.on_delete() != OnDelete::Keep) {
        remove(tx, realm, reference, &caller.entrusted())?;
    }
    Ok(())
}
