//! Queries a user's identity source from a page.

use woad_connectors::Asker;
use woad_identity::presented::Presented;

use crate::error::PageError;
use crate::visit::Visit;

/// Calls [`Asker::confirm_user`], and returns an error page if the source is unavailable.
pub(crate) async fn confirm_user(visit: &Visit, presented: Presented<'_>) -> Result<bool, PageError> {
    let asker = Asker::of(&visit.services, &visit.call.context);
    asker.confirm_user(&visit.call.realm.key, presented).await.map_err(|error| visit.unavailable(error))
}
