//! The `clients` section. Dynamically registered clients are excluded, because they belong to their registrants.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use raft_store_core::{Freshness, Read, StoredRecord, Tx, View};
use serde_json::Value;
use woad_admin_api::Secret;
use woad_admin_api::configuration::{DesiredItem, ItemFields};
use woad_admin_api::duration::parse_seconds;
use woad_connectors::SourceRequestContext;
use woad_http::Problem;
use woad_identity::clients::client::{
    self, ClientPatch, ClientSecret, MAX_PAGE, MIN_SECRET_CHARS, NewClient, RevocationScope,
};
use woad_identity::transaction_step::{self, TransactionStep as _};
use woad_identity::{ClientId, RecordKey as _, access};

use super::{NamePage, PreparedInput};
use crate::call::bad_request;
use crate::configuration::item::{
    ConfigContext, ConfigResult, StoredItem, WriteReport, parse_fields, to_all_fields, to_non_empty_fields, zero_value,
};

const SECRET: &str = "secret";
/// Only the values extracted from the SAML metadata are stored, so it is handled like a secret.
const METADATA: &str = "saml_metadata";
const METADATA_URL: &str = "saml_metadata_url";
const ENTITY_ID: &str = "saml_entity_id";
const ACS_URL: &str = "saml_acs_url";
const LOGOUT_URI: &str = "backchannel_logout_uri";
/// How long the old secret stays valid when the file's secret changes. It is not stored.
const KEEP_OLD: &str = "keep_old_secret";
const DISABLED: &str = "disabled";
const AUTH_METHOD: &str = "token_endpoint_auth_method";
/// Files do not describe owners, so the fields that restrict owners are neither exported nor reset.
const OWNER_FIELDS: [&str; 2] = ["owner_scope", "locked_fields"];

/// The fields that can be set, each with the value null.
static SETTABLE_FIELDS: LazyLock<ItemFields> = LazyLock::new(|| {
    let mut fields = to_all_fields(&ClientPatch::default());
    fields.extend(
        ["saml_name_id", "saml_attributes", "saml_encrypt", "saml_minimum_context", METADATA_URL, ENTITY_ID, ACS_URL]
            .map(|name| (name.to_owned(), Value::Null)),
    );
    fields.retain(|name, _| !OWNER_FIELDS.contains(&name.as_str()));
    fields
});

fn parse_id(name: &str) -> Result<ClientId, Problem> {
    ClientId::parse(name).map_err(|_| bad_request("A client ID must be visible ASCII, at most 256 characters"))
}

pub(super) fn list_names(view: &View<'_>, context: &ConfigContext, after: Option<&str>) -> ConfigResult<NamePage> {
    let page = context.authorize_read(view)?.clients(after.map(parse_id).transpose()?.as_ref(), MAX_PAGE)?;
    let names = page
        .iter()
        .filter(|stored_client| !stored_client.row.dynamically_registered)
        .map(|stored_client| stored_client.client_id().to_string())
        .collect();
    Ok((names, page.last().filter(|_| page.len() == MAX_PAGE).map(|last| last.client_id().to_string())))
}

pub(super) fn read(read: &dyn Read, context: &ConfigContext, name: &str) -> ConfigResult<Option<StoredItem>> {
    let Some(stored) = context.authorize_read(read)?.client(&parse_id(name)?)? else { return Ok(None) };
    if stored.row.dynamically_registered {
        return Err(bad_request("This client was registered dynamically and belongs to its registrant").into());
    }
    let mut fields =
        to_non_empty_fields(&crate::clients::to_client_object(read, &context.realm, &stored.key.1, &stored.row)?);
    fields.retain(|name, _| SETTABLE_FIELDS.contains_key(name));
    // A file has only the fields that do not follow from the metadata, or it would contradict the next version.
    if let Some(saml) = &stored.row.saml {
        let is_refreshed = !saml.metadata_url.is_empty();
        fields.retain(|name, _| match name.as_str() {
            ENTITY_ID => saml.is_manual,
            "redirect_uris" => !saml.is_manual && !is_refreshed,
            LOGOUT_URI => !is_refreshed || saml.service_provider.soap_logout_url != stored.row.backchannel_logout_uri,
            _ => true,
        });
        // An empty URI switches SOAP logout off, whereas an omitted one follows the metadata.
        if is_refreshed && saml.service_provider.soap_logout_url != stored.row.backchannel_logout_uri {
            fields.entry(LOGOUT_URI).or_insert_with(|| "".into());
        }
    }
    fields.extend((!stored.row.active).then(|| (DISABLED.to_owned(), true.into())));
    let secrets_set_at_ms = stored.row.secrets.iter().map(|secret| secret.created_ms).max().unwrap_or_default();
    Ok(Some(StoredItem { secrets_set_at_ms, ..StoredItem::new(&name, fields) }))
}

