//! Rewrites the records of a scrubbed copy. Each function receives a record and its serial number within its realm.
//!
//! Users, groups and clients are built from scratch and keep only the fields that are listed here, so a field that is
//! added later stays out of the copy by default.
#![expect(clippy::unnecessary_wraps, reason = "every rewriter has the same signature")]

use std::collections::BTreeSet;

use raft_store_core::{Abort, Stored};

use crate::app_role::{Catalogue, RoleCatalogues};
use crate::client::{Client, Clients};
use crate::exchange::policy::{ExchangePolicies, ExchangePolicy};
use crate::group::{Group, Groups};
use crate::organisation::{Organisation, Organisations};
use crate::policy::{ScopePolicies, ScopePolicy};
use crate::realm::{Realm, Realms};
use crate::realm_scope::{RealmScope, RealmScopes};
use crate::rules::{UsageRule, UsageRules};
use crate::user::{Email, Label, Name, Status, User, Users};

/// The prefix of a new user name. A number follows.
pub const LOGIN: &str = "person-";
/// The domain of all new email addresses. It cannot be registered (RFC 2606 §2).
const DOMAIN: &str = "example.invalid";
/// The replacement for a text that must not be empty.
const PLACEHOLDER: &str = "scrubbed";

/// Replaces the paths in scopes that belong to one user, because they often name a home directory.
fn without_paths<'a>(scopes: impl Iterator<Item = &'a str>) -> Vec<String> {
    let without_path = |scope: &str| {
        scope.split_once(":/").map_or_else(|| scope.to_owned(), |(name, _)| format!("{name}:/{PLACEHOLDER}"))
    };
    scopes.map(without_path).collect::<BTreeSet<_>>().into_iter().collect()
}

pub(crate) fn user(Stored { row: old, .. }: Stored<Users>, number: u64) -> Result<User, Abort> {
    let stays = User {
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
    if old.status()? == Status::Deleting {
        return Ok(stays);
    }
    let login = format!("{LOGIN}{number}");
    let email = |old: &Email| Email {
        value: format!("{login}@{DOMAIN}"),
        primary: true,
        verified: old.verified,
        provenance: old.provenance,
        ..Email::default()
    };
    Ok(User {
        emails: old.primary_email().map(email).into_iter().collect(),
        name: Some(Name { given: "Person".to_owned(), family: number.to_string(), ..Name::default() }),
        user_name: login,
        ..stays
    })
}

pub(crate) fn group(Stored { row: old, .. }: Stored<Groups>, _: u64) -> Result<Group, Abort> {
    // The names of a group's labels determine what tokens carry, but their values may be personal data.
    let label = |old: Label| Label { value: String::new(), ..old };
    Ok(Group {
        name: old.name,
        parent: old.parent,
        labels: old.labels.into_iter().map(label).collect(),
        created_ms: old.created_ms,
        modified_ms: old.modified_ms,
        ..Group::default()
    })
}

pub(crate) fn client(Stored { row: old, .. }: Stored<Clients>, number: u64) -> Result<Client, Abort> {
    // The URIs and scope paths of a self-registered client often identify its owner.
    let is_own = old.dynamically_registered;
    let addresses = |uris: Vec<String>| if is_own { Vec::new() } else { uris };
    let scopes = |scope: String| if is_own { without_paths(scope.split_whitespace()).join(" ") } else { scope };
    Ok(Client {
        client_name: format!("Client {number}"),
        redirect_uris: addresses(old.redirect_uris),
        post_logout_redirect_uris: addresses(old.post_logout_redirect_uris),
        grant_types: old.grant_types,
        response_types: old.response_types,
        token_endpoint_auth_method: old.token_endpoint_auth_method,
        scope: scopes(old.scope),
        owner_scope: scopes(old.owner_scope),
        locked_fields: old.locked_fields,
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
        created_ms: old.created_ms,
        active: old.active,
        status_changed_ms: old.status_changed_ms,
        up_scoping_enabled: old.up_scoping_enabled,
        introspect_own_audience_only: old.introspect_own_audience_only,
        rfc9068_access_tokens: old.rfc9068_access_tokens,
        approved_for_everybody: old.approved_for_everybody,
        require_second_factor: old.require_second_factor,
        require_pushed_authorization_requests: old.require_pushed_authorization_requests,
        require_signed_request_object: old.require_signed_request_object,
        dpop_bound_access_tokens: old.dpop_bound_access_tokens,
        tls_client_certificate_bound_access_tokens: old.tls_client_certificate_bound_access_tokens,
        pairwise_sector: if old.pairwise_sector.is_empty() { String::new() } else { "sector.invalid".to_owned() },
        requests_per_minute: old.requests_per_minute,
        id_token_signed_response_alg: old.id_token_signed_response_alg,
        userinfo_signed_response_alg: old.userinfo_signed_response_alg,
        status_changed_revision: old.status_changed_revision,
        ..Client::default()
    })
}

pub(crate) fn realm(Stored { row, .. }: Stored<Realms>, _: u64) -> Result<Realm, Abort> {
    Ok(Realm {
        // The address of a help desk is often a personal address.
        support_mail: String::new(),
        support_url: String::new(),
        requests_mail: String::new(),
        // No user of the copy has a second factor, or can receive the email needed to add the first one.
        second_factor_for: 0,
        second_factor_groups: String::new(),
        passwords_for_administrators_only: false,
        ..row
    })
}

pub(crate) fn scope_policy(Stored { row, .. }: Stored<ScopePolicies>, _: u64) -> Result<ScopePolicy, Abort> {
    let attribute_value = if row.attribute_value.is_empty() { String::new() } else { PLACEHOLDER.to_owned() };
    let scopes = if row.account.is_empty() { row.scopes } else { without_paths(row.scopes.iter().map(String::as_str)) };
    Ok(ScopePolicy { description: String::new(), attribute_value, scopes, ..row })
}

pub(crate) fn acceptable_use_policy(Stored { row, .. }: Stored<UsageRules>, _: u64) -> Result<UsageRule, Abort> {
    Ok(UsageRule { url: String::new(), text: PLACEHOLDER.to_owned(), description: String::new(), ..row })
}

pub(crate) fn exchange_policy(
    Stored { mut row, .. }: Stored<ExchangePolicies>,
    _: u64,
) -> Result<ExchangePolicy, Abort> {
    row.description.clear();
    Ok(row)
}

pub(crate) fn realm_scope(Stored { row, .. }: Stored<RealmScopes>, _: u64) -> Result<RealmScope, Abort> {
    Ok(RealmScope { description: String::new(), ..row })
}

pub(crate) fn catalogue(Stored { mut row, .. }: Stored<RoleCatalogues>, _: u64) -> Result<Catalogue, Abort> {
    for role in row.roles.values_mut() {
        role.description.clear();
    }
    Ok(row)
}

/// Scrubs an organisation. The copy has no identity sources, and an email domain can belong to a single individual.
pub(crate) fn organisation(Stored { row, .. }: Stored<Organisations>, number: u64) -> Result<Organisation, Abort> {
    Ok(Organisation {
        name: format!("Organisation {number}"),
        domains: (1..=row.domains.len()).map(|place| format!("domain-{place}.organisation-{number}.invalid")).collect(),
        ..Organisation::default()
    })
}
