//! `GET /groups`: shows the group tree one level at a time, or search results as a flat list.

use std::ops::Range;

use askama::Template;
use axum::body::Body;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, View};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Form, Services};
use woad_identity::GroupId;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::listing::{RealmLists, ResourceId, SearchResults};
use woad_identity::text::to_single_line;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;
use woad_ui::layout::PageLayout;
use woad_ui::pagination::{PageSelector, Pagination};
use woad_ui::{csv, page, urls};

use super::visibility::GroupScope;
use super::{AncestorLink, href, load_ancestors, nav_entry};

/// The number of groups per page, unless the user chooses another.
const DEFAULT_PAGE_SIZE: &str = "100";
/// The maximum number of characters of a description shown in the list.
const MAX_DESCRIPTION_CHARS: usize = 80;

#[derive(Template)]
#[template(path = "group_tree.html")]
struct GroupTreePage {
    layout: PageLayout,
    title: String,
    ancestors: Vec<AncestorLink>,
    /// The URL for creating a group; `None` if the caller may not create one here.
    create_url: Option<String>,
    search: String,
    count: String,
    rows: Vec<GroupRow>,
    paging: Pagination,
}

/// A row of the group list.
struct GroupRow {
    href: String,
    /// The group's name, or its full name in a flat list.
    name: String,
    /// The URL and count of its subgroups.
    subgroups_link: Option<(String, String)>,
    notes: String,
}

/// The part of the tree, or the search, to show.
struct GroupTreeQuery<'a> {
    scope: GroupScope,
    /// The group whose children are shown; `None` for the top level.
    parent: Option<GroupId>,
    text: &'a str,
}

impl GroupTreeQuery<'_> {
    fn permission(&self) -> Permission {
        self.parent.map_or_else(|| self.scope.permission(), Permission::ReadGroup)
    }

    fn find(&self, lists: &RealmLists, range: Range<usize>) -> SearchResults {
        match self.parent {
            _ if !self.text.is_empty() => self.scope.search(lists, self.text, range),
            Some(level) => lists.child_groups(Some(&level.0), range),
            None => self.scope.roots(lists, range),
        }
    }

    /// Returns whether rows show full names.
    fn is_flat(&self) -> bool {
        !self.text.is_empty() || (self.parent.is_none() && self.scope != GroupScope::All)
    }
}

/// Returns the URL of the list of a group's children.
pub(super) fn level_href(id: GroupId) -> String {
    urls::build("/groups", &[("below", &id.to_string())])
}

fn build_row(
    lang: Lang,
    reader: ReadAccess<'_, View<'_>>,
    lists: &RealmLists,
    id: ResourceId,
    is_flat: bool,
) -> Result<Option<GroupRow>, AbortError> {
    let Some(group) = reader.group(GroupId(id))? else { return Ok(None) };
    let full_name = if is_flat { lists.group_name(&id) } else { None };
    let descendant_count = lists.descendant_groups(&id, 0..0).total;
    Ok(Some(GroupRow {
        href: href(GroupId(id)),
        name: full_name.unwrap_or(group.row.name),
        subgroups_link: (descendant_count > 0)
            .then(|| (level_href(GroupId(id)), lang.format_count("tree-below", descendant_count))),
        notes: to_single_line(&group.row.description, MAX_DESCRIPTION_CHARS),
    }))
}

/// `GET /groups`. The `below` parameter selects the group whose children are shown.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut request = AuthenticatedRequest::for_page(services, call).await?;
    if !request.page.call.query.has("rows") {
        let mut query = request.page.call.query.parameters().to_vec();
        query.push(("rows".to_owned(), DEFAULT_PAGE_SIZE.to_owned()));
        request.page.call.query = Form::from_pairs_unchecked(query);
    }
    let level = match request.query_param("below") {
        "" => None,
        id => Some(GroupId::parse(id).map_err(|_| request.page.fail(PageErrorKind::NotFound))?),
    };
    let tree_query = GroupTreeQuery {
        scope: GroupScope::readable(&request).await?,
        parent: level,
        text: request.query_param("search"),
    };
    if request.query_param("as") == "csv" {
        return download(&request, &tree_query).await;
    }
    let lang = request.lang();
    let call = &request.page.call;
    let selector = PageSelector::from_request(call);
    let results = request.read_listings(tree_query.permission(), |reader, lists| {
        let results = selector.load(call, |range| tree_query.find(lists, range), |results| results.total);
        let mut rows = Vec::with_capacity(results.ids.len());
        for id in results.ids {
            rows.extend(build_row(lang, reader, lists, id, tree_query.is_flat())?);
        }
        let title = tree_query.parent.and_then(|level| lists.group_name(&level.0));
        Ok((results.total, rows, title))
    });
    let (total, rows, title) = results.await?;
    let frame = request.read(|view| {
        let can_add = request
            .has_permission(view, tree_query.parent.map_or(Permission::ManageAnyGroup, Permission::ManageGroup))?;
        Ok((
            request.layout(view, nav_entry(&request, view)?)?,
            load_ancestors(&request, view, tree_query.parent)?,
            can_add,
        ))
    });
    let (layout, ancestors, can_add) = frame.await?;
    let is_search = !tree_query.text.is_empty();
    let count_key = match tree_query.parent {
        _ if is_search => "tree-found",
        None if total != 0 && !tree_query.is_flat() => "tree-top-count",
        _ => "tree-count",
    };
    let paging = Pagination::new(lang, call, selector, total).with_sizes(call, rows.len());
    let template = GroupTreePage {
        layout,
        title: match title {
            Some(name) if !is_search => lang.with("tree-below-title", "group", name),
            _ => lang.text("tree-title"),
        },
        ancestors,
        create_url: can_add.then(|| urls::build("/groups/new", &[("below", request.query_param("below"))])),
        search: tree_query.text.to_owned(),
        count: lang.format_count(count_key, total),
        rows,
        paging: if total == 0 { paging } else { paging.with_csv(call) },
    };
    Ok(page::render_console(StatusCode::OK, &template))
}

/// Returns the whole list as CSV.
async fn download(request: &AuthenticatedRequest, tree_query: &GroupTreeQuery<'_>) -> Result<Response, PageError> {
    let rows = request.read_listings(tree_query.permission(), |_, lists| {
        let found = tree_query.find(lists, 0..usize::MAX).ids;
        Ok(found
            .iter()
            .filter_map(|id| Some(csv::format_row([lists.group_name(id)?, GroupId(*id).to_string()])))
            .collect())
    });
    let rows: String = rows.await?;
    Ok(csv::download("groups", Body::from(csv::format_header(["full_name", "id"]) + &rows)))
}
