//! The `scopes` section: a realm's custom scopes.

use raft_store_core::{Read, Stored, Tx};
use serde::{Deserialize, Serialize};
use woad_admin_api::configuration::Fields;
use woad_identity::realm_scope::{self, NewRealmScope, RealmScopes};
use woad_identity::step::Step as _;

use crate::configuration::item::{Asking, Item, Outcome, fields, parsed};

#[derive(Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Scope {
    description: String,
    restricted: bool,
    default: bool,
    path: bool,
}

fn find(read: &impl Read, asking: &Asking, name: &str) -> Outcome<Option<Stored<RealmScopes>>> {
    Ok(realm_scope::list(read, &asking.realm)?.into_iter().find(|scope| scope.row.value == name))
}

pub(super) fn names(read: &impl Read, asking: &Asking) -> Outcome<Vec<String>> {
    Ok(realm_scope::list(read, &asking.realm)?.into_iter().map(|scope| scope.row.value).collect())
}

pub(super) fn read(read: &impl Read, asking: &Asking, name: &str) -> Outcome<Option<Item>> {
    Ok(find(read, asking, name)?.map(|Stored { key, row, .. }| {
        let scope =
            Scope { description: row.description, restricted: row.restricted, default: row.default, path: row.path };
        Item::new(&key.1, fields(&scope))
    }))
}

pub(super) fn write(tx: &mut Tx<'_>, asking: &Asking, name: &str, wanted: &Fields) -> Outcome<()> {
    let Scope { description, restricted, default, path } = parsed(wanted)?;
    let new = NewRealmScope { value: name.to_owned(), description, restricted, default, path };
    match find(tx, asking, name)? {
        Some(old) => Ok(realm_scope::replace(tx, &asking.realm, old.key.1, &new, &asking.caller).step()?),
        None => Ok(realm_scope::create(tx, &asking.realm, &new, &asking.caller).step().map(drop)?),
    }
}

pub(super) fn delete(tx: &mut Tx<'_>, asking: &Asking, name: &str) -> Outcome<()> {
    let Some(old) = find(tx, asking, name)? else { return Ok(()) };
    Ok(realm_scope::delete(tx, &asking.realm, old.key.1, &asking.caller).step()?)
}
