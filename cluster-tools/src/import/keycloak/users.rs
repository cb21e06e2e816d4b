//! Imports groups, and users with their passwords and second factors.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::prelude::{BASE64_STANDARD, BASE64_STANDARD_NO_PAD};
use serde_json::{Value, json};
use woad_admin_api::import::{ImportRecordKind, ImportedPasskey, ImportedUser};
use woad_admin_api::user::{LinkedAccount, ProviderProtocol};

use super::super::plan::{RowRef, encode_base64, non_empty_secret, parse_typed};
use super::super::{ImportPlan, RowVerdict};
use super::export::RealmExport;
use super::identity_sources::ImportedSources;
use super::inventory::Omissions;
use super::{array_field, get_bool, get_field, get_str, get_strs, is_set, roles};

/// Attributes that Keycloak stores for users from a directory.
const DIRECTORY_ATTRIBUTES: [&str; 5] =
    ["LDAP_ID", "LDAP_ENTRY_DN", "KERBEROS_PRINCIPAL", "createTimestamp", "modifyTimestamp"];

const PASSWORD_ACTION: &str = "UPDATE_PASSWORD";
/// The required actions that make a user add a second factor.
const FACTOR_ACTIONS: [&str; 2] = ["CONFIGURE_TOTP", "webauthn-register"];

/// Formats an attribute, which a handwritten file may give as a single value. In Woad an attribute has one value, so
/// multiple values are joined with commas.
fn format_attribute(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        Value::Array(values) => values.iter().map(format_attribute).collect::<Vec<_>>().join(","),
        other => other.to_string(),
    }
}

fn map_attributes(object: &Value) -> Vec<Value> {
    let items = get_field(object, "attributes");
    let names = items
        .as_object()
        .into_iter()
        .flat_map(|items| items.keys())
        .filter(|name| !DIRECTORY_ATTRIBUTES.contains(&name.as_str()));
    names.map(|name| json!({ "name": name, "value": format_attribute(get_field(items, name)) })).collect()
}

/// Adds groups with all their subgroups, and records their plan keys by path.
fn add_groups(
    plan: &mut ImportPlan,
    omissions: &mut Omissions,
    items: &[Value],
    parent_path: &str,
    parent: Option<&str>,
    keys: &mut BTreeMap<String, String>,
) {
    for group in items {
        let path = format!("{parent_path}/{}", get_str(group, "name"));
        let id = get_str(group, "id");
        let key = format!("group:{}", if id.is_empty() { &path } else { id });
        let fields = json!({ "id": id, "parent": parent, "name": get_str(group, "name"), "description": get_str(group, "description"), "attributes": map_attributes(group) });
        match parse_typed(fields) {
            Ok(fields) => {
                plan.add_at_depth(
                    path.matches('/').count(),
                    ("groups", &path),
                    key.clone(),
                    ImportRecordKind::Group(fields),
                );
            }
            Err(reason) => plan.reject(("groups", &path), reason),
        }
        roles::add_assignments(plan, ("groups", &path), group, &key);
        omissions.check_members("groups", &path, group);
        add_groups(plan, omissions, array_field(group, "subGroups"), &path, Some(&key), keys);
        keys.insert(path, key);
    }
}

/// Decodes base64 in either alphabet, with or without padding.
fn decode_base64(text: &str) -> Option<Vec<u8>> {
    BASE64_STANDARD_NO_PAD.decode(text.trim_end_matches('=').replace('-', "+").replace('_', "/")).ok()
}

/// Parses the two fields of a credential that hold JSON as a string. In old exports, the values are directly in the
/// credential.
fn split_credential(credential: &Value) -> (Value, Value) {
    let parse_nested = |name| serde_json::from_str(get_str(credential, name)).unwrap_or_else(|_| credential.clone());
    (parse_nested("secretData"), parse_nested("credentialData"))
}

