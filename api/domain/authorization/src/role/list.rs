//! Lists roles and pending proposals.

use raft_store_core::{Read, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::access::Right;
use woad_identity::app_role::{Assignments, Catalogues, Proposals, RoleCatalogues, RoleName};
use woad_identity::role::Holder;
use woad_identity::{Caller, RealmId, UserId};

use super::define::RoleFields;
use crate::find;
use crate::refused::Done;

/// An application role.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "ApplicationRole")]
pub struct RoleView {
    /// The role's name, such as `wiki/editor`.
    pub role: String,
    /// The role's definition.
    #[serde(flatten)]
    pub fields: RoleFields,
}

/// Lists the roles of a client, the realm's roles (for an empty ID), or all roles (for `None`).
pub fn list(view: &View<'_>, realm: &RealmId, application: Option<&str>, caller: &Caller) -> Done<Vec<RoleView>> {
    find::may(view, realm, caller, Right::ReadRealm)?;
    let all = match application {
        None => view.scan::<RoleCatalogues>(realm, None, usize::MAX)?,
        Some(id) => {
            if !id.is_empty() {
                find::client(view, realm, id)?;
            }
            view.get::<RoleCatalogues>(&(realm.clone(), id.to_owned()))?.into_iter().collect()
        }
    };
    let (mut catalogues, mut roles) = (Catalogues::new(view, realm), Vec::new());
    for catalogue in all {
        for (name, definition) in catalogue.row.roles {
            let mut includes = Vec::new();
            for (other, born) in definition.includes {
                if catalogues.live(&super::named(&other)?, born)?.is_some() {
                    includes.push(other);
                }
            }
            let fields =
                RoleFields { description: definition.description, includes, needs_approval: definition.needs_approval };
            roles.push(RoleView { role: RoleName::stored(&catalogue.key.1, &name).to_string(), fields });
        }
    }
    Ok(roles)
}

/// Returns whether a role exists and, if a holder is specified, is assigned to that holder.
pub fn is_given(
    read: &impl Read,
    realm: &RealmId,
    (role, holder): (&RoleName, Option<Holder>),
    caller: &Caller,
) -> Done<bool> {
    find::may(read, realm, caller, Right::ReadRealm)?;
    let Some(born) = Catalogues::new(read, realm).role(role)?.map(|definition| definition.born) else {
        return Ok(false);
    };
    let Some(holder) = holder else { return Ok(true) };
    Ok(read.get::<Assignments>(&(realm.clone(), holder, role.clone()))?.is_some_and(|given| given.row.born == born))
}

/// A role assignment that awaits approval by a second administrator. Times are in milliseconds since 1970.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct ProposalView {
    /// The role's name, such as `wiki/editor`.
    pub role: String,
    /// The ID of the user who would receive the role.
    pub user: String,
    /// The user name of that user.
    pub user_name: String,
    /// The user name of the proposer; empty if the proposer no longer exists.
    pub proposed_by: String,
    /// The time at which the assignment would start.
    pub starts_ms: Option<u64>,
    /// The time at which the assignment would end.
    pub ends_ms: Option<u64>,
    /// The time at which the proposal expires.
    pub expires_ms: u64,
}

/// Lists all pending proposals.
pub fn proposals(view: &View<'_>, realm: &RealmId, caller: &Caller) -> Done<Vec<ProposalView>> {
    find::may(view, realm, caller, Right::ReadRealm)?;
    let (mut catalogues, mut all) = (Catalogues::new(view, realm), Vec::new());
    for proposal in view.scan::<Proposals>(realm, None, usize::MAX)? {
        let ((_, holder, role), row) = (proposal.key, proposal.row);
        let (Some(user_name), Some(_)) = (find::name_of(view, realm, holder)?, catalogues.live(&role, row.born)?)
        else {
            continue;
        };
        let by = find::id(&row.by).map(|id| find::name_of(view, realm, Holder::Person(UserId(id)))).transpose()?;
        all.push(ProposalView {
            role: role.to_string(),
            user: holder.to_string(),
            user_name,
            proposed_by: by.flatten().unwrap_or_default(),
            starts_ms: Some(row.starts_ms).filter(|at| *at != 0),
            ends_ms: Some(row.ends_ms).filter(|at| *at != 0),
            expires_ms: row.expires_ms,
        });
    }
    Ok(all)
}
