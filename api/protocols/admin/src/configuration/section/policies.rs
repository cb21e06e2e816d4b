//! The sections for application, scope and exchange policies. Each set changes in one transaction, so no request sees a
//! partial set.

use std::collections::BTreeMap;

use http::StatusCode;
use raft_store_core::{Read, Tx, View};
use serde::Deserialize;
use serde_json::Value;
use woad_admin_api::configuration::{ItemFields, LIST};
use woad_authorization::policy::{self as cedar, PolicyChange, PolicySetFiles};
use woad_http::{Problem, run_blocking};
use woad_identity::protocols::oauth::exchange;
use woad_identity::tokens::scope_policy;
use woad_identity::transaction_step::{HandlerError, TransactionStep as _};
use woad_identity::{ClientId, DomainError, GroupId, RecordKey as _, UserId};

use crate::configuration::item::{ConfigContext, ConfigResult, StoredItem, parse_fields, to_all_fields};
use crate::exchange_policies::ExchangePolicyView;
use crate::scope_policies::ScopePolicyView;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PolicyListConfig<T> {
    list: Vec<T>,
}

/// Builds a list item with sorted entries, because the order of policies has no meaning.
fn to_list_item(entries: Vec<ItemFields>) -> StoredItem {
    let drop_empty_fields = |mut entry: ItemFields| {
        entry.retain(|_, value| *value != "");
        Value::Object(entry)
    };
    let mut entries: Vec<Value> = entries.into_iter().map(drop_empty_fields).collect();
    entries.sort_by_cached_key(Value::to_string);
    StoredItem { fields: ItemFields::from_iter([(LIST.to_owned(), entries.into())]), ..StoredItem::default() }
}

/// Removes the first equal element from the list. Returns whether there was one.
fn remove_first<T: PartialEq>(items: &mut Vec<T>, target: &T) -> bool {
    items.iter().position(|other| other == target).map(|position| items.remove(position)).is_some()
}

pub(super) fn read_scope_policies(read: &dyn Read, context: &ConfigContext) -> ConfigResult<StoredItem> {
    let access = context.authorize_read(read)?;
    let mut entries = Vec::new();
    for stored in access.policies()? {
        let mut policy = ScopePolicyView::from_stored(&stored)?.policy;
        if let Some(Ok(id)) = policy.group.as_deref().map(GroupId::parse) {
            // A policy for a group that release 0.3 deleted has no effect, and could not be applied anywhere.
            let Some(name) = access.full_name(id)? else { continue };
            policy.group = Some(name);
        }
        if let Some(Ok(id)) = policy.user.as_deref().map(UserId::parse) {
            let Some(name) = access.user(id)?.map(|user| user.row.user_name) else { continue };
            let is_ambiguous = UserId::parse(&name).is_ok() || name.starts_with("name:");
            policy.user = Some(if is_ambiguous { format!("name:{name}") } else { name });
        }
        entries.push(to_all_fields(&policy));
    }
    Ok(to_list_item(entries))
}

pub(super) fn write_scope_policies(tx: &mut Tx<'_>, context: &ConfigContext, desired: &ItemFields) -> ConfigResult<()> {
    let PolicyListConfig { list } = parse_fields(desired)?;
    let access = context.authorize_read(tx)?;
    let resolve = |policy: &woad_admin_api::scope_policy::ScopePolicyRequest| match crate::scope_policies::parse_fields(
        policy, access,
    ) {
        Err(HandlerError::Response(problem)) if problem.status() == StatusCode::NOT_FOUND => {
            let name = policy.group.as_deref().or(policy.user.as_deref()).unwrap_or_default();
            Err(Problem::new(StatusCode::NOT_FOUND, format!("{}: {name}", problem.detail())).into())
        }
        fields => fields,
    };
    let mut missing = list.iter().map(resolve).collect::<Result<Vec<_>, _>>()?;
    for stored in access.policies()? {
        if !remove_first(&mut missing, &stored.row.to_fields()?) {
            scope_policy::delete(tx, &context.realm, stored.id(), None, &context.caller).into_result()?;
        }
    }
    for fields in missing {
        scope_policy::create(tx, &context.realm, &fields, &context.caller).into_result()?;
    }
    Ok(())
}

