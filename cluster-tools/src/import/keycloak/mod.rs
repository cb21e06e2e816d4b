//! Imports a realm export from Keycloak.

mod client_scopes;
mod client_tokens;
mod clients;
mod export;
mod flows;
mod identity_sources;
mod inventory;
mod mappers;
mod placeholders;
mod realm_settings;
mod roles;
mod users;

use std::path::PathBuf;

use aws_lc_rs::digest::{SHA256, digest};
use aws_lc_rs::encoding::AsDer as _;
use aws_lc_rs::signature::{KeyPair as _, RsaKeyPair};
use base64::Engine as _;
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD};
use clap::Args;
use serde_json::Value;
use woad_admin_api::Secret;
use woad_admin_api::import::ImportRecordKind;
use zeroize::Zeroizing;

use super::{ImportPlan, RowVerdict, redirect_uris};
use crate::error::CliError;
use crate::table::array_field;
use export::RealmExport;
use inventory::Omissions;

#[derive(Args)]
pub(crate) struct ImportKeycloakArgs {
    /// Directory written by `kc.sh export --dir`, or the file written with --file.
    #[arg(long, value_name = "PATH")]
    export: PathBuf,
    /// Keycloak realm to import, if the export has several.
    #[arg(long, value_name = "NAME")]
    keycloak_realm: Option<String>,
    /// Continue even if the export has no users, or a users file is missing.
    #[arg(long)]
    incomplete: bool,
    #[arg(long, value_name = "CLIENT=URI", help = redirect_uris::HELP)]
    redirect_uri: Vec<redirect_uris::ClientRedirectUri>,
}

/// Returns a string field, or an empty string if it is missing. For a list, as component settings are, returns the
/// first element.
fn get_str<'a>(object: &'a Value, name: &str) -> &'a str {
    let value = object.get(name).map(|value| value.get(0).unwrap_or(value));
    value.and_then(Value::as_str).unwrap_or_default()
}

fn get_strs<'a>(object: &'a Value, name: &str) -> Vec<&'a str> {
    array_field(object, name).iter().filter_map(Value::as_str).collect()
}

/// Reads a number, which may also be written as a string.
fn get_u64(object: &Value, name: &str) -> Option<u64> {
    object.get(name).and_then(Value::as_u64).or_else(|| get_str(object, name).parse().ok())
}

/// Reads a boolean field, which may also be written as a string. Any other text than `true` is false.
fn get_bool(object: &Value, name: &str) -> Option<bool> {
    let text = Some(get_str(object, name)).filter(|text| !text.is_empty());
    object.get(name).and_then(Value::as_bool).or_else(|| Some(text?.eq_ignore_ascii_case("true")))
}

/// Returns whether an object is enabled, which it is by default. An unreadable value disables it.
fn is_enabled(object: &Value) -> bool {
    get_field(object, "enabled").is_null() || is_set(object, "enabled")
}

fn is_set(object: &Value, name: &str) -> bool {
    get_bool(object, name) == Some(true)
}

fn get_field<'a>(object: &'a Value, name: &str) -> &'a Value {
    object.get(name).unwrap_or(&Value::Null)
}

/// Returns a secret unless it is masked. Keycloak's console exports asterisks instead of secrets, and a vault secret is
/// only a reference.
fn unmasked_secret(secret: &str) -> Option<Secret> {
    let is_masked = secret.bytes().all(|byte| byte == b'*') || secret.starts_with("${vault.");
    (!is_masked).then(|| Secret(secret.to_owned().into()))
}

fn list_components<'a>(realm: &'a Value, kind: &str) -> &'a [Value] {
    array_field(get_field(realm, "components"), kind)
}

/// Derives a key ID as Keycloak does: the SHA-256 of the public key.
fn derive_kid(private_key: &str) -> Option<String> {
    let der = Zeroizing::new(BASE64_STANDARD.decode(private_key).ok()?);
    let pair = RsaKeyPair::from_der(&der).or_else(|_| RsaKeyPair::from_pkcs8(&der)).ok()?;
    Some(BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, pair.public_key().as_der().ok()?.as_ref())))
}

