//! Translates client validation errors into messages for the form.

use woad_http::Form;
use woad_identity::client::{InvalidClient, is_redirect_uri};
use woad_ui::faults::Faults;
use woad_ui::text::Lang;

use super::addresses::addresses;
use super::questions::{ADDRESSES, CONTACTS, HOME, NAME, SCOPE};

/// The ID of the form itself, for errors that belong to no field.
pub(crate) const FORM: &str = "application";

/// Converts a domain error to a form error on the field that caused it.
pub(crate) fn faults(lang: Lang, form: &Form, invalid: &InvalidClient) -> Faults {
    if invalid.needs_administrator() {
        let inputs =
            [("client_name", NAME), ("redirect_uris", ADDRESSES), ("client_uri", HOME), ("contacts", CONTACTS)];
        let input = inputs.into_iter().find(|(field, _)| *field == invalid.field).map_or(FORM, |(_, input)| input);
        return Faults::one(input, lang.text("client-form-needs-administrator"));
    }
    match invalid.field {
        "client_name" => Faults::one(NAME, lang.text("client-form-wrong-name")),
        "redirect_uris" => {
            let all = addresses(form.get(ADDRESSES).unwrap_or_default());
            let words = match all.iter().find(|address| !is_redirect_uri(address)) {
                Some(address) => lang.with("client-form-wrong-address", "address", address.as_str()),
                None if all.is_empty() => lang.text("client-form-no-address"),
                None => lang.text("client-form-many-addresses"),
            };
            Faults::one(ADDRESSES, words)
        }
        "scope" => Faults::one(SCOPE, lang.text("client-form-wrong-scope")),
        "client_uri" => Faults::one(HOME, lang.text("client-form-wrong-home")),
        "contacts" => Faults::one(CONTACTS, lang.text("client-form-wrong-contacts")),
        _ => Faults::one(FORM, lang.with("client-form-wrong", "what", invalid.to_string())),
    }
}
