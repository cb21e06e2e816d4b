//! `GET /groups/{id}`: shows a group and its members.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, Read as _, StoredRecord, View};
use woad_enrolment::group_request::{display_name, list_pending};
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::GroupId;
use woad_identity::RecordKey as _;
use woad_identity::access::{self, Permission, ReadAccess};
use woad_identity::users::group::Memberships;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::pagination::{PageSelector, Pagination};
use woad_ui::time_format::{self, FormattedTime};
use woad_ui::{page, urls};

use super::labels::format_label;
use super::managers::{GroupManagerView, list_managers};
use super::member_actions::{EXPIRY_FIELD, USER_PREFIX, return_url};
use super::member_list::{self, MAX_SMALL_GROUP, MemberBatch, MemberQuery};
use super::tree::level_href;
use super::{AncestorLink, GroupContext, href, load_ancestors};
use crate::path::IdPath;

/// The maximum number of subgroups listed on the page.
const MAX_LISTED_SUBGROUPS: usize = 20;
const MANAGER_PAGE: PageSelector = PageSelector { parameter: "managers", size: 20 };
/// The maximum total length of the labels on the page. The form for changing them has all.
const MAX_LABEL_BYTES: usize = 3_000;
/// The member list offers a search once it has this many members.
const SEARCH_THRESHOLD: usize = 11;

#[derive(Template)]
#[template(path = "group.html")]
struct GroupPage {
    layout: PageLayout,
    csrf: String,
    /// The ID of the signed-in user.
    signed_in_user_id: String,
    id: GroupId,
    name: String,
    full_name: String,
    description: String,
    ancestors: Vec<AncestorLink>,
    permissions: GroupPermissions,
    /// The URLs for inviting addresses and for creating an invitation link, if the caller may invite to this group.
    invitation_urls: Option<(String, String)>,
    /// The URL and count of pending membership requests, if the caller can decide on any.
    pending_requests_link: Option<(String, String)>,
    count: String,
    search: Option<String>,
    /// Whether only memberships that expire soon are shown.
    expiring_only: bool,
    filter: Vec<(String, String, bool)>,
    /// The URL to which the member form is submitted.
    action: String,
    members: Vec<MemberRow>,
    paging: Pagination,
    end_time_input: FormInput,
    managers: Vec<GroupManagerView>,
    manager_paging: Pagination,
    /// The URL and name of each direct subgroup.
    subgroups: Vec<(String, String)>,
    /// The URL and count of all subgroups, if not all are listed.
    all_subgroups_link: Option<(String, String)>,
    labels: Vec<String>,
    error: Option<String>,
    errors: FormErrors,
}

/// The caller's permissions on the group.
#[derive(Clone, Copy, Debug)]
struct GroupPermissions {
    /// May change the members and description, and create subgroups.
    can_manage: bool,
    /// May rename and move the group.
    can_rename_and_move: bool,
    /// May change the managers and labels.
    can_administer: bool,
}

/// A row of the member list.
struct MemberRow {
    id: String,
    name: String,
    user_name: String,
    email: String,
    /// The first day of membership, if it is in the future.
    from: Option<FormattedTime>,
    /// The last day of membership.
    until: Option<FormattedTime>,
    selected: bool,
}

/// The errors to show on the page after a rejected form.
#[derive(Clone, Default)]
pub(super) struct GroupFormErrors {
    error: Option<String>,
    errors: FormErrors,
}

impl GroupFormErrors {
    pub(super) fn general(message: String) -> Self {
        Self { error: Some(message), ..Self::default() }
    }

    pub(super) fn for_field(field: &'static str, message: String) -> Self {
        Self { errors: FormErrors::single(field, message), ..Self::default() }
    }
}

/// The data read from the in-memory lists.
struct GroupListing {
    batch: MemberBatch,
    members: Vec<MemberRow>,
    subgroups: Vec<(String, String)>,
    /// The number of direct subgroups.
    subgroup_count: usize,
}

