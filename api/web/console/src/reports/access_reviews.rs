//! `/reviews`: lists the access review campaigns that the caller may see. With the `name` parameter, shows one campaign
//! and its items.

use axum::response::Response;
use fluent_bundle::FluentArgs;
use raft_store_core::{AbortError, DAY_MS, View};
use serde_json::Value;
use woad_authorization::report::ReportTable;
use woad_authorization::review::{self, AccessReviewView, CreateAccessReviewRequest, ReviewDecision};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_http::page::PageErrorKind;
use woad_identity::access::Permission;
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::{GroupId, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::menu::MenuSection;
use woad_ui::picker::PickerKind;
use woad_ui::{time_format, urls};

use super::export;
use super::rows::{build_cell, user_link};
use crate::panel::{
    self, ActionButton, Panel, PanelForm, PanelPart, TableCell, build_table, cell_text, checkbox_input, field_value,
    optional_input, optional_value, required_input,
};
use crate::picker;

const PATH: &str = "/reviews";

fn href(id: &str) -> String {
    urls::build(PATH, &[("name", id)])
}

/// Formats a deadline as its last day, unless it has a time of day.
fn format_deadline(lang: Lang, ends_ms: u64) -> String {
    if ends_ms.is_multiple_of(DAY_MS) {
        time_format::format_expiry_date(lang, ends_ms).text
    } else {
        time_format::format_date_time(lang, ends_ms).text
    }
}

fn state_label(lang: Lang, campaign: &AccessReviewView) -> String {
    match campaign.state {
        "collecting" => lang.text("reviews-collecting"),
        "open" => lang.with("reviews-open", "time", format_deadline(lang, campaign.ends_ms)),
        "held" => lang.with("reviews-held", "time", time_format::format_date_time(lang, campaign.ends_ms).text),
        "closing" => lang.text("reviews-closing"),
        "cancelled" => lang.text("reviews-cancelled"),
        _ => lang.text("reviews-closed"),
    }
}

/// Returns the group or client under review.
fn subject_label(lang: Lang, campaign: &AccessReviewView) -> String {
    campaign.group.as_ref().or(campaign.client_id.as_ref()).cloned().unwrap_or_else(|| lang.text("app-roles-title"))
}

fn list_panel(request: &AuthenticatedRequest, reviews: &[AccessReviewView], can_manage: bool) -> Panel {
    let lang = request.lang();
    let build_row = |campaign: &AccessReviewView| {
        let tone = match campaign.state {
            "collecting" | "open" => "info",
            "held" | "closing" => "warn",
            _ => "",
        };
        vec![
            TableCell::link(
                if reviews.iter().any(|other| other.id != campaign.id && other.name == campaign.name) {
                    format!("{} ({})", campaign.name, campaign.id)
                } else {
                    campaign.name.clone()
                },
                href(&campaign.id.to_string()),
            ),
            subject_label(lang, campaign).into(),
            TableCell { tone: Some(tone), ..TableCell::from(state_label(lang, campaign)) },
        ]
    };
    let (rows, page_links) = panel::paginate(request, &[], reviews);
    let mut parts = build_table(lang, &["column-name", "column-access", "panel-state"], rows.iter().map(build_row));
    parts.extend((!page_links.is_empty()).then_some(PanelPart::Links(page_links)));
    if reviews.is_empty() {
        parts = vec![PanelPart::Empty(lang.text("reviews-none"))];
    }
    let mut side_parts = Vec::new();
    if can_manage {
        let inputs = vec![
            required_input(lang, "called", ["column-name", ""], ""),
            optional_input(lang, "application", ["column-client-id", "reviews-about-hint"], "")
                .into_picker(PickerKind::Application)
                .into_conditional(),
            optional_input(lang, "group", ["report-group", ""], "").into_picker(PickerKind::Group).into_conditional(),
            required_input(lang, "ends", ["panel-last-day", ""], "").into_date(),
            checkbox_input(lang, "withdraw", ["reviews-revoke-unanswered", ""]),
        ];
        side_parts.extend([
            PanelPart::Heading(lang.text("reviews-new")),
            PanelPart::Form(PanelForm::post(request, "new", inputs, "reviews-begin")),
        ]);
    }
    let back_link = can_manage.then(|| ("/reports".to_owned(), lang.text("menu-reports")));
    Panel {
        title: lang.text("reviews-title"),
        back_link,
        notes: vec![lang.text("reviews-intro")],
        parts,
        side_parts,
        ..Panel::default()
    }
}

/// Returns the message arguments for a held campaign.
pub(crate) fn held_counts(review: &AccessReviewView) -> FluentArgs<'static> {
    FluentArgs::from_iter([("count", review.held_item_count), ("users", review.held_users)])
}

