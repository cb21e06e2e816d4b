//! `/identity-managers/new`: creates an identity source from a preset.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_connectors::with_generated_key;
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind, UploadCall};
use woad_identity::SourceId;
use woad_identity::access::Permission;
use woad_identity::text::trim;
use woad_identity_sources::SourceChange;
use woad_identity_sources::source_setting::{PRESETS, SourceKind, SourcePreset};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use super::form::{ID, PRESET, SourceFormErrors, SourceFormView};
use super::{kind_label, request_context};

#[derive(Template)]
#[template(path = "identity_source_presets.html")]
struct SourcePresetsPage {
    layout: PageLayout,
    /// The presets, grouped by heading.
    preset_groups: Vec<(String, Vec<&'static SourcePreset>)>,
}

/// Shows the available presets or, if one is selected, its form.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    if let Some(form_view) = SourceFormView::from_preset(&request, request.query_param(PRESET)) {
        return form_view.render(&request, SourceFormErrors::default()).await;
    }
    let layout = request.read(|view| {
        request
            .authorize_read(view, Permission::Administer)
            .and_then(|_| request.layout(view, MenuSection::IdentitySources))
    });
    let presets_for = |source_kind: SourceKind| {
        (
            kind_label(request.lang(), source_kind.name()),
            PRESETS.iter().filter(|preset| preset.kind == source_kind).collect(),
        )
    };
    Ok(page::render_console(
        StatusCode::OK,
        &SourcePresetsPage { layout: layout.await?, preset_groups: SourceKind::ALL.map(presets_for).into() },
    ))
}

pub(super) async fn submit(services: Services, call: UploadCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call.page).await?;
    let form = request.form();
    let preset = request.form().get(PRESET).unwrap_or_default();
    let form_view =
        SourceFormView::from_preset(&request, preset).ok_or_else(|| request.page.fail(PageErrorKind::Stale))?;
    if request.is_redisplay() {
        return form_view.render(&request, SourceFormErrors::default()).await;
    }
    let Ok(id) = SourceId::parse(&trim(form.get(ID).unwrap_or_default()).to_ascii_lowercase()) else {
        return form_view
            .render(
                &request,
                SourceFormErrors {
                    error: None,
                    errors: FormErrors::single(ID, request.lang().text("source-id-wrong")),
                },
            )
            .await;
    };
    let change =
        SourceChange { preset: Some(preset.to_owned()), values: form_view.initial.changes(form), if_revision: None };
    let change = with_generated_key(&request_context(&request), request.realm(), change)
        .await
        .map_err(|error| request.page.store_error(error))?;
    form_view.save(&request, &id, &change).await
}
