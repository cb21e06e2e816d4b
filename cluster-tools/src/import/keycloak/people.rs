//! Imports groups, and users with their passwords and second factors.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::prelude::{BASE64_STANDARD, BASE64_STANDARD_NO_PAD};
use serde_json::{Value, json};
use woad_admin_api::import::{FormerPasskey, FormerPerson, Thing};
use woad_admin_api::user::{LinkedAccount, Provider};

use super::super::plan::{Named, base64, secret, typed};
use super::super::{Plan, Verdict};
use super::export::Export;
use super::managers::Managers;
use super::{flag, is, list, part, roles, text, texts};

/// Attributes that Keycloak stores for users from a directory.
const OF_DIRECTORY: [&str; 5] =
    ["LDAP_ID", "LDAP_ENTRY_DN", "KERBEROS_PRINCIPAL", "createTimestamp", "modifyTimestamp"];

/// Maps attributes. In Woad an attribute has one value, so multiple values are joined with commas.
fn attributes(of: &Value) -> Vec<Value> {
    let all = part(of, "attributes");
    let names =
        all.as_object().into_iter().flat_map(|all| all.keys()).filter(|name| !OF_DIRECTORY.contains(&name.as_str()));
    names.map(|name| json!({ "name": name, "value": texts(all, name).join(",") })).collect()
}

/// Adds groups with all their subgroups, and records their plan keys by path.
fn groups(plan: &mut Plan, all: &[Value], (above, parent): (&str, Option<&str>), keys: &mut BTreeMap<String, String>) {
    for group in all {
        let (path, id) = (format!("{above}/{}", text(group, "name")), text(group, "id"));
        let key = format!("group:{}", if id.is_empty() { &path } else { id });
        let fields = json!({ "id": id, "parent": parent, "name": text(group, "name"), "description": text(group, "description"), "attributes": attributes(group) });
        match typed(fields) {
            Ok(fields) => {
                plan.add_below(path.matches('/').count(), ("groups", &path), key.clone(), Thing::Group(fields));
            }
            Err(why) => plan.refuse(("groups", &path), why),
        }
        roles::give(plan, ("groups", &path), group, &key);
        groups(plan, list(group, "subGroups"), (&path, Some(&key)), keys);
        keys.insert(path, key);
    }
}

/// Decodes base64 in either alphabet, with or without padding.
fn normal(text: &str) -> Option<Vec<u8>> {
    BASE64_STANDARD_NO_PAD.decode(text.trim_end_matches('=').replace('-', "+").replace('_', "/")).ok()
}

/// Parses the two fields of a credential that hold JSON as a string. In old exports, the values are directly in the
/// credential.
fn data(credential: &Value) -> (Value, Value) {
    let inner = |name| serde_json::from_str(text(credential, name)).unwrap_or_else(|_| credential.clone());
    (inner("secretData"), inner("credentialData"))
}

/// Converts a password hash to the PHC string format.
fn hash(credential: &Value) -> Option<String> {
    let (secret, data) = data(credential);
    let value = Some(text(&secret, "hashedSaltedValue"))
        .filter(|value| !value.is_empty())
        .unwrap_or_else(|| text(&secret, "value"));
    let (algorithm, iterations) = (text(&data, "algorithm"), data.get("hashIterations")?.as_i64()?);
    if algorithm == "bcrypt" {
        return Some(value.to_owned());
    }
    let [salt, value] =
        [text(&secret, "salt"), value].map(|one| normal(one).map(|bytes| BASE64_STANDARD_NO_PAD.encode(bytes)));
    let (salt, value, more) = (salt?, value?, part(&data, "additionalParameters"));
    Some(if algorithm == "argon2" {
        let version = if text(more, "version") == "1.0" { 16 } else { 19 };
        let (kind, memory, lanes) = (text(more, "type"), text(more, "memory"), text(more, "parallelism"));
        format!("$argon2{kind}$v={version}$m={memory},t={iterations},p={lanes}${salt}${value}")
    } else {
        format!("${algorithm}$i={iterations}${salt}${value}")
    })
}

/// Returns the seed of an authenticator app, if its TOTP parameters are the ones that Woad supports.
fn seed(credential: &Value) -> Option<Vec<u8>> {
    let (secret, data) = data(credential);
    let number = |name| data.get(name).and_then(Value::as_u64);
    let is_usual = (number("digits"), number("period"), text(&data, "algorithm")) == (Some(6), Some(30), "HmacSHA1");
    let value = Some(text(&secret, "value"))
        .filter(|value| is_usual && text(&data, "subType") != "hotp" && !value.is_empty())?;
    if text(&data, "secretEncoding") == "BASE32" {
        return data_encoding::BASE32_NOPAD.decode(value.trim_end_matches('=').to_uppercase().as_bytes()).ok();
    }
    Some(value.as_bytes().to_vec())
}

