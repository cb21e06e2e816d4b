//! `GET /people`: lists all users, or those who match a search text and a filter, with checkboxes for bulk actions.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, Read};
use woad_enrolment::invitation;
use woad_http::page::PageCall;
use woad_http::{Form, Services};
use woad_identity::UserId;
use woad_identity::access::Permission;
use woad_identity::listing::ListField;
use woad_identity::listing::users::{self, UserListQuery};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::pagination::{self, Pagination};
use woad_ui::{page, urls};

use super::bulk::{self, BulkActionKind};
use super::export;
use super::filter::{UserCategory, UserFilter};
use super::group_filter::{self, GroupFilterForm};
use super::list_row::{UserRow, UserRowDetails};

/// The sort orders: name in the query string, field, whether it is reversed, and the message key for the label.
const ORDERS: [(&str, ListField, bool, &str); 3] = [
    // The default, because every user has a username.
    ("", ListField::UserName, false, "users-by-user-name"),
    ("name", ListField::FamilyName, false, "users-by-name"),
    ("newest", ListField::Created, true, "users-by-newest"),
];

/// The caller's permissions on users.
struct UserListPermissions {
    /// May see more than names.
    can_read: bool,
    /// May create and suspend accounts.
    can_provision: bool,
    /// May add users to groups.
    can_add_to_groups: bool,
}

