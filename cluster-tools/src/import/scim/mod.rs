//! Imports users and groups from a running SCIM server, page by page. SCIM never returns passwords.

mod fetch;
mod inventory;

use std::collections::BTreeMap;
use std::path::PathBuf;

use clap::Args;
use reqwest::Url;
use serde_json::{Value, json};
use woad_admin_api::JsonObject;
use woad_admin_api::import::{ImportRecordKind, ImportedGroup, ImportedUser};
use woad_admin_api::user::{Certificate, Label, LinkedAccount, ProviderProtocol, SshKey};

use super::plan::{RowRef, is_uuid, parse_typed};
use super::{ImportPlan, RowVerdict};
use crate::error::CliError;
use crate::external_http;
use crate::input;
use crate::units::pluralise;
use fetch::fetch_all;

const ENTERPRISE_SCHEMA: &str = "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User";
const INDIGO_SCHEMA: &str = "urn:indigo-dc:scim:schemas:IndigoUser";
const INDIGO_GROUP_SCHEMA: &str = "urn:indigo-dc:scim:schemas:IndigoGroup";
const LABEL_FIELDS: [(&str, &str); 3] = [("prefix", "prefix"), ("name", "name"), ("value", "value")];

#[derive(Args)]
pub(crate) struct ImportScimArgs {
    /// Base URL of the SCIM server, under which it serves /Users and /Groups.
    #[arg(long, value_name = "URL", value_parser = external_http::parse_url)]
    from: Url,
    /// File with a bearer token that has read access to the server; - for standard input.
    #[arg(long, value_name = "FILE")]
    bearer_file: PathBuf,
    /// CA certificates for verifying the server, in PEM format. Default: this machine's trust store.
    #[arg(long, value_name = "FILE")]
    server_ca_file: Option<PathBuf>,
    /// Number of resources to request per page.
    #[arg(long, value_name = "NUMBER", default_value_t = 100, value_parser = clap::value_parser!(u16).range(1..))]
    page_size: u16,
}

/// Returns an attribute. Attribute names are case-insensitive (RFC 7643 §2.1).
fn get_attribute<'a>(object: &'a Value, name: &str) -> &'a Value {
    let attribute = object
        .as_object()
        .and_then(|resources| resources.iter().find(|(candidate, _)| candidate.eq_ignore_ascii_case(name)));
    attribute.map_or(&Value::Null, |(_, value)| value)
}

fn get_str<'a>(object: &'a Value, name: &str) -> &'a str {
    get_attribute(object, name).as_str().unwrap_or_default()
}

fn iter_array<'a>(object: &'a Value, name: &str) -> impl Iterator<Item = &'a Value> + use<'a> {
    get_attribute(object, name).as_array().into_iter().flatten()
}

/// Reads a boolean attribute. Some servers write booleans as strings.
fn get_bool(object: &Value, name: &str) -> Option<bool> {
    get_attribute(object, name).as_bool().or_else(|| get_str(object, name).to_lowercase().parse().ok())
}

fn get_timestamp_ms(object: &Value, name: &str) -> Option<u64> {
    let to_millis = |timestamp: jiff::Timestamp| u64::try_from(timestamp.as_millisecond()).ok();
    // An invalid time is treated as one in the past.
    let value = Some(get_attribute(object, name)).filter(|value| !value.is_null() && *value != "")?;
    Some(value.as_str().and_then(|text| text.parse().ok()).and_then(to_millis).unwrap_or(1).max(1))
}

/// Maps each entry of a multi-valued attribute, renaming the given sub-attributes to Woad's field names.
fn map_entries(object: &Value, name: &str, mapping: &[(&str, &str)]) -> Value {
    let map_entry = |value: &Value| {
        let mut entry: serde_json::Map<_, _> = mapping
            .iter()
            .map(|(target_name, source_name)| ((*target_name).to_owned(), get_str(value, source_name).into()))
            .collect();
        entry.extend(
            get_bool(value, "primary")
                .filter(|is_primary| *is_primary)
                .map(|is_primary| ("primary".to_owned(), is_primary.into())),
        );
        Value::Object(entry)
    };
    iter_array(object, name).map(map_entry).collect()
}

