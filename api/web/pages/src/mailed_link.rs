//! Links sent by email, which carry their secret in the path.

use woad_http::page::PageFault;
use woad_identity::opaque::TokenHash;

use crate::error::PageError;
use crate::visit::Visit;

/// Returns the hash of the secret in the path. Guessing is throttled, as with passwords.
pub(crate) fn token(visit: &Visit) -> Result<TokenHash, PageError> {
    let text = visit.call.path.first().map(String::as_str).unwrap_or_default();
    visit.services.guard(&visit.call.context, "link", text).map_err(|refused| {
        let page = visit.error(PageFault::Throttled);
        refused.retry_after().map_or(page.clone(), |seconds| page.with_retry_after(seconds))
    })?;
    TokenHash::of_presented(text).ok_or_else(|| visit.fail(PageFault::LinkGone))
}
