//! The form that uploads or removes the logo of a realm or a client (`templates/logo_form.html`).

use axum::body::Bytes;
use woad_http::Form;
use woad_identity::realms::realm::LogoError;

/// The form field with the file.
pub(crate) const FILE_FIELD: &str = "logo";

/// Returns the uploaded image, or `None` if the user pressed "Remove". The error is a message key.
pub(crate) fn read_image<'a>(form: &Form, files: &'a [(String, Bytes)]) -> Result<Option<&'a [u8]>, &'static str> {
    if form.has("remove") {
        return Ok(None);
    }
    let file = files.iter().find(|(name, content)| name == FILE_FIELD && !content.is_empty());
    file.map(|(_, content)| Some(content.as_ref())).ok_or("settings-logo-none")
}

/// Returns the message key for a rejected image.
pub(crate) const fn error_key(error: LogoError) -> &'static str {
    match error {
        LogoError::TooLarge => "settings-logo-large",
        LogoError::InvalidDimensions => "settings-logo-side",
        LogoError::Truncated => "settings-logo-truncated",
        LogoError::NotPng => "settings-logo-invalid-png",
    }
}