/// Builds the warnings about why a campaign is or will be held, and the forms with which an administrator approves,
/// extends or cancels it.
fn build_controls(request: &AuthenticatedRequest, campaign: &AccessReviewView) -> Vec<PanelPart> {
    let lang = request.lang();
    let id = campaign.id.to_string();
    let mut parts = Vec::new();
    if campaign.held_item_count != 0 {
        parts.push(PanelPart::Warning(lang.format("reviews-held-count", &held_counts(campaign))));
    }
    if campaign.restored && matches!(campaign.state, "open" | "held") {
        parts.push(PanelPart::Warning(lang.text("reviews-restored")));
    }
    if campaign.can_control {
        let ends = vec![required_input(lang, "ends", ["reviews-new-last-day", ""], "").into_date()];
        parts.push(PanelPart::Heading(lang.text("reviews-manage")));
        let approve = (campaign.held_item_count != 0)
            .then(|| ActionButton::new(lang.text("reviews-approve") + "…", "approve", &id));
        parts.extend(approve.map(|button| PanelPart::Buttons(vec![button])));
        parts
            .push(PanelPart::Form(PanelForm::post(request, "extend", ends, "reviews-extend").with_hidden("name", &id)));
        let cancel = ActionButton::new(lang.text("reviews-cancel") + "…", "cancel", &id);
        parts.push(PanelPart::DangerZone(lang.text("reviews-cancel-text"), cancel));
    }
    parts
}

/// Builds the buttons that confirm or revoke one item.
fn build_buttons(request: &AuthenticatedRequest, id: &str, items: &ReportTable, row: &[Value]) -> TableCell {
    let [kind, holder, holder_name, role, decision] =
        ["holder", "id", "name", "role", "answer"].map(|column| cell_text(items, row, column));
    let fields = [(if kind == "user" { "user" } else { "group" }, holder.as_str()), ("role", role.as_str())];
    let is_own = UserId::parse(&holder) == Ok(request.user_id());
    let offered = [
        ("reviews-keep", "keep", decision.is_empty() && !is_own),
        ("reviews-revoke", "withdraw", decision != "withdrawn"),
    ];
    let buttons = offered.into_iter().filter(|(.., is_offered)| *is_offered).map(|(key, action, _)| {
        ActionButton { is_destructive: action == "withdraw", ..ActionButton::new(request.lang().text(key), action, id) }
            .with_target(&format!("{holder_name} {role}"), &fields)
    });
    TableCell::buttons(buttons.collect())
}

/// Names the user of an item. Reviewers who may not read the realm see only the username.
fn build_user_cell(
    view: &View<'_>,
    request: &AuthenticatedRequest,
    items: &ReportTable,
    row: &[Value],
) -> Result<TableCell, AbortError> {
    let can_read = request.has_permission(view, Permission::ReadRealm)?;
    let link = if can_read { user_link(view, request, &cell_text(items, row, "id"))? } else { None };
    Ok(TableCell { is_user: true, ..link.unwrap_or_else(|| cell_text(items, row, "name").into()) })
}

