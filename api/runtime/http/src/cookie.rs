//! Woad's cookies (RFC 6265), each bound to this host and to TLS.

use std::time::Duration;

use http::header::COOKIE;
use http::{HeaderMap, HeaderValue};

/// The session token, or its first half: see [`crate::session_cookie`].
pub const SESSION: Cookie = Cookie("__Host-woad");
/// The token that forms are bound to before sign-in.
pub const PRE_LOGIN: Cookie = Cookie("__Host-woad-csrf");
/// The token of a sign-in that is not complete yet.
pub const SIGN_IN: Cookie = Cookie("__Host-woad-sign-in");
/// Identifies the browser that opened a pushed authorization request.
pub const PUSHED_REQUEST: Cookie = Cookie("__Host-woad-request");
/// The state that the browser keeps while the user signs in at an upstream provider.
pub const UPSTREAM_LOGIN: Cookie = Cookie("__Host-woad-departure");
/// The identity that the user authenticated with upstream, while it is not linked to an account.
pub const UNLINKED_IDENTITY: Cookie = Cookie("__Host-woad-arrival");
/// The continuation that waits while the user registers or resets their password.
pub const RETURN_TARGET: Cookie = Cookie("__Host-woad-return");
/// The SAML IdP that the user last signed in with.
pub const LAST_SAML_IDP: Cookie = Cookie("__Host-woad-institute");
/// Identifies a browser that has signed in before.
pub const DEVICE: Cookie = Cookie("__Host-woad-device");
/// The token of a browser in which a user can skip their second factor.
pub const TRUSTED_DEVICE: Cookie = Cookie("__Host-woad-trust");
/// The language that the user chose on our pages, as a BCP 47 tag.
pub const LANGUAGE: Cookie = Cookie("__Host-woad-language");
/// Set once an administrator has hidden the set-up checklist in this browser.
pub const HIDDEN_CHECKLIST: Cookie = Cookie("__Host-woad-checklist");
/// Admits a browser to an application that uses forward authentication. It is set on the application's host.
pub const APPLICATION: CookieFamily = CookieFamily("__Host-woad-app-");
/// The PKCE verifier of a sign-in to such an application, on the same host.
pub const APPLICATION_VERIFIER: CookieFamily = CookieFamily("__Host-woad-verifier-");

/// A cookie's name. The `__Host-` prefix makes browsers reject the cookie if it is set by another host, for another
/// path, or over plain HTTP.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cookie(&'static str);

impl Cookie {
    /// Creates a cookie with a name that other software expects.
    pub(crate) const fn new(name: &'static str) -> Self {
        Self(name)
    }

    /// Returns the cookie's value in a request. If the cookie is sent twice, both values are ignored, because one may
    /// be an attacker's.
    #[must_use]
    pub fn get(self, headers: &HeaderMap) -> Option<&str> {
        let pairs =
            headers.get_all(COOKIE).iter().filter_map(|line| line.to_str().ok()).flat_map(|line| line.split(';'));
        let mut values = pairs.filter_map(|pair| {
            let (name, value) = pair.split_once('=')?;
            (name.trim() == self.0).then(|| value.trim())
        });
        values.next().filter(|value| values.next().is_none() && !value.is_empty())
    }

    /// Builds the `Set-Cookie` header for this value. The cookie is hidden from scripts, and is sent only with requests
    /// from our own pages and with links followed to them. Without `max_age` it expires with the browser session.
    /// Returns `None` for a value that a cookie cannot hold.
    #[must_use]
    pub fn set(self, value: &str, max_age: Option<Duration>) -> Option<HeaderValue> {
        build_header(self.0, value, max_age)
    }

    /// Builds the `Set-Cookie` header that removes the cookie.
    #[must_use]
    pub fn clear(self) -> Option<HeaderValue> {
        self.set("", Some(Duration::ZERO))
    }
}

/// Cookies whose names consist of this prefix and a suffix. They have the same attributes as a [`Cookie`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CookieFamily(&'static str);

