//! `GET /requests/invitation-links`: the invitation links, and the form for creating one.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{DAY_MS, Read as _};
use woad_enrolment::group_request::display_name;
use woad_enrolment::invitation::link::{self, LinkStatus, ResolvedLink};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::RecordKey as _;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputKind};
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::pagination::Pagination;
use woad_ui::time_format::{self, FormattedTime};
use woad_ui::{expiry_date, page};

use super::group_field::GroupField;
use super::{nonce, paginate};
use crate::requests::tabs::{RequestsTab, TabLink, build_tabs};

pub(super) const NAME: &str = "name";
pub(super) const MAX_USES: &str = "max-uses";
pub(super) const EXPIRY: &str = "ends";
/// The maximum number of uses that the form proposes.
const PROPOSED_MAX_USES: &str = "30";

#[derive(Template)]
#[template(path = "requests_invitation_links.html")]
struct InvitationLinksPage {
    layout: PageLayout,
    tabs: Vec<TabLink>,
    csrf: String,
    signed_in_user_id: String,
    errors: FormErrors,
    /// The URL of the link that was just created, which replaces the form.
    created_url: Option<String>,
    nonce: String,
    name_input: FormInput,
    limit_inputs: [FormInput; 2],
    /// `None` if the visitor may not invite anyone.
    group_field: Option<GroupField>,
    rows: Vec<LinkRow>,
    paging: Pagination,
}

/// An invitation link, as the page shows it.
struct LinkRow {
    id: String,
    name: String,
    groups: Vec<String>,
    /// The creator's name; `None` for an operator or a deleted user.
    inviter: Option<String>,
    tone: &'static str,
    status: String,
    grants_roles: bool,
    uses: u32,
    max_uses: u32,
    expires_on: FormattedTime,
}

impl LinkRow {
    fn new(lang: Lang, ResolvedLink { link, groups, inviter, status, grants_roles }: ResolvedLink) -> Self {
        let (tone, key) = match status {
            LinkStatus::Active => ("good", "invite-link-active"),
            LinkStatus::UsedUp => ("", "invite-link-used-up"),
            LinkStatus::GroupDeleted => ("bad", "invite-group-deleted"),
            LinkStatus::Unauthorized => ("bad", "invite-link-unauthorized"),
            LinkStatus::Restored => ("bad", "invite-link-restored"),
        };
        Self {
            id: link.id().to_string(),
            name: link.row.name,
            groups,
            inviter: inviter.as_ref().map(display_name),
            tone,
            status: lang.text(key),
            grants_roles: grants_roles && status == LinkStatus::Active,
            uses: link.row.uses,
            max_uses: link.row.max_uses,
            expires_on: time_format::format_expiry_date(lang, link.row.expires_ms),
        }
    }
}

fn build_inputs(lang: Lang, now_ms: u64) -> [FormInput; 3] {
    [
        FormInput {
            hint: lang.text("invite-link-name-hint"),
            max_length: link::MAX_NAME,
            ..FormInput::single_line(NAME, lang.text("group-page-name"), "off")
        },
        FormInput {
            kind: InputKind::SingleLine("numeric"),
            value: PROPOSED_MAX_USES.to_owned(),
            ..FormInput::single_line(MAX_USES, lang.text("invite-link-max-uses"), "off")
        },
        FormInput {
            value: expiry_date::format_last_day(now_ms + link::DEFAULT_DAYS * DAY_MS),
            ..FormInput::single_line(EXPIRY, lang.text("invite-ends"), "off").into_date()
        },
    ]
}

/// Renders the page.
pub(super) async fn render(
    request: &AuthenticatedRequest,
    created_url: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    request.page.call.render_within_limit(|| render_once(request, created_url.clone(), errors.clone())).await
}

async fn render_once(
    request: &AuthenticatedRequest,
    created_url: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let group_field = GroupField::load(request).await?;
    let loaded = request.read(|view| {
        Ok((
            request.layout(view, MenuSection::Requests)?,
            build_tabs(request, view, Some(RequestsTab::InvitationLinks))?,
            link::list(view, request.realm(), &request.caller)?,
            view.now().0,
        ))
    });
    let (layout, tabs, links, now_ms) = loaded.await?;
    let (visible, paging) = paginate(request, links);
    let [name_input, limit_inputs @ ..] = build_inputs(lang, now_ms).map(|input| input.with_submitted(request.form()));
    let failed = !errors.is_empty();
    let template = InvitationLinksPage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        signed_in_user_id: request.user_id().to_string(),
        layout: PageLayout { failed, ..layout },
        nonce: nonce::get_or_generate(request)?,
        rows: visible.into_iter().map(|resolved| LinkRow::new(lang, resolved)).collect(),
        tabs,
        errors,
        created_url,
        name_input,
        limit_inputs,
        group_field,
        paging,
    };
    Ok(page::render_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}

/// Handles `GET /requests/invitation-links`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    render(&request, None, FormErrors::empty()).await
}