pub(super) fn read_exchange_policies(read: &dyn Read, context: &ConfigContext) -> ConfigResult<StoredItem> {
    let to_entry = |stored| ConfigResult::Ok(to_all_fields(&ExchangePolicyView::from_stored(&stored)?.policy));
    Ok(to_list_item(
        context.authorize_read(read)?.exchange_policies()?.into_iter().map(to_entry).collect::<Result<_, _>>()?,
    ))
}

pub(super) fn write_exchange_policies(
    tx: &mut Tx<'_>,
    context: &ConfigContext,
    desired: &ItemFields,
) -> ConfigResult<()> {
    let PolicyListConfig { list } = parse_fields(desired)?;
    let mut missing = list.iter().map(crate::exchange_policies::parse_fields).collect::<Result<Vec<_>, _>>()?;
    for stored in context.authorize_read(tx)?.exchange_policies()? {
        if !remove_first(&mut missing, &stored.row.to_fields()?) {
            exchange::policy::delete(tx, &context.realm, stored.id(), &context.caller).into_result()?;
        }
    }
    for fields in missing {
        exchange::policy::create(tx, &context.realm, &fields, &context.caller).into_result()?;
    }
    Ok(())
}

pub(super) fn list_applications(view: &View<'_>, context: &ConfigContext) -> ConfigResult<Vec<String>> {
    Ok(cedar::list_applications(view, &context.realm, &context.caller)?
        .into_iter()
        .map(|(id, _)| id.to_string())
        .collect())
}

pub(super) fn read_application_policies(
    read: &dyn Read,
    context: &ConfigContext,
    name: &str,
) -> ConfigResult<Option<StoredItem>> {
    let access = context.authorize_read(read)?;
    if ClientId::parse(name).ok().map(|id| access.client(&id)).transpose()?.flatten().is_none() {
        return Ok(None);
    }
    let files = PolicySetFiles::read(read, &context.realm, name, None, &context.caller)?.files;
    Ok((!files.is_empty()).then(|| StoredItem::new(&name, to_all_fields(&files))))
}

pub(super) fn write_application_policies(
    tx: &mut Tx<'_>,
    context: &ConfigContext,
    name: &str,
    desired: &ItemFields,
) -> ConfigResult<()> {
    let files =
        parse_fields::<BTreeMap<String, String>>(desired)?.into_iter().map(|(name, text)| (name, Some(text))).collect();
    let change = PolicyChange { files, remove_unlisted: true, ..PolicyChange::default() };
    let before = PolicySetFiles::read_for_change(tx, &context.realm, name, &change, &context.caller)?;
    let checked = run_blocking(|| change.validate(before)).map_err(|error| Problem::from(DomainError::from(error)))?;
    cedar::save(tx, &context.realm, name, &checked, &context.caller)?;
    Ok(())
}

/// Returns the defects of the stored policy files that stay unchanged.
pub(super) fn list_warnings(
    view: &View<'_>,
    context: &ConfigContext,
    name: &str,
    desired: &ItemFields,
) -> ConfigResult<Vec<String>> {
    let Some(stored) = read_application_policies(view, context, name)? else { return Ok(Vec::new()) };
    let normalised_text = |files: &ItemFields, file: &str| {
        Some(files.get(file)?.as_str()?.trim_start_matches('\u{feff}').replace("\r\n", "\n"))
    };
    let mut defects = run_blocking(|| cedar::list_stored_defects(view, &context.realm, name, &context.caller))?;
    defects.retain(|defect| {
        defect
            .split_once(':')
            .is_some_and(|(file, _)| normalised_text(&stored.fields, file) == normalised_text(desired, file))
    });
    Ok(defects.into_iter().map(|defect| format!("application_policies {name}: {defect}")).collect())
}
