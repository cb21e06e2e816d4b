//! The report on settings, scope policies, clients and users that are less secure than they could be, each with its
//! remedy.

use raft_store_core::{AbortError, DAY_MS, Read as _, StoredRecord, Timestamp, View};
use woad_identity::clients::cedar_policies::PolicySets;
use woad_identity::clients::client::registration::ClientOwners;
use woad_identity::clients::client::{
    Client, Clients, LONG_TOKEN_SECONDS, find_undefined_access_role, has_unknown_role_audience,
};
use woad_identity::listing::{ListField, RealmLists};
use woad_identity::realms::realm::{Realm, Realms};
use woad_identity::tokens::keys::SigningAlg;
use woad_identity::tokens::scope_policy::RealmPolicies;
use woad_identity::tokens::token::JwtProfile;
use woad_identity::users::identity_source;
use woad_identity::users::user::Users;
use woad_identity::{ClientId, RealmId, RecordKey as _, unchecked};

use super::candidates::{self, Candidates, MAX_CANDIDATES};
use super::table::{ReportColumns, ReportRow, ReportStep, scan_users};
use crate::policy::list_ineffective_policies;

const OLD_SECRET_MS: u64 = 730 * DAY_MS;
/// The cursor prefix once all clients have been scanned. A client cursor is base64url, which has no dot.
const USERS_CURSOR: &str = "users.";

/// The code, description and remedy of each finding.
pub const WEAKNESSES: [(&str, &str, &str); 17] = [
    (
        "no-second-factor",
        "Administrators are not required to use a second factor.",
        "Require one: woadctl realm update --mfa-required-for administrators.",
    ),
    (
        "one-administrator",
        "There are fewer than two administrators.",
        "Add another administrator, who can approve changes and act as a substitute.",
    ),
    (
        "password-grant",
        "The client receives users' passwords.",
        "Use the authorization code or device code grant, and remove the password grant.",
    ),
    ("no-pkce", "A stolen code can be used: PKCE is not required.", "Set its code challenge method to S256."),
    ("plain-http", "Codes are sent to a redirect URI without TLS.", "Replace its http redirect URIs with https ones."),
    (
        "long-tokens",
        "Its access tokens live longer than six hours.",
        "Shorten their lifetime, and let it refresh them.",
    ),
    (
        "wlcg-algorithm",
        "Its WLCG access tokens are not signed with RS256, so StoRM WebDAV rejects them.",
        "If a site runs StoRM: woadctl realm update --access-token-alg RS256.",
    ),
    ("old-secret", "Its secret is older than two years.", "Rotate the secret."),
    (
        "power-by-secret",
        "The client has privileges over all accounts, but authenticates only with a shared secret.",
        "Authenticate it with a key or a certificate.",
    ),
    (
        "owner-exempt",
        "It gets scopes for itself regardless of its owners' policies and status.",
        "Unless it is a site's service, limit them: woadctl client update --owner-scope.",
    ),
    (
        "all-roles",
        "It can get its users' roles in every other client.",
        "List the clients that it calls: woadctl client update --role-audience.",
    ),
    (
        "unverified-sector",
        "It gets the pairwise subjects of a host that it may not control.",
        "Unless its owners run that host, remove its other URIs and the grants that use no redirect URI.",
    ),
    (
        "stale-answers",
        "Its introspection and policy decisions can miss a recent revocation.",
        "Unless it uses a distant read replica: woadctl client update --max-staleness 0.",
    ),
    (
        "unresolved-reference",
        "It refers to a group, role, client or identity source that does not exist.",
        "Correct or remove the reference.",
    ),
    (
        "ineffective-policy",
        "A Cedar policy names an unknown user, or reads data that Woad cannot supply.",
        "Correct the policy: a forbid of this kind denies nothing.",
    ),
    (
        "parents-open",
        "A token for a parent directory opens the path that it denies.",
        "Deny the parents too: woadctl policy update --block-parents true.",
    ),
    (
        "local-password",
        "The user has a local password, which bypasses their identity provider.",
        "Remove the password at /scim/v2/Users, or allow it: woadctl source update --local-passwords true.",
    ),
];

fn finding_rows(id: Option<&str>, name: &str, checks: &[(&str, bool)]) -> Vec<ReportRow> {
    let weak = WEAKNESSES.iter().filter(|(code, ..)| checks.contains(&(code, true)));
    weak.map(|(code, finding, remedy)| {
        vec![id.into(), name.into(), (*code).into(), (*finding).into(), (*remedy).into()]
    })
    .collect()
}

/// Returns whether access tokens live too long. A `client_lifetime` of zero selects the realm's default.
fn has_long_tokens(realm: &Realm, client_lifetime: u32) -> bool {
    let lifetime = if client_lifetime == 0 { realm.access_token_seconds } else { client_lifetime };
    lifetime.min(realm.max_access_token_seconds) > LONG_TOKEN_SECONDS
}

fn has_old_secret(client: &Client, now: Timestamp) -> Result<bool, AbortError> {
    let secret = client.old_secret(now).or(client.secrets.first());
    Ok(client.uses_shared_secret()? && secret.is_some_and(|secret| secret.created_ms + OLD_SECRET_MS < now.0))
}

/// Returns whether a client that users control gets a scope for itself that their policies and status do not limit.
fn is_exempt_from_owners(
    view: &View<'_>,
    StoredRecord { key, row, .. }: &StoredRecord<Clients>,
) -> Result<bool, AbortError> {
    Ok(row.can_act_for_itself()
        && !row.scopes_by_origin()?.1.is_empty()
        && (row.dynamically_registered || unchecked::client::has_owners(view, &key.0, &key.1)?))
}

