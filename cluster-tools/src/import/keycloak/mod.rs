//! A realm that Keycloak has exported.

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
    /// The folder that `kc.sh export --dir` has written, or the file of --file.
    #[arg(long, value_name = "PATH")]
    export: PathBuf,
    /// Which of its realms, if it has several.
    #[arg(long, value_name = "NAME")]
    keycloak_realm: Option<String>,
    /// Go on although there are no people, or a file of them is missing.
    #[arg(long)]
    incomplete: bool,
}

/// Empty if it is not there. Of a list, as settings of components are, the first.
fn text<'a>(of: &'a Value, name: &str) -> &'a str {
    let value = of.get(name).map(|value| value.get(0).unwrap_or(value));
    value.and_then(Value::as_str).unwrap_or_default()
}

fn texts<'a>(of: &'a Value, name: &str) -> Vec<&'a str> {
    list(of, name).iter().filter_map(Value::as_str).collect()
}

/// As a boolean, or as text.
fn flag(of: &Value, name: &str) -> Option<bool> {
    of.get(name).and_then(Value::as_bool).or_else(|| text(of, name).parse().ok())
}

fn is(of: &Value, name: &str) -> bool {
    flag(of, name) == Some(true)
}

fn part<'a>(of: &'a Value, name: &str) -> &'a Value {
    of.get(name).unwrap_or(&Value::Null)
}

/// The console writes stars in place of each secret, and a vault's secret is only named.
fn unmasked(secret: &str) -> Option<Secret> {
    let is_masked = secret.bytes().all(|byte| byte == b'*') || secret.starts_with("${vault.");
    (!is_masked).then(|| Secret(secret.to_owned().into()))
}

fn components<'a>(realm: &'a Value, kind: &str) -> &'a [Value] {
    list(part(realm, "components"), kind)
}

/// Keycloak calls a key by the SHA-256 of its public half.
fn kid(private: &str) -> Option<String> {
    let der = Zeroizing::new(BASE64_STANDARD.decode(private).ok()?);
    let pair = RsaKeyPair::from_der(&der).or_else(|_| RsaKeyPair::from_pkcs8(&der)).ok()?;
    Some(BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, pair.public_key().as_der().ok()?.as_ref())))
}

/// The RSA keys that sign. The active one of the highest priority goes on to.
fn keys(plan: &mut Plan, realm: &Value) {
    let providers = components(realm, "org.keycloak.keys.KeyProvider")
        .iter()
        .filter(|one| flag(part(one, "config"), "enabled") != Some(false));
    let (mut all, mut others): (Vec<&Value>, Vec<&Value>) = providers.partition(|one| {
        ["rsa", "rsa-generated"].contains(&text(one, "providerId")) && text(part(one, "config"), "keyUse") != "ENC"
    });
    others.retain(|one| ["ec", "ed", "java"].iter().any(|kind| text(one, "providerId").starts_with(kind)));
    for other in others {
        plan.refuse(("keys", text(other, "name")), "only RSA keys come along: applications learn the realm's own");
    }
    all.sort_by_key(|one| std::cmp::Reverse(text(part(one, "config"), "priority").parse::<i64>().unwrap_or_default()));
    let mut signs = true;
    // Very old exports have one key, at the top.
    let top = Some(("privateKey", realm)).filter(|_| !text(realm, "privateKey").is_empty());
    for (name, config) in all.into_iter().map(|one| (text(one, "name"), part(one, "config"))).chain(top) {
        let der: String = text(config, "privateKey").lines().filter(|line| !line.starts_with("-----")).collect();
        let Some(derived) = kid(&der) else {
            plan.refuse(("keys", name), "the export does not have its private half, or it has fewer than 2048 bits");
            continue;
        };
        let kid = Some(text(config, "kid")).filter(|kid| !kid.is_empty()).unwrap_or(&derived).to_owned();
        let signs = flag(config, "active") != Some(false) && std::mem::take(&mut signs);
        plan.signed_by = plan.signed_by.or(signs.then_some("RS256"));
        plan.add(("keys", name), format!("key:{derived}"), Thing::PrivateKey { kid, der: Secret(der.into()), signs });
    }
}

/// Reads all. `issuer` is that of the realm here.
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
            format!("does not end with {path}: applications need new settings"),
        );
    }
    if flag(realm, "enabled") == Some(false) {
        plan.say(Verdict::Urgent, ("realm", text(realm, "realm")), "is disabled there, which a realm can't be here");
    }
    keys(&mut plan, realm);
    roles::add(&mut plan, realm);
    let managers = managers::add(&mut plan, realm);
    let host = reqwest::Url::parse(issuer).ok().and_then(|url| url.host_str().map(str::to_owned)).unwrap_or_default();
    people::add(&mut plan, &export, &managers, &host);
    clients::add(&mut plan, realm);
    if export.federated != 0 {
        let what = format!("{} people", export.federated);
        plan.refuse(
            ("federated users", &what),
            "Keycloak has no account of theirs: they get one from their directory, with another id",
        );
    }
    Ok(plan)
}
