//! Imports clients with their secrets, registration access tokens and owners.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};
use woad_admin_api::import::{FormerClient, Thing, client_key};

use super::super::dump::{Index, Row};
use super::super::plan::{base64, prune, secret};
use super::super::{Plan, Verdict};
use super::{Site, digest, person_key};

/// Marks the rows of `access_token` that are registration access tokens.
pub(super) const REGISTRATION_SCOPE: &str = "registration-token";
/// The ID of the client that every installation starts with, and its secret, which is published in INDIGO IAM's source
/// code.
const FIRST_CLIENT: (&str, &str) = ("client", "secret");
/// The maximum lifetime of refresh tokens in Woad, in seconds: 400 days.
const LONGEST: u64 = 34_560_000;
/// Columns with which a client requests encryption, which Woad does not support.
const ENCRYPTION: [&str; 2] = ["id_token_encrypted_response_alg", "user_info_encrypted_response_alg"];

/// The list-valued settings of clients, indexed by the client's row ID.
struct Lists<'a> {
    redirects: Index<'a>,
    logouts: Index<'a>,
    contacts: Index<'a>,
    scopes: Index<'a>,
    grants: Index<'a>,
    responses: Index<'a>,
}

/// Returns the host of a URI, which is the sector whose clients share the same pairwise subjects.
pub(super) fn host(uri: &str) -> Option<String> {
    reqwest::Url::parse(uri).ok()?.host_str().map(str::to_owned)
}

fn fields(row: Row<'_>, lists: &Lists<'_>) -> Result<Value, &'static str> {
    let id = row.text("id");
    let method = match row.text("token_endpoint_auth_method") {
        "" | "SECRET_BASIC" => "client_secret_basic",
        "SECRET_POST" => "client_secret_post",
        "SECRET_JWT" => "client_secret_jwt",
        "PRIVATE_KEY" => "private_key_jwt",
        "NONE" => "none",
        _ => return Err("its authentication method is not supported"),
    };
    let redirects = lists.redirects.texts(id, "redirect_uri");
    let sector = || [row.text("sector_identifier_uri")].iter().chain(&redirects).find_map(|uri| host(uri));
    let sector = (row.text("subject_type") == "PAIRWISE")
        .then(|| sector().ok_or("it uses pairwise subjects, but has no host to use as the sector"));
    let seconds = |column| row.number(column).filter(|seconds| *seconds != 0).map(|seconds| seconds.min(LONGEST));
    let alg = |column| Some(row.text(column)).filter(|alg| *alg != "none");
    let mut responses = lists.responses.texts(id, "response_type");
    responses.retain(|one| ["code", "token", "id_token"].contains(one));
    Ok(json!({
        "client_name": row.text("client_name"), "client_description": row.text("client_description"),
        "client_uri": row.text("client_uri"), "tos_uri": row.text("tos_uri"), "policy_uri": row.text("policy_uri"),
        "contacts": lists.contacts.texts(id, "contact"), "redirect_uris": redirects,
        "post_logout_redirect_uris": lists.logouts.texts(id, "post_logout_redirect_uri"),
        "grant_types": lists.grants.texts(id, "grant_type"), "response_types": responses,
        "scope": lists.scopes.texts(id, "scope").join(" "), "token_endpoint_auth_method": method,
        "jwk": Some(row.text("jwks")).filter(|_| method == "private_key_jwt" && row.text("jwks_uri").is_empty()),
        "jwks_uri": Some(row.text("jwks_uri")).filter(|_| method == "private_key_jwt"),
        "code_challenge_method": row.text("code_challenge_method"), "pairwise_sector": sector.transpose()?,
        "id_token_signed_response_alg": alg("id_token_signed_response_alg"), "userinfo_signed_response_alg": alg("user_info_signed_response_alg"),
        "token_endpoint_auth_signing_alg": alg("token_endpoint_auth_signing_alg"),
        "access_token_validity_seconds": seconds("access_token_validity_seconds"), "id_token_validity_seconds": seconds("id_token_validity_seconds"),
        "refresh_token_validity_seconds": seconds("refresh_token_validity_seconds").unwrap_or(LONGEST),
        "device_code_validity_seconds": seconds("device_code_validity_seconds"), "default_max_age": seconds("default_max_age"),
        "require_auth_time": row.is("require_auth_time"), "reuse_refresh_token": row.is("reuse_refresh_tokens"),
        "clear_access_tokens_on_refresh": row.is("clear_access_tokens_on_refresh"), "allow_introspection": row.is("allow_introspection"),
        // Versions without this column allow it for every client.
        "up_scoping_enabled": row.flag("upscopingenabled").unwrap_or(true),
    }))
}

