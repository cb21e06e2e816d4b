//! Imports clients with their secrets, registration access tokens and owners.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};
use woad_admin_api::import::{ImportRecordKind, ImportedClient, client_key};

use super::super::dump::{DumpRow, RowIndex};
use super::super::plan::{encode_base64, non_empty_secret, prune_empty};
use super::super::{ImportPlan, RowVerdict};
use super::{IndigoDatabase, sha256_base64, user_key};

/// Marks the rows of `access_token` that are registration access tokens.
pub(super) const REGISTRATION_SCOPE: &str = "registration-token";
/// The ID of the client that every installation starts with, and its secret, which is published in INDIGO IAM's source
/// code.
const DEFAULT_CLIENT: (&str, &str) = ("client", "secret");
/// The maximum lifetime of refresh tokens in Woad, in seconds: 400 days.
const MAX_LIFETIME_SECONDS: u64 = 34_560_000;
/// Columns with which a client requests encryption, which Woad does not support.
const ENCRYPTION_COLUMNS: [&str; 2] = ["id_token_encrypted_response_alg", "user_info_encrypted_response_alg"];

/// The list-valued settings of clients, indexed by the client's row ID.
struct ClientLists<'a> {
    redirect_uris: RowIndex<'a>,
    post_logout_redirect_uris: RowIndex<'a>,
    contacts: RowIndex<'a>,
    scopes: RowIndex<'a>,
    grant_types: RowIndex<'a>,
    response_types: RowIndex<'a>,
}

/// Returns the host of a URI, which is the sector whose clients share the same pairwise subjects.
pub(super) fn sector_host(uri: &str) -> Option<String> {
    reqwest::Url::parse(uri).ok()?.host_str().map(str::to_owned)
}

/// The facts about a dump's version that its columns do not show.
#[derive(Clone, Copy)]
struct AppliedMigrations {
    /// Whether secrets are hashed. A secret can look like a hash.
    has_hashed_secrets: bool,
    /// Whether up-scoping can be forbidden for a client.
    has_up_scoping: bool,
}

impl AppliedMigrations {
    fn from_database(database: &IndigoDatabase<'_>) -> Self {
        let is_applied = |name: &str| {
            database.dump.rows("schema_version").any(|row| row.text("script").contains(name) && row.is_true("success"))
        };
        Self { has_hashed_secrets: is_applied("HashClientSecret"), has_up_scoping: is_applied("upScopingEnabled") }
    }
}

/// Returns whether a token exchange may widen scopes. Versions without the setting allow it for every client.
fn allows_up_scoping(row: DumpRow<'_>, migrations: AppliedMigrations) -> bool {
    let column = ["up_scoping_enabled", "upscopingenabled"].into_iter().find(|column| row.has_column(column));
    column.map_or(!migrations.has_up_scoping, |column| row.is_true(column))
}

