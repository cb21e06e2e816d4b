//! Saves, lists and deletes hooks.

use std::collections::{BTreeMap, BTreeSet};

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use raft_store_core::{AbortError, DAY_MS, Read, Table as _, Tx, TxDecision};
use serde_json::{Value, json};
use url::Url;
use zeroize::Zeroizing;

use super::endpoint::unseal;
use super::record::{self, Hook, HookPoint, Hooks};
use super::settings::{HookError, HookSettings, MAX_HOOKS};
use crate::access::{self, Caller, Permission};
use crate::authentication::sign_in_rule::RuleTarget;
use crate::clients::client::{self, Clients};
use crate::ids::{ClientId, RealmId};
use crate::realms::realm;
use crate::{TxResult, fail};

/// The prefix of a signing key (Standard Webhooks).
const KEY_PREFIX: &str = "whsec_";
const MAX_CREDENTIAL_BYTES: usize = 4096;

/// The change of a hook's secret.
#[derive(Clone, Copy)]
pub enum HookSecret<'a> {
    /// The stored secret is kept. If a signing key is needed, it is generated from these fresh random bytes.
    KeepOrGenerate(&'a [u8; 32]),
    /// A signing key is generated from these fresh random bytes.
    Generate(&'a [u8; 32]),
    /// The signing key or, for a decision service, the bearer token or client secret.
    Set(&'a str),
}

/// The result of saving a hook.
#[derive(Default)]
pub struct SavedHook {
    /// The settings as they are stored.
    pub settings: HookSettings,
    /// The signing key, if it was generated. It is not shown again.
    pub generated_key: Option<Zeroizing<String>>,
    /// Whether the secret differs from the stored one.
    pub has_new_secret: bool,
}

/// Returns the servers that get a decision service's secret, or the tokens that are obtained with it.
fn list_secret_recipients(hook: &Hook) -> [Option<url::Origin>; 2] {
    [&hook.url, &hook.token_url].map(|url| Url::parse(url).ok().map(|url| url.origin()))
}

/// Returns the secret to store, if it is not kept.
fn resolve_secret(
    hook: &Hook,
    old: Option<&Hook>,
    secret: HookSecret<'_>,
) -> Result<Option<Zeroizing<Vec<u8>>>, HookError> {
    let invalid = |reason| HookError::InvalidField("secret", reason);
    let bytes = match secret {
        HookSecret::Set(text) if hook.is_authzen => {
            let text = text.trim();
            let is_valid = text.len() <= MAX_CREDENTIAL_BYTES && text.bytes().all(|byte| byte.is_ascii_graphic());
            is_valid
                .then(|| text.as_bytes().to_vec())
                .ok_or(invalid("must be at most 4096 visible ASCII characters"))?
        }
        HookSecret::Set(text) => {
            let key = BASE64_STANDARD.decode(text.trim().trim_start_matches(KEY_PREFIX)).ok();
            key.filter(|key| (24..=64).contains(&key.len()))
                .ok_or(invalid("must be whsec_ followed by 24 to 64 bytes in Base64"))?
        }
        HookSecret::Generate(_) if hook.is_authzen => return Err(invalid("a decision service has no signing key")),
        HookSecret::KeepOrGenerate(_) if hook.is_authzen => {
            return match old.filter(|old| !old.secret.is_empty()) {
                Some(old) if list_secret_recipients(old) != list_secret_recipients(hook) => {
                    Err(invalid("the stored secret is not sent to a different server: specify it again"))
                }
                None if !hook.token_url.is_empty() => Err(invalid("is required with token_url")),
                _ => Ok(None),
            };
        }
        HookSecret::KeepOrGenerate(_) if old.is_some() => return Ok(None),
        HookSecret::KeepOrGenerate(random) | HookSecret::Generate(random) => random.to_vec(),
    };
    Ok(Some(Zeroizing::new(bytes)))
}

/// Writes or deletes a hook, and the flags by which requests know that there are hooks to read.
fn store(tx: &mut Tx<'_>, realm: &RealmId, name: &str, hook: Option<Hook>) -> Result<(), AbortError> {
    // No write here adds a key to a unique index, so none fails with `DuplicateKeyError`.
    let key = (realm.clone(), name.to_owned());
    let old = record::get(tx, realm, name)?.map(|old| old.row);
    let affected: BTreeSet<String> = old.iter().chain(&hook).flat_map(|hook| hook.clients.clone()).collect();
    match hook {
        Some(hook) => drop(tx.put::<Hooks>(key, hook)?),
        None => drop(tx.delete::<Hooks>(&key)?),
    }
    let hooks = record::load_all(tx, realm)?;
    for id in affected.iter().filter_map(|id| ClientId::parse(id).ok()) {
        let has_hooks = hooks.iter().any(|hook| hook.row.clients.iter().any(|listed| listed == id.as_str()));
        if let Some(mut stored) = client::get(tx, realm, &id)?.filter(|stored| stored.row.has_token_hooks != has_hooks)
        {
            stored.row.has_token_hooks = has_hooks;
            let _ = tx.put::<Clients>(stored.key, stored.row)?;
        }
    }
    realm::update_extension_use(tx, realm, |flags| {
        [flags.registration_hooks, flags.sign_in_hooks, flags.token_hooks] =
            HookPoint::ALL.map(|point| hooks.iter().any(|hook| hook.row.is_enabled_at(point)));
    })
}

fn check_references(
    read: &dyn Read,
    realm: &RealmId,
    hook: &Hook,
    old: Option<&Hook>,
) -> Result<Option<HookError>, AbortError> {
    match old {
        None if record::load_all(read, realm)?.len() >= MAX_HOOKS => return Ok(Some(HookError::TooMany)),
        // The secret of one format must not be used for the other.
        Some(old) if old.is_authzen != hook.is_authzen => {
            return Ok(Some(HookError::InvalidField("format", "cannot be changed: create another hook")));
        }
        _ => {}
    }
    for id in &hook.clients {
        if ClientId::parse(id).ok().map(|id| client::get(read, realm, &id)).transpose()?.flatten().is_none() {
            return Ok(Some(HookError::ClientNotFound(crate::text::to_single_line(id, 255))));
        }
    }
    Ok(None)
}

/// Creates a hook or replaces its settings. Only administrators may, because a hook receives users' data and can deny
/// them access. A replaced signing key also signs for one more day.
///
/// # Errors
/// Inner error: see [`HookError`]; nothing is written then.
pub fn set(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    name: &str,
    settings: &HookSettings,
    secret: HookSecret<'_>,
    caller: &Caller,
) -> TxResult<SavedHook, HookError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    if tx.level() < Hooks::SINCE {
        return fail(HookError::UpgradeNotFinalised);
    }
    if RealmId::parse(name).is_err() {
        return fail(HookError::InvalidField("name", "must consist of lower-case letters, digits and inner hyphens"));
    }
    let old = record::get(tx, realm, name)?.map(|old| old.row);
    let parsed = settings.to_stored().and_then(|hook| Ok((resolve_secret(&hook, old.as_ref(), secret)?, hook)));
    let (new_secret, mut hook) = match parsed {
        Ok(parsed) => parsed,
        Err(error) => return fail(error),
    };
    if let Some(error) = check_references(tx, realm, &hook, old.as_ref())? {
        return fail(error);
    }
    let key = (realm.clone(), name.to_owned());
    let before = old.clone().unwrap_or_default();
    let stored_secret = unseal(tx, &key, &before.secret)?;
    let new_secret = new_secret.filter(|new| *new != stored_secret);
    let now = tx.now();
    (hook.secret, hook.secret_set_ms, hook.previous_secret, hook.previous_secret_until_ms) = match &new_secret {
        None => (before.secret, before.secret_set_ms, before.previous_secret, before.previous_secret_until_ms),
        Some(new) if hook.is_authzen => (tx.seal::<Hooks>(&key, new)?.0, now.0, Vec::new(), 0),
        Some(new) => (tx.seal::<Hooks>(&key, new)?.0, now.0, before.secret, now.plus_ms(DAY_MS).0),
    };
    let saved = HookSettings::from_stored(&hook)?;
    if old.as_ref() == Some(&hook) {
        return Ok(TxDecision::NoWrite(Ok(SavedHook { settings: saved, ..SavedHook::default() })));
    }
    store(tx, realm, name, Some(hook))?;
    // A URL's path or query may contain a credential.
    let server = Url::parse(&saved.url).map_or_default(|url| url.origin().ascii_serialization());
    let changes = json!({
        "point": saved.point,
        "format": saved.format,
        "server": server,
        "clients": saved.clients,
        "attributes": saved.attributes,
        "on_failure": saved.on_failure,
        "disabled": saved.disabled,
        "new_secret": new_secret.is_some(),
    });
    write_access.record_event(tx, "hook.save", name, changes)?;
    let generated = new_secret.as_ref().filter(|_| !matches!(secret, HookSecret::Set(_)));
    let generated_key = generated.map(|key| Zeroizing::new(format!("{KEY_PREFIX}{}", BASE64_STANDARD.encode(key))));
    Ok(TxDecision::Commit(Ok(SavedHook { settings: saved, generated_key, has_new_secret: new_secret.is_some() })))
}

/// Disables or enables a hook, and keeps its other settings.
///
/// # Errors
/// Inner error: there is no such hook.
pub fn set_disabled(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    name: &str,
    disabled: bool,
    caller: &Caller,
) -> TxResult<(), HookError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let Some(stored) = record::get(tx, realm, name)? else { return fail(HookError::NotFound) };
    if stored.row.disabled == disabled {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    store(tx, realm, name, Some(Hook { disabled, ..stored.row }))?;
    write_access.record_event(tx, "hook.save", name, json!({ "disabled": disabled }))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Deletes a hook. The attributes that it has set remain.
///
/// # Errors
/// Inner error: there is no such hook.
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, name: &str, caller: &Caller) -> TxResult<(), HookError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    if record::get(tx, realm, name)?.is_none() {
        return fail(HookError::NotFound);
    }
    store(tx, realm, name, None)?;
    write_access.record_event(tx, "hook.delete", name, Value::Null)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Removes a client that is being deleted from all hooks.
pub(crate) fn remove_client(tx: &mut Tx<'_>, realm: &RealmId, id: &ClientId) -> Result<(), AbortError> {
    for mut hook in record::load_all(tx, realm)? {
        if hook.row.clients.iter().any(|listed| listed == id.as_str()) {
            hook.row.clients.retain(|listed| listed != id.as_str());
            // Cannot fail with `DuplicateKeyError`: the table has no unique index.
            let _ = tx.put::<Hooks>(hook.key, hook.row)?;
        }
    }
    Ok(())
}

/// Lists the names of the hooks that list a client.
pub(crate) fn list_for_client(read: &dyn Read, realm: &RealmId, id: &str) -> Result<Vec<String>, AbortError> {
    let hooks = record::load_all(read, realm)?.into_iter();
    Ok(hooks.filter(|hook| hook.row.clients.iter().any(|listed| listed == id)).map(|hook| hook.key.1).collect())
}

/// Lists a realm's hooks by name. A URL may contain a credential, so only administrators see more than its origin.
///
/// # Errors
/// When the caller may not read the realm, or storage fails.
pub fn list(read: &dyn Read, realm: &RealmId, caller: &Caller) -> Result<BTreeMap<String, HookSettings>, AbortError> {
    access::authorize_read(read, realm, caller, Permission::ReadRealm)?;
    let shows_urls = access::check_permissions(read, realm, caller, &[Permission::Administer])? == [true];
    let mut hooks = BTreeMap::new();
    for mut hook in record::load_all(read, realm)? {
        for url in
            [&mut hook.row.url, &mut hook.row.redirect_url, &mut hook.row.token_url].into_iter().filter(|_| !shows_urls)
        {
            *url = Url::parse(url).map_or_default(|url| url.origin().ascii_serialization());
        }
        hooks.insert(hook.key.1, HookSettings::from_stored(&hook.row)?);
    }
    Ok(hooks)
}

/// Lists the enabled hooks that a token depends on: those of its clients and, for a user, the sign-in hooks.
///
/// # Errors
/// When the caller may not read the realm, or storage fails.
pub fn list_for_token(
    read: &dyn Read,
    realm: &RealmId,
    target: RuleTarget<'_>,
    has_user: bool,
    caller: &Caller,
) -> Result<Vec<String>, AbortError> {
    access::authorize_read(read, realm, caller, Permission::ReadRealm)?;
    let is_target = |id: &String| id == target.client.key.1.as_str() || target.audiences.contains(id);
    let applies = |hook: &Hook| {
        (has_user && hook.is_enabled_at(HookPoint::SignIn))
            || (hook.is_enabled_at(HookPoint::Token) && hook.clients.iter().any(is_target))
    };
    Ok(record::load_all(read, realm)?.into_iter().filter(|hook| applies(&hook.row)).map(|hook| hook.key.1).collect())
}

/// Returns the time at which a hook's secret was set, if it has one.
///
/// # Errors
/// When the caller may not read the realm, or storage fails.
pub fn find_secret_time_ms(
    read: &dyn Read,
    realm: &RealmId,
    name: &str,
    caller: &Caller,
) -> Result<Option<u64>, AbortError> {
    access::authorize_read(read, realm, caller, Permission::ReadRealm)?;
    Ok(record::get(read, realm, name)?.filter(|hook| !hook.row.secret.is_empty()).map(|hook| hook.row.secret_set_ms))
}
