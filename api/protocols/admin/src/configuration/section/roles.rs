//! The `roles` section: application roles, with the groups that hold them permanently.

use raft_store_core::{Read, Tx, View};
use serde::{Deserialize, Serialize};
use woad_admin_api::configuration::Fields;
use woad_authorization::holder;
use woad_authorization::role::{self, RoleFields};
use woad_identity::group::Span;

use crate::call::bad;
use crate::configuration::item::{Asking, Item, Outcome, fields, parsed};

#[derive(Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Role {
    description: String,
    includes: Vec<String>,
    needs_approval: bool,
    groups: Vec<String>,
}

pub(super) fn names(view: &View<'_>, asking: &Asking) -> Outcome<Vec<String>> {
    Ok(role::list(view, &asking.realm, None, &asking.caller)?.into_iter().map(|one| one.role).collect())
}

pub(super) fn read(read: &impl Read, asking: &Asking, name: &str) -> Outcome<Option<Item>> {
    let named = role::named(name)?;
    if named.to_string() != name {
        return Err(bad(format!("This role is called {named}")).into());
    }
    Ok(role::with_groups(read, &asking.realm, &named, &asking.caller)?.map(|(own, groups)| {
        let RoleFields { description, includes, needs_approval } = own;
        let groups = groups.into_iter().map(|(name, _)| name).collect();
        Item::new(&name, fields(&Role { description, includes, needs_approval, groups }))
    }))
}

pub(super) fn write(tx: &mut Tx<'_>, asking: &Asking, name: &str, wanted: &Fields) -> Outcome<()> {
    let (Role { description, includes, needs_approval, groups }, named) = (parsed(wanted)?, role::named(name)?);
    let Asking { realm, caller, .. } = asking;
    let holders =
        groups.iter().map(|group| holder(tx, realm, (None, Some(group)), caller)).collect::<Result<Vec<_>, _>>()?;
    for (_, old) in role::with_groups(tx, realm, &named, caller)?.map(|(_, groups)| groups).unwrap_or_default() {
        if !holders.contains(&old) {
            role::withdraw(tx, realm, (&named, old), caller)?;
        }
    }
    role::define(tx, realm, &named, &RoleFields { description, includes, needs_approval }, caller)?;
    for holder in holders {
        role::grant(tx, realm, (&named, holder), Span::default(), caller)?;
    }
    Ok(())
}

pub(super) fn delete(tx: &mut Tx<'_>, asking: &Asking, name: &str) -> Outcome<()> {
    Ok(role::delete(tx, &asking.realm, &role::named(name)?, &asking.caller)?)
}
