//! The cookies in which a browser stores its session token.
//!
//! INDIGO IAM's dashboard runs on the same host, and signs users out by removing INDIGO IAM's own cookies. If a realm
//! has the dashboard, the second half of the token is stored in a cookie of that name, and the first half is useless
//! without it.

use http::{HeaderMap, HeaderValue};
use woad_identity::opaque::{OpaqueToken, TokenHash};
use woad_identity::realm::Realm;

use crate::cookie::{Cookie, SESSION};

/// INDIGO IAM's session cookie.
const INDIGO: Cookie = Cookie::named("SESSION");
/// Length of the first half of a token, in characters. Each half has over 120 random bits.
const HALF: usize = 22;

/// Returns the hash of the session token in a request.
#[must_use]
pub fn presented(headers: &HeaderMap) -> Option<TokenHash> {
    let first = SESSION.of(headers)?;
    if first.len() != HALF {
        return TokenHash::of_presented(first);
    }
    TokenHash::of_presented(&format!("{first}{}", INDIGO.of(headers)?))
}

/// Builds the `Set-Cookie` headers for a new session.
pub fn set(token: &OpaqueToken, realm: &Realm) -> impl Iterator<Item = HeaderValue> {
    let whole = token.reveal();
    let halves = whole.split_at_checked(HALF).filter(|_| realm.has_indigo_dashboard());
    let (first, second) = halves.map_or((whole, None), |(first, second)| (first, Some(second)));
    [SESSION.set(first, None), second.and_then(|second| INDIGO.set(second, None))].into_iter().flatten()
}

#[cfg(test)]
mod tests {
    use http::header::COOKIE;

    use super::*;

    /// Returns the headers that a browser sends after these cookies were set.
    fn cookies(set: &[HeaderValue]) -> HeaderMap {
        let pairs = set.iter().map(|one| one.to_str().unwrap().split(';').next().unwrap());
        let line = pairs.collect::<Vec<_>>().join("; ");
        HeaderMap::from_iter([(COOKIE, HeaderValue::from_str(&line).unwrap())])
    }

    #[test]
    fn where_the_dashboard_is_a_session_needs_the_cookie_that_the_dashboard_removes() {
        let token = OpaqueToken::from_random(&[7; 32]);
        let realm = |include: &str| Realm { scim_include: include.into(), ..Realm::default() };
        let usual: Vec<_> = set(&token, &realm("managed-groups")).collect();
        assert_eq!((usual.len(), presented(&cookies(&usual))), (1, Some(token.hash())));
        let both: Vec<_> = set(&token, &realm("authorities")).collect();
        assert!(both[1].to_str().unwrap().starts_with("SESSION="));
        assert_eq!((both.len(), presented(&cookies(&both))), (2, Some(token.hash())));
        for one in &both {
            assert_eq!(presented(&cookies(std::slice::from_ref(one))), None);
        }
        // A user who signed in before the realm had the dashboard stays signed in, whatever other cookies are on the
        // host.
        let foreign = HeaderValue::from_static("SESSION=YWJj");
        assert_eq!(presented(&cookies(&[usual[0].clone(), foreign])), Some(token.hash()));
    }
}
