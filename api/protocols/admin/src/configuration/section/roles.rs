//! The `roles` section: application roles, with the groups that hold them permanently.

use raft_store_core::{Read, Tx, View};
use serde::{Deserialize, Serialize};
use woad_admin_api::configuration::ItemFields;
use woad_authorization::resolve_holder;
use woad_authorization::role::{self, RoleSettings};
use woad_identity::users::group::MembershipPeriod;

use crate::call::bad_request;
use crate::configuration::item::{ConfigContext, ConfigResult, StoredItem, parse_fields, to_non_empty_fields};

#[derive(Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct RoleConfig {
    description: String,
    includes: Vec<String>,
    needs_approval: bool,
    groups: Vec<String>,
}

pub(super) fn list_names(view: &View<'_>, context: &ConfigContext) -> ConfigResult<Vec<String>> {
    Ok(role::list(view, &context.realm, None, &context.caller)?.into_iter().map(|entry| entry.role).collect())
}

pub(super) fn read(read: &dyn Read, context: &ConfigContext, name: &str) -> ConfigResult<Option<StoredItem>> {
    let role_name = role::parse_name(name)?;
    if role_name.to_string() != name {
        return Err(bad_request(format!("This role's name must be written as {role_name}")).into());
    }
    Ok(role::find_with_groups(read, &context.realm, &role_name, &context.caller)?.map(|(role_fields, groups)| {
        let RoleSettings { description, includes, needs_approval } = role_fields;
        let groups = groups.into_iter().map(|(name, _)| name).collect();
        StoredItem::new(&name, to_non_empty_fields(&RoleConfig { description, includes, needs_approval, groups }))
    }))
}

pub(super) fn write(tx: &mut Tx<'_>, context: &ConfigContext, name: &str, desired: &ItemFields) -> ConfigResult<()> {
    let RoleConfig { description, includes, needs_approval, groups } = parse_fields(desired)?;
    let role_name = role::parse_name(name)?;
    let ConfigContext { realm, caller, .. } = context;
    let holders = groups
        .iter()
        .map(|group| resolve_holder(tx, realm, None, Some(group), caller))
        .collect::<Result<Vec<_>, _>>()?;
    for (_, old) in role::find_with_groups(tx, realm, &role_name, caller)?.map_or_default(|(_, groups)| groups) {
        if !holders.contains(&old) {
            role::revoke(tx, realm, &role_name, old, caller)?;
        }
    }
    role::define(tx, realm, &role_name, &RoleSettings { description, includes, needs_approval }, caller)?;
    for holder in holders {
        role::grant(tx, realm, &role_name, holder, MembershipPeriod::default(), caller)?;
    }
    Ok(())
}

pub(super) fn delete(tx: &mut Tx<'_>, context: &ConfigContext, name: &str) -> ConfigResult<()> {
    Ok(role::delete(tx, &context.realm, &role::parse_name(name)?, &context.caller)?)
}