fn member_row(
    request: &AuthenticatedRequest,
    reader: ReadAccess<'_, View<'_>>,
    now_ms: u64,
    membership: &StoredRecord<Memberships>,
) -> Result<Option<MemberRow>, AbortError> {
    let lang = request.lang();
    let id = membership.user_id();
    let Some(user) = reader.user(id)?.map(|user| user.row) else { return Ok(None) };
    Ok(Some(MemberRow {
        name: display_name(&user),
        email: user.primary_email().map_or_default(|email| email.value.clone()),
        user_name: user.user_name,
        from: (membership.row.starts_ms > now_ms).then(|| time_format::format_date(lang, membership.row.starts_ms)),
        until: (membership.row.expires_ms != 0)
            .then(|| time_format::format_expiry_date(lang, membership.row.expires_ms)),
        selected: request.form().has(&format!("{USER_PREFIX}{id}")),
        id: id.to_string(),
    }))
}

async fn load_listing(
    request: &AuthenticatedRequest,
    context: &GroupContext,
    query: MemberQuery<'_>,
) -> Result<GroupListing, PageError> {
    let listing = request.read_listings(Permission::ReadGroup(context.id), |reader, lists| {
        let batch = query.find(reader, lists, context.id)?;
        let mut members = Vec::with_capacity(batch.rows.len());
        for membership in &batch.rows {
            members.extend(member_row(request, reader, query.now_ms, membership)?);
        }
        let subgroups = lists.child_groups(Some(&context.id.0), 0..MAX_LISTED_SUBGROUPS);
        let mut links = Vec::with_capacity(subgroups.ids.len());
        for id in subgroups.ids.into_iter().map(GroupId) {
            links.extend(reader.group(id)?.map(|group| (href(id), group.row.name)));
        }
        Ok(GroupListing { batch, members, subgroups: links, subgroup_count: subgroups.total })
    });
    listing.await
}

/// Formats the number of members, or of those that match the search.
fn format_count(lang: Lang, batch: &MemberBatch, is_filtered: bool) -> String {
    match (batch.total, is_filtered) {
        (Some(total), true) => lang.format_count("group-page-found", total),
        (Some(total), false) => lang.format_count("group-page-members", total),
        (None, true) if batch.next.is_some() => lang.text("group-page-found-more"),
        (None, true) => lang.format_count("group-page-found", batch.rows.len()),
        (None, false) => lang.format_count("group-page-many", MAX_SMALL_GROUP),
    }
}

/// Returns the URL and count of the group's pending membership requests that the caller can decide on.
fn pending_requests_link(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    context: &GroupContext,
) -> Result<Option<(String, String)>, AbortError> {
    let mut count = 0;
    for pending in list_pending(view, &request.page.call.realm, &request.caller)? {
        count += usize::from(pending.row.group()? == context.id);
    }
    let requests_url = || urls::build("/requests/groups", &[("search", &context.full_name)]);
    Ok((count > 0).then(|| (requests_url(), request.lang().format_count("group-page-waiting", count))))
}

/// Formats the labels that fit on the page, followed by the number of the others.
fn list_labels(lang: Lang, context: &GroupContext) -> Vec<String> {
    let mut length = 0;
    let all = context.row.labels.iter().map(format_label);
    let mut labels: Vec<String> = all
        .take_while(|label| {
            length += label.len();
            length <= MAX_LABEL_BYTES
        })
        .collect();
    let omitted = context.row.labels.len() - labels.len();
    labels.extend((omitted > 0).then(|| lang.with("common-and-more", "count", omitted)));
    labels
}

/// Renders a group's page.
pub(super) async fn render(
    request: &AuthenticatedRequest,
    context: &GroupContext,
    form_errors: GroupFormErrors,
) -> Result<Response, PageError> {
    request.page.call.render_within_limit(|| render_once(request, context, form_errors.clone())).await
}