/// Builds the card with the progress of a campaign and one page of its items.
fn build_items(
    view: &View<'_>,
    request: &AuthenticatedRequest,
    campaign: &AccessReviewView,
    items: &ReportTable,
) -> Result<Vec<PanelPart>, AbortError> {
    let lang = request.lang();
    let id = campaign.id.to_string();
    let hidden_columns: &[&str] =
        if campaign.group.is_some() { &["role", "holder", "answered"] } else { &["answered"] };
    let columns = panel::visible_columns(items, hidden_columns);
    let headers: Vec<&str> =
        columns.iter().map(|(_, key)| *key).chain(campaign.can_decide.then_some("column-step")).collect();
    let total = items.rows.len();
    let (rows, page_links) = panel::paginate(request, &[("name", id.as_str())], &items.rows);
    let mut table = Vec::new();
    for row in rows {
        let cells = columns.iter().map(|(column, _)| match *column {
            "name" if cell_text(items, row, "holder") == "user" => build_user_cell(view, request, items, row),
            _ => build_cell(view, request, items, row, column),
        });
        let buttons = campaign.can_decide.then(|| Ok(build_buttons(request, &id, items, row)));
        table.push(cells.chain(buttons).collect::<Result<Vec<_>, _>>()?);
    }
    let answered = items.rows.iter().filter(|row| !cell_text(items, row, "answer").is_empty()).count();
    let progress =
        FluentArgs::from_iter([("answered", lang.format_number(answered)), ("total", lang.format_number(total))]);
    let mut parts = vec![PanelPart::Heading(lang.format("reviews-progress", &progress))];
    if !items.complete {
        parts.push(PanelPart::Warning(lang.with("report-partial", "total", lang.format_number(total))));
    }
    parts.extend(build_table(lang, &headers, table.into_iter()));
    let mut links = export::download_links(lang, |format| urls::build(PATH, &[("name", id.as_str()), ("as", format)]));
    links.extend(page_links);
    parts.push(PanelPart::Links(links));
    Ok(parts)
}

/// Lists the campaigns for display, with the name of each client in place of its ID.
async fn list_reviews(request: &AuthenticatedRequest) -> Result<Vec<AccessReviewView>, PageError> {
    let listed = panel::query(request, |view| {
        let mut reviews = review::list(view, request.realm(), &request.caller)?;
        for client in reviews.iter_mut().filter_map(|campaign| campaign.client_id.as_mut()) {
            if let Some(name) = picker::find_client_name(request, view, client)? {
                *client = name;
            }
        }
        Ok(reviews)
    });
    Ok(listed.await?.unwrap_or_default())
}

async fn render(request: &AuthenticatedRequest, id: &str, errors: FormErrors) -> Result<Response, PageError> {
    request.page.call.render_within_limit(|| render_once(request, id, errors.clone())).await
}

async fn render_once(request: &AuthenticatedRequest, id: &str, errors: FormErrors) -> Result<Response, PageError> {
    let lang = request.lang();
    let not_found = || request.page.fail(PageErrorKind::NotFound);
    let reviews = list_reviews(request).await?;
    let panel = if id.is_empty() {
        list_panel(request, &reviews, request.read(|view| request.has_permission(view, Permission::Administer)).await?)
    } else {
        let campaign = reviews.iter().find(|campaign| campaign.id.to_string() == id).ok_or_else(not_found)?;
        let mut items = panel::run_report(request, "review", &[("review", id)].into_iter().collect())
            .await?
            .map_err(|_| not_found())?;
        if let Some(download) = export::download(request.query_param("as"), &format!("review-{id}"), &items) {
            return Ok(download);
        }
        // Unanswered items come first, because a page shows only some of the rows.
        let mut rows = std::mem::take(&mut items.rows);
        rows.sort_by_cached_key(|row| (cell_text(&items, row, "answer"), cell_text(&items, row, "name")));
        items.rows = rows;
        let mut parts = request.read(|view| build_items(view, request, campaign, &items)).await?;
        let (warnings, side_parts): (Vec<_>, Vec<_>) =
            build_controls(request, campaign).into_iter().partition(|part| matches!(part, PanelPart::Warning(_)));
        parts.extend(warnings);
        parts.sort_by_key(|part| !matches!(part, PanelPart::Warning(_)));
        let will_revoke = campaign.revokes_unanswered && matches!(campaign.state, "collecting" | "open");
        let subject = match &campaign.group {
            Some(group) => lang.with("reviews-of-group", "name", group.as_str()),
            None => subject_label(lang, campaign),
        };
        let notes = [subject, state_label(lang, campaign)]
            .into_iter()
            .chain(will_revoke.then(|| lang.text("reviews-revoke-unanswered")))
            .collect();
        Panel {
            title: campaign.name.clone(),
            back_link: Some((PATH.to_owned(), lang.text("reviews-title"))),
            notes,
            parts,
            side_parts,
            ..Panel::default()
        }
    };
    Panel { action: PATH.to_owned(), errors, ..panel }.render(request, MenuSection::Reports).await
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    render(&request, request.query_param("name"), FormErrors::empty()).await
}