#[derive(Template)]
#[template(path = "users.html")]
struct UserListPage {
    layout: PageLayout,
    permissions: UserListPermissions,
    search: String,
    search_label: String,
    /// The hidden fields of the search form.
    hidden_fields: Vec<(String, String)>,
    tabs: Vec<CategoryTab>,
    /// Each sort order's value and label, and whether it is selected.
    sort_options: [(&'static str, String, bool); 3],
    /// The URL that opens `group_form`.
    group_filter_url: String,
    group_form: Option<GroupFilterForm>,
    /// The hidden fields of `group_form`.
    group_form_fields: Vec<(String, String)>,
    can_invite: bool,
    count: String,
    rows: Vec<UserRow>,
    paging: Pagination,
    selection_form: Option<BulkSelectionForm>,
}

/// The form for a bulk action on the selected users.
struct BulkSelectionForm {
    csrf: String,
    fields: Vec<(String, String)>,
    /// The available actions, each a button value and a label.
    actions: Vec<(&'static str, String)>,
    /// The label for selecting all matching users, if there are more than this page shows.
    select_all_label: Option<String>,
}

/// The link to one category of users.
struct CategoryTab {
    href: String,
    label: String,
    count: Option<String>,
    is_current: bool,
}

/// Applies the sort order and the cursor from the query string to a query.
pub(super) fn apply_order(query: UserListQuery, form: &Form) -> UserListQuery {
    let sort = form.get("sort").unwrap_or_default();
    let order = ORDERS.into_iter().find(|(name, ..)| *name == sort);
    let (_, requested_sort_field, is_reverse, _) = order.unwrap_or(ORDERS[0]);
    // Expiring accounts are sorted by earliest expiry, unless the user chose another order.
    let sort_field =
        if query.sort_by == ListField::EndTime && sort.is_empty() { ListField::EndTime } else { requested_sort_field };
    let after = form.get("after").and_then(|after| users::PageCursor::parse(sort_field, is_reverse, after));
    UserListQuery { sort_by: sort_field, is_reverse, after, ..query }
}

fn available_actions(permissions: &UserListPermissions) -> Vec<BulkActionKind> {
    let actions = [
        (BulkActionKind::AddToGroup, permissions.can_add_to_groups),
        (BulkActionKind::SetExpiry, permissions.can_provision),
        (BulkActionKind::Suspend, permissions.can_provision),
        (BulkActionKind::Resume, permissions.can_provision),
    ];
    actions.into_iter().filter(|(_, allowed)| *allowed).map(|(kind, _)| kind).collect()
}

/// Renders the user list, or returns it as CSV.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    if request.query_param("as") == "csv" {
        return export::download(request).await;
    }
    let call = &request.page.call;
    // Earlier releases link to the list with checkboxes by `choose`.
    let max_rows = if call.query.has("choose") { call.fit_rows(pagination::MAX_SELECTABLE_ROWS) } else { usize::MAX };
    render(&request, pagination::page_size(call).min(max_rows)).await
}

async fn render(request: &AuthenticatedRequest, rows: usize) -> Result<Response, PageError> {
    let lang = request.lang();
    let call = &request.page.call;
    let group_filter_url = urls::with_parameters(call, &[group_filter::OPEN_PARAMETER]);
    let loaded = request.read(|view| {
        let permissions = UserListPermissions {
            can_read: request.has_permission(view, Permission::ReadUsers)?,
            can_provision: request.has_permission(view, Permission::Provision)?,
            can_add_to_groups: request.has_permission(view, Permission::ManageAnyGroup)?,
        };
        let can_invite = invitation::can_invite_to_any_group(view, request.realm(), &request.caller)?;
        Ok((request.layout(view, MenuSection::Users)?, permissions, can_invite, view.now().0))
    });
    let (layout, permissions, can_invite, now_ms) = loaded.await?;
    let mut filter = UserFilter::from_form(&call.query);
    if !permissions.can_read {
        // A caller who sees only names must not learn through a filter who is suspended or in a group.
        filter.category = UserCategory::All;
        filter.group.clear();
    }
    let group_form = if permissions.can_read { GroupFilterForm::load(request).await? } else { None };
    let actions = available_actions(&permissions);
    let page_data = request.read_listings(Permission::SearchUsers, |reader, lists| {
        let query = apply_order(filter.to_query(reader, lists, now_ms)?, &call.query);
        let query = UserListQuery {
            search_certificates: permissions.can_read,
            summary_only: reader.is_summary_only(),
            page_size: rows,
            ..query
        };
        let page = query.fetch_page(&lists.users);
        let mut page_rows = Vec::with_capacity(page.ids.len());
        for id in &page.ids {
            let Some(user) = reader.user(UserId(*id))? else { continue };
            let details =
                permissions.can_read.then(|| UserRowDetails::read(lang, reader, &user, now_ms)).transpose()?;
            page_rows.push(UserRow::new(&user, details));
        }
        let tabs =
            UserCategory::ALL.into_iter().filter(|_| permissions.can_read).map(|(category, name, key)| CategoryTab {
                href: urls::build("/people", &[("only", name)]),
                label: lang.text(key),
                count: category.count(lists, now_ms).map(|count| lang.format_number(count)),
                is_current: category == filter.category,
            });
        Ok::<_, AbortError>((page_rows, page.next, page.total, tabs.collect::<Vec<_>>()))
    });
    let (mut page_rows, next, number, tabs) = page_data.await?;
    let paging = Pagination::from_cursor(call, next.as_deref()).with_sizes(call, page_rows.len());
    let is_by_end_time = matches!(filter.category, UserCategory::Expired | UserCategory::Expiring);
    let sort_options = ORDERS.map(|(name, .., key)| {
        let key = if name.is_empty() && is_by_end_time { "users-by-expiry" } else { key };
        (name, lang.text(key), name == request.query_param("sort"))
    });
    let preserve = |names: &[&str]| -> Vec<(String, String)> {
        names.iter().filter_map(|name| Some(((*name).to_owned(), call.query.get(name)?.to_owned()))).collect()
    };
    let is_selecting = !actions.is_empty() && page_rows.len() <= pagination::MAX_SELECTABLE_ROWS;
    if is_selecting {
        request.read(|view| page_rows.iter_mut().try_for_each(|row| row.fill_menu(request, view, &actions))).await?;
    }
    let selection_form = is_selecting.then(|| BulkSelectionForm {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        fields: filter.fields().map(|(name, value)| (name.to_owned(), value.to_owned())).into(),
        select_all_label: (permissions.can_read && number.is_none_or(|number| number > page_rows.len()))
            .then(|| lang.with("users-all", "users", filter.describe_count(lang, number))),
        actions: actions.iter().map(|kind| (kind.name(), lang.text(bulk::label_key(*kind)))).collect(),
    });
    let template = UserListPage {
        search: filter.search.clone(),
        search_label: lang.text(if permissions.can_read { "users-search" } else { "users-search-names" }),
        hidden_fields: preserve(&["only", "rows", group_filter::FIELD]),
        tabs,
        sort_options,
        group_filter_url,
        group_form,
        group_form_fields: preserve(&["only", "rows", "search", "sort"]),
        can_invite,
        count: filter.describe_count(lang, number),
        paging: if permissions.can_read && !page_rows.is_empty() { paging.with_csv(call) } else { paging },
        rows: page_rows,
        selection_form,
        permissions,
        layout,
    };
    Ok(page::render_console(StatusCode::OK, &template))
}
