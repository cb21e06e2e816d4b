//! A client's origins for [forward authentication](crate::protocols::forward_auth).

use url::Url;

use super::field_enums::GrantType;
use super::field_validators::MAX_LIST;
use super::record::Client;
use super::uris;
use crate::realms::realm::Realm;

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
    // Browsers send a host's cookies to all of its ports.
    let is_realm_host =
        |host: String| realm.hosts.iter().any(|own| parse_host(&format!("https://{own}")).as_ref() == Some(&host));
    if values.iter().map(String::as_str).filter_map(parse_host).any(is_realm_host) {
        return Err("must not use a host name of the realm, because the application would receive its session cookie");
    }
    Ok(())
}

fn parse_host(origin: &str) -> Option<String> {
    Url::parse(origin).ok()?.host_str().map(str::to_owned)
}
