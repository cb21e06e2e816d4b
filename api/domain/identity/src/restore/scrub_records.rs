//! Rewrites the records of a scrubbed copy. Each function receives a record and its serial number within its realm.
//!
//! Users, groups and clients are built from scratch and keep only the fields that are listed here, so a field that is
//! added later stays out of the copy by default.
#![expect(clippy::unnecessary_wraps, reason = "every rewriter has the same signature")]

use std::collections::BTreeSet;

use raft_store_core::{AbortError, StoredRecord};

use crate::clients::client::{AuthMethod, Client, Clients, DocumentStatus};
use crate::lifecycle::aup::{AupDocument, AupDocuments};
use crate::protocols::oauth::exchange::policy::{ExchangePolicies, ExchangePolicy};
use crate::realms::realm::{Realm, Realms};
use crate::tokens::realm_scope::{RealmScope, RealmScopes};
use crate::tokens::scope_policy::{ScopePolicies, ScopePolicy};
use crate::users::app_role::{RoleCatalogue, RoleCatalogues};
use crate::users::group::{Group, Groups};
use crate::users::organisation::{Organisation, Organisations};
use crate::users::user::{Email, Label, NameParts, User, UserStatus, Users};

/// The prefix of a new user name. A number follows.
pub const SCRUBBED_USER_NAME_PREFIX: &str = "person-";
/// The domain of all new email addresses. It cannot be registered (RFC 2606 §2).
const EMAIL_DOMAIN: &str = "example.invalid";
/// The replacement for a text that must not be empty.
const PLACEHOLDER: &str = "scrubbed";
/// The lockable fields that scrubbing empties in a client with a metadata document.
const EMPTIED_CLIENT_FIELDS: [&str; 10] = [
    "client_description",
    "contacts",
    "client_uri",
    "tos_uri",
    "policy_uri",
    "redirect_uris",
    "post_logout_redirect_uris",
    "backchannel_logout_uri",
    "jwk",
    "jwks_uri",
];

/// Replaces the paths in scopes that belong to one user, because they often name a home directory.
fn scrub_scope_paths<'a>(scopes: impl Iterator<Item = &'a str>) -> Vec<String> {
    let scrub_path = |scope: &str| {
        scope.split_once(":/").map_or_else(|| scope.to_owned(), |(name, _)| format!("{name}:/{PLACEHOLDER}"))
    };
    scopes.map(scrub_path).collect::<BTreeSet<_>>().into_iter().collect()
}

pub(crate) fn scrub_user(StoredRecord { row: old, .. }: StoredRecord<Users>, number: u64) -> Result<User, AbortError> {
    let scrubbed = User {
        status: old.status,
        end_time_ms: old.end_time_ms,
        administrator: old.administrator,
        reader: old.reader,
        service_account: old.service_account,
        aup_signed_ms: old.aup_signed_ms,
        created_ms: old.created_ms,
        modified_ms: old.modified_ms,
        status_changed_ms: old.status_changed_ms,
        ..User::default()
    };
    // A deleted user's record has no name.
    if old.status()? == UserStatus::Deleting {
        return Ok(scrubbed);
    }
    let login = format!("{SCRUBBED_USER_NAME_PREFIX}{number}");
    let scrub_email = |old: &Email| Email {
        value: format!("{login}@{EMAIL_DOMAIN}"),
        primary: true,
        verified: old.verified,
        provenance: old.provenance,
        ..Email::default()
    };
    Ok(User {
        emails: old.primary_email().map(scrub_email).into_iter().collect(),
        name: Some(NameParts { given: "Person".to_owned(), family: number.to_string(), ..NameParts::default() }),
        user_name: login,
        ..scrubbed
    })
}

pub(crate) fn scrub_group(StoredRecord { row: old, .. }: StoredRecord<Groups>, _: u64) -> Result<Group, AbortError> {
    // The names of a group's labels determine what tokens carry, but their values may be personal data.
    let scrub_label = |old: Label| Label { value: String::new(), ..old };
    Ok(Group {
        name: old.name,
        parent: old.parent,
        labels: old.labels.into_iter().map(scrub_label).collect(),
        created_ms: old.created_ms,
        modified_ms: old.modified_ms,
        ..Group::default()
    })
}