async fn create(request: &AuthenticatedRequest) -> Result<Response, PageError> {
    let ends_ms = match panel::parse_day_end(request, "ends") {
        Ok(ends_ms) => ends_ms,
        Err(errors) => return render(request, "", errors).await,
    };
    let name = field_value(request, "called").to_owned();
    let client = optional_value(request, "application");
    let group = optional_value(request, "group");
    let new = CreateAccessReviewRequest {
        name,
        client_id: client,
        group,
        ends_ms,
        revokes_unanswered: request.form().has("withdraw"),
    };
    match panel::transact(request, |tx| review::create(tx, request.realm(), &new, &request.caller)).await? {
        Ok(id) => {
            request
                .redirect_with_outcome(
                    &href(&id.to_string()),
                    FlashMessage::success(request.lang().text("panel-saved")),
                )
                .await
        }
        Err(error) => {
            let lang = request.lang();
            let (field, message) = match (error.code, error.field) {
                ("no-such-group", _) => ("group", panel::error_message(lang, &error)),
                ("no-such-client", _) => ("application", panel::error_message(lang, &error)),
                (_, Some("group")) => ("group", lang.text("reviews-one-subject")),
                (_, Some("ends_ms")) => ("ends", lang.text("reviews-invalid-end")),
                _ => ("called", panel::error_message(lang, &error)),
            };
            render(request, "", FormErrors::single(field, message)).await
        }
    }
}

async fn extend(request: &AuthenticatedRequest, number: u64) -> Result<Response, PageError> {
    let id = number.to_string();
    let lang = request.lang();
    let ends_ms = match panel::parse_day_end(request, "ends") {
        Ok(ends_ms) => ends_ms,
        Err(errors) => return render(request, &id, errors).await,
    };
    match panel::transact(request, |tx| review::extend(tx, request.realm(), number, ends_ms, &request.caller)).await? {
        Err(error) if error.code == "invalid-request" => {
            render(request, &id, FormErrors::single("ends", lang.text("reviews-extend-error"))).await
        }
        result => request.redirect_with_outcome(&href(&id), panel::to_outcome(lang, result)).await,
    }
}

/// Cancels or approves a campaign after a confirmation: neither can be undone.
async fn conclude(request: &AuthenticatedRequest, number: u64, approves: bool) -> Result<Response, PageError> {
    let id = number.to_string();
    let lang = request.lang();
    if !request.has_confirmed(&id) {
        let reviews = list_reviews(request).await?;
        let campaign = reviews.into_iter().find(|campaign| campaign.id == number);
        let campaign = campaign.ok_or_else(|| request.page.fail(PageErrorKind::NotFound))?;
        let (title, effect) = if approves {
            (lang.text("reviews-approve"), lang.format("reviews-approve-text", &held_counts(&campaign)))
        } else {
            (lang.text("reviews-cancel"), lang.text("reviews-cancel-text"))
        };
        let paragraphs = [format!("{} ({})", campaign.name, subject_label(lang, &campaign)), effect];
        return panel::confirm(
            request,
            MenuSection::Reports,
            PATH,
            href(&id),
            [title.clone(), title],
            &paragraphs,
            &id,
        )
        .await;
    }
    let action = if approves { review::approve } else { review::cancel };
    let result = panel::transact(request, |tx| action(tx, request.realm(), number, &request.caller)).await?;
    request.redirect_with_outcome(&href(&id), panel::to_outcome(lang, result)).await
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let id = field_value(&request, "name");
    let action = panel::submitted_action(&request);
    let holder = UserId::parse(field_value(&request, "user"))
        .map(RoleHolder::User)
        .or_else(|_| GroupId::parse(field_value(&request, "group")).map(RoleHolder::Group));
    match (action, id.parse(), holder) {
        ("new", ..) => create(&request).await,
        ("extend", Ok(number), _) => extend(&request, number).await,
        ("cancel" | "approve", Ok(number), _) => conclude(&request, number, action == "approve").await,
        ("keep" | "withdraw", Ok(number), Ok(holder)) => {
            let role = field_value(&request, "role");
            let decision = if action == "keep" { ReviewDecision::Keep } else { ReviewDecision::Revoke };
            let result = panel::transact(&request, |tx| {
                review::submit_decision(tx, request.realm(), number, holder, role, decision, &request.caller)
            })
            .await?;
            request.redirect_with_outcome(&href(&number.to_string()), panel::to_outcome(request.lang(), result)).await
        }
        _ => render(&request, id, FormErrors::empty()).await,
    }
}