impl CookieFamily {
    /// Lists the suffix and value of each of these cookies in a request. Other cookies may contain any bytes.
    pub fn list(self, headers: &HeaderMap) -> impl Iterator<Item = (&str, &str)> {
        let pairs = headers.get_all(COOKIE).into_iter().flat_map(|line| line.as_bytes().split(|byte| *byte == b';'));
        pairs.filter_map(move |pair| std::str::from_utf8(pair.trim_ascii()).ok()?.strip_prefix(self.0)?.split_once('='))
    }

    /// Returns the value of one cookie, like [`Cookie::get`].
    #[must_use]
    pub fn get<'a>(self, headers: &'a HeaderMap, suffix: &str) -> Option<&'a str> {
        let mut values = self.list(headers).filter(|(name, _)| *name == suffix).map(|(_, value)| value);
        values.next().filter(|_| values.next().is_none())
    }

    /// Builds the `Set-Cookie` header of one cookie, like [`Cookie::set`].
    #[must_use]
    pub fn set(self, suffix: &str, value: &str, max_age: Option<Duration>) -> Option<HeaderValue> {
        build_header(&format!("{}{suffix}", self.0), value, max_age).filter(|_| suffix.bytes().all(is_octet))
    }
}

fn build_header(name: &str, value: &str, max_age: Option<Duration>) -> Option<HeaderValue> {
    if !value.bytes().all(is_octet) {
        return None;
    }
    let age = max_age.map_or_default(|age| format!("; Max-Age={}", age.as_secs()));
    HeaderValue::from_str(&format!("{name}={value}; Path=/; Secure; HttpOnly; SameSite=Lax{age}")).ok()
}

/// Returns whether a byte is an RFC 6265 `cookie-octet`.
const fn is_octet(byte: u8) -> bool {
    matches!(byte, 0x21 | 0x23..=0x2b | 0x2d..=0x3a | 0x3c..=0x5b | 0x5d..=0x7e)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn headers(lines: &[&str]) -> HeaderMap {
        let mut out = HeaderMap::new();
        for line in lines {
            out.append(COOKIE, HeaderValue::from_str(line).unwrap());
        }
        out
    }

    #[test]
    fn cookie_needs_an_exact_name_and_a_single_occurrence() {
        let session_cookie = |lines: &[&str]| SESSION.get(&headers(lines)).map(str::to_owned);
        assert_eq!(session_cookie(&["a=b; __Host-woad=x; c=d"]), Some("x".into()));
        assert_eq!(session_cookie(&["a=b", "__Host-woad=x=y"]), Some("x=y".into()));
        for cookie_headers in [
            &["__Host-woad-csrf=x"][..],
            &["x__Host-woad=x"],
            &["__host-woad=x"],
            &["__Host-woad="],
            &["__Host-woad"],
            &["__Host-woad=x; __Host-woad=y"],
            &["__Host-woad=x", "__Host-woad=x"],
            &[],
        ] {
            assert_eq!(session_cookie(cookie_headers), None, "{cookie_headers:?}");
        }
    }

    #[test]
    fn a_cookie_is_bound_to_this_host_and_to_tls() {
        let set = SESSION.set("abc", None).unwrap();
        assert_eq!(set, "__Host-woad=abc; Path=/; Secure; HttpOnly; SameSite=Lax");
        let set = DEVICE.set("abc", Some(Duration::from_secs(60))).unwrap();
        assert_eq!(set, "__Host-woad-device=abc; Path=/; Secure; HttpOnly; SameSite=Lax; Max-Age=60");
        assert_eq!(SESSION.clear().unwrap(), "__Host-woad=; Path=/; Secure; HttpOnly; SameSite=Lax; Max-Age=0");
        for bad in ["a;b", "a b", "a\r\nb", "a,b", "\"a\"", "\u{e9}"] {
            assert_eq!(SESSION.set(bad, None), None, "{bad:?}");
        }
    }

    proptest! {
        #[test]
        fn no_header_panics(line: Vec<u8>) {
            if let Ok(value) = HeaderValue::from_bytes(&line) {
                let mut headers = HeaderMap::new();
                headers.insert(COOKIE, value);
                let _ = SESSION.get(&headers);
            }
        }
    }
}