pub(crate) fn scrub_client(
    StoredRecord { row: old, .. }: StoredRecord<Clients>,
    number: u64,
) -> Result<Client, AbortError> {
    // The URIs and scope paths of a self-registered client often identify its owner.
    let is_self_registered = old.dynamically_registered;
    let scrub_uris = |uris: Vec<String>| if is_self_registered { Vec::new() } else { uris };
    let scrub_scopes =
        |scope: String| if is_self_registered { scrub_scope_paths(scope.split_whitespace()).join(" ") } else { scope };
    let mut locked_fields = old.locked_fields;
    if old.document.is_some() {
        // The client's next request fetches the document, which fills these fields again.
        locked_fields.retain(|name| !EMPTIED_CLIENT_FIELDS.contains(&name.as_str()));
    }
    Ok(Client {
        client_name: format!("Client {number}"),
        redirect_uris: scrub_uris(old.redirect_uris),
        post_logout_redirect_uris: scrub_uris(old.post_logout_redirect_uris),
        grant_types: old.grant_types,
        response_types: old.response_types,
        // The copy has no workload issuers.
        token_endpoint_auth_method: if old.workload_issuer.is_empty() {
            old.token_endpoint_auth_method
        } else {
            AuthMethod::ClientSecretBasic.stored()
        },
        scope: scrub_scopes(old.scope),
        owner_scope: scrub_scopes(old.owner_scope),
        locked_fields,
        role_audiences: old.role_audiences,
        has_role_audiences: old.has_role_audiences,
        access_token_validity_seconds: old.access_token_validity_seconds,
        refresh_token_validity_seconds: old.refresh_token_validity_seconds,
        id_token_validity_seconds: old.id_token_validity_seconds,
        device_code_validity_seconds: old.device_code_validity_seconds,
        default_max_age: old.default_max_age,
        reuse_refresh_token: old.reuse_refresh_token,
        allow_introspection: old.allow_introspection,
        clear_access_tokens_on_refresh: old.clear_access_tokens_on_refresh,
        require_auth_time: old.require_auth_time,
        code_challenge_method: old.code_challenge_method,
        dynamically_registered: old.dynamically_registered,
        document: old.document.map(|status| {
            Box::new(DocumentStatus {
                requested_scope: scrub_scopes(status.requested_scope),
                refresh_at_ms: 0,
                ..*status
            })
        }),
        created_ms: old.created_ms,
        active: old.active,
        status_changed_ms: old.status_changed_ms,
        up_scoping_enabled: old.up_scoping_enabled,
        introspect_own_audience_only: old.introspect_own_audience_only,
        rfc9068_access_tokens: old.rfc9068_access_tokens,
        approved_for_everybody: old.approved_for_everybody,
        require_second_factor: old.require_second_factor,
        restrict_access: old.restrict_access,
        access_groups: old.access_groups,
        access_roles: old.access_roles,
        forward_auth_origins: scrub_uris(old.forward_auth_origins),
        require_pushed_authorization_requests: old.require_pushed_authorization_requests,
        require_signed_request_object: old.require_signed_request_object,
        dpop_bound_access_tokens: old.dpop_bound_access_tokens,
        require_dpop_nonce: old.require_dpop_nonce,
        fapi2: old.fapi2,
        default_audiences: old.default_audiences,
        scope_audiences: old.scope_audiences,
        default_scope: scrub_scopes(old.default_scope),
        keycloak_claims: old.keycloak_claims,
        tls_client_certificate_bound_access_tokens: old.tls_client_certificate_bound_access_tokens,
        pairwise_sector: if old.pairwise_sector.is_empty() { String::new() } else { "sector.invalid".to_owned() },
        requests_per_minute: old.requests_per_minute,
        max_staleness_seconds: old.max_staleness_seconds,
        id_token_signed_response_alg: old.id_token_signed_response_alg,
        userinfo_signed_response_alg: old.userinfo_signed_response_alg,
        status_changed_revision: old.status_changed_revision,
        ..Client::default()
    })
}

pub(crate) fn scrub_realm(StoredRecord { row, .. }: StoredRecord<Realms>, _: u64) -> Result<Realm, AbortError> {
    Ok(Realm {
        // The address of a help desk is often a personal address.
        support_mail: String::new(),
        support_url: String::new(),
        requests_mail: String::new(),
        technical_contact: String::new(),
        security_contact: String::new(),
        administrative_contact: String::new(),
        // No user of the copy has a second factor, or can receive the email needed to add a factor.
        second_factor_for: 0,
        second_factor_groups: String::new(),
        passwords_for_administrators_only: false,
        has_scope_claims: false,
        extensions: None,
        ..row
    })
}

pub(crate) fn scrub_scope_policy(
    StoredRecord { row, .. }: StoredRecord<ScopePolicies>,
    _: u64,
) -> Result<ScopePolicy, AbortError> {
    let attribute_value = if row.attribute_value.is_empty() { String::new() } else { PLACEHOLDER.to_owned() };
    let scopes =
        if row.account.is_empty() { row.scopes } else { scrub_scope_paths(row.scopes.iter().map(String::as_str)) };
    Ok(ScopePolicy { description: String::new(), attribute_value, scopes, ..row })
}

pub(crate) fn scrub_aup(
    StoredRecord { row, .. }: StoredRecord<AupDocuments>,
    _: u64,
) -> Result<AupDocument, AbortError> {
    Ok(AupDocument { url: String::new(), text: PLACEHOLDER.to_owned(), description: String::new(), ..row })
}

pub(crate) fn scrub_exchange_policy(
    StoredRecord { mut row, .. }: StoredRecord<ExchangePolicies>,
    _: u64,
) -> Result<ExchangePolicy, AbortError> {
    row.description.clear();
    Ok(row)
}

pub(crate) fn scrub_realm_scope(
    StoredRecord { row, .. }: StoredRecord<RealmScopes>,
    _: u64,
) -> Result<RealmScope, AbortError> {
    Ok(RealmScope { description: String::new(), ..row })
}

pub(crate) fn scrub_catalogue(
    StoredRecord { mut row, .. }: StoredRecord<RoleCatalogues>,
    _: u64,
) -> Result<RoleCatalogue, AbortError> {
    for role in row.roles.values_mut() {
        role.description.clear();
    }
    Ok(row)
}

/// Scrubs an organisation. The copy has no identity sources, and an email domain can belong to a single individual.
pub(crate) fn scrub_organisation(
    StoredRecord { row, .. }: StoredRecord<Organisations>,
    number: u64,
) -> Result<Organisation, AbortError> {
    Ok(Organisation {
        name: format!("Organisation {number}"),
        domains: (1..=row.domains.len()).map(|index| format!("domain-{index}.organisation-{number}.invalid")).collect(),
        ..Organisation::default()
    })
}