fn is_rejected_by_storm(realm: &Realm, profile: JwtProfile) -> Result<bool, AbortError> {
    Ok(profile == JwtProfile::Wlcg && realm.access_token_alg()? != SigningAlg::Rs256)
}

fn realm_rows(view: &View<'_>, realm: &StoredRecord<Realms>) -> Result<Vec<ReportRow>, AbortError> {
    let administrators = unchecked::user::active_administrators(view, &realm.key)?.len();
    let checks = [
        ("no-second-factor", realm.row.second_factor_for == 0),
        ("one-administrator", administrators < 2),
        ("wlcg-algorithm", is_rejected_by_storm(&realm.row, realm.row.default_profile()?)?),
    ];
    let mut rows = finding_rows(None, &realm.row.display_name, &checks);
    for policy in view.all::<RealmPolicies>(&realm.key)? {
        let checks = [("parents-open", policy.row.to_fields()?.leaves_parents_open())];
        rows.extend(finding_rows(None, &format!("scope policy {}", policy.id()), &checks));
    }
    for reference in unchecked::references::list_unresolved(view, &realm.key)? {
        rows.extend(finding_rows(
            None,
            &format!("{reference}: {}", reference.target),
            &[("unresolved-reference", true)],
        ));
    }
    Ok(rows)
}

fn client_rows(view: &View<'_>, realm: &Realm, client: &StoredRecord<Clients>) -> Result<Vec<ReportRow>, AbortError> {
    if !client.row.active {
        return Ok(Vec::new());
    }
    let mut checks = client.row.check_weak_settings()?.to_vec();
    checks.push(("long-tokens", has_long_tokens(realm, client.row.access_token_validity_seconds)));
    checks.push(("old-secret", has_old_secret(&client.row, view.now())?));
    checks.push(("owner-exempt", is_exempt_from_owners(view, client)?));
    let default_profile = realm.default_profile()?;
    let profile = JwtProfile::for_client(&client.row, &client.row.scopes()?, realm)?;
    checks.push(("wlcg-algorithm", profile != default_profile && is_rejected_by_storm(realm, profile)?));
    let id = client.client_id().as_str();
    let mut rows = finding_rows(Some(id), &client.row.client_name, &checks);
    let is_unresolved = has_unknown_role_audience(view, client.realm_id(), &client.row.role_audiences)?;
    rows.extend(finding_rows(
        Some(id),
        &format!("client {id} (role_audiences)"),
        &[("unresolved-reference", is_unresolved)],
    ));
    if let Some(role) = find_undefined_access_role(view, client.realm_id(), client.client_id())? {
        rows.extend(finding_rows(
            Some(id),
            &format!("client {id} (access_roles): role {role}"),
            &[("unresolved-reference", true)],
        ));
    }
    for defect in list_ineffective_policies(view, client)? {
        rows.extend(finding_rows(Some(id), &defect, &[("ineffective-policy", true)]));
    }
    Ok(rows)
}

fn user_rows(
    view: &View<'_>,
    StoredRecord { key: (realm, id), row, .. }: &StoredRecord<Users>,
) -> Result<Vec<ReportRow>, AbortError> {
    let Some(source) = row.source_id()? else { return Ok(Vec::new()) };
    let is_weak = unchecked::user::has_password(view, realm, *id)?
        && identity_source::get(view, realm, &source)?.is_some_and(|source| source.row.forbids_local_passwords());
    Ok(finding_rows(None, &row.user_name, &[("local-password", is_weak)]))
}

/// Finds the clients for which [`client_rows`] may have a finding.
fn find_candidates(
    view: &View<'_>,
    realm: &RealmId,
    lists: Option<&RealmLists>,
) -> Result<Candidates<ClientId>, AbortError> {
    let cutoff_ms = view.now().0.saturating_sub(OLD_SECRET_MS).max(1);
    let Some(mut ids) = candidates::clients_before(lists, ListField::SecretCreated, cutoff_ms) else { return Ok(None) };
    let owners = view.scan::<ClientOwners>(realm, None, MAX_CANDIDATES)?;
    let policy_sets = view.scan::<PolicySets>(realm, None, MAX_CANDIDATES)?;
    if owners.len() + policy_sets.len() >= MAX_CANDIDATES
        || view.get::<Realms>(realm)?.is_some_and(|stored| has_long_tokens(&stored.row, 0))
    {
        return Ok(None);
    }
    ids.extend(owners.into_iter().map(|owner| owner.key.1));
    ids.extend(policy_sets.into_iter().map(|set| set.key.1));
    Ok(Some(ids))
}

pub(super) fn start(
    view: &View<'_>,
    realm: &RealmId,
    lists: Option<&RealmLists>,
) -> Result<(ReportColumns, ReportStep), AbortError> {
    let ids = find_candidates(view, realm, lists)?;
    let mut clients =
        candidates::scan_clients(realm, ids, |view, realm, client| client_rows(view, &realm.row, &client));
    let mut users = scan_users(|view, _, user| user_rows(view, &user));
    let step: ReportStep = Box::new(move |view, realm, table| {
        if table.next.is_none() {
            table.rows.extend(realm_rows(view, realm)?);
        }
        if let Some(after) = table.next.as_deref().and_then(|cursor| cursor.strip_prefix(USERS_CURSOR)) {
            table.next = Some(after.to_owned()).filter(|after| !after.is_empty());
            let has_more = users(view, realm, table)?;
            table.next = table.next.take().map(|after| format!("{USERS_CURSOR}{after}"));
            return Ok(has_more);
        }
        if clients(view, realm, table)? {
            return Ok(true);
        }
        table.next = Some(USERS_CURSOR.to_owned());
        Ok(identity_source::list(view, &realm.key)?.iter().any(|source| source.row.forbids_local_passwords()))
    });
    Ok((&["client_id", "name", "code", "finding", "cure"], step))
}
