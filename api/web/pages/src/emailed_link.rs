//! Links sent by email, which carry their secret in the path.

use woad_http::page::PageErrorKind;
use woad_identity::opaque::TokenHash;

use crate::error::PageError;
use crate::page_request::PageRequest;

/// Returns the hash of the secret in the path. Guessing is throttled, as with passwords.
pub(crate) fn token_hash(visit: &PageRequest) -> Result<TokenHash, PageError> {
    let text = visit.call.path.first().map(String::as_str).unwrap_or_default();
    visit.services.check_throttle(&visit.call.context, "link", text).map_err(|throttled| {
        let page = visit.error_page(PageErrorKind::Throttled);
        throttled.retry_after().map_or(page.clone(), |seconds| page.with_retry_after(seconds))
    })?;
    TokenHash::from_presented(text).ok_or_else(|| visit.fail(PageErrorKind::InvalidLink))
}
