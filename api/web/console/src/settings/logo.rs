//! `POST /settings/logo`: uploads or removes the logo shown beside the organisation's name.

use axum::response::Response;
use raft_store_core::Revision;
use woad_http::Services;
use woad_http::page::{PageErrorKind, UploadCall};
use woad_identity::realms::realm::{self, RealmPatch, UpdateRealmError};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;

use super::edit::render;
use super::section::SettingsSection;
use crate::logo_form;

/// The logo, as shown on its settings page.
pub(super) struct LogoView {
    /// The logo's URL; `None` if there is no logo.
    pub(super) href: Option<String>,
    /// The errors for a rejected upload.
    pub(super) errors: FormErrors,
}

impl LogoView {
    pub(super) fn new(logo: Option<Revision>, error_key: Option<String>) -> Self {
        Self {
            href: logo.map(|revision| format!("/woad/logo?v={}", revision.0)),
            errors: error_key
                .map_or_else(FormErrors::empty, |message| FormErrors::single(logo_form::FILE_FIELD, message)),
        }
    }
}

/// Saves the uploaded logo or removes the current one. The "Remove" button submits no file.
pub(super) async fn submit(services: Services, call: UploadCall) -> Result<Response, PageError> {
    let UploadCall { page, files } = call;
    let request = AuthenticatedRequest::for_form(services, page).await?;
    let section = SettingsSection::find("name").ok_or_else(|| request.page.fail(PageErrorKind::NotFound))?;
    // Uploaded files are not preserved when a session expires.
    if request.is_redisplay() {
        return render(&request, section, FormErrors::empty(), None).await;
    }
    let lang = request.lang();
    let image = match logo_form::read_image(request.form(), &files) {
        Ok(image) => image,
        Err(key) => return render(&request, section, FormErrors::empty(), Some(lang.text(key))).await,
    };
    let patch = RealmPatch { logo: Some(image.unwrap_or_default().to_vec()), ..RealmPatch::default() };
    let result = request.transact(|tx| {
        let result = realm::update(tx, request.realm(), &patch, None, &request.caller)?;
        Ok(result.map(|result| result.map(drop)))
    });
    let error_key = match result.await? {
        Ok(()) => {
            let key = if image.is_none() { "settings-logo-removed" } else { "settings-logo-saved" };
            return request.redirect_with_outcome(&section.href(), FlashMessage::success(lang.text(key))).await;
        }
        Err(UpdateRealmError::InvalidLogo(error)) => logo_form::error_key(error),
        Err(_) => "settings-logo-invalid-png",
    };
    render(&request, section, FormErrors::empty(), Some(lang.text(error_key))).await
}
