//! `GET /access/hooks`: the realm's hooks.

use axum::response::Response;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Permission;
use woad_identity::authentication::hook::{self, HookPoint, HookSettings};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::menu::MenuSection;
use woad_ui::urls;

use super::tabs::{AccessTab, tabs};
use crate::panel::{Panel, PanelPart, TableCell, build_table};

pub(super) const PATH: &str = "/access/hooks";

/// Returns the URL of a hook's page or, with an empty name, of the form for a new one.
pub(super) fn build_url(name: &str) -> String {
    urls::build("/access/hook", &[("name", name)])
}

pub(super) const fn point_key(point: HookPoint) -> &'static str {
    match point {
        HookPoint::Registration => "hooks-registration",
        HookPoint::SignIn => "hooks-sign-in",
        HookPoint::Token => "hooks-token",
    }
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let lang = request.lang();
    let load = request.read(|view| {
        Ok((hook::list(view, request.realm(), &request.caller)?, request.has_permission(view, Permission::Administer)?))
    });
    let (hooks, can_edit) = load.await?;
    let to_row = |(name, hook): (String, HookSettings)| {
        let (tone, state) = if hook.disabled { ("warn", "hooks-disabled") } else { ("good", "hooks-enabled") };
        vec![
            TableCell { href: can_edit.then(|| build_url(&name)), ..name.into() },
            HookPoint::parse(&hook.point).map_or_default(|point| lang.text(point_key(point))).into(),
            hook.url.into(),
            TableCell { tone: Some(tone), ..lang.text(state).into() },
        ]
    };
    let mut parts = vec![PanelPart::Heading(lang.text("hooks-title")), PanelPart::Text(lang.text("hooks-intro"))];
    parts.extend(build_table(
        lang,
        &["column-name", "hooks-point", "hooks-url", "panel-state"],
        hooks.into_iter().map(to_row),
    ));
    parts.extend(can_edit.then(|| PanelPart::Links(vec![(build_url(""), lang.text("hooks-add"))])));
    let panel = Panel { title: lang.text("hooks-title"), parts, ..Panel::default() };
    panel.render_with_tabs(&request, MenuSection::Access, tabs(lang, AccessTab::Hooks)).await
}
