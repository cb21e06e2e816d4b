//! The report on settings, scope policies, clients and users that are less secure than they could be, each with its
//! remedy.

use raft_store_core::{AbortError, DAY_MS, Read as _, StoredRecord, Timestamp, View};
use url::{Host, Url};
use woad_identity::clients::client::{
    Client, Clients, GrantType, find_undefined_access_role, has_unknown_role_audience,
};
use woad_identity::realms::realm::{Realm, Realms};
use woad_identity::tokens::keys::SigningAlg;
use woad_identity::tokens::scope::system::ScopePrivilege;
use woad_identity::tokens::scope_policy::RealmPolicies;
use woad_identity::tokens::token::JwtProfile;
use woad_identity::users::identity_source;
use woad_identity::users::user::Users;
use woad_identity::{RealmId, RecordKey as _, access, unchecked};

use super::table::{ReportColumns, ReportRow, ReportStep, scan_records, scan_users};
use crate::policy::list_ineffective_policies;

/// The maximum access token lifetime that the WLCG profile allows, in seconds.
const LONG_TOKEN_SECONDS: u32 = 6 * 3600;
const OLD_SECRET_MS: u64 = 730 * DAY_MS;
/// The cursor prefix once all clients have been scanned. A client cursor is base64url, which has no dot.
const USERS_CURSOR: &str = "users.";

/// The code, description and remedy of each finding.
pub const WEAKNESSES: [(&str, &str, &str); 16] = [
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

/// Returns whether authorization codes sent to this URI would cross a network unencrypted.
fn is_plain_http(uri: &str) -> bool {
    Url::parse(uri).is_ok_and(|url| {
        let is_local = match url.host() {
            Some(Host::Ipv4(address)) => address.is_loopback(),
            Some(Host::Ipv6(address)) => address.is_loopback(),
            host => host == Some(Host::Domain("localhost")),
        };
        url.scheme() == "http" && !is_local
    })
}

fn check_client(client: &Client, realm: &Realm, now: Timestamp) -> Result<[(&'static str, bool); 6], AbortError> {
    let has_secret = client.auth_method()?.needs_secret() && client.saml.is_none();
    let client_lifetime = client.access_token_validity_seconds;
    let lifetime = if client_lifetime == 0 { realm.access_token_seconds } else { client_lifetime }
        .min(realm.max_access_token_seconds);
    let is_privileged =
        client.scope.split_whitespace().any(|scope| ScopePrivilege::from_scope(scope) == ScopePrivilege::RealmWrite);
    Ok([
        ("password-grant", client.allows_grant(GrantType::Password)),
        // Public clients always require PKCE.
        (
            "no-pkce",
            has_secret && client.allows_grant(GrantType::AuthorizationCode) && client.code_challenge_method == 0,
        ),
        ("plain-http", client.redirect_uris.iter().any(|uri| is_plain_http(uri))),
        ("long-tokens", lifetime > LONG_TOKEN_SECONDS),
        (
            "old-secret",
            has_secret
                && client
                    .old_secret(now)
                    .or(client.secrets.first())
                    .is_some_and(|secret| secret.created_ms + OLD_SECRET_MS < now.0),
        ),
        ("power-by-secret", has_secret && is_privileged && client.allows_grant(GrantType::ClientCredentials)),
    ])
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
    let mut checks = check_client(&client.row, realm, view.now())?.to_vec();
    checks.push(("owner-exempt", is_exempt_from_owners(view, client)?));
    let has_users = client.row.saml.is_none()
        && client.row.grant_types.len() > usize::from(client.row.allows_grant(GrantType::ClientCredentials));
    checks.push(("all-roles", has_users && client.row.has_all_role_audiences()));
    let default_profile = realm.default_profile()?;
    let profile = JwtProfile::choose(&client.row.scopes()?, default_profile);
    checks.push(("wlcg-algorithm", profile != default_profile && is_rejected_by_storm(realm, profile)?));
    checks.push(("unverified-sector", access::has_unverified_sector(&client.row)));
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

pub(super) fn start(realm: &RealmId) -> (ReportColumns, ReportStep) {
    let mut clients =
        scan_records::<Clients>(realm.clone(), |view, realm, client| client_rows(view, &realm.row, &client));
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
    (&["client_id", "name", "code", "finding", "cure"], step)
}
