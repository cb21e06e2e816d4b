//! Queries a user's identity source from a page.

use woad_connectors::SourceRequestContext;
use woad_identity::tokens::credential_holder::PresentedCredential;

use crate::error::PageError;
use crate::page_request::PageRequest;

/// Calls [`SourceRequestContext::confirm_user`], and returns an error page if the source is unavailable.
pub(crate) async fn confirm_user(
    page_request: &PageRequest,
    presented: PresentedCredential<'_>,
) -> Result<bool, PageError> {
    let context = SourceRequestContext::anonymous(&page_request.services, &page_request.call.context);
    context.confirm_user(&page_request.call.realm.key, presented).await.map_err(|error| page_request.unavailable(error))
}
