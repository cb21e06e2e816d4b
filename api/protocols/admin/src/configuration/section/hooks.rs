//! The `hooks` section.

use raft_store_core::{Read, Tx};
use woad_admin_api::configuration::{DesiredItem, ItemFields};
use woad_admin_api::hook::SetHookRequest;
use woad_identity::authentication::hook::{self, HookSecret};
use woad_identity::transaction_step::TransactionStep as _;

use crate::call::bad_request;
use crate::configuration::item::{
    ConfigContext, ConfigResult, StoredItem, WriteReport, parse_fields, to_non_empty_fields,
};
use crate::hooks::{to_request, to_settings};

const SECRET: &str = "secret";

pub(super) fn list_names(read: &dyn Read, context: &ConfigContext) -> ConfigResult<Vec<String>> {
    Ok(hook::list(read, &context.realm, &context.caller)?.into_keys().collect())
}

pub(super) fn read(read: &dyn Read, context: &ConfigContext, name: &str) -> ConfigResult<Option<StoredItem>> {
    let Some(settings) = hook::list(read, &context.realm, &context.caller)?.remove(name) else { return Ok(None) };
    let secrets_set_at_ms = hook::find_secret_time_ms(read, &context.realm, name, &context.caller)?.unwrap_or(0);
    Ok(Some(StoredItem { secrets_set_at_ms, ..StoredItem::new(&name, to_non_empty_fields(&to_request(settings))) }))
}

/// Warns of a new hook whose signing key would be generated, because applying files shows no secrets.
pub(super) fn list_warnings(
    state: &dyn Read,
    context: &ConfigContext,
    desired: &DesiredItem,
    fields: &ItemFields,
) -> ConfigResult<Vec<String>> {
    let name = &desired.name;
    let is_signed = fields
        .get("format")
        .and_then(|format| format.as_str())
        .is_none_or(|format| !format.eq_ignore_ascii_case("authzen"));
    let is_unknown = is_signed && desired.secrets.is_empty() && read(state, context, name)?.is_none();
    let warning = format!(
        "hook {name} has no secret, so its signing key is not shown: add one, or run woadctl hook set {name} --rotate-secret"
    );
    Ok(is_unknown.then_some(warning).into_iter().collect())
}

pub(super) fn write(
    tx: &mut Tx<'_>,
    context: &ConfigContext,
    desired: &DesiredItem,
    fields: &ItemFields,
    random: &[u8; 32],
) -> ConfigResult<WriteReport> {
    if let Some(field) = desired.secrets.keys().find(|field| *field != SECRET) {
        return Err(bad_request(format!("{field}: only a hook's secret can be read from a variable or a file")).into());
    }
    let request: SetHookRequest = parse_fields(fields)?;
    if request.secret.is_some() || request.rotate_secret {
        return Err(bad_request("secret: write {env: NAME} or {file: PATH}, and change its value to rotate it").into());
    }
    let secret =
        desired.secrets.get(SECRET).map_or(HookSecret::KeepOrGenerate(random), |secret| HookSecret::Set(&secret.0));
    let saved =
        hook::set(tx, &context.realm, &desired.name, &to_settings(request), secret, &context.caller).into_result()?;
    let changed_secrets = desired.secrets.keys().filter(|_| saved.has_new_secret).cloned().collect();
    Ok(WriteReport { changed_secrets, ..WriteReport::default() })
}

pub(super) fn delete(tx: &mut Tx<'_>, context: &ConfigContext, name: &str) -> ConfigResult<()> {
    Ok(hook::delete(tx, &context.realm, name, &context.caller).into_result()?)
}
