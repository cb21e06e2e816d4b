//! Imports users and groups from a running SCIM server, page by page. SCIM never returns passwords.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use clap::Args;
use reqwest::{Client, Url};
use serde_json::{Value, json};
use woad_admin_api::import::{FormerGroup, FormerPerson, Thing};
use woad_admin_api::user::{Certificate, LinkedAccount, Provider, SshKey};

use super::plan::{Named, is_uuid};
use super::{Plan, Verdict};
use crate::failure::Failure;
use crate::import::records::Progress;
use crate::input;
use crate::output::note;
use crate::table::list;
use crate::web;

const ENTERPRISE: &str = "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User";
const INDIGO: &str = "urn:indigo-dc:scim:schemas:IndigoUser";

#[derive(Args)]
pub(crate) struct ScimArgs {
    /// Base URL of the SCIM server, under which it serves /Users and /Groups.
    #[arg(long, value_name = "URL", value_parser = web::address)]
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
fn part<'a>(of: &'a Value, name: &str) -> &'a Value {
    let found = of.as_object().and_then(|all| all.iter().find(|(known, _)| known.eq_ignore_ascii_case(name)));
    found.map_or(&Value::Null, |(_, value)| value)
}

fn text<'a>(of: &'a Value, name: &str) -> &'a str {
    part(of, name).as_str().unwrap_or_default()
}

fn each<'a>(of: &'a Value, name: &str) -> impl Iterator<Item = &'a Value> + use<'a> {
    part(of, name).as_array().into_iter().flatten()
}

/// Reads a boolean attribute. Some servers write booleans as strings.
fn flag(of: &Value, name: &str) -> Option<bool> {
    part(of, name).as_bool().or_else(|| text(of, name).to_lowercase().parse().ok())
}

fn time(of: &Value, name: &str) -> Option<u64> {
    let ms = |at: jiff::Timestamp| u64::try_from(at.as_millisecond()).ok();
    // An invalid time is treated as one in the past.
    Some(text(of, name)).filter(|text| !text.is_empty()).map(|text| text.parse().ok().and_then(ms).unwrap_or(1).max(1))
}

/// Fetches all resources of a type. Fails if the server returns fewer than it counts, because users would otherwise be
/// omitted silently.
async fn all(client: &Client, (args, token): (&ScimArgs, &str), kind: &'static str) -> Result<Vec<Value>, Failure> {
    let (mut all, mut ids, progress) = (Vec::new(), BTreeSet::new(), Progress::new(note));
    let (address, mut start) = (format!("{}/{kind}", args.from.as_str().trim_end_matches('/')), 1);
    progress.begin(kind, None);
    loop {
        let request = client.get(&address).query(&[("startIndex", start), ("count", usize::from(args.page_size))]);
        let (status, body) = web::send(
            request.bearer_auth(token).header("accept", "application/scim+json, application/json"),
            &args.from,
        )
        .await?;
        let page = serde_json::from_slice::<Value>(&body).ok().filter(|_| status == 200);
        let total = page.as_ref().and_then(|page| part(page, "totalResults").as_u64());
        let Some((page, total)) = page.zip(total) else {
            return Err(Failure::Stopped(format!(
                "{address} returned {status} without a SCIM list response; nothing was written"
            )));
        };
        let before = all.len();
        start += each(&page, "Resources").count();
        all.extend(each(&page, "Resources").filter(|one| ids.insert(text(one, "id").to_owned())).cloned());
        progress.advance((all.len() - before) as u64);
        if all.len() as u64 >= total {
            progress.end();
            return Ok(all);
        }
        if all.len() == before {
            return Err(Failure::Stopped(format!("{address} reports {total} resources but returned {before}; nothing was written")));
        }
    }
}

/// Maps each entry of a multi-valued attribute, renaming the given sub-attributes to Woad's field names.
fn entries(of: &Value, name: &str, members: &[(&str, &str)]) -> Value {
    let entry = |one: &Value| {
        let mut entry: serde_json::Map<_, _> =
            members.iter().map(|(ours, theirs)| ((*ours).to_owned(), text(one, theirs).into())).collect();
        entry.extend(flag(one, "primary").filter(|is| *is).map(|is| ("primary".to_owned(), is.into())));
        Value::Object(entry)
    };
    each(of, name).map(entry).collect()
}

fn fields(user: &Value) -> Value {
    let (name, enterprise, indigo, id) =
        (part(user, "name"), part(user, ENTERPRISE), part(user, INDIGO), text(user, "id"));
    let typed = |name| entries(user, name, &[("value", "value"), ("kind", "type")]);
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
        "id": is_uuid(id).then_some(id), "user_name": text(user, "userName"), "active": flag(user, "active").unwrap_or(part(user, "active").is_null()),
        "external_id": Some(text(user, "externalId")).filter(|own| !own.is_empty() || is_uuid(id)).unwrap_or(id),
        "name": {
            "given": text(name, "givenName"), "family": text(name, "familyName"), "middle": text(name, "middleName"),
            "prefix": text(name, "honorificPrefix"), "suffix": text(name, "honorificSuffix"), "formatted": text(name, "formatted"),
        },
        "display_name": text(user, "displayName"), "nick_name": text(user, "nickName"), "profile_url": text(user, "profileUrl"),
        "title": text(user, "title"), "user_type": text(user, "userType"), "preferred_language": text(user, "preferredLanguage"),
        "locale": text(user, "locale"), "timezone": text(user, "timezone"), "emails": typed("emails"), "phones": typed("phoneNumbers"),
        "photos": typed("photos"), "roles": typed("roles"), "entitlements": typed("entitlements"), "addresses": entries(user, "addresses", &address),
        "enterprise": {
            "employee_number": text(enterprise, "employeeNumber"), "cost_center": text(enterprise, "costCenter"),
            "organization": text(enterprise, "organization"), "division": text(enterprise, "division"),
            "department": text(enterprise, "department"), "manager": text(part(enterprise, "manager"), "value"),
        },
        "end_time_ms": time(indigo, "endTime"), "affiliation": text(indigo, "affiliation"), "service_account": flag(indigo, "serviceAccount"),
        "attributes": entries(indigo, "attributes", &[("name", "name"), ("value", "value")]),
        "labels": entries(indigo, "labels", &[("prefix", "prefix"), ("name", "name"), ("value", "value")]),
    })
}

