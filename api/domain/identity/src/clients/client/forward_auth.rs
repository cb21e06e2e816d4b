//! A client's origins for [forward authentication](crate::protocols::forward_auth).

use raft_store_core::{AbortError, Index, IndexId, Read, RecordSet, SetAccessPath, SetId};
use url::Url;

use super::field_enums::GrantType;
use super::field_validators::MAX_LIST;
use super::record::{Client, Clients};
use super::uris;
use crate::ids::{ClientId, RealmId};
use crate::realms::realm::{self, Realm};
use crate::tables;

/// The path on each origin at which a sign-in ends. It is a redirect URI without being registered as one.
pub const FORWARD_AUTH_CALLBACK_PATH: &str = "/.woad/callback";
/// Maximum length of an origin, which is enough for the longest host name with a port.
const MAX_ORIGIN_BYTES: usize = 270;

impl Client {
    /// Returns the registered origin whose callback is this redirect URI.
    pub(crate) fn find_forward_auth_origin(&self, redirect_uri: &str) -> Option<&str> {
        let origin = redirect_uri.strip_suffix(FORWARD_AUTH_CALLBACK_PATH)?;
        self.forward_auth_origins.iter().map(String::as_str).find(|registered| *registered == origin)
    }

    /// Whether the client accepts the plain authorization request that starts a sign-in at an origin.
    pub(super) fn can_use_forward_auth(&self) -> bool {
        self.allows_grant(GrantType::AuthorizationCode)
            && self.saml.is_none()
            && !self.fapi2
            && !self.require_pushed_authorization_requests
            && !self.require_signed_request_object
    }
}

/// Validates the list of origins. Only the canonical spelling is accepted, because origins are compared byte for byte.
pub(super) fn origins(values: &[String], realm: &Realm) -> Result<(), &'static str> {
    let is_origin = |text: &String| {
        text.len() <= MAX_ORIGIN_BYTES
            && uris::is_fetchable(text)
            && Url::parse(text).is_ok_and(|url| url.origin().ascii_serialization() == *text)
    };
    if values.len() > MAX_LIST || !values.iter().all(is_origin) {
        return Err("must be at most 100 origins such as https://app.example.org, in lower case and without a path, \
                    a trailing slash or the port 443");
    }
    if values.iter().any(|origin| is_on_any_host(origin, &realm.hosts)) {
        return Err("must not use a host name of the realm, because the application would receive its session cookie");
    }
    Ok(())
}

/// Validates the origins that a client gains.
pub(super) fn validate_added_origins(
    read: &dyn Read,
    id: &ClientId,
    previous: &[String],
    row: &Client,
) -> Result<Result<(), &'static str>, AbortError> {
    let added: Vec<&String> = row.forward_auth_origins.iter().filter(|origin| !previous.contains(origin)).collect();
    if added.is_empty() {
        return Ok(Ok(()));
    }
    if id.as_str().contains(['/', '\\', '?', '#', '%']) {
        return Ok(Err("needs a client ID without /, \\, ?, # or %, because the proxy sends the ID in a URL's path"));
    }
    let hosts: Vec<String> = read.all::<realm::AllRealms>(&())?.into_iter().flat_map(|realm| realm.row.hosts).collect();
    if added.iter().any(|origin| is_on_any_host(origin, &hosts)) {
        return Ok(Err(
            "must not use a host name of any realm, because the application would receive its session cookie",
        ));
    }
    Ok(Ok(()))
}

/// Describes an origin of an imported client that is on a host of another realm.
pub(crate) fn find_host_conflict(
    read: &dyn Read,
    (own_realm, id): &(RealmId, ClientId),
    row: &Client,
) -> Result<Option<String>, AbortError> {
    for origin in &row.forward_auth_origins {
        let realms = read.all::<realm::AllRealms>(&())?;
        if let Some(other) =
            realms.iter().find(|other| other.key != *own_realm && is_on_any_host(origin, &other.row.hosts))
        {
            return Ok(Some(format!("the origin {origin} of the client {id} is on a host of the realm {}", other.key)));
        }
    }
    Ok(None)
}

/// An application behind forward authentication runs on a host that a realm is to use.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "the application at {origin} would receive the realm's session cookie: choose another host name, or remove the \
     origin from forward_auth_origins of the client {client} in the realm {realm}"
)]
pub struct OriginConflictError {
    /// The client's realm.
    pub realm: RealmId,
    /// The application's client.
    pub client: ClientId,
    /// The client's origin on that host.
    pub origin: String,
}

/// Finds a client of any realm with an origin on one of these hosts.
pub(crate) fn find_origin_conflict(
    read: &dyn Read,
    hosts: &[String],
) -> Result<Option<OriginConflictError>, AbortError> {
    for name in hosts.iter().filter_map(|host| parse_host(&format!("https://{host}"))) {
        for stored in read.all::<ClientsWithOriginHost>(&name)? {
            let (realm, client) = stored.key;
            if let Some(origin) =
                stored.row.forward_auth_origins.into_iter().find(|origin| is_on_any_host(origin, hosts))
            {
                return Ok(Some(OriginConflictError { realm, client, origin }));
            }
        }
    }
    Ok(None)
}

/// Whether an active client of the realm has this origin.
///
/// # Errors
/// When storage fails.
pub fn is_forward_auth_origin(read: &dyn Read, realm: &RealmId, origin: &str) -> Result<bool, AbortError> {
    let Some(host) = parse_host(origin).filter(|host| host.len() <= MAX_ORIGIN_BYTES) else { return Ok(false) };
    for client in read.all::<ClientsWithOriginHost>(&host)? {
        if client.key.0 == *realm
            && client.row.forward_auth_origins.iter().any(|registered| registered == origin)
            && client.row.is_usable(read, realm)?
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Ignores ports, because browsers send a host's cookies to all of them.
fn is_on_any_host(origin: &str, hosts: &[String]) -> bool {
    parse_host(origin)
        .is_some_and(|name| hosts.iter().any(|host| parse_host(&format!("https://{host}")).as_ref() == Some(&name)))
}

fn parse_host(origin: &str) -> Option<String> {
    Url::parse(origin).ok()?.host_str().map(str::to_owned)
}

/// Index of the clients of all realms by the host names of their origins. No released format has origins, so it needs no
/// filling.
#[derive(Clone, Copy, Debug)]
pub struct ClientsByOriginHost;

impl Index for ClientsByOriginHost {
    type Table = Clients;
    type Key = String;
    const ID: IndexId = tables::CLIENTS_BY_ORIGIN_HOST;
    const NAME: &'static str = "clients by origin host";
    const UNIQUE: bool = false;

    fn keys(_: &(RealmId, ClientId), row: &Client) -> Vec<String> {
        let mut hosts: Vec<String> = row.forward_auth_origins.iter().filter_map(|origin| parse_host(origin)).collect();
        hosts.sort();
        hosts.dedup();
        hosts
    }
}

/// The clients with an origin on one host, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct ClientsWithOriginHost;

impl RecordSet for ClientsWithOriginHost {
    type Table = Clients;
    type Prefix = String;
    const ID: SetId = tables::CLIENTS_WITH_ORIGIN_HOST;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::CLIENTS_BY_ORIGIN_HOST);

    fn prefixes(key: &(RealmId, ClientId), row: &Client) -> Vec<String> {
        ClientsByOriginHost::keys(key, row)
    }
}