fn map_fields(row: DumpRow<'_>, lists: &ClientLists<'_>, migrations: AppliedMigrations) -> Result<Value, &'static str> {
    let id = row.text("id");
    let method = match row.text("token_endpoint_auth_method") {
        // Older versions accept an empty secret from such a client. Newer ones reject it.
        "" if row.text("client_secret").is_empty() && !migrations.has_hashed_secrets => "none",
        "" | "SECRET_BASIC" => "client_secret_basic",
        "SECRET_POST" => "client_secret_post",
        "SECRET_JWT" => "client_secret_jwt",
        "PRIVATE_KEY" => "private_key_jwt",
        "NONE" => "none",
        _ => return Err("its authentication method is not supported"),
    };
    let redirects = lists.redirect_uris.column_values(id, "redirect_uri");
    let find_sector = || [row.text("sector_identifier_uri")].iter().chain(&redirects).find_map(|uri| sector_host(uri));
    let sector = (row.text("subject_type") == "PAIRWISE")
        .then(|| find_sector().ok_or("it uses pairwise subjects, but has no host to use as the sector"));
    let lifetime_seconds =
        |column| row.number(column).filter(|seconds| *seconds != 0).map(|seconds| seconds.min(MAX_LIFETIME_SECONDS));
    let signing_alg = |column| Some(row.text(column)).filter(|alg| *alg != "none");
    let mut responses = lists.response_types.column_values(id, "response_type");
    responses.retain(|response_type| ["code", "token", "id_token"].contains(response_type));
    Ok(json!({
        "client_name": row.text("client_name"), "client_description": row.text("client_description"),
        "client_uri": row.text("client_uri"), "tos_uri": row.text("tos_uri"), "policy_uri": row.text("policy_uri"),
        "contacts": lists.contacts.column_values(id, "contact"), "redirect_uris": redirects,
        "post_logout_redirect_uris": lists.post_logout_redirect_uris.column_values(id, "post_logout_redirect_uri"),
        "grant_types": lists.grant_types.column_values(id, "grant_type"), "response_types": responses,
        "scope": lists.scopes.column_values(id, "scope").join(" "), "token_endpoint_auth_method": method,
        "jwk": (method == "private_key_jwt" && row.text("jwks_uri").is_empty()).then_some(row.text("jwks")),
        "jwks_uri": (method == "private_key_jwt").then_some(row.text("jwks_uri")),
        "code_challenge_method": Some(row.text("code_challenge_method")).filter(|method| *method != "optional"),
        "pairwise_sector": sector.transpose()?,
        "id_token_signed_response_alg": signing_alg("id_token_signed_response_alg"), "userinfo_signed_response_alg": signing_alg("user_info_signed_response_alg"),
        "token_endpoint_auth_signing_alg": signing_alg("token_endpoint_auth_signing_alg"),
        "access_token_validity_seconds": lifetime_seconds("access_token_validity_seconds"), "id_token_validity_seconds": lifetime_seconds("id_token_validity_seconds"),
        "refresh_token_validity_seconds": lifetime_seconds("refresh_token_validity_seconds").unwrap_or(MAX_LIFETIME_SECONDS),
        "device_code_validity_seconds": lifetime_seconds("device_code_validity_seconds"), "default_max_age": lifetime_seconds("default_max_age"),
        "require_auth_time": row.is_true("require_auth_time"), "reuse_refresh_token": row.is_true("reuse_refresh_tokens"),
        "clear_access_tokens_on_refresh": row.is_true("clear_access_tokens_on_refresh"), "allow_introspection": row.is_true("allow_introspection"),
        "up_scoping_enabled": allows_up_scoping(row, migrations),
    }))
}

/// Collects the SHA-256 hashes of the registration access tokens that are still valid, by the client's row ID, newest
/// first.
fn collect_registration_tokens<'a>(
    plan: &mut ImportPlan,
    database: &IndigoDatabase<'a>,
) -> BTreeMap<&'a str, Vec<String>> {
    let hex_to_base64 = |text: &str| {
        data_encoding::HEXLOWER_PERMISSIVE
            .decode(text.as_bytes())
            .ok()
            .filter(|bytes| bytes.len() == 32)
            .map(encode_base64)
    };
    let revoked: BTreeSet<String> =
        database.dump.rows("iam_revoked_at").filter_map(|row| hex_to_base64(row.text("hash_value"))).collect();
    let registration_scopes = database.dump.index_by("token_scope", "owner_id");
    let mut rows: Vec<_> = database
        .dump
        .rows("access_token")
        .filter(|row| registration_scopes.find_first(row.text("id")).is_some())
        .collect();
    plan.skip_rows(
        "access_token",
        database.dump.count_rows("access_token").saturating_sub(rows.len()),
        "clients get new access tokens",
    );
    rows.sort_by_key(|row| std::cmp::Reverse(row.number("id")));
    let mut collected: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for row in rows.into_iter().filter(|row| !(1..=database.now_ms).contains(&row.timestamp_ms("expiration"))) {
        // The token value was replaced by its hash while parsing. Later versions store only the hash.
        let hash = Some(row.text("token_value").to_owned())
            .filter(|hash| !hash.is_empty())
            .or_else(|| hex_to_base64(row.text("token_value_hash")));
        collected.entry(row.text("client_id")).or_default().extend(hash.filter(|hash| !revoked.contains(hash)));
    }
    collected
}

/// Returns the IDs of the clients that are pre-approved for all users, for all of the client's scopes.
fn find_preapproved_clients<'a>(
    plan: &mut ImportPlan,
    database: &IndigoDatabase<'a>,
    lists: &ClientLists<'_>,
) -> BTreeSet<&'a str> {
    let scopes = database.dump.index_by("whitelisted_site_scope", "owner_id");
    let clients = database.dump.index_by("client_details", "client_id");
    let mut collected = BTreeSet::new();
    for row in database.dump.rows("whitelisted_site") {
        let row_ref = (&*row.location("id"), row.text("client_id"));
        let approved = scopes.column_values(row.text("id"), "scope");
        match clients.find_first(row_ref.1).map(|client| lists.scopes.column_values(client.text("id"), "scope")) {
            Some(client_scopes) if client_scopes.iter().all(|scope| approved.contains(scope)) => {
                collected.insert(row_ref.1);
            }
            Some(_) => {
                plan.reject(
                    row_ref,
                    "it covers only some of the client's scopes, but would cover all of them in Woad: users \
                     are asked for consent",
                );
            }
            None => plan.reject(row_ref, "its client is not in the dump"),
        }
    }
    collected
}

