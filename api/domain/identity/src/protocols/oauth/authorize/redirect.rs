//! Matches redirect URIs, and builds the authorization response from a registered URI and the response parameters.

use std::fmt;

/// The loopback hosts, for which a request may choose any port (RFC 8252 §7.3).
const LOOPBACK_ORIGINS: [&str; 2] = ["http://127.0.0.1", "http://[::1]"];
/// The loopback host name, which many desktop applications use. It may resolve to another host, so its port may vary
/// only for public clients, whose codes are useless without the PKCE verifier, and in a realm that is itself served
/// over plain HTTP, which is only possible on loopback (`woad dev`).
const LOCALHOST: &str = "http://localhost";

/// A URL that the browser is redirected to, with the response in its query. It may contain a code, so `Debug` omits the
/// query.
#[derive(Clone, PartialEq, Eq)]
pub struct RedirectUrl(String, Option<Box<FormPostResponse>>);

/// An authorization response that the browser posts (OAuth 2.0 Form Post Response Mode).
#[derive(Clone, PartialEq, Eq)]
pub struct FormPostResponse {
    /// The redirect URI.
    pub action: String,
    /// The response parameters.
    pub fields: Vec<(String, String)>,
}

impl RedirectUrl {
    /// Builds a redirect to a registered URI, with the parameters appended to its query.
    pub(crate) fn new(uri: &str, parameters: &[(&str, &str)]) -> Self {
        append_parameters(uri, parameters)
    }

    /// Builds a response that posts the parameters to a registered redirect URI.
    pub(super) fn new_form_post(uri: &str, parameters: &[(&str, &str)]) -> Self {
        let fields = parameters.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
        Self(uri.to_owned(), Some(Box::new(FormPostResponse { action: uri.to_owned(), fields })))
    }

    /// Returns the response if it is sent by form post. The URL then contains no response parameters.
    #[must_use]
    pub fn form_post(&self) -> Option<&FormPostResponse> {
        self.1.as_deref()
    }

    /// Returns the URL for the `Location` header. It is always ASCII.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for RedirectUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("RedirectUrl").field(&self.0.split('?').next().unwrap_or_default()).finish()
    }
}

/// Returns whether the URI has a custom scheme, and so belongs to an application on the user's device. Another
/// application may have claimed the same scheme.
pub(super) fn is_custom_scheme(registered: &str) -> bool {
    !registered.starts_with("https://") && !registered.starts_with("http://")
}

/// Finds the registered redirect URI that matches the requested one. They must be equal byte for byte, except for the
/// port of a loopback address. If `localhost` is set, the port of the host "localhost" may differ too.
pub(crate) fn find_registered_uri<'a>(localhost: bool, registered: &'a [String], requested: &str) -> Option<&'a str> {
    let localhost = localhost.then_some(LOCALHOST);
    registered
        .iter()
        .map(String::as_str)
        .find(|registered| *registered == requested || matches_ignoring_port(localhost, registered, requested))
}

fn matches_ignoring_port(localhost: Option<&str>, registered: &str, requested: &str) -> bool {
    LOOPBACK_ORIGINS.into_iter().chain(localhost).any(|host| {
        match (registered.strip_prefix(host), requested.strip_prefix(host)) {
            (Some(registered), Some(requested)) => match (strip_port(registered), strip_port(requested)) {
                (Some(registered), Some(requested)) => registered == requested,
                _ => false,
            },
            _ => false,
        }
    })
}

/// Strips the port from the text after the host. Returns `None` if the host is followed by anything but a port, a path
/// or a query.
fn strip_port(rest: &str) -> Option<&str> {
    let after = match rest.strip_prefix(':') {
        None => rest,
        Some(port) => {
            let end = port.find(|c: char| !c.is_ascii_digit()).unwrap_or(port.len());
            let (digits, after) = port.split_at_checked(end)?;
            // Accept only the canonical spelling of a port: no sign, no leading zero.
            let number = digits.parse::<u16>().ok().filter(|port| *port != 0)?;
            if number.to_string() != digits {
                return None;
            }
            after
        }
    };
    (after.is_empty() || after.starts_with(['/', '?'])).then_some(after)
}

/// Adds parameters to a redirect URI's query.
fn append_parameters(uri: &str, parameters: &[(&str, &str)]) -> RedirectUrl {
    let mut out = uri.to_owned();
    let mut separator = match uri.split_once('?') {
        None => "?",
        Some((_, "")) => "",
        Some((_, query)) if query.ends_with('&') => "",
        Some(_) => "&",
    };
    for (name, value) in parameters {
        out.push_str(separator);
        out.push_str(name);
        out.push('=');
        percent_encode(value, &mut out);
        separator = "&";
    }
    RedirectUrl(out, None)
}