fn map_fields(user: &Value) -> Value {
    let name = get_attribute(user, "name");
    let enterprise = get_attribute(user, ENTERPRISE_SCHEMA);
    let indigo = get_attribute(user, INDIGO_SCHEMA);
    let id = get_str(user, "id");
    let map_multi_valued = |name| map_entries(user, name, &[("value", "value"), ("kind", "type")]);
    let address = [
        ("formatted", "formatted"),
        ("street", "streetAddress"),
        ("locality", "locality"),
        ("region", "region"),
        ("postal_code", "postalCode"),
        ("country", "country"),
        ("kind", "type"),
    ];
    json!({
        "id": is_uuid(id).then_some(id), "user_name": get_str(user, "userName"), "active": get_bool(user, "active").unwrap_or(get_attribute(user, "active").is_null()),
        "external_id": Some(get_str(user, "externalId")).filter(|own_id| !own_id.is_empty() || is_uuid(id)).unwrap_or(id),
        "name": {
            "given": get_str(name, "givenName"), "family": get_str(name, "familyName"), "middle": get_str(name, "middleName"),
            "prefix": get_str(name, "honorificPrefix"), "suffix": get_str(name, "honorificSuffix"), "formatted": get_str(name, "formatted"),
        },
        "display_name": get_str(user, "displayName"), "nick_name": get_str(user, "nickName"), "profile_url": get_str(user, "profileUrl"),
        "title": get_str(user, "title"), "user_type": get_str(user, "userType"), "preferred_language": get_str(user, "preferredLanguage"),
        "locale": get_str(user, "locale"), "timezone": get_str(user, "timezone"), "emails": map_multi_valued("emails"), "phones": map_multi_valued("phoneNumbers"),
        "photos": map_multi_valued("photos"), "roles": map_multi_valued("roles"), "entitlements": map_multi_valued("entitlements"), "addresses": map_entries(user, "addresses", &address),
        "enterprise": {
            "employee_number": get_str(enterprise, "employeeNumber"), "cost_center": get_str(enterprise, "costCenter"),
            "organization": get_str(enterprise, "organization"), "division": get_str(enterprise, "division"),
            "department": get_str(enterprise, "department"), "manager": get_str(get_attribute(enterprise, "manager"), "value"),
        },
        "end_time_ms": get_timestamp_ms(indigo, "endTime"), "affiliation": get_str(indigo, "affiliation"), "service_account": get_bool(indigo, "serviceAccount"),
        "attributes": map_entries(indigo, "attributes", &[("name", "name"), ("value", "value")]),
        "labels": map_entries(indigo, "labels", &LABEL_FIELDS),
    })
}

/// Adds a user's certificates, SSH keys and linked accounts from INDIGO IAM's schema extension.
fn add_identities(plan: &mut ImportPlan, row_ref: RowRef<'_>, key: &str, indigo: &Value) {
    let owned_field = |resource: &Value, name| get_str(resource, name).to_owned();
    let is_primary = |resource| get_bool(resource, "primary") == Some(true);
    for certificate in iter_array(indigo, "certificates") {
        let subject = owned_field(certificate, "subjectDn");
        let issuer = owned_field(certificate, "issuerDn");
        let pem = owned_field(certificate, "pemEncodedCertificate");
        plan.add_certificate(
            row_ref,
            key,
            Certificate {
                subject,
                issuer,
                pem,
                label: owned_field(certificate, "display"),
                primary: is_primary(certificate),
            },
        );
    }
    for ssh_key in iter_array(indigo, "sshKeys") {
        plan.add_ssh_key(
            row_ref,
            key,
            SshKey {
                value: owned_field(ssh_key, "value"),
                label: owned_field(ssh_key, "display"),
                primary: is_primary(ssh_key),
            },
        );
    }
    for oidc_id in iter_array(indigo, "oidcIds") {
        plan.add_linked_account(
            row_ref,
            key,
            LinkedAccount {
                kind: ProviderProtocol::Oidc,
                issuer: owned_field(oidc_id, "issuer"),
                subject: owned_field(oidc_id, "subject"),
            },
        );
    }
    for saml_id in iter_array(indigo, "samlIds") {
        let subject = format!("{}:{}", get_str(saml_id, "attributeId"), get_str(saml_id, "userId"));
        plan.add_linked_account(
            row_ref,
            key,
            LinkedAccount { kind: ProviderProtocol::Saml, issuer: owned_field(saml_id, "idpId"), subject },
        );
    }
}

fn parse_labels(extension: &Value) -> Result<Vec<JsonObject<Label>>, String> {
    match (extension, get_attribute(extension, "labels")) {
        (Value::Null | Value::Object(_), Value::Null | Value::Array(_))
            if iter_array(extension, "labels").all(Value::is_object) =>
        {
            parse_typed(map_entries(extension, "labels", &LABEL_FIELDS))
        }
        _ => Err("they are not a list of objects".to_owned()),
    }
}

