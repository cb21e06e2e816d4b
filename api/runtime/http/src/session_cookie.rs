//! The cookies in which a browser stores its session token.
//!
//! INDIGO IAM's dashboard runs on the same host, and signs users out by removing INDIGO IAM's own cookies. If a realm
//! has the dashboard, the second half of the token is stored in a cookie of that name, and the first half is useless
//! without it.

use http::{HeaderMap, HeaderValue};
use woad_identity::opaque_token::{OpaqueToken, TokenHash};
use woad_identity::realms::realm::Realm;

use crate::cookie::{Cookie, SESSION};

/// INDIGO IAM's session cookie.
const INDIGO_SESSION: Cookie = Cookie::new("SESSION");
/// Length of the first half of a token, in characters. Each half has over 120 random bits.
const FIRST_HALF_LEN: usize = 22;

/// Returns the hash of the session token in a request.
#[must_use]
pub fn read_token_hash(headers: &HeaderMap) -> Option<TokenHash> {
    let first = SESSION.get(headers)?;
    if first.len() != FIRST_HALF_LEN {
        return TokenHash::from_presented(first);
    }
    TokenHash::from_presented(&format!("{first}{}", INDIGO_SESSION.get(headers)?))
}

/// Builds the `Set-Cookie` headers for a new session.
pub fn set(token: &OpaqueToken, realm: &Realm) -> impl Iterator<Item = HeaderValue> {
    let full_token = token.reveal();
    let halves = full_token.split_at_checked(FIRST_HALF_LEN).filter(|_| realm.has_indigo_dashboard());
    let (first, second) = halves.map_or((full_token, None), |(first, second)| (first, Some(second)));
    [SESSION.set(first, None), second.and_then(|second| INDIGO_SESSION.set(second, None))].into_iter().flatten()
}

#[cfg(test)]
mod tests {
    use http::header::COOKIE;

    use super::*;

    /// Returns the headers that a browser sends after these cookies were set.
    fn to_request_headers(set: &[HeaderValue]) -> HeaderMap {
        let pairs = set.iter().map(|cookie| cookie.to_str().unwrap().split(';').next().unwrap());
        let line = pairs.collect::<Vec<_>>().join("; ");
        HeaderMap::from_iter([(COOKIE, HeaderValue::from_str(&line).unwrap())])
    }

    #[test]
    fn session_needs_indigo_cookie_when_dashboard_is_enabled() {
        let token = OpaqueToken::from_random(&[7; 32]);
        let realm_including = |include: &str| Realm { scim_include: include.into(), ..Realm::default() };
        let default_cookies: Vec<_> = set(&token, &realm_including("managed-groups")).collect();
        assert_eq!(
            (default_cookies.len(), read_token_hash(&to_request_headers(&default_cookies))),
            (1, Some(token.hash()))
        );
        let cookies: Vec<_> = set(&token, &realm_including("authorities")).collect();
        assert!(cookies[1].to_str().unwrap().starts_with("SESSION="));
        assert_eq!((cookies.len(), read_token_hash(&to_request_headers(&cookies))), (2, Some(token.hash())));
        for single_cookie in &cookies {
            assert_eq!(read_token_hash(&to_request_headers(std::slice::from_ref(single_cookie))), None);
        }
        // A user who signed in before the realm had the dashboard stays signed in, whatever other cookies are on the
        // host.
        let foreign = HeaderValue::from_static("SESSION=YWJj");
        assert_eq!(read_token_hash(&to_request_headers(&[default_cookies[0].clone(), foreign])), Some(token.hash()));
    }
}
