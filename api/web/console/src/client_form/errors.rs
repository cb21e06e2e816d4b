//! Translates client validation errors into messages for the form.

use woad_http::Form;
use woad_identity::clients::client::{InvalidClientError, is_redirect_uri};
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;

use super::inputs::{CONTACTS, HOME_PAGE, NAME, REDIRECT_URIS, SCOPE};
use super::urls::parse_urls;

/// The ID of the form itself, for errors that belong to no field.
pub(crate) const FORM: &str = "application";

/// Converts a domain error to a form error on the field that caused it.
pub(crate) fn to_form_errors(lang: Lang, form: &Form, invalid: &InvalidClientError) -> FormErrors {
    if invalid.needs_administrator() {
        let inputs = [
            ("client_name", NAME),
            ("redirect_uris", REDIRECT_URIS),
            ("client_uri", HOME_PAGE),
            ("contacts", CONTACTS),
        ];
        let input = inputs.into_iter().find(|(field, _)| *field == invalid.field).map_or(FORM, |(_, input)| input);
        return FormErrors::single(input, lang.text("client-form-needs-administrator"));
    }
    match invalid.field {
        "client_name" => FormErrors::single(NAME, lang.text("client-form-wrong-name")),
        "redirect_uris" => {
            let urls = parse_urls(form.get(REDIRECT_URIS).unwrap_or_default());
            let message = match urls.iter().find(|url| !is_redirect_uri(url)) {
                Some(url) => lang.with("client-form-wrong-address", "address", url.as_str()),
                None if urls.is_empty() => lang.text("client-form-no-address"),
                None => lang.text("client-form-many-addresses"),
            };
            FormErrors::single(REDIRECT_URIS, message)
        }
        "scope" => FormErrors::single(SCOPE, lang.text("client-form-wrong-scope")),
        "client_uri" => FormErrors::single(HOME_PAGE, lang.text("client-form-wrong-home")),
        "contacts" => FormErrors::single(CONTACTS, lang.text("client-form-wrong-contacts")),
        _ => FormErrors::single(FORM, lang.with("client-form-wrong", "what", invalid.to_string())),
    }
}