/// Adds a user's certificates, SSH keys and linked accounts from INDIGO IAM's schema extension.
fn identities(plan: &mut Plan, named: Named<'_>, key: &str, indigo: &Value) {
    let owned = |one: &Value, name| text(one, name).to_owned();
    let primary = |one| flag(one, "primary") == Some(true);
    for one in each(indigo, "certificates") {
        let (subject, issuer, pem) =
            (owned(one, "subjectDn"), owned(one, "issuerDn"), owned(one, "pemEncodedCertificate"));
        plan.certificate(
            named,
            key,
            Certificate { subject, issuer, pem, label: owned(one, "display"), primary: primary(one) },
        );
    }
    for one in each(indigo, "sshKeys") {
        plan.ssh_key(
            named,
            key,
            SshKey { value: owned(one, "value"), label: owned(one, "display"), primary: primary(one) },
        );
    }
    for one in each(indigo, "oidcIds") {
        plan.linked(
            named,
            key,
            LinkedAccount { kind: Provider::Oidc, issuer: owned(one, "issuer"), subject: owned(one, "subject") },
        );
    }
    for one in each(indigo, "samlIds") {
        let subject = format!("{}:{}", text(one, "attributeId"), text(one, "userId"));
        plan.linked(named, key, LinkedAccount { kind: Provider::Saml, issuer: owned(one, "idpId"), subject });
    }
}

/// Adds the groups, whose names are paths, and any parent groups that the server does not have.
fn groups(plan: &mut Plan, all: &[Value], key: impl Fn(&str, &str) -> String) {
    let path = |group| text(group, "displayName").trim_matches('/');
    let by_path: BTreeMap<&str, &str> = all.iter().map(|group| (path(group), text(group, "id"))).collect();
    let key_of = |path: &str| {
        by_path.get(path).map_or_else(|| format!("group:name:{}", path.to_lowercase()), |id| key("group", id))
    };
    for group in all {
        let (full, id) = (path(group), text(group, "id"));
        let above =
            full.match_indices('/').filter_map(|(at, _)| full.get(..at)).filter(|above| !by_path.contains_key(above));
        for (name, own, id) in above.map(|above| (above, key_of(above), "")).chain([(full, key("group", id), id)]) {
            let (parent, leaf) =
                name.rsplit_once('/').map_or((None, name), |(parent, leaf)| (Some(key_of(parent)), leaf));
            let former = FormerGroup {
                id: is_uuid(id).then(|| id.to_owned()),
                parent,
                name: leaf.to_owned(),
                ..FormerGroup::default()
            };
            if !id.is_empty() || !plan.has(&own) {
                plan.add_below(name.matches('/').count(), ("Groups", name), own, Thing::Group(former));
            }
        }
    }
}

/// Fetches all users and groups, and builds the import plan.
///
/// # Errors
/// When the server does not return all of them.
pub(crate) async fn plan(args: &ScimArgs) -> Result<Plan, Failure> {
    let (client, token) = (web::client(args.server_ca_file.as_deref(), None)?, input::text(&args.bearer_file)?);
    let (users, teams) =
        (all(&client, (args, token.trim()), "Users").await?, all(&client, (args, token.trim()), "Groups").await?);
    // IDs that are not UUIDs are unique only within one server.
    let key =
        |kind: &str, id: &str| if is_uuid(id) { format!("{kind}:{id}") } else { format!("{kind}:{} {id}", args.from) };
    let mut plan = Plan::default();
    groups(&mut plan, &teams, key);
    for user in &users {
        let (named, own) = (("Users", text(user, "userName")), key("person", text(user, "id")));
        if !is_uuid(text(user, "id")) {
            plan.say(Verdict::Altered, named, "gets a new id, because the old one is not a UUID");
        }
        let signed_ms = time(part(user, INDIGO), "aupSignatureTime").unwrap_or_default();
        let rest = FormerPerson {
            created_ms: time(part(user, "meta"), "created").unwrap_or_default(),
            signed_ms,
            ..FormerPerson::default()
        };
        plan.person(named, &own, fields(user), rest);
        identities(&mut plan, named, &own, part(user, INDIGO));
        // Some servers list memberships only on the user, others only on the group.
        for group in each(user, "groups") {
            plan.membership(
                ("Users", &format!("{}: {}", named.1, text(group, "display"))),
                &own,
                &key("group", text(group, "value")),
            );
        }
    }
    for group in &teams {
        for member in list(group, "members") {
            let (id, what) =
                (text(member, "value"), format!("{}: {}", text(group, "displayName"), text(member, "value")));
            if !plan.has(&key("group", id)) {
                plan.membership(("Groups", &what), &key("person", id), &key("group", text(group, "id")));
            }
        }
    }
    Ok(plan)
}