fn passkey(credential: &Value, rp_id: &str) -> Option<FormerPasskey> {
    let (_, data) = data(credential);
    Some(FormerPasskey {
        id: BASE64_STANDARD.encode(normal(text(&data, "credentialId"))?),
        key: BASE64_STANDARD.encode(normal(text(&data, "credentialPublicKey"))?),
        rp_id: rp_id.to_owned(),
        label: text(credential, "userLabel").to_owned(),
        counter: data
            .get("counter")
            .and_then(Value::as_u64)
            .and_then(|counter| counter.try_into().ok())
            .unwrap_or_default(),
        signs_in_alone: text(credential, "type") == "webauthn-passwordless",
    })
}

/// Fills in a user's credentials. Returns the password if the export has it in plaintext.
fn credentials<'a>(
    plan: &mut Plan,
    named: Named<'_>,
    (user, realm, host): (&'a Value, &Value, &str),
    to: &mut FormerPerson,
) -> &'a str {
    let mut plain = "";
    for credential in list(user, "credentials") {
        let kind = text(credential, "type");
        to.second_factor |= ["otp", "totp", "hotp", "webauthn"].contains(&kind);
        let is_carried = match kind {
            "password" if !text(credential, "value").is_empty() => {
                (plain, to.temporary) = (text(credential, "value"), to.temporary || is(credential, "temporary"));
                true
            }
            "password" => {
                to.password_hash = hash(credential).as_deref().and_then(secret);
                to.password_hash.is_some()
            }
            "otp" if to.totp_seed.is_none() => {
                to.totp_seed = seed(credential).map(base64).as_deref().and_then(secret);
                to.totp_seed.is_some()
            }
            "webauthn" | "webauthn-passwordless" => {
                let policy = if kind == "webauthn" { "webAuthnPolicyRpId" } else { "webAuthnPolicyPasswordlessRpId" };
                let is_ours = ["", host].contains(&text(realm, policy));
                passkey(credential, host).filter(|_| is_ours).map(|one| to.passkeys.push(one)).is_some()
            }
            "password-history" => true,
            _ => false,
        };
        if !is_carried {
            plan.say(
                Verdict::Altered,
                named,
                format!("without its credential of type {kind}, which Woad can't use"),
            );
        }
    }
    plain
}

fn person(
    plan: &mut Plan,
    named: Named<'_>,
    (user, realm, host): (&Value, &Value, &str),
    managers: &Managers,
) -> String {
    let (id, email) = (text(user, "id"), text(user, "email"));
    let key = if id.is_empty() { format!("person:name:{}", named.1.to_lowercase()) } else { format!("person:{id}") };
    let directory = managers.directories.get(text(user, "federationLink"));
    let mut rest = FormerPerson {
        created_ms: user.get("createdTimestamp").and_then(Value::as_u64).unwrap_or_default(),
        temporary: texts(user, "requiredActions").contains(&"UPDATE_PASSWORD"),
        manager: directory.map(|manager| (manager.clone(), text(part(user, "attributes"), "LDAP_ID").to_owned())),
        ..FormerPerson::default()
    };
    let plain = credentials(plan, named, (user, realm, host), &mut rest);
    let fields = json!({
        "id": id, "user_name": named.1, "active": flag(user, "enabled") == Some(true), "password": plain,
        "name": { "given": text(user, "firstName"), "family": text(user, "lastName") }, "attributes": attributes(user),
        "emails": (!email.is_empty()).then(|| json!([{ "value": email, "primary": true, "verified": is(user, "emailVerified") }])),
    });
    plan.person(named, &key, fields, rest);
    key
}

pub(super) fn add(plan: &mut Plan, export: &Export, managers: &Managers, host: &str) {
    let mut keys = BTreeMap::new();
    groups(plan, list(&export.realm, "groups"), ("", None), &mut keys);
    for (file, users) in &export.users {
        let (services, people): (Vec<_>, Vec<_>) =
            users.iter().partition(|user| !text(user, "serviceAccountClientId").is_empty());
        plan.leave(
            file,
            services.len(),
            "service accounts of clients: in Woad, the subject of their tokens is the client ID",
        );
        for account in services {
            roles::leave(plan, (file, text(account, "username")), account);
        }
        for user in people {
            let name = text(user, "username");
            let key = person(plan, (file, name), (user, &export.realm, host), managers);
            roles::give(plan, (file, name), user, &key);
            for path in texts(user, "groups") {
                let group = keys.get(&format!("/{}", path.trim_start_matches('/'))).map_or("group:", String::as_str);
                plan.membership((file, &format!("{name}: {path}")), &key, group);
            }
            for account in list(user, "federatedIdentities") {
                let (alias, subject) = (text(account, "identityProvider"), text(account, "userId").to_owned());
                let named = (file.as_str(), &*format!("{name}: {alias}"));
                match managers.issuers.get(alias) {
                    Some(issuer) => plan.linked(
                        named,
                        &key,
                        LinkedAccount { kind: Provider::Oidc, issuer: issuer.clone(), subject },
                    ),
                    None => plan.refuse(named, "its identity provider was not imported"),
                }
            }
            if !texts(part(user, "clientRoles"), "realm-management").is_empty() {
                plan.refuse(
                    (file, name),
                    "the user's realm management permissions: assign one of Woad's roles with woadctl role grant",
                );
            }
        }
    }
}