/// Percent-encodes everything except unreserved characters, so that every parser decodes the same bytes.
fn percent_encode(value: &str, out: &mut String) {
    const DIGITS: &[u8; 16] = b"0123456789ABCDEF";
    let hex_digit = |value: u8| DIGITS.get(usize::from(value)).map_or('0', |digit| char::from(*digit));
    for byte in value.bytes() {
        if byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.' | b'_' | b'~') {
            out.push(char::from(byte));
        } else {
            out.extend(['%', hex_digit(byte >> 4), hex_digit(byte & 15)]);
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use url::Url;

    use super::*;

    fn matches(registered: &str, requested: &str) -> bool {
        let allow_localhost = false;
        find_registered_uri(allow_localhost, &[registered.to_owned()], requested).is_some()
    }

    #[test]
    fn port_of_localhost_may_differ_if_localhost_is_allowed() {
        let registered = ["http://localhost/cb".to_owned()];
        let is_registered = |localhost, requested| find_registered_uri(localhost, &registered, requested).is_some();
        let allow_localhost = false;
        assert!(!is_registered(allow_localhost, "http://localhost:3000/cb"));
        let allow_localhost = true;
        assert!(is_registered(allow_localhost, "http://localhost:3000/cb"));
        for requested in
            ["http://localhost.evil.example/cb", "http://localhost:3000@evil.example/cb", "http://localhost:3000/"]
        {
            assert!(!is_registered(allow_localhost, requested), "{requested}");
        }
    }

    #[test]
    fn only_the_port_of_a_loopback_address_may_differ() {
        for (registered, requested) in [
            ("http://127.0.0.1/cb", "http://127.0.0.1:1/cb"),
            ("http://127.0.0.1/cb", "http://127.0.0.1:65535/cb"),
            ("http://127.0.0.1:8080/cb", "http://127.0.0.1/cb"),
            ("http://[::1]:8080/cb?x=1", "http://[::1]:99/cb?x=1"),
            ("http://127.0.0.1", "http://127.0.0.1:80"),
        ] {
            assert!(matches(registered, requested), "{registered} {requested}");
        }
        for requested in [
            "http://127.0.0.1:8080/cb/",
            "http://127.0.0.1:8080/CB",
            "http://127.0.0.1:/cb",
            "http://127.0.0.1:0/cb",
            "http://127.0.0.1:080/cb",
            "http://127.0.0.1:65536/cb",
            "http://127.0.0.1:8080@evil.example/cb",
            "http://127.0.0.1@evil.example/cb",
            "http://127.0.0.1.evil.example/cb",
            "http://127.0.0.1:80:80/cb",
            "http://127.0.0.1:8080#/cb",
            "http://127.0.0.1:+80/cb",
            "http://localhost/cb",
            "http://127.1/cb",
            "http://0x7f000001/cb",
            "http://127.0.0.2/cb",
            "http://[::1]/cb",
            "http://[::ffff:127.0.0.1]/cb",
            "https://127.0.0.1/cb",
            "HTTP://127.0.0.1/cb",
        ] {
            assert!(!matches("http://127.0.0.1/cb", requested), "{requested}");
        }
        assert!(!matches("http://localhost/cb", "http://localhost:1/cb"));
        assert!(!matches("https://rp.example/cb", "https://rp.example:443/cb"));
    }

    #[test]
    fn parameters_are_appended_to_the_existing_query() {
        for (uri, url) in [
            ("https://a/cb", "https://a/cb?code=x&state=%20%22"),
            ("https://a/cb?b=1", "https://a/cb?b=1&code=x&state=%20%22"),
            ("https://a/cb?", "https://a/cb?code=x&state=%20%22"),
            ("app:/redirect", "app:/redirect?code=x&state=%20%22"),
        ] {
            assert_eq!(append_parameters(uri, &[("code", "x"), ("state", " \"")]).as_str(), url);
        }
    }

    proptest! {
        #[test]
        fn any_state_round_trips(state in any::<String>()) {
            let url = append_parameters("https://rp.example/cb?x=1", &[("state", &state)]);
            prop_assert!(url.as_str().bytes().all(|byte| byte.is_ascii_graphic()));
            let parsed = Url::parse(url.as_str()).unwrap();
            let back = parsed.query_pairs().find(|(name, _)| name == "state").unwrap().1.into_owned();
            prop_assert_eq!(back, state);
        }

        #[test]
        fn matching_uri_has_the_registered_host(requested in "http://127\\.0\\.0\\.1[:/@.#?0-9a-z]{0,12}") {
            if matches("http://127.0.0.1/cb", &requested) {
                let url = Url::parse(&requested).unwrap();
                prop_assert_eq!((url.host_str(), url.path(), url.username()), (Some("127.0.0.1"), "/cb", ""));
            }
        }
    }
}