fn add_owners(plan: &mut ImportPlan, database: &IndigoDatabase<'_>) {
    for row in database.dump.rows("iam_account_client") {
        let Some(account) = database.accounts.find_first(row.text("account_id")) else {
            plan.reject((&row.location("id"), ""), "its account is not in the dump");
            continue;
        };
        let Some(client) = database.clients.find_first(row.text("client_id")) else {
            plan.reject((&row.location("id"), account.text("username")), "its client is not in the dump");
            continue;
        };
        let user = user_key(account);
        let client = client.text("client_id").to_owned();
        let label = format!("{}: {client}", account.text("username"));
        plan.add_record(
            (&row.location("id"), &label),
            format!("owner:{user}:{client}"),
            ImportRecordKind::Owner { user, client },
        );
    }
}

pub(super) fn add_to_plan(plan: &mut ImportPlan, database: &IndigoDatabase<'_>, realm: &str) {
    let index_by_owner = |table| database.dump.index_by(table, "owner_id");
    let lists = ClientLists {
        redirect_uris: index_by_owner("client_redirect_uri"),
        post_logout_redirect_uris: index_by_owner("client_post_logout_redirect_uri"),
        contacts: index_by_owner("client_contact"),
        scopes: index_by_owner("client_scope"),
        grant_types: index_by_owner("client_grant_type"),
        response_types: index_by_owner("client_response_type"),
    };
    let migrations = AppliedMigrations::from_database(database);
    let are_hashed = migrations.has_hashed_secrets;
    let mut tokens = collect_registration_tokens(plan, database);
    let approved = find_preapproved_clients(plan, database, &lists);
    let last_used = database.dump.index_by("client_last_used", "client_details_id");
    let federated = database.dump.index_by("client_relying_party", "client_details_id");
    for row in database.dump.rows("client_details") {
        let location = row.location("id");
        let id = row.text("client_id");
        let row_id = row.text("id");
        let row_ref = (location.as_str(), id);
        let mut fields = match map_fields(row, &lists, migrations) {
            Ok(fields) => fields,
            Err(reason) => {
                plan.reject(row_ref, reason);
                continue;
            }
        };
        prune_empty(&mut fields);
        let Value::Object(mut fields) = fields else { continue };
        fields.insert("approved_for_everybody".to_owned(), approved.contains(id).into());
        let default_secret = if are_hashed { sha256_base64(DEFAULT_CLIENT.1) } else { DEFAULT_CLIENT.1.to_owned() };
        let has_default_secret = id == DEFAULT_CLIENT.0 && row.text("client_secret") == default_secret;
        if has_default_secret {
            let commands =
                format!("woadctl client rotate-secret {realm} {id} --yes && woadctl client resume {realm} {id}");
            plan.report_row(
                RowVerdict::Urgent,
                row_ref,
                format!("is disabled, and its publicly known default secret was dropped: {commands}"),
            );
        }
        let is_federated = federated.find_first(row_id).is_some();
        if is_federated {
            plan.report_row(
                RowVerdict::Altered,
                row_ref,
                "is disabled: its OpenID Federation registration has an expiry that Woad would not enforce",
            );
        }
        if ENCRYPTION_COLUMNS.iter().any(|column| !["", "none"].contains(&row.text(column))) {
            plan.report_row(RowVerdict::Altered, row_ref, "receives ID tokens and userinfo unencrypted");
        }
        let stored = non_empty_secret(row.text("client_secret")).filter(|_| !has_default_secret);
        let client = ImportedClient {
            id: id.to_owned(),
            fields,
            secret: stored.clone().filter(|_| !are_hashed),
            secret_digest: stored.filter(|_| are_hashed),
            disabled: row.flag("active") == Some(false) || has_default_secret || is_federated,
            dynamically_registered: row.is_true("dynamically_registered"),
            created_ms: row.timestamp_ms("created_at"),
            last_used_ms: last_used.find_first(row_id).map_or(0, |row| row.timestamp_ms("last_used")),
            registration_tokens: tokens.remove(row_id).unwrap_or_default(),
            ..ImportedClient::default()
        };
        plan.add_record(row_ref, client_key(id), ImportRecordKind::Client(Box::new(client)));
    }
    add_owners(plan, database);
}