/// Adds the groups, whose names are paths, and any parent groups that the server does not have.
fn add_groups(plan: &mut ImportPlan, resources: &[Value], key: impl Fn(&str, &str) -> String) {
    let group_path = |group| get_str(group, "displayName").trim_matches('/');
    let by_path: BTreeMap<&str, &str> =
        resources.iter().map(|group| (group_path(group), get_str(group, "id"))).collect();
    let key_for_path = |path: &str| {
        by_path.get(path).map_or_else(|| format!("group:name:{}", path.to_lowercase()), |id| key("group", id))
    };
    for group in resources {
        let full = group_path(group);
        let id = get_str(group, "id");
        let indigo = get_attribute(group, INDIGO_GROUP_SCHEMA);
        let labels: Vec<_> = match parse_labels(indigo) {
            Ok(labels) => labels,
            // A label can make a group optional, so its members would gain from losing it.
            Err(reason) => {
                plan.reject(("Groups", full), format!("its labels are invalid: {reason}"));
                continue;
            }
        };
        if !full.contains('/') && !get_attribute(indigo, "parentGroup").is_null() {
            plan.report_row(RowVerdict::Altered, ("Groups", full), "has no parent, because its name is not a path");
        }
        let ancestor = full
            .match_indices('/')
            .filter_map(|(end, _)| full.get(..end))
            .filter(|ancestor| !by_path.contains_key(ancestor));
        for (name, own_id, id) in
            ancestor.map(|ancestor| (ancestor, key_for_path(ancestor), "")).chain([(full, key("group", id), id)])
        {
            let (parent, leaf) =
                name.rsplit_once('/').map_or((None, name), |(parent, leaf)| (Some(key_for_path(parent)), leaf));
            let own_text = |object, name| if id.is_empty() { String::new() } else { get_str(object, name).to_owned() };
            let imported = ImportedGroup {
                id: is_uuid(id).then(|| id.to_owned()),
                parent,
                name: leaf.to_owned(),
                description: own_text(indigo, "description"),
                external_id: own_text(group, "externalId"),
                labels: if id.is_empty() { Vec::new() } else { labels.clone() },
                ..ImportedGroup::default()
            };
            if !id.is_empty() || !plan.contains(&own_id) {
                plan.add_at_depth(
                    name.matches('/').count(),
                    ("Groups", name),
                    own_id,
                    ImportRecordKind::Group(imported),
                );
            }
        }
    }
}

/// Fetches all users and groups, and builds the import plan.
///
/// # Errors
/// When the server does not return all of them.
pub(crate) async fn build_plan(args: &ImportScimArgs) -> Result<ImportPlan, CliError> {
    let client = external_http::build_client(args.server_ca_file.as_deref(), None)?;
    let token = input::read_text(&args.bearer_file)?;
    let users = fetch_all(&client, args, token.trim(), "Users").await?;
    let group_resources = fetch_all(&client, args, token.trim(), "Groups").await?;
    // IDs that are not UUIDs are unique only within one server.
    let build_key =
        |kind: &str, id: &str| if is_uuid(id) { format!("{kind}:{id}") } else { format!("{kind}:{} {id}", args.from) };
    let mut plan = ImportPlan::default();
    add_groups(&mut plan, &group_resources, build_key);
    inventory::report(&mut plan, "Users", &users);
    inventory::report(&mut plan, "Groups", &group_resources);
    let without_status = users.iter().filter(|user| get_attribute(user, "active").is_null()).count();
    if without_status != 0 {
        let reason = "the server does not say whether they are active, so closed accounts are imported as active";
        plan.report_row(RowVerdict::Urgent, ("Users", &pluralise(without_status, "user")), reason);
    }
    let group_paths: BTreeMap<&str, &str> =
        group_resources.iter().map(|group| (get_str(group, "id"), get_str(group, "displayName"))).collect();
    for user in &users {
        let row_ref = ("Users", get_str(user, "userName"));
        let own_id = build_key("person", get_str(user, "id"));
        if !matches!(get_attribute(user, INDIGO_SCHEMA), Value::Null | Value::Object(_)) {
            plan.reject(row_ref, "its INDIGO IAM extension is not an object, and may have an end time");
            continue;
        }
        if !is_uuid(get_str(user, "id")) {
            plan.report_row(RowVerdict::Altered, row_ref, "gets a new id, because the old one is not a UUID");
        }
        let signed_ms = get_timestamp_ms(get_attribute(user, INDIGO_SCHEMA), "aupSignatureTime").unwrap_or_default();
        let extra = ImportedUser {
            created_ms: get_timestamp_ms(get_attribute(user, "meta"), "created").unwrap_or_default(),
            signed_ms,
            ..ImportedUser::default()
        };
        plan.add_user(row_ref, &own_id, map_fields(user), extra);
        add_identities(&mut plan, row_ref, &own_id, get_attribute(user, INDIGO_SCHEMA));
        let authorities =
            iter_array(get_attribute(user, INDIGO_SCHEMA), "authorities").map(|role| role.as_str().unwrap_or("?"));
        for authority in authorities.filter(|authority| *authority != "ROLE_USER") {
            plan.reject(
                row_ref,
                format!("the authority {authority}: assign one of Woad's roles with woadctl role grant"),
            );
        }
        // Some servers list memberships only on the user, others only on the group.
        for group in iter_array(user, "groups") {
            plan.add_membership(
                ("Users", &format!("{}: {}", row_ref.1, get_str(group, "display"))),
                &own_id,
                &build_key("group", get_str(group, "value")),
            );
        }
    }
    for group in &group_resources {
        for member in iter_array(group, "members") {
            let id = get_str(member, "value");
            let label = format!("{}: {}", get_str(group, "displayName"), get_str(member, "value"));
            let subgroup_prefix = format!("{}/", get_str(group, "displayName"));
            match group_paths.get(id) {
                Some(path) if path.starts_with(&subgroup_prefix) => {}
                Some(path) => {
                    plan.reject(("Groups", &label), format!("the group {path} cannot be a member of another"));
                }
                None => plan.add_membership(
                    ("Groups", &label),
                    &build_key("person", id),
                    &build_key("group", get_str(group, "id")),
                ),
            }
        }
    }
    Ok(plan)
}