/// Adds the omitted fields whose defaults depend on other fields, so that they are not unset.
fn add_implied_fields(fields: &mut ItemFields) {
    let method = if fields.contains_key("workload_issuer") { "workload_identity" } else { "client_secret_basic" };
    fields.entry(AUTH_METHOD).or_insert_with(|| method.into());
    let is_true = |name| fields.get(name) == Some(&Value::Bool(true));
    if is_true("fapi2") {
        let uses_dpop = !is_true("tls_client_certificate_bound_access_tokens");
        for (name, value) in [
            ("require_pushed_authorization_requests", true),
            ("reuse_refresh_token", true),
            ("dpop_bound_access_tokens", uses_dpop),
        ] {
            fields.entry(name).or_insert(value.into());
        }
    }
}

fn parse_overlap(desired: &ItemFields) -> Result<Option<u32>, Problem> {
    let Some(value) = desired.get(KEEP_OLD) else { return Ok(None) };
    let seconds = parse_seconds(&value.as_str().map_or_else(|| value.to_string(), str::to_owned)).ok();
    let valid = seconds.filter(|seconds| (1..=client::MAX_OVERLAP_SECONDS).contains(seconds));
    valid.map(Some).ok_or_else(|| bad_request(format!("{KEEP_OLD}: must be a duration of at most 90 days, such as 7d")))
}

/// Builds a patch of the fields that differ. An omitted field is unset.
fn build_patch(desired: &ItemFields, old: Option<&StoredItem>, metadata: Option<&str>) -> Result<ClientPatch, Problem> {
    let mut patch_fields = desired.clone();
    let stored = old.map_or_default(|old| old.fields.clone());
    if let Some(field) = [SECRET, METADATA].into_iter().find(|field| patch_fields.contains_key(*field)) {
        return Err(bad_request(format!(
            "{field}: must be given by reference, as {{file: PATH}} or {{env: VARIABLE}}"
        )));
    }
    if let Some(field) =
        OWNER_FIELDS.into_iter().chain(["metadata_document"]).find(|field| patch_fields.contains_key(*field))
    {
        return Err(bad_request(format!("{field}: a file cannot set it; use woadctl client update")));
    }
    patch_fields.remove(KEEP_OLD);
    add_implied_fields(&mut patch_fields);
    // A new client would get the realm's default scopes, and lose them at the next apply.
    patch_fields.entry("scope").or_insert_with(|| "".into());
    let follows_metadata = |name: &str| metadata.is_some() && matches!(name, "redirect_uris" | LOGOUT_URI);
    for (name, value) in stored.iter().filter(|(name, _)| !follows_metadata(name)) {
        patch_fields.entry(name).or_insert_with(|| zero_value(value));
    }
    patch_fields.retain(|name, value| name != DISABLED && stored.get(name) != Some(value));
    Ok(ClientPatch {
        saml_metadata: metadata.map(str::to_owned),
        resets_saml_logout_uri: !desired.contains_key(LOGOUT_URI),
        allows_forward_references: true,
        ..parse_fields(&patch_fields)?
    })
}

/// Fetches the SAML metadata of a client whose file has only its URL. An unchanged URL is left to the hourly refresh, so
/// that an application's outage does not prevent other changes.
pub(super) async fn fetch_metadata(context: &ConfigContext, desired: &DesiredItem) -> Result<Option<String>, Problem> {
    let Some(fields) = desired.fields.as_ref().filter(|fields| fields.contains_key(METADATA_URL)) else {
        return Ok(None);
    };
    let request = context.renewed_request();
    let read_saml = |view: &View<'_>| {
        let client = context.authorize_read(view)?.client(&parse_id(&desired.name)?)?;
        ConfigResult::Ok(client.and_then(|stored| stored.row.saml))
    };
    let stored = context
        .services
        .store
        .view(&request, Freshness::Linearizable, |view| transaction_step::split_abort(read_saml(view)));
    let is_unchanged = stored.await?.value?.is_some_and(|saml| {
        let expected = [(METADATA_URL, &saml.metadata_url), (ENTITY_ID, &saml.service_provider.entity_id)];
        expected.into_iter().all(|(name, value)| fields.get(name).is_none_or(|field| field.as_str() == Some(value)))
    });
    if is_unchanged || desired.secrets.contains_key(METADATA) {
        return Ok(None);
    }
    let saml_metadata_url = fields.get(METADATA_URL).and_then(Value::as_str).map(str::to_owned);
    let mut patch = ClientPatch { saml_metadata_url, ..ClientPatch::default() };
    let request_context = SourceRequestContext { services: &context.services, request, caller: context.caller.clone() };
    crate::clients::fetch_saml_metadata(&request_context, &context.realm, &mut patch).await?;
    Ok(patch.saml_metadata)
}

