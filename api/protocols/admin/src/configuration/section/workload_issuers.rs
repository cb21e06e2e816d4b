//! The `workload_issuers` section.

use raft_store_core::{Read, Tx};
use woad_admin_api::configuration::ItemFields;
use woad_identity::clients::workload;
use woad_identity::transaction_step::TransactionStep as _;

use crate::configuration::item::{ConfigContext, ConfigResult, StoredItem, parse_fields, to_non_empty_fields};
use crate::workload_issuers::{to_record, to_request};

pub(super) fn list_names(read: &dyn Read, context: &ConfigContext) -> ConfigResult<Vec<String>> {
    Ok(workload::list(read, &context.realm, &context.caller)?.into_iter().map(|(name, _)| name).collect())
}

pub(super) fn read(read: &dyn Read, context: &ConfigContext, name: &str) -> ConfigResult<Option<StoredItem>> {
    let issuer = workload::list(read, &context.realm, &context.caller)?.into_iter().find(|(other, _)| other == name);
    Ok(issuer.map(|(name, row)| StoredItem::new(&name, to_non_empty_fields(&to_request(row)))))
}

pub(super) fn write(tx: &mut Tx<'_>, context: &ConfigContext, name: &str, desired: &ItemFields) -> ConfigResult<()> {
    let realm = context.load_realm(tx)?;
    workload::set(tx, &realm, name, &to_record(parse_fields(desired)?), &context.caller).into_result()?;
    Ok(())
}

pub(super) fn delete(tx: &mut Tx<'_>, context: &ConfigContext, name: &str) -> ConfigResult<()> {
    Ok(workload::delete(tx, &context.realm, name, &context.caller).into_result()?)
}