/// Converts a password hash to the PHC string format.
fn map_password_hash(credential: &Value) -> Option<String> {
    let (secret, data) = split_credential(credential);
    let value = Some(get_str(&secret, "hashedSaltedValue"))
        .filter(|value| !value.is_empty())
        .unwrap_or_else(|| get_str(&secret, "value"));
    let algorithm = get_str(&data, "algorithm");
    let iterations = data.get("hashIterations")?.as_i64()?;
    if algorithm == "bcrypt" {
        return Some(value.to_owned());
    }
    let [salt, value] = [get_str(&secret, "salt"), value]
        .map(|encoded| decode_base64(encoded).map(|bytes| BASE64_STANDARD_NO_PAD.encode(bytes)));
    let salt = salt?;
    let value = value?;
    let parameters = get_field(&data, "additionalParameters");
    Some(if algorithm == "argon2" {
        let version = if get_str(parameters, "version") == "1.0" { 16 } else { 19 };
        let kind = get_str(parameters, "type");
        let memory = get_str(parameters, "memory");
        let lanes = get_str(parameters, "parallelism");
        format!("$argon2{kind}$v={version}$m={memory},t={iterations},p={lanes}${salt}${value}")
    } else {
        format!("${algorithm}$i={iterations}${salt}${value}")
    })
}

/// Returns the seed of an authenticator app, if its TOTP parameters are the ones that Woad supports.
fn map_totp_seed(credential: &Value) -> Option<Vec<u8>> {
    let (secret, data) = split_credential(credential);
    let number_field = |name| data.get(name).and_then(Value::as_u64);
    let is_supported = (number_field("digits"), number_field("period"), get_str(&data, "algorithm"))
        == (Some(6), Some(30), "HmacSHA1");
    let value = Some(get_str(&secret, "value"))
        .filter(|value| is_supported && get_str(&data, "subType") != "hotp" && !value.is_empty())?;
    if get_str(&data, "secretEncoding") == "BASE32" {
        return data_encoding::BASE32_NOPAD.decode(value.trim_end_matches('=').to_uppercase().as_bytes()).ok();
    }
    Some(value.as_bytes().to_vec())
}

fn map_passkey(credential: &Value, rp_id: &str) -> Option<ImportedPasskey> {
    let (_, data) = split_credential(credential);
    Some(ImportedPasskey {
        id: BASE64_STANDARD.encode(decode_base64(get_str(&data, "credentialId"))?),
        key: BASE64_STANDARD.encode(decode_base64(get_str(&data, "credentialPublicKey"))?),
        rp_id: rp_id.to_owned(),
        label: get_str(credential, "userLabel").to_owned(),
        counter: data
            .get("counter")
            .and_then(Value::as_u64)
            .and_then(|counter| counter.try_into().ok())
            .unwrap_or_default(),
        signs_in_alone: get_str(credential, "type") == "webauthn-passwordless",
    })
}

/// Fills in a user's credentials. Returns the password if the export has it in plaintext.
fn map_credentials<'a>(
    plan: &mut ImportPlan,
    row_ref: RowRef<'_>,
    user: &'a Value,
    realm: &Value,
    host: &str,
    target: &mut ImportedUser,
) -> &'a str {
    let mut plaintext = "";
    for credential in array_field(user, "credentials") {
        let kind = get_str(credential, "type");
        target.second_factor |= ["otp", "totp", "hotp", "webauthn"].contains(&kind);
        let is_imported = match kind {
            "password" if !get_str(credential, "value").is_empty() => {
                plaintext = get_str(credential, "value");
                target.temporary = target.temporary || is_set(credential, "temporary");
                true
            }
            "password" => {
                target.password_hash = map_password_hash(credential).as_deref().and_then(non_empty_secret);
                target.password_hash.is_some()
            }
            "otp" if target.totp_seed.is_none() => {
                target.totp_seed = map_totp_seed(credential).map(encode_base64).as_deref().and_then(non_empty_secret);
                target.totp_seed.is_some()
            }
            "webauthn" | "webauthn-passwordless" => {
                let policy = if kind == "webauthn" { "webAuthnPolicyRpId" } else { "webAuthnPolicyPasswordlessRpId" };
                let rp_id_matches = ["", host].contains(&get_str(realm, policy));
                map_passkey(credential, host)
                    .filter(|_| rp_id_matches)
                    .map(|passkey| target.passkeys.push(passkey))
                    .is_some()
            }
            "password-history" => true,
            _ => false,
        };
        if !is_imported {
            plan.report_row(
                RowVerdict::Altered,
                row_ref,
                format!("without its credential of type {kind}, which Woad cannot use"),
            );
        }
    }
    plaintext
}

