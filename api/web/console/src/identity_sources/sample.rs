//! The first accounts that a directory would supply. They are read for each page and never stored, because these users
//! may never get an account.

use woad_connectors::mapping_preview::preview_sample;
use woad_identity::SourceId;
use woad_identity::access::Permission;
use woad_identity_sources::{AccountSnapshot, SourceKind, SourceView};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;

use super::request_context;
use crate::references::join_first;

/// Each account with a summary of its groups, or the reason why the directory could not be read.
pub(super) type SampleResult = Result<Vec<(AccountSnapshot, String)>, String>;

/// Returns whether a source is a paused directory that has had only dry runs, the last of which has not failed.
fn is_awaiting_import(source: &SourceView) -> bool {
    let Some(sync) = &source.sync else { return false };
    source.kind == SourceKind::Ldap.name()
        && !source.enabled
        && sync.requested_runs != 0
        && sync.succeeded_ms == 0
        && sync.last_report.as_ref().is_none_or(|report| report.error.is_empty())
}

/// Returns `None` if there is nothing to show to this user.
pub(super) async fn load(
    request: &AuthenticatedRequest,
    id: &SourceId,
    source: &SourceView,
) -> Result<Option<SampleResult>, PageError> {
    if !is_awaiting_import(source) || !request.read(|view| request.has_permission(view, Permission::Administer)).await?
    {
        return Ok(None);
    }
    let result = preview_sample(&request_context(request), request.realm(), id).await;
    let previews = match result.map_err(|error| request.page.store_error(error))? {
        Ok(previews) => previews,
        Err(error) => return Ok(Some(Err(error.to_string()))),
    };
    let mut rows = Vec::new();
    for account in previews.into_iter().filter_map(|preview| preview.after) {
        let groups = join_first(account.groups.clone());
        rows.push((account, groups));
    }
    Ok((!rows.is_empty()).then_some(Ok(rows)))
}
