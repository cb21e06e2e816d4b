//! `GET /people`: lists all users, or those who match a search text and a filter, with checkboxes for bulk actions.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, Read, StoredRecord};
use woad_enrolment::group_request::display_name;
use woad_http::page::PageCall;
use woad_http::{Form, Services};
use woad_identity::RecordKey as _;
use woad_identity::UserId;
use woad_identity::access::Permission;
use woad_identity::listing::ListField;
use woad_identity::listing::users::{self, UserListQuery};
use woad_identity::users::user::{self, Users};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::pagination::{self, Pagination};
use woad_ui::time_format::{self, FormattedTime};
use woad_ui::{page, urls};

use super::bulk::{self, BulkActionKind};
use super::filter::{UserCategory, UserFilter};
use super::{export, role_labels};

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
    /// The hidden fields of the search form.
    hidden_fields: Vec<(String, String)>,
    filters: Vec<(String, String, bool)>,
    sort_options: Vec<(String, String, bool)>,
    count: String,
    rows: Vec<UserRow>,
    paging: Pagination,
    /// The URL that enables bulk selection; `None` if it is already enabled or no action is available.
    start_selection_url: Option<String>,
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
    /// The URL of the list without checkboxes.
    end_selection_url: String,
}

/// A row of the user list.
struct UserRow {
    id: String,
    name: String,
    user_name: String,
    email: String,
    since: FormattedTime,
    /// Notes on anything unusual, such as a suspension or an expiry.
    notes: Vec<String>,
}

impl UserRow {
    fn from_user(
        lang: Lang,
        user: &StoredRecord<Users>,
        category: UserCategory,
        now_ms: u64,
        roles: Vec<String>,
    ) -> Self {
        let row = &user.row;
        let is_suspended = row.status().is_ok_and(|status| status == user::UserStatus::Suspended);
        let mut notes = roles;
        notes.extend((is_suspended && category != UserCategory::Suspended).then(|| lang.text("users-note-suspended")));
        if row.end_time_ms != 0 {
            let has_ended = row.end_time_ms <= now_ms;
            let key = if has_ended { "users-note-ended" } else { "users-note-ends" };
            notes.push(lang.with(key, "day", time_format::format_expiry_date(lang, row.end_time_ms).text));
        }
        Self {
            id: user.id().to_string(),
            name: display_name(row),
            user_name: row.user_name.clone(),
            email: row.primary_email().map(|email| email.value.clone()).unwrap_or_default(),
            since: time_format::format_date(lang, row.created_ms),
            notes,
        }
    }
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

fn available_actions(lang: Lang, permissions: &UserListPermissions) -> Vec<(&'static str, String)> {
    let actions = [
        (BulkActionKind::AddToGroup, permissions.can_add_to_groups),
        (BulkActionKind::SetExpiry, permissions.can_provision),
        (BulkActionKind::Suspend, permissions.can_provision),
        (BulkActionKind::Resume, permissions.can_provision),
    ];
    actions
        .into_iter()
        .filter(|(_, allowed)| *allowed)
        .map(|(kind, _)| (kind.name(), lang.text(bulk::label_key(kind))))
        .collect()
}

/// Renders the user list, or returns it as CSV.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let lang = request.lang();
    let call = &request.page.call;
    if request.query_param("as") == "csv" {
        return export::download(request).await;
    }
    let loaded = request.read(|view| {
        let permissions = UserListPermissions {
            can_read: request.has_permission(view, Permission::ReadUsers)?,
            can_provision: request.has_permission(view, Permission::Provision)?,
            can_add_to_groups: request.has_permission(view, Permission::ManageAnyGroup)?,
        };
        Ok((request.layout(view, MenuSection::Users)?, permissions, view.now().0))
    });
    let (layout, permissions, now_ms) = loaded.await?;
    let mut filter = UserFilter::from_form(&call.query);
    if !permissions.can_read {
        // A caller who sees only names must not learn through a filter who is suspended.
        filter.category = UserCategory::All;
    }
    let actions = available_actions(lang, &permissions);
    let is_selecting = call.query.has("choose") && !actions.is_empty();
    let rows = if is_selecting {
        pagination::page_size(call).min(pagination::MAX_SELECTABLE_ROWS)
    } else {
        pagination::page_size(call)
    };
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
            let roles = if filter.category == UserCategory::WithRole {
                role_labels::realm_role_labels(lang, &reader.user_roles(&user)?)
            } else {
                Vec::new()
            };
            page_rows.push(UserRow::from_user(lang, &user, filter.category, now_ms, roles));
        }
        Ok::<_, AbortError>((page_rows, page.next, page.total))
    });
    let (page_rows, next, number) = page_data.await?;
    let paging = Pagination::from_cursor(call, next.as_deref());
    let paging = if is_selecting { paging } else { paging.with_sizes(call, page_rows.len()) };
    let sort = call.query.get("sort").unwrap_or_default();
    let sort_tab = |(name, .., key): (&str, ListField, bool, &str)| {
        (urls::with_parameters(call, &[("sort", name)]), lang.text(key), name == sort)
    };
    let preserved = ["only", "sort", "rows", "choose"].into_iter();
    let selection_form = is_selecting.then(|| BulkSelectionForm {
        csrf: layout.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        fields: filter.fields().map(|(name, value)| (name.to_owned(), value.to_owned())).into(),
        select_all_label: (permissions.can_read && number.is_none_or(|number| number > page_rows.len()))
            .then(|| lang.with("users-all", "users", filter.describe_count(lang, number))),
        actions: actions.clone(),
        end_selection_url: urls::with_parameters(call, &[("choose", "")]),
    });
    let template = UserListPage {
        search: filter.search.clone(),
        hidden_fields: preserved.filter_map(|name| Some((name.to_owned(), call.query.get(name)?.to_owned()))).collect(),
        filters: UserCategory::ALL
            .into_iter()
            .filter(|_| permissions.can_read)
            .map(|(category, name, key)| {
                (urls::with_parameters(call, &[("only", name)]), lang.text(key), category == filter.category)
            })
            .collect(),
        sort_options: ORDERS.into_iter().filter(|_| page_rows.len() > 1).map(sort_tab).collect(),
        count: filter.describe_count(lang, number),
        start_selection_url: (!is_selecting && !actions.is_empty() && !page_rows.is_empty())
            .then(|| urls::with_parameters(call, &[("choose", "true")])),
        paging: if permissions.can_read && !page_rows.is_empty() { paging.with_csv(call) } else { paging },
        rows: page_rows,
        selection_form,
        permissions,
        layout,
    };
    Ok(page::render_console(StatusCode::OK, &template))
}