fn add_user(
    plan: &mut ImportPlan,
    row_ref: RowRef<'_>,
    user: &Value,
    realm: &Value,
    host: &str,
    sources: &ImportedSources,
) -> String {
    let id = get_str(user, "id");
    let email = get_str(user, "email");
    let key = if id.is_empty() { format!("person:name:{}", row_ref.1.to_lowercase()) } else { format!("person:{id}") };
    let directory = sources.directories.get(get_str(user, "federationLink"));
    let actions = get_strs(user, "requiredActions");
    let mut extra = ImportedUser {
        created_ms: user.get("createdTimestamp").and_then(Value::as_u64).unwrap_or_default(),
        temporary: actions.contains(&PASSWORD_ACTION),
        must_add_factor: actions.iter().any(|action| FACTOR_ACTIONS.contains(action)),
        is_existing_password: true,
        manager: directory
            .map(|source_id| (source_id.clone(), get_str(get_field(user, "attributes"), "LDAP_ID").to_owned())),
        ..ImportedUser::default()
    };
    let plaintext = map_credentials(plan, row_ref, user, realm, host, &mut extra);
    let fields = json!({
        "id": id, "user_name": row_ref.1, "active": get_bool(user, "enabled") == Some(true), "password": plaintext,
        "name": { "given": get_str(user, "firstName"), "family": get_str(user, "lastName") }, "attributes": map_attributes(user),
        "emails": (!email.is_empty()).then(|| json!([{ "value": email, "primary": true, "verified": is_set(user, "emailVerified") }])),
    });
    plan.add_user(row_ref, &key, fields, extra);
    key
}

fn report_required_actions(omissions: &mut Omissions, user: &Value) {
    let is_lost = |action: &&str| *action != PASSWORD_ACTION && !FACTOR_ACTIONS.contains(action);
    for action in get_strs(user, "requiredActions").into_iter().filter(is_lost) {
        let is_aup = action.eq_ignore_ascii_case("TERMS_AND_CONDITIONS");
        let remedy = if is_aup { ": create an acceptable use policy with woadctl aup create" } else { "" };
        let reason = format!("can sign in without the required action {action}{remedy}");
        omissions.add(RowVerdict::Urgent, "users", get_str(user, "username"), reason);
    }
}

pub(super) fn add_to_plan(
    plan: &mut ImportPlan,
    omissions: &mut Omissions,
    export: &RealmExport,
    sources: &ImportedSources,
    host: &str,
) {
    let mut keys = BTreeMap::new();
    add_groups(plan, omissions, array_field(&export.realm, "groups"), "", None, &mut keys);
    for (file, users) in &export.users {
        let (service_accounts, regular_users): (Vec<_>, Vec<_>) =
            users.iter().partition(|user| !get_str(user, "serviceAccountClientId").is_empty());
        plan.skip_rows(
            file,
            service_accounts.len(),
            "service accounts of clients: in Woad, the subject of their tokens is the client ID",
        );
        for account in service_accounts {
            let name = get_str(account, "username");
            omissions.check_members("users", name, account);
            if !array_field(account, "groups").is_empty() || !map_attributes(account).is_empty() {
                omissions.add(
                    RowVerdict::Altered,
                    "service accounts",
                    name,
                    "without groups and attributes".to_owned(),
                );
            }
            roles::report_service_account_roles(plan, (file, get_str(account, "username")), account);
        }
        for user in regular_users {
            let name = get_str(user, "username");
            let key = add_user(plan, (file, name), user, &export.realm, host, sources);
            roles::add_assignments(plan, (file, name), user, &key);
            omissions.check_members("users", name, user);
            report_required_actions(omissions, user);
            for path in get_strs(user, "groups") {
                let group = keys.get(&format!("/{}", path.trim_start_matches('/'))).map_or("group:", String::as_str);
                plan.add_membership((file, &format!("{name}: {path}")), &key, group);
            }
            for account in array_field(user, "federatedIdentities") {
                let alias = get_str(account, "identityProvider");
                let subject = get_str(account, "userId").to_owned();
                let row_ref = (file.as_str(), &*format!("{name}: {alias}"));
                match sources.issuers.get(alias) {
                    Some(issuer) => plan.add_linked_account(
                        row_ref,
                        &key,
                        LinkedAccount { kind: ProviderProtocol::Oidc, issuer: issuer.clone(), subject },
                    ),
                    None => plan.reject(row_ref, "its identity provider was not imported"),
                }
            }
        }
    }
}
