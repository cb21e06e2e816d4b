//! A client's origins for [forward authentication](crate::protocols::forward_auth).

use raft_store_core::{AbortError, Read, View};
use url::Url;

use super::field_enums::GrantType;
use super::field_validators::MAX_LIST;
use super::record::Client;
use super::uris;
use crate::ids::{ClientId, RealmId};
use crate::realms::realm::{self, Realm};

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

/// Validates the origins that a client gains. A realm that was created later does not block other changes to a client.
pub(super) fn validate_added_origins(
    read: &impl Read,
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
    let hosts: Vec<String> = realm::list(read)?.into_iter().flat_map(|realm| realm.row.hosts).collect();
    if added.iter().any(|origin| is_on_any_host(origin, &hosts)) {
        return Ok(Err(
            "must not use a host name of any realm, because the application would receive its session cookie",
        ));
    }
    Ok(Ok(()))
}

/// Finds a client with an origin on one of these hosts, and returns it with that origin. Reads all of the realm's
/// clients, unless `hosts` is empty.
pub(crate) fn find_origin_on_hosts(
    view: &View<'_>,
    realm: &RealmId,
    hosts: &[String],
) -> Result<Option<(ClientId, String)>, AbortError> {
    if hosts.is_empty() {
        return Ok(None);
    }
    let mut after = None;
    loop {
        let clients = super::list(view, realm, after.as_ref(), super::MAX_PAGE)?;
        for client in &clients {
            if let Some(origin) = client.row.forward_auth_origins.iter().find(|origin| is_on_any_host(origin, hosts)) {
                return Ok(Some((client.key.1.clone(), origin.clone())));
            }
        }
        let Some(last) = clients.last() else { return Ok(None) };
        after = Some(last.key.1.clone());
    }
}

/// Ignores ports, because browsers send a host's cookies to all of them.
fn is_on_any_host(origin: &str, hosts: &[String]) -> bool {
    parse_host(origin)
        .is_some_and(|name| hosts.iter().any(|host| parse_host(&format!("https://{host}")).as_ref() == Some(&name)))
}

fn parse_host(origin: &str) -> Option<String> {
    Url::parse(origin).ok()?.host_str().map(str::to_owned)
}
