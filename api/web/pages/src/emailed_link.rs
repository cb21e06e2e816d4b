//! Links sent by email, which carry their secret in the path.

use woad_http::page::PageErrorKind;
use woad_identity::opaque_token::TokenHash;

use crate::error::PageError;
use crate::page_request::PageRequest;
use crate::path::TokenPath;

/// Returns the hash of the secret in the path. Guessing is throttled, as with passwords.
pub(crate) fn token_hash(page_request: &PageRequest, path: &TokenPath) -> Result<TokenHash, PageError> {
    let text = path.token.as_str();
    page_request.services.check_throttle(&page_request.call.context, "link", text).map_err(|throttled| {
        let page = page_request.error_page(PageErrorKind::Throttled);
        throttled.retry_after().map_or(page.clone(), |seconds| page.with_retry_after(seconds))
    })?;
    TokenHash::from_presented(text).ok_or_else(|| page_request.fail(PageErrorKind::InvalidLink))
}
