//! `GET /webhooks`: lists the event subscriptions.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_events::SubscriptionView;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Permission;
use woad_identity::text::to_single_line;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use super::status::{self, StatusBadge};
use super::{KindLabels, href};
use crate::panel;

struct SubscriptionRow {
    href: String,
    name: String,
    url: String,
    kind: KindLabels,
    badge: StatusBadge,
    last_delivery: String,
}

#[derive(Template)]
#[template(path = "subscriptions.html")]
struct SubscriptionListPage {
    layout: PageLayout,
    can_manage: bool,
    rows: Vec<SubscriptionRow>,
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let name = request.query_param("name");
    if !name.is_empty() {
        return super::show::render(&request, name, None, FormErrors::empty()).await;
    }
    let lang = request.lang();
    let subscriptions = panel::query(&request, |view| woad_events::list(view, request.realm(), &request.caller))
        .await?
        .unwrap_or_default();
    let build_row = |subscription: &SubscriptionView| SubscriptionRow {
        href: href(&subscription.id),
        name: subscription.id.clone(),
        url: to_single_line(&subscription.url, 60),
        kind: subscription.kind.into(),
        badge: status::build_badge(lang, subscription),
        last_delivery: status::format_time_or_never(lang, subscription.delivered_ms),
    };
    let template = request.read(|view| {
        Ok(SubscriptionListPage {
            layout: request.layout(view, MenuSection::Webhooks)?,
            can_manage: request.has_permission(view, Permission::Administer)?,
            rows: subscriptions.iter().map(build_row).collect(),
        })
    });
    Ok(page::render_console(StatusCode::OK, &template.await?))
}
