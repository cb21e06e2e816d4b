//! Imports a realm export from Keycloak.

mod clients;
mod export;
mod managers;
mod people;
mod roles;

use std::path::PathBuf;

use aws_lc_rs::digest::{SHA256, digest};
use aws_lc_rs::encoding::AsDer as _;
use aws_lc_rs::signature::{KeyPair as _, RsaKeyPair};
use base64::Engine as _;
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD};
use clap::Args;
use serde_json::Value;
use woad_admin_api::Secret;
use woad_admin_api::import::Thing;
use zeroize::Zeroizing;

use super::{Plan, Verdict};
use crate::failure::Failure;
use crate::table::list;

#[derive(Args)]
pub(crate) struct KeycloakArgs {
    /// Directory written by `kc.sh export --dir`, or the file written with --file.
    #[arg(long, value_name = "PATH")]
    export: PathBuf,
    /// Keycloak realm to import, if the export has several.
    #[arg(long, value_name = "NAME")]
    keycloak_realm: Option<String>,
    /// Continue even if the export has no users, or a users file is missing.
    #[arg(long)]
    incomplete: bool,
}

/// Returns a string field, or an empty string if it is missing. For a list, as component settings are, returns the
/// first element.
fn text<'a>(of: &'a Value, name: &str) -> &'a str {
    let value = of.get(name).map(|value| value.get(0).unwrap_or(value));
    value.and_then(Value::as_str).unwrap_or_default()
}

fn texts<'a>(of: &'a Value, name: &str) -> Vec<&'a str> {
    list(of, name).iter().filter_map(Value::as_str).collect()
}

/// Reads a boolean field, which may also be written as a string.
fn flag(of: &Value, name: &str) -> Option<bool> {
    of.get(name).and_then(Value::as_bool).or_else(|| text(of, name).parse().ok())
}

fn is(of: &Value, name: &str) -> bool {
    flag(of, name) == Some(true)
}

fn part<'a>(of: &'a Value, name: &str) -> &'a Value {
    of.get(name).unwrap_or(&Value::Null)
}

/// Returns a secret unless it is masked. Keycloak's console exports asterisks instead of secrets, and a vault secret is
/// only a reference.
fn unmasked(secret: &str) -> Option<Secret> {
    let is_masked = secret.bytes().all(|byte| byte == b'*') || secret.starts_with("${vault.");
    (!is_masked).then(|| Secret(secret.to_owned().into()))
}

fn components<'a>(realm: &'a Value, kind: &str) -> &'a [Value] {
    list(part(realm, "components"), kind)
}

/// Derives a key ID as Keycloak does: the SHA-256 of the public key.
fn kid(private: &str) -> Option<String> {
    let der = Zeroizing::new(BASE64_STANDARD.decode(private).ok()?);
    let pair = RsaKeyPair::from_der(&der).or_else(|_| RsaKeyPair::from_pkcs8(&der)).ok()?;
    Some(BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, pair.public_key().as_der().ok()?.as_ref())))
}

/// Adds the RSA signing keys. The active key with the highest priority continues to sign.
fn keys(plan: &mut Plan, realm: &Value) {
    let providers = components(realm, "org.keycloak.keys.KeyProvider")
        .iter()
        .filter(|one| flag(part(one, "config"), "enabled") != Some(false));
    let (mut all, mut others): (Vec<&Value>, Vec<&Value>) = providers.partition(|one| {
        ["rsa", "rsa-generated"].contains(&text(one, "providerId")) && text(part(one, "config"), "keyUse") != "ENC"
    });
    others.retain(|one| ["ec", "ed", "java"].iter().any(|kind| text(one, "providerId").starts_with(kind)));
    for other in others {
        plan.refuse(("keys", text(other, "name")), "only RSA keys are imported: clients pick up the realm's own keys");
    }
    all.sort_by_key(|one| std::cmp::Reverse(text(part(one, "config"), "priority").parse::<i64>().unwrap_or_default()));
    let mut signs = true;
    // Very old exports have a single key at the top level.
    let top = Some(("privateKey", realm)).filter(|_| !text(realm, "privateKey").is_empty());
    for (name, config) in all.into_iter().map(|one| (text(one, "name"), part(one, "config"))).chain(top) {
        let der: String = text(config, "privateKey").lines().filter(|line| !line.starts_with("-----")).collect();
        let Some(derived) = kid(&der) else {
            plan.refuse(("keys", name), "the export does not have its private key, or the key has fewer than 2048 bits");
            continue;
        };
        let kid = Some(text(config, "kid")).filter(|kid| !kid.is_empty()).unwrap_or(&derived).to_owned();
        let signs = flag(config, "active") != Some(false) && std::mem::take(&mut signs);
        plan.signed_by = plan.signed_by.or(signs.then_some("RS256"));
        plan.add(("keys", name), format!("key:{derived}"), Thing::PrivateKey { kid, der: Secret(der.into()), signs });
    }
}

/// Reads the export and builds the import plan. `issuer` is the issuer of the target realm.
///
/// # Errors
/// When a file can't be read or is missing.
pub(crate) fn plan(args: &KeycloakArgs, issuer: &str) -> Result<Plan, Failure> {
    let export = export::open(args)?;
    let (realm, mut plan) = (&export.realm, Plan::default());
    let path = format!("/realms/{}", text(realm, "realm"));
    if !issuer.ends_with(&path) {
        plan.say(
            Verdict::Urgent,
            ("issuer", issuer),
            format!("does not end with {path}: clients must be reconfigured"),
        );
    }
    if flag(realm, "enabled") == Some(false) {
        plan.say(Verdict::Urgent, ("realm", text(realm, "realm")), "is disabled in Keycloak, but realms can't be disabled in Woad");
    }
    keys(&mut plan, realm);
    roles::add(&mut plan, realm);
    let managers = managers::add(&mut plan, realm);
    let host = reqwest::Url::parse(issuer).ok().and_then(|url| url.host_str().map(str::to_owned)).unwrap_or_default();
    people::add(&mut plan, &export, &managers, &host);
    clients::add(&mut plan, realm);
    if export.federated != 0 {
        let what = format!("{} users", export.federated);
        plan.refuse(
            ("federated users", &what),
            "Keycloak has no account for them: they get one from their directory, with a different id",
        );
    }
    Ok(plan)
}
