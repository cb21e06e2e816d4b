//! `/settings/{sheet}`: edits one group of settings. Concurrent changes by other users are kept, unless both changed
//! the same setting.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, Read, StoredRecord, TxDecision};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath};
use woad_identity::realms::realm::{self, Realms, UpdateRealmError};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use super::changes::{collect_changes, redisplay, report_saved, with_saved_values};
use super::logo::LogoView;
use super::section::{SettingChange, SettingFormError, SettingsSection};
use super::{setting, summary};
use crate::path::SettingsSectionPath;
use crate::picker;

#[derive(Template)]
#[template(path = "settings_edit.html")]
struct EditSettingsPage {
    layout: PageLayout,
    csrf: String,
    signed_in_user_id: String,
    title: String,
    summary: String,
    action: String,
    inputs: Vec<FormInput>,
    errors: FormErrors,
    /// The logo, shown on the page for the organisation's name.
    logo: Option<LogoView>,
}

fn path_section(
    request: &AuthenticatedRequest,
    path: &SettingsSectionPath,
) -> Result<&'static SettingsSection, PageError> {
    SettingsSection::find(&path.section).ok_or_else(|| request.page.fail(PageErrorKind::NotFound))
}

/// Loads the stored realm.
pub(super) fn load_realm(read: &dyn Read, request: &AuthenticatedRequest) -> Result<StoredRecord<Realms>, AbortError> {
    realm::get(read, request.realm())?.ok_or_else(|| AbortError::corrupt("realm"))
}

/// Renders the form with the stored and the submitted values. `logo_error` is the error message for a rejected logo.
pub(super) async fn render(
    request: &AuthenticatedRequest,
    section: &SettingsSection,
    errors: FormErrors,
    logo_error: Option<String>,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let page_data = request.read(|view| {
        let realm = load_realm(view, request)?;
        // A caller who may not change these settings gets no form.
        request.authorize_read(view, section.required_permission(&realm)?)?;
        let logo = realm::get_logo(view, &realm.key)?.map(|logo| logo.revision);
        let summary = summary::describe_section(lang, section.name, &realm)?;
        Ok((request.layout(view, MenuSection::Settings)?, section.build_inputs(lang, view, &realm)?, logo, summary))
    });
    let (layout, stored, logo, summary) = page_data.await?;
    // The logo has its own form, which has none of these fields.
    let is_submitted = request.page.call.parts.uri.path() != "/settings/logo";
    let fill = |input| if is_submitted { redisplay(input, request.form(), &errors) } else { input };
    let mut inputs: Vec<FormInput> = stored.into_iter().map(fill).collect();
    picker::populate(request, &mut inputs).await?;
    let failed = !errors.is_empty() || logo_error.is_some();
    let template = EditSettingsPage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        signed_in_user_id: request.user_id().to_string(),
        title: lang.text(section.title),
        action: section.href(),
        summary,
        inputs,
        logo: (section.name == "name").then(|| LogoView::new(logo, logo_error)),
        layout: PageLayout { failed, ..layout },
        errors,
    };
    Ok(page::render_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}

/// `GET /settings/{sheet}`.
pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, SettingsSectionPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let section = path_section(&request, &path)?;
    render(&request, section, FormErrors::empty(), None).await
}

/// Converts a domain error to an error on a form field.
fn to_setting_error(
    section: &SettingsSection,
    changes: &[SettingChange],
    error: &UpdateRealmError,
) -> SettingFormError {
    let field_error = match error {
        UpdateRealmError::InvalidSetting(failure) => section.find_error(failure.name),
        _ => None,
    };
    let first_field = || changes.first().map_or_default(|change| change.field.clone());
    let message = match error {
        UpdateRealmError::LocksOutAdministrators => "settings-factor-shuts-out",
        _ => "register-wrong",
    };
    field_error.unwrap_or_else(|| SettingFormError { field: first_field(), message })
}

/// `POST /settings/{sheet}`.
pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, SettingsSectionPath>,
) -> Result<Response, PageError> {
    let mut request = AuthenticatedRequest::for_form(services, call).await?;
    request.page.call.form = setting::convert_group_lists(request.form());
    let section = path_section(&request, &path)?;
    if request.is_redisplay() {
        return render(&request, section, FormErrors::empty(), None).await;
    }
    let lang = request.lang();
    let to_errors = |rejection: SettingFormError| FormErrors::single(rejection.field, lang.text(rejection.message));
    let result = request.transact(|tx| {
        let realm = load_realm(tx, &request)?;
        let changes = match collect_changes(lang, request.form(), section.build_inputs(lang, tx, &realm)?) {
            Ok(changes) => changes,
            Err(errors) => return Ok(TxDecision::NoWrite(Err(errors))),
        };
        let patch = match section.build_patch(tx, &realm, &changes)? {
            Ok(patch) => patch,
            Err(rejection) => return Ok(TxDecision::NoWrite(Err(to_errors(rejection)))),
        };
        let result = realm::update(tx, request.realm(), &patch, None, &request.caller)?;
        let saved = section.build_inputs(lang, tx, &load_realm(tx, &request)?)?;
        Ok(result.map(|result| match result {
            Ok(_) => Ok(with_saved_values(changes, &saved)),
            Err(error) => Err(to_errors(to_setting_error(section, &changes, &error))),
        }))
    });
    match result.await? {
        Ok(changes) if changes.is_empty() => Ok(page::see_other(MenuSection::Settings.href())),
        Ok(changes) => {
            let outcome = report_saved(lang, lang.text(section.title), section.href(), &changes);
            request.redirect_with_outcome(MenuSection::Settings.href(), outcome).await
        }
        Err(errors) => render(&request, section, errors, None).await,
    }
}
