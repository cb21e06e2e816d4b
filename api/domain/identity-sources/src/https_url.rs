//! Validates the URLs of an identity source's endpoints.

use url::Url;

pub(crate) fn is_https(text: &str) -> bool {
    let is_bare = |url: Url| url.username().is_empty() && url.password().is_none() && url.fragment().is_none();
    text.is_ascii() && text.starts_with("https://") && Url::parse(text).is_ok_and(is_bare)
}