/// Adds the RSA signing keys. The active key with the highest priority continues to sign.
fn add_signing_keys(plan: &mut ImportPlan, realm: &Value) {
    let providers = list_components(realm, "org.keycloak.keys.KeyProvider")
        .iter()
        .filter(|provider| get_bool(get_field(provider, "config"), "enabled") != Some(false));
    let (mut rsa_keys, mut unsupported): (Vec<&Value>, Vec<&Value>) = providers.partition(|provider| {
        ["rsa", "rsa-generated"].contains(&get_str(provider, "providerId"))
            && get_str(get_field(provider, "config"), "keyUse") != "ENC"
    });
    unsupported
        .retain(|provider| ["ec", "ed", "java"].iter().any(|kind| get_str(provider, "providerId").starts_with(kind)));
    for other in unsupported {
        plan.reject(
            ("keys", get_str(other, "name")),
            "only RSA keys are imported: clients pick up the realm's own keys",
        );
    }
    rsa_keys.sort_by_key(|provider| {
        std::cmp::Reverse(get_str(get_field(provider, "config"), "priority").parse::<i64>().unwrap_or_default())
    });
    let mut is_signer_needed = true;
    // Very old exports have a single key at the top level.
    let legacy_key = (!get_str(realm, "privateKey").is_empty()).then_some(("privateKey", realm));
    for (name, config) in rsa_keys
        .into_iter()
        .map(|provider| (get_str(provider, "name"), get_field(provider, "config")))
        .chain(legacy_key)
    {
        let der: String = get_str(config, "privateKey").lines().filter(|line| !line.starts_with("-----")).collect();
        let Some(derived) = derive_kid(&der) else {
            let is_missing = unmasked_secret(&der).is_none();
            let reason = if is_missing {
                "the export does not have its private key"
            } else {
                "it is not a valid RSA key of 2048 bits or more"
            };
            plan.reject(("keys", name), reason);
            continue;
        };
        let kid = Some(get_str(config, "kid")).filter(|kid| !kid.is_empty()).unwrap_or(&derived).to_owned();
        let is_signing_key = get_bool(config, "active") != Some(false) && std::mem::take(&mut is_signer_needed);
        plan.source_signing_alg = plan.source_signing_alg.or(is_signing_key.then_some("RS256"));
        plan.add_record(
            ("keys", name),
            format!("key:{derived}"),
            ImportRecordKind::PrivateKey { kid, der: Secret(der.into()), signs: is_signing_key },
        );
    }
}

/// Reads the export and builds the import plan. `realm_id` and `issuer` are those of the target realm.
///
/// # Errors
/// When a file cannot be read or is missing.
pub(crate) fn build_plan(args: &ImportKeycloakArgs, realm_id: &str, issuer: &str) -> Result<ImportPlan, CliError> {
    let mut plan = plan_export(&export::load(args)?, realm_id, issuer);
    redirect_uris::replace_wildcards(&mut plan, &args.redirect_uri)?;
    Ok(plan)
}

fn plan_export(export: &RealmExport, realm_id: &str, issuer: &str) -> ImportPlan {
    let realm = &export.realm;
    let mut plan = ImportPlan::default();
    let path = format!("/realms/{}", get_str(realm, "realm"));
    if !issuer.ends_with(&path) {
        plan.report_row(
            RowVerdict::Urgent,
            ("issuer", issuer),
            format!("does not end with {path}: clients must be reconfigured"),
        );
    }
    if get_bool(realm, "enabled") == Some(false) {
        plan.report_row(
            RowVerdict::Urgent,
            ("realm", get_str(realm, "realm")),
            "is disabled in Keycloak, but realms cannot be disabled in Woad",
        );
    }
    add_signing_keys(&mut plan, realm);
    let mut omissions = Omissions::default();
    omissions.check_members("realm", "", realm);
    omissions.check_members("realm attributes", "", get_field(realm, "attributes"));
    omissions.check_members("components", "", get_field(realm, "components"));
    for scope in array_field(realm, "clientScopes") {
        omissions.check_members("client scopes", get_str(scope, "name"), scope);
    }
    realm_settings::report(&mut plan, realm, realm_id);
    roles::add_to_plan(&mut plan, &mut omissions, realm);
    let sources = identity_sources::add_to_plan(&mut plan, &mut omissions, realm, realm_id);
    let host = reqwest::Url::parse(issuer).ok().and_then(|url| url.host_str().map(str::to_owned)).unwrap_or_default();
    users::add_to_plan(&mut plan, &mut omissions, export, &sources, &host);
    clients::add_to_plan(&mut plan, &mut omissions, export, realm_id);
    omissions.report(&mut plan);
    if export.federated_count != 0 {
        let label = format!("{} users", export.federated_count);
        plan.reject(
            ("federated users", &label),
            "Keycloak has no account for them: they get one from their directory, with a different id",
        );
    }
    plan
}
