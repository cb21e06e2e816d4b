//! The realm's groups, which users browse to request a membership. Their members and managers are not shown.

use woad_identity::GroupId;
use woad_identity::access::Permission;
use woad_identity::text::to_single_line;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::pagination::{PageSelector, Pagination};
use woad_ui::urls;

use super::join_group::GROUP;
use crate::error::PageError;

const PAGE: PageSelector = PageSelector { parameter: "after", size: 20 };
/// The maximum number of characters of a description in the list. The request form shows all of it.
const MAX_DESCRIPTION_CHARS: usize = 160;

/// One page of the groups that match a search.
#[derive(Clone)]
pub(super) struct GroupDirectory {
    pub(super) search: String,
    /// The number of matches, as text.
    pub(super) count: String,
    pub(super) rows: Vec<DirectoryRow>,
    pub(super) paging: Pagination,
}

#[derive(Clone)]
pub(super) struct DirectoryRow {
    pub(super) full_name: String,
    pub(super) description: String,
    pub(super) is_member: bool,
    /// Whether the search identifies this group, so that its row holds the request form.
    pub(super) is_sought: bool,
    /// The URL of the request form.
    pub(super) href: String,
}

/// Finds the groups whose full name contains `text`.
pub(super) async fn search(request: &AuthenticatedRequest, text: &str) -> Result<GroupDirectory, PageError> {
    let (lang, call) = (request.lang(), &request.page.call);
    let sought = request.query_param("search").trim_matches('/');
    let directory = request.read_listings(Permission::ReadGroups, |reader, lists| {
        let found = PAGE.load(call, |range| lists.search_groups(text.trim_matches('/'), range), |found| found.total);
        let mut rows = Vec::new();
        for id in found.ids {
            let (Some(group), Some(full_name)) = (reader.group(GroupId(id))?, lists.group_name(&id)) else { continue };
            rows.push(DirectoryRow {
                description: to_single_line(&group.row.description, MAX_DESCRIPTION_CHARS),
                is_member: reader.membership(request.user_id(), GroupId(id))?.is_some(),
                is_sought: !sought.is_empty() && (found.total == 1 || full_name.eq_ignore_ascii_case(sought)),
                href: urls::build("/account/groups", &[(GROUP, &full_name)]),
                full_name,
            });
        }
        Ok(GroupDirectory {
            search: text.to_owned(),
            count: lang.with("groups-found", "count", found.total),
            rows,
            paging: Pagination::new(lang, call, PAGE, found.total),
        })
    });
    directory.await
}
