//! Searches everything that the caller may see.

use raft_store_core::AbortError;
use woad_enrolment::group_request::display_name;
use woad_identity::access::Permission;
use woad_identity::listing::ListField;
use woad_identity::listing::users::UserListQuery;
use woad_identity::{GroupId, RecordKey as _, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::{client_summary, urls};

use crate::clients::href;
use crate::clients::search::search_clients;
use crate::groups::visibility::GroupScope;
use crate::users::filter::format_count;

/// The maximum number of results shown per kind.
const MAX_RESULTS: usize = 10;

/// A link to a search result.
pub(super) struct ResultLink {
    pub(super) href: String,
    pub(super) name: String,
    /// Text that distinguishes results with the same name; may be empty.
    pub(super) text: String,
}

/// The message keys and the icon for one kind of result.
pub(super) struct SectionKeys {
    pub(super) heading: &'static str,
    /// `None` for users, who have avatars.
    pub(super) icon: Option<&'static str>,
    pub(super) full_list_label: &'static str,
}

/// The results of one kind.
pub(super) struct SectionResults {
    pub(super) text: SectionKeys,
    /// The formatted count, such as "12 users".
    pub(super) count: String,
    /// Whether there are more results than are shown.
    pub(super) has_more: bool,
    /// The first results.
    pub(super) links: Vec<ResultLink>,
    /// The URL of the full list.
    pub(super) full_list_url: String,
}

/// Searches each kind of object that the caller may see, in display order.
pub(super) async fn search_all(request: &AuthenticatedRequest, search: &str) -> Result<Vec<SectionResults>, PageError> {
    let permissions = [Permission::SearchUsers, Permission::ReadClients];
    let allowed = request.read(|view| {
        let [find_users, read_clients] = permissions;
        Ok((request.has_permission(view, find_users)?, request.has_permission(view, read_clients)?))
    });
    let (can_find_users, can_read_clients) = allowed.await?;
    let mut sections = Vec::new();
    if can_find_users {
        sections.push(search_users(request, search).await?);
    }
    let scope = GroupScope::readable(request).await?;
    if scope != GroupScope::Subtrees(Vec::new()) {
        sections.push(search_groups(request, &scope, search).await?);
    }
    if can_read_clients {
        sections.push(search_client_section(request, search).await?);
    }
    Ok(sections)
}

async fn search_users(request: &AuthenticatedRequest, search: &str) -> Result<SectionResults, PageError> {
    let certificates = request.read(|view| request.has_permission(view, Permission::ReadUsers)).await?;
    let keys = UserListQuery::parse_terms(search);
    let query = UserListQuery {
        terms: keys,
        search_certificates: certificates,
        sort_by: ListField::FamilyName,
        page_size: MAX_RESULTS,
        ..UserListQuery::default()
    };
    let results = request.read_listings(Permission::SearchUsers, |reader, lists| {
        let query = UserListQuery { summary_only: reader.is_summary_only(), ..query.clone() };
        let page = query.fetch_page(&lists.users);
        let mut links = Vec::new();
        for id in page.ids {
            let Some(user) = reader.user(UserId(id))? else { continue };
            let email = user.row.primary_email().map(|email| email.value.clone());
            links.push(ResultLink {
                href: format!("/people/{}", user.id()),
                name: display_name(&user.row),
                text: email.unwrap_or_else(|| user.row.user_name.clone()),
            });
        }
        Ok::<_, AbortError>((page.total, links))
    });
    let (total, links) = results.await?;
    let keys = SectionKeys { heading: "menu-users", icon: None, full_list_label: "search-all-users" };
    let count = format_count(request.lang(), total);
    let has_more = total.is_none_or(|total| total > MAX_RESULTS);
    Ok(SectionResults {
        text: keys,
        count,
        has_more,
        links,
        full_list_url: urls::build("/people", &[("search", search)]),
    })
}

async fn search_groups(
    request: &AuthenticatedRequest,
    scope: &GroupScope,
    search: &str,
) -> Result<SectionResults, PageError> {
    let results = request.read_listings(scope.permission(), |_, lists| {
        let results = scope.search(lists, search, 0..MAX_RESULTS);
        let group_link = |id: &[u8; 16]| {
            let name = lists.group_name(id)?;
            Some(ResultLink { href: format!("/groups/{}", GroupId(*id)), name, text: String::new() })
        };
        Ok::<_, AbortError>((results.total, results.ids.iter().filter_map(group_link).collect()))
    });
    let (total, links) = results.await?;
    let keys = SectionKeys { heading: "menu-groups", icon: Some("group"), full_list_label: "search-all-groups" };
    let count = request.lang().format_count("search-groups", total);
    Ok(SectionResults {
        text: keys,
        count,
        has_more: total > MAX_RESULTS,
        links,
        full_list_url: urls::build("/groups", &[("search", search)]),
    })
}

async fn search_client_section(request: &AuthenticatedRequest, search: &str) -> Result<SectionResults, PageError> {
    let matches = search_clients(request, search, MAX_RESULTS, |client| {
        let id = &client.key.1;
        Ok(ResultLink {
            href: href(id, ""),
            name: client_summary::display_name(client).to_owned(),
            text: id.to_string(),
        })
    })
    .await?;
    Ok(SectionResults {
        text: SectionKeys {
            heading: "menu-applications",
            icon: Some("apps"),
            full_list_label: "search-all-applications",
        },
        count: matches.format_total(request.lang(), "search-applications"),
        has_more: matches.next.is_some(),
        links: matches.items,
        full_list_url: urls::build("/applications", &[("search", search)]),
    })
}
