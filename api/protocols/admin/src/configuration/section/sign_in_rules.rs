//! The `sign_in_rules` and `client_sign_in_rules` sections. An item's only field is its ordered list of rules.

use raft_store_core::{Read, Tx};
use serde::{Deserialize, Serialize};
use woad_admin_api::configuration::ItemFields;
use woad_admin_api::sign_in_rule::SignInRule;
use woad_http::Problem;
use woad_identity::ClientId;
use woad_identity::authentication::sign_in_rule;
use woad_identity::transaction_step::TransactionStep as _;

use crate::configuration::item::{ConfigContext, ConfigResult, StoredItem, parse_fields, to_all_fields};
use crate::sign_in_rules::{parse_client_id, to_definitions, to_rules};

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct RuleListFields {
    #[serde(default)]
    rules: Vec<SignInRule>,
}

/// Returns the client that an item is named after. The realm's item has no name.
fn parse_owner(name: &str) -> Result<Option<ClientId>, Problem> {
    (!name.is_empty()).then(|| parse_client_id(name)).transpose()
}

/// Omits dynamically registered clients, so that their rules are neither exported nor pruned.
pub(super) fn list_clients(read: &dyn Read, context: &ConfigContext) -> ConfigResult<Vec<String>> {
    let access = context.authorize_read(read)?;
    let mut names = Vec::new();
    for id in sign_in_rule::list_clients(read, &context.realm, &context.caller)? {
        let is_managed = access.client(&id)?.is_some_and(|client| !client.row.dynamically_registered);
        names.extend(is_managed.then(|| id.to_string()));
    }
    Ok(names)
}

pub(super) fn read(read: &dyn Read, context: &ConfigContext, name: &str) -> ConfigResult<Option<StoredItem>> {
    let client = parse_owner(name)?;
    let rules = to_rules(sign_in_rule::list(read, &context.realm, client.as_ref(), &context.caller)?);
    let audit_object = sign_in_rule::format_audit_object(client.as_ref());
    Ok((!rules.is_empty()).then(|| StoredItem::new(&audit_object, to_all_fields(&RuleListFields { rules }))))
}

pub(super) fn write(tx: &mut Tx<'_>, context: &ConfigContext, name: &str, desired: &ItemFields) -> ConfigResult<()> {
    let definitions = to_definitions(&parse_fields::<RuleListFields>(desired)?.rules);
    sign_in_rule::set(tx, &context.realm, parse_owner(name)?.as_ref(), &definitions, &context.caller).into_result()?;
    Ok(())
}