async fn render_once(
    request: &AuthenticatedRequest,
    context: &GroupContext,
    form_errors: GroupFormErrors,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let call = &request.page.call;
    let text = request.query_param("search");
    let is_expiring_only = request.query_param("only") == "soon";
    let now_ms = request.read(|view| Ok(view.now().0)).await?;
    let query = MemberQuery {
        text,
        expiring_only: is_expiring_only,
        after: request.query_param("after"),
        now_ms,
        page_size: call.fit_rows(member_list::PAGE_SIZE),
    };
    let GroupListing { batch, members, subgroups, subgroup_count } = load_listing(request, context, query).await?;
    let is_filtered = is_expiring_only || !text.is_empty();
    let frame = request.read(|view| {
        let permissions = GroupPermissions {
            can_manage: request.has_permission(view, Permission::ManageGroup(context.id))?,
            can_rename_and_move: request.has_permission(view, Permission::Provision)?,
            can_administer: request.has_permission(view, Permission::Administer)?,
        };
        let waiting = if permissions.can_manage { pending_requests_link(request, view, context)? } else { None };
        let managers = list_managers(request, view, context.id)?;
        Ok((
            request.layout(view, context.menu_section)?,
            load_ancestors(request, view, context.row.parent())?,
            permissions,
            waiting,
            access::can_admit(view, request.realm(), &[context.id], &request.caller)?,
            managers,
        ))
    });
    let (layout, ancestors, permissions, pending_requests_link, can_invite, managers) = frame.await?;
    let with_group = |path: &str| urls::build(path, &[("group", &context.full_name)]);
    let failed = form_errors.error.is_some() || !form_errors.errors.is_empty();
    let filter_tab = |filter_value: &str, key: &str| {
        (
            urls::with_parameters(call, &[("only", filter_value)]),
            lang.text(key),
            is_expiring_only != filter_value.is_empty(),
        )
    };
    let paging = Pagination::from_cursor(call, batch.next.as_deref());
    let manager_range = MANAGER_PAGE.range(call, managers.len());
    let template = GroupPage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        layout: PageLayout { failed, ..layout },
        signed_in_user_id: request.user_id().to_string(),
        id: context.id,
        name: context.row.name.clone(),
        full_name: context.full_name.clone(),
        description: context.row.description.clone(),
        ancestors,
        permissions,
        invitation_urls: can_invite
            .then(|| (with_group("/requests/invitations"), with_group("/requests/invitation-links"))),
        pending_requests_link,
        count: format_count(lang, &batch, is_filtered),
        search: (!text.is_empty() || batch.group_size.is_none_or(|size| size >= SEARCH_THRESHOLD))
            .then(|| text.to_owned()),
        expiring_only: is_expiring_only,
        filter: if is_expiring_only || batch.has_expiring {
            vec![filter_tab("", "group-page-all"), filter_tab("soon", "group-page-soon")]
        } else {
            Vec::new()
        },
        action: return_url(call),
        paging: if members.is_empty() { paging } else { paging.with_csv(call) },
        members,
        end_time_input: FormInput {
            hint: lang.text("group-requests-ends-hint"),
            required: false,
            ..FormInput::single_line(EXPIRY_FIELD, lang.text("group-requests-ends"), "off").into_date()
        }
        .with_submitted(request.form()),
        manager_paging: Pagination::new(lang, call, MANAGER_PAGE, managers.len()),
        managers: managers.into_iter().take(manager_range.end).skip(manager_range.start).collect(),
        all_subgroups_link: (subgroup_count > subgroups.len())
            .then(|| (level_href(context.id), lang.format_count("group-page-all-below", subgroup_count))),
        subgroups,
        labels: list_labels(lang, context),
        error: form_errors.error,
        errors: form_errors.errors,
    };
    Ok(page::render_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}

/// `GET /groups/{id}`. The `search` parameter matches members' names and email addresses; `only=soon` selects
/// memberships that expire soon.
pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let context = GroupContext::load(&request, &path, Permission::ReadGroup).await?;
    if request.query_param("as") == "csv" {
        return Ok(member_list::download(request, context));
    }
    render(&request, &context, GroupFormErrors::default()).await
}