/// Lists the fields in a file that SAML overrides or leaves without effect. Invalid fields are reported by the plan.
pub(super) fn list_saml_warnings(
    view: &View<'_>,
    context: &ConfigContext,
    desired: &DesiredItem,
    fields: &ItemFields,
) -> ConfigResult<Vec<String>> {
    let metadata = desired.secrets.get(METADATA).map(|text| text.0.as_str());
    let (Ok(id), Ok(patch)) = (parse_id(&desired.name), build_patch(fields, None, metadata)) else {
        return Ok(Vec::new());
    };
    let stored = context.authorize_read(view)?.client(&id)?;
    let mut warnings = patch.list_saml_overrides(stored.as_ref().map(|stored| &stored.row), view.level());
    let mut row = stored.map_or_default(|stored| stored.row);
    if row.saml.is_some() || patch.describes_service_provider() {
        row.scope = patch.scope.unwrap_or_default();
        row.saml.get_or_insert_default().attributes = patch.saml_attributes.unwrap_or_default();
        let client = StoredRecord::<client::Clients>::uncommitted((context.realm.clone(), id), row);
        if client.row.scopes().is_ok() {
            warnings.extend(
                client::list_claim_warnings(view, &context.load_realm(view)?, &client)?.iter().map(ToString::to_string),
            );
        }
    }
    Ok(warnings.into_iter().map(|warning| format!("client {}: {warning}", desired.name)).collect())
}

pub(super) fn write(
    tx: &mut Tx<'_>,
    context: &ConfigContext,
    name: &str,
    desired: &ItemFields,
    secrets: &BTreeMap<String, Secret>,
    old: Option<&StoredItem>,
    prepared: &PreparedInput,
) -> ConfigResult<WriteReport> {
    if let Some(other) = secrets.keys().find(|field| ![SECRET, METADATA].contains(&field.as_str())) {
        return Err(bad_request(format!("{other}: only {SECRET} and {METADATA} can be given by reference")).into());
    }
    let id = parse_id(name)?;
    let realm = context.load_realm(tx)?;
    let caller = &context.caller;
    let mut written = WriteReport::default();
    let invalid_secret =
        || bad_request(format!("{SECRET}: must be {MIN_SECRET_CHARS} to 512 printable ASCII characters"));
    let secret =
        secrets.get(SECRET).map(|text| ClientSecret::from_existing(&text.0).ok_or_else(invalid_secret)).transpose()?;
    let disabled = desired
        .get(DISABLED)
        .map_or(Some(false), Value::as_bool)
        .ok_or_else(|| bad_request("disabled: must be true or false"))?;
    let overlap = parse_overlap(desired)?;
    let mut fields = build_patch(
        desired,
        old,
        secrets.get(METADATA).map(|text| text.0.as_str()).or(prepared.saml_metadata.as_deref()),
    )?;
    fields.is_saml_metadata_fetched = prepared.saml_metadata.is_some();
    if fields.saml_metadata.is_none() && desired.contains_key(METADATA_URL) && !desired.contains_key(LOGOUT_URI) {
        let saml = context.authorize_read(tx)?.client(&id)?.and_then(|stored| stored.row.saml);
        fields.backchannel_logout_uri = saml.map(|saml| saml.service_provider.soap_logout_url);
    }
    // Files from release 0.3 lack this field, and applying them must not remove roles from a client's tokens.
    if !desired.contains_key("role_audiences")
        && context.authorize_read(tx)?.client(&id)?.is_some_and(|client| client.row.has_legacy_role_access())
    {
        fields.role_audiences = None;
    }
    crate::clients::validate_redirect_uris(&fields)?;
    crate::clients::validate_access_lists(tx, &realm.key, &id, &fields)??;
    let read_service_provider = |tx: &Tx<'_>| {
        ConfigResult::Ok(
            context
                .authorize_read(tx)?
                .client(&id)?
                .and_then(|stored_client| stored_client.row.saml)
                .map(|saml| saml.service_provider),
        )
    };
    let before = read_service_provider(tx)?;
    if old.is_some() {
        client::update(tx, &realm, &id, &fields, caller).into_result()?;
    } else {
        access::authorize_chosen_client_id(tx, &realm.key, caller, &id)?;
        let new = NewClient { id: id.clone(), fields, dynamically_registered: false };
        let generated = ClientSecret::from_random(&prepared.random);
        client::create(tx, &realm, &new, secret.as_ref().unwrap_or(&generated), caller).into_result()?;
    }
    if let Some(secret) = &secret {
        let differs = !client::is_current_secret(tx, &realm.key, &id, secret, caller)?;
        if let Some(seconds) = overlap.filter(|_| differs) {
            client::rotate_secret_with_overlap(tx, &realm.key, &id, secret, seconds, caller).into_result()?;
        } else if differs {
            client::rotate_secret(tx, &realm.key, &id, secret, RevocationScope::SecretOnly, caller).into_result()?;
        }
        written.changed_secrets.extend((differs || old.is_none()).then(|| SECRET.to_owned()));
    }
    written.changed_secrets.extend((read_service_provider(tx)? != before).then(|| METADATA.to_owned()));
    client::set_active(tx, &realm.key, &id, !disabled, caller).into_result()?;
    Ok(written)
}

pub(super) fn delete(tx: &mut Tx<'_>, context: &ConfigContext, name: &str) -> ConfigResult<()> {
    Ok(client::delete(tx, &context.realm, &parse_id(name)?, &context.caller).into_result()?)
}
