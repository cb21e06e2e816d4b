//! The `scopes` section: a realm's custom scopes.

use raft_store_core::{Read, StoredRecord, Tx};
use serde::{Deserialize, Serialize};
use woad_admin_api::configuration::ItemFields;
use woad_identity::RecordKey as _;
use woad_identity::tokens::realm_scope::{self, NewRealmScope, RealmScopes};
use woad_identity::transaction_step::TransactionStep as _;

use crate::configuration::item::{ConfigContext, ConfigResult, StoredItem, parse_fields, to_non_empty_fields};

#[derive(Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct ScopeConfig {
    description: String,
    restricted: bool,
    default: bool,
    path: bool,
}

fn find(read: &dyn Read, context: &ConfigContext, name: &str) -> ConfigResult<Option<StoredRecord<RealmScopes>>> {
    Ok(realm_scope::list(read, &context.realm)?.into_iter().find(|scope| scope.row.value == name))
}

pub(super) fn list_names(read: &dyn Read, context: &ConfigContext) -> ConfigResult<Vec<String>> {
    Ok(realm_scope::list(read, &context.realm)?.into_iter().map(|scope| scope.row.value).collect())
}

pub(super) fn read(read: &dyn Read, context: &ConfigContext, name: &str) -> ConfigResult<Option<StoredItem>> {
    Ok(find(read, context, name)?.map(|StoredRecord { key, row, .. }| {
        let scope = ScopeConfig {
            description: row.description,
            restricted: row.restricted,
            default: row.default,
            path: row.path,
        };
        StoredItem::new(&key.1, to_non_empty_fields(&scope))
    }))
}

pub(super) fn write(tx: &mut Tx<'_>, context: &ConfigContext, name: &str, desired: &ItemFields) -> ConfigResult<()> {
    let ScopeConfig { description, restricted, default, path } = parse_fields(desired)?;
    let new = NewRealmScope { value: name.to_owned(), description, restricted, default, path };
    match find(tx, context, name)? {
        Some(old) => Ok(realm_scope::replace(tx, &context.realm, old.id(), &new, &context.caller).into_result()?),
        None => Ok(realm_scope::create(tx, &context.realm, &new, &context.caller).into_result().map(drop)?),
    }
}

pub(super) fn delete(tx: &mut Tx<'_>, context: &ConfigContext, name: &str) -> ConfigResult<()> {
    let Some(old) = find(tx, context, name)? else { return Ok(()) };
    Ok(realm_scope::delete(tx, &context.realm, old.id(), &context.caller).into_result()?)
}
