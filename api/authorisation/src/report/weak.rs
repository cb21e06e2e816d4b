//! Clients and settings that are weaker than they need to be, each with its cure.

use raft_store_core::{Abort, Read as _, Timestamp};
use url::{Host, Url};
use woad_identity::client::{Client, Clients, GrantType};
use woad_identity::realm::Realm;
use woad_identity::scope::system::Power;
use woad_identity::{RealmId, domain};

use super::table::{Columns, Row, Step, each_record};
use crate::time::DAY_MS;

/// The longest life that the WLCG profile allows an access token, s.
const LONG_TOKEN_SECONDS: u32 = 6 * 3600;
const OLD_SECRET_MS: u64 = 730 * DAY_MS;

/// Each finding's code, what it means, and its cure.
pub const WEAKNESSES: [(&str, &str, &str); 8] = [
    (
        "no-second-factor",
        "Administrators need no second factor.",
        "Require one: woadctl realm update --second-factor-for administrators.",
    ),
    (
        "one-administrator",
        "There are fewer than two administrators.",
        "Make another one, so that somebody can approve and stand in.",
    ),
    (
        "password-grant",
        "It is given people's passwords.",
        "Use the authorization code or the device code, and take the password grant away.",
    ),
    ("no-pkce", "A stolen code can be used: PKCE is not required.", "Set its code challenge method to S256."),
    ("plain-http", "Codes are sent to an address without TLS.", "Replace its http redirect addresses by https ones."),
    (
        "long-tokens",
        "Its access tokens live longer than six hours.",
        "Shorten their lifetime, and let it refresh them.",
    ),
    ("old-secret", "Its secret is older than two years.", "Give it a new one."),
    (
        "power-by-secret",
        "A shared secret alone gives it power over all accounts.",
        "Let it prove itself with a key or a certificate.",
    ),
];

fn rows(id: Option<&str>, name: &str, found: &[(&str, bool)]) -> Vec<Row> {
    let weak = WEAKNESSES.iter().filter(|(code, ..)| found.contains(&(code, true)));
    weak.map(|(code, finding, cure)| vec![id.into(), name.into(), (*code).into(), (*finding).into(), (*cure).into()])
        .collect()
}

/// Whether codes would cross a network in the clear.
fn is_plain(uri: &str) -> bool {
    Url::parse(uri).is_ok_and(|url| {
        let is_local = match url.host() {
            Some(Host::Ipv4(address)) => address.is_loopback(),
            Some(Host::Ipv6(address)) => address.is_loopback(),
            host => host == Some(Host::Domain("localhost")),
        };
        url.scheme() == "http" && !is_local
    })
}

fn of_client(client: &Client, realm: &Realm, now: Timestamp) -> Result<[(&'static str, bool); 6], Abort> {
    let has_secret = client.auth_method()?.needs_secret() && client.saml.is_none();
    let own = client.access_token_validity_seconds;
    let lifetime = if own == 0 { realm.access_token_seconds } else { own }.min(realm.max_access_token_seconds);
    let has_power = client.scope.split_whitespace().any(|scope| Power::of(scope) == Power::Whole);
    Ok([
        ("password-grant", client.may_use(GrantType::Password)),
        // Public clients always need it.
        ("no-pkce", has_secret && client.may_use(GrantType::AuthorizationCode) && client.code_challenge_method == 0),
        ("plain-http", client.redirect_uris.iter().any(|uri| is_plain(uri))),
        ("long-tokens", lifetime > LONG_TOKEN_SECONDS),
        ("old-secret", has_secret && client.secrets.iter().any(|secret| secret.created_ms + OLD_SECRET_MS < now.0)),
        ("power-by-secret", has_secret && has_power && client.may_use(GrantType::ClientCredentials)),
    ])
}

pub(super) fn begin(realm: &RealmId) -> (Columns, Step) {
    let mut clients = each_record::<Clients>(realm.clone(), |view, realm, client| {
        let found = of_client(&client.row, &realm.row, view.now())?;
        Ok(if client.row.active {
            rows(Some(client.key.1.as_str()), &client.row.client_name, &found)
        } else {
            Vec::new()
        })
    });
    let step: Step = Box::new(move |view, realm, table| {
        if table.next.is_none() {
            let administrators = domain::user::active_administrators(view, &realm.key)?.len();
            let found =
                [("no-second-factor", realm.row.second_factor_for == 0), ("one-administrator", administrators < 2)];
            table.rows.extend(rows(None, &realm.row.display_name, &found));
        }
        clients(view, realm, table)
    });
    (&["client_id", "name", "code", "finding", "cure"], step)
}
