//! The `client_claims` and `scope_claims` sections. An item is a client or scope, and each of its fields is a claim.

use std::collections::BTreeMap;

use raft_store_core::{Read, Tx};
use serde_json::json;
use woad_admin_api::claim::SetClaimRequest;
use woad_admin_api::configuration::{ConfigSection, ItemFields};
use woad_http::Problem;
use woad_identity::tokens::custom_claim::{self, ClaimDefinition, ClaimOwner};
use woad_identity::transaction_step::TransactionStep as _;

use crate::call::bad_request;
use crate::claims::{parse_client, to_definition, to_request};
use crate::configuration::item::{ConfigContext, ConfigResult, StoredItem, parse_fields};

pub(super) fn parse_owner(section: ConfigSection, name: &str) -> Result<ClaimOwner, Problem> {
    if section == ConfigSection::ClientClaims { parse_client(name) } else { Ok(ClaimOwner::Scope(name.to_owned())) }
}

fn parse_definitions(fields: &ItemFields) -> Result<BTreeMap<String, ClaimDefinition>, Problem> {
    let requests: BTreeMap<String, SetClaimRequest> = parse_fields(fields)?;
    Ok(requests.into_iter().map(|(name, request)| (name, to_definition(request))).collect())
}

/// Omits dynamically registered clients, so that their claims are neither exported nor pruned.
pub(super) fn list_names(
    read: &dyn Read,
    context: &ConfigContext,
    section: ConfigSection,
) -> ConfigResult<Vec<String>> {
    let access = context.authorize_read(read)?;
    let mut names = Vec::new();
    for owner in custom_claim::list_owners(read, &context.realm, &context.caller)? {
        match (owner, section) {
            (ClaimOwner::Client(id), ConfigSection::ClientClaims) => {
                let is_managed = access.client(&id)?.is_some_and(|client| !client.row.dynamically_registered);
                names.extend(is_managed.then(|| id.to_string()));
            }
            (ClaimOwner::Scope(scope), ConfigSection::ScopeClaims) => names.push(scope),
            _ => {}
        }
    }
    Ok(names)
}

pub(super) fn read(read: &dyn Read, context: &ConfigContext, owner: &ClaimOwner) -> ConfigResult<Option<StoredItem>> {
    let claims = custom_claim::list(read, &context.realm, owner, &context.caller)?;
    let fields: ItemFields = claims.into_iter().map(|(name, claim)| (name, json!(to_request(claim)))).collect();
    Ok((!fields.is_empty()).then(|| StoredItem::new(owner, fields)))
}

/// Lists the expressions that fail for some users. Invalid definitions are reported when they are written.
pub(super) fn list_warnings(owner: &str, fields: &ItemFields) -> Vec<String> {
    let definitions = parse_definitions(fields).unwrap_or_default();
    definitions
        .iter()
        .filter_map(|(name, claim)| Some(format!("claim {name} of {owner}: {}", claim.find_warning()?)))
        .collect()
}

pub(super) fn write(
    tx: &mut Tx<'_>,
    context: &ConfigContext,
    owner: &ClaimOwner,
    desired: &ItemFields,
) -> ConfigResult<()> {
    let ConfigContext { realm, caller, .. } = context;
    let definitions = parse_definitions(desired)?;
    for name in custom_claim::list(tx, realm, owner, caller)?.keys().filter(|name| !definitions.contains_key(*name)) {
        custom_claim::delete(tx, realm, owner, name, caller).into_result()?;
    }
    for (name, definition) in &definitions {
        let saved = custom_claim::set(tx, realm, owner, name, definition, caller)?.into_inner();
        saved.map_err(|error| bad_request(format!("{name}: {error}")))?;
    }
    Ok(())
}