/// Collects the SHA-256 hashes of the registration access tokens that are still valid, by the client's row ID, newest
/// first.
fn registration_tokens<'a>(plan: &mut Plan, site: &Site<'a>) -> BTreeMap<&'a str, Vec<String>> {
    let of_hex = |text: &str| {
        data_encoding::HEXLOWER_PERMISSIVE.decode(text.as_bytes()).ok().filter(|bytes| bytes.len() == 32).map(base64)
    };
    let revoked: BTreeSet<String> =
        site.dump.rows("iam_revoked_at").filter_map(|row| of_hex(row.text("hash_value"))).collect();
    let marked = site.dump.by("token_scope", "owner_id");
    let mut rows: Vec<_> = site.dump.rows("access_token").filter(|row| marked.one(row.text("id")).is_some()).collect();
    plan.leave(
        "access_token",
        site.dump.count("access_token").saturating_sub(rows.len()),
        "clients get new access tokens",
    );
    rows.sort_by_key(|row| std::cmp::Reverse(row.number("id")));
    let mut all: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for row in rows.into_iter().filter(|row| !(1..=site.now_ms).contains(&row.time("expiration"))) {
        // The token value was replaced by its hash while parsing. Later versions store only the hash.
        let hash = Some(row.text("token_value").to_owned())
            .filter(|hash| !hash.is_empty())
            .or_else(|| of_hex(row.text("token_value_hash")));
        all.entry(row.text("client_id")).or_default().extend(hash.filter(|hash| !revoked.contains(hash)));
    }
    all
}

/// Returns the IDs of the clients that are pre-approved for all users, for all of the client's scopes.
fn approved<'a>(plan: &mut Plan, site: &Site<'a>, lists: &Lists<'_>) -> BTreeSet<&'a str> {
    let (scopes, clients) =
        (site.dump.by("whitelisted_site_scope", "owner_id"), site.dump.by("client_details", "client_id"));
    let mut all = BTreeSet::new();
    for row in site.dump.rows("whitelisted_site") {
        let (named, approved) = ((&*row.place("id"), row.text("client_id")), scopes.texts(row.text("id"), "scope"));
        match clients.one(named.1).map(|client| lists.scopes.texts(client.text("id"), "scope")) {
            Some(own) if own.iter().all(|scope| approved.contains(scope)) => drop(all.insert(named.1)),
            Some(_) => {
                plan.refuse(
                    named,
                    "it covers only some of the client's scopes, but would cover all of them in Woad: users \
                     are asked for consent",
                );
            }
            None => plan.refuse(named, "its client is not in the dump"),
        }
    }
    all
}

fn owners(plan: &mut Plan, site: &Site<'_>) {
    for row in site.dump.rows("iam_account_client") {
        let Some((account, client)) =
            site.accounts.one(row.text("account_id")).zip(site.clients.one(row.text("client_id")))
        else {
            plan.refuse((&row.place("id"), ""), "its account or its client is not in the dump");
            continue;
        };
        let (person, client) = (person_key(account), client.text("client_id").to_owned());
        let what = format!("{}: {client}", account.text("username"));
        plan.add((&row.place("id"), &what), format!("owner:{person}:{client}"), Thing::Owner { person, client });
    }
}

pub(super) fn add(plan: &mut Plan, site: &Site<'_>) {
    let list = |table| site.dump.by(table, "owner_id");
    let lists = Lists {
        redirects: list("client_redirect_uri"),
        logouts: list("client_post_logout_redirect_uri"),
        contacts: list("client_contact"),
        scopes: list("client_scope"),
        grants: list("client_grant_type"),
        responses: list("client_response_type"),
    };
    // A secret can look like a hash, so only the schema migration shows whether secrets are hashed.
    let are_hashed = site
        .dump
        .rows("schema_version")
        .any(|row| row.text("script").contains("HashClientSecret") && row.is("success"));
    let (mut tokens, approved) = (registration_tokens(plan, site), approved(plan, site, &lists));
    let (used, federated) = (
        site.dump.by("client_last_used", "client_details_id"),
        site.dump.by("client_relying_party", "client_details_id"),
    );
    for row in site.dump.rows("client_details") {
        let (place, id, number) = (row.place("id"), row.text("client_id"), row.text("id"));
        let named = (place.as_str(), id);
        let mut fields = match fields(row, &lists) {
            Ok(fields) => fields,
            Err(why) => {
                plan.refuse(named, why);
                continue;
            }
        };
        prune(&mut fields);
        let Value::Object(mut fields) = fields else { continue };
        fields.insert("approved_for_everybody".to_owned(), approved.contains(id).into());
        let first = if are_hashed { digest(FIRST_CLIENT.1) } else { FIRST_CLIENT.1.to_owned() };
        let is_known = id == FIRST_CLIENT.0 && row.text("client_secret") == first;
        if is_known {
            plan.say(
                Verdict::Urgent,
                named,
                "is disabled and has no secret: it still had the publicly known default secret",
            );
        }
        let is_federated = federated.one(number).is_some();
        if is_federated {
            plan.say(
                Verdict::Altered,
                named,
                "is disabled: its OpenID Federation registration has an expiry that Woad would not enforce",
            );
        }
        if ENCRYPTION.iter().any(|column| !["", "none"].contains(&row.text(column))) {
            plan.say(Verdict::Altered, named, "receives ID tokens and userinfo unencrypted");
        }
        let stored = secret(row.text("client_secret")).filter(|_| !is_known);
        let client = FormerClient {
            id: id.to_owned(),
            fields,
            secret: stored.clone().filter(|_| !are_hashed),
            secret_digest: stored.filter(|_| are_hashed),
            disabled: row.flag("active") == Some(false) || is_known || is_federated,
            dynamically_registered: row.is("dynamically_registered"),
            created_ms: row.time("created_at"),
            last_used_ms: used.one(number).map_or(0, |row| row.time("last_used")),
            registration_tokens: tokens.remove(number).unwrap_or_default(),
        };
        plan.add(named, client_key(id), Thing::Client(Box::new(client)));
    }
    owners(plan, site);
}
