//! `GET /webhooks/{id}`: shows a subscription's status, deliveries and settings.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, View};
use woad_events::{SubscriptionKind, SubscriptionView};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Form, Services, WithPath};
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::form_fields::ACTION_FIELD;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use super::deliveries::{self, DeliveryTable};
use super::event_selection::EventSelection;
use super::status::{self, StatusBadge, StatusNotice};
use super::{KindLabels, base_revision, href, load, scim_options};
use crate::panel::{self, field_value, required_input};
use crate::path::IdPath;
use crate::picker;

#[derive(Template)]
#[template(path = "subscription.html")]
struct SubscriptionPage {
    layout: PageLayout,
    csrf: String,
    signed_in_user_id: String,
    revision: String,
    base_url: String,
    can_manage: bool,
    is_enabled: bool,
    kind: KindLabels,
    badge: StatusBadge,
    notice: Option<StatusNotice>,
    /// A signing secret that was just generated.
    new_secret: Option<String>,
    total: String,
    deliveries: DeliveryTable,
    events: Option<EventSelection>,
    /// The labels and values of the settings that decide what a stream or a SCIM target receives.
    settings: Vec<(String, String)>,
    facts: Vec<(String, String)>,
    position_input: FormInput,
    subscription: SubscriptionView,
    errors: FormErrors,
}

fn list_settings(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    subscription: &SubscriptionView,
) -> Result<Vec<(String, String)>, AbortError> {
    let lang = request.lang();
    let mut settings = Vec::new();
    if let Some(id) = &subscription.client_id {
        let name = picker::find_client_name(request, view, id)?.unwrap_or_else(|| id.clone());
        settings.push((lang.text("policy-explain-application"), name));
    }
    if subscription.kind == SubscriptionKind::Scim {
        let groups = if subscription.groups.is_empty() { "–".to_owned() } else { subscription.groups.join(", ") };
        settings.push((lang.text("menu-groups"), groups));
        for option in scim_options::build_inputs(lang, subscription.scim) {
            settings.push((option.label, lang.text(if option.value.is_empty() { "word-false" } else { "word-true" })));
        }
    }
    Ok(settings)
}

fn list_facts(lang: Lang, subscription: &SubscriptionView) -> Vec<(String, String)> {
    let specific = match subscription.kind {
        SubscriptionKind::Webhook => ("subscriptions-signature", "Standard Webhooks".to_owned()),
        SubscriptionKind::Ssf => ("subscriptions-signature", "Security Event Token".to_owned()),
        SubscriptionKind::Scim => {
            ("subscriptions-reconciled", status::format_time_or_never(lang, subscription.reconciled_ms))
        }
    };
    let facts = [
        specific,
        ("subscriptions-delivered", status::format_time_or_never(lang, subscription.delivered_ms)),
        ("subscriptions-position", subscription.position.to_string()),
    ];
    facts.map(|(key, value)| (lang.text(key), value)).into()
}

pub(super) async fn render(
    request: &AuthenticatedRequest,
    id: &str,
    new_secret: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let (subscription, revision) = load(request, id).await?;
    let read = panel::query(request, |view| {
        let backlog = woad_events::read_backlog(view, request.realm(), id, &request.caller)?;
        Ok((
            request.layout(view, MenuSection::Webhooks)?,
            request.has_permission(view, Permission::Administer)?,
            status::build_notice(lang, &subscription, &backlog),
            deliveries::build_table(request, view, &subscription, &backlog)?,
            list_settings(request, view, &subscription)?,
        ))
    });
    let (layout, can_manage, notice, deliveries, settings) =
        read.await?.map_err(|_| request.page.fail(PageErrorKind::NotFound))?;
    let empty = Form::default();
    let form = if matches!(field_value(request, ACTION_FIELD), "events" | "set") { request.form() } else { &empty };
    let failed = !errors.is_empty();
    let position_keys = ["subscriptions-after", "subscriptions-after-hint"];
    let template = SubscriptionPage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        layout: PageLayout { failed, ..layout },
        signed_in_user_id: request.user_id().to_string(),
        revision: base_revision(form, revision),
        base_url: href(id),
        can_manage,
        is_enabled: status::is_enabled(&subscription),
        kind: subscription.kind.into(),
        badge: status::build_badge(lang, &subscription),
        notice,
        new_secret,
        total: lang.format_count("subscriptions-total", usize::try_from(subscription.delivered).unwrap_or(usize::MAX)),
        deliveries,
        events: (subscription.kind == SubscriptionKind::Webhook)
            .then(|| EventSelection::new(lang, form, Some(&subscription.events))),
        settings,
        facts: list_facts(lang, &subscription),
        position_input: required_input(lang, "after", position_keys, field_value(request, "after")),
        subscription,
        errors,
    };
    Ok(page::render_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}

pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    render(&AuthenticatedRequest::for_page(services, call).await?, &path.id, None, FormErrors::empty()).await
}
