//! The form that defines an application role.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use woad_authorization::role::{self, RoleSettings};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;

use crate::panel::{self, field_value, optional_input, prefilled_checkbox_input};

pub(super) const INCLUDES: &str = "lines-includes";
/// The field with the fingerprint of the definition that the form showed.
pub(super) const ORIGINAL: &str = "original";

/// Builds the inputs that define a role.
pub(super) fn build_inputs(lang: Lang, application: &str, fields: &RoleSettings) -> Vec<FormInput> {
    vec![
        optional_input(lang, "description", ["app-roles-description", ""], &fields.description),
        optional_input(lang, INCLUDES, ["app-roles-includes", "app-roles-includes-hint"], fields.includes.join("\n"))
            .into_role_picker(application),
        prefilled_checkbox_input(
            lang,
            "approval",
            ["app-roles-approval", "app-roles-approval-hint"],
            fields.needs_approval,
        ),
    ]
}

/// Parses the role definition from the submitted form.
pub(super) fn parse_fields(request: &AuthenticatedRequest) -> RoleSettings {
    let description = field_value(request, "description").to_owned();
    let includes = panel::field_lines(request, INCLUDES);
    RoleSettings { description, includes, needs_approval: request.form().has("approval") }
}

pub(super) fn fingerprint(fields: &RoleSettings) -> String {
    let mut hasher = DefaultHasher::new();
    (&fields.description, &fields.includes, fields.needs_approval).hash(&mut hasher);
    format!("{:x}", hasher.finish())
}

/// Saves the submitted definition, unless the role has been changed or deleted since the form was shown.
pub(super) async fn update(
    request: &AuthenticatedRequest,
    name: &str,
) -> Result<Result<FlashMessage, FormErrors>, PageError> {
    let (lang, realm, caller) = (request.lang(), request.realm(), &request.caller);
    let saved = panel::transact(request, |tx| {
        let role_name = role::parse_name(name)?;
        let stored = role::get(tx, realm, &role_name, caller)?.as_ref().map(fingerprint);
        // The form of release 0.3 has no fingerprint.
        let is_current = request.form().get(ORIGINAL).is_none_or(|shown| stored.as_deref() == Some(shown));
        is_current.then(|| role::define(tx, realm, &role_name, &parse_fields(request), caller)).transpose()
    });
    Ok(match saved.await? {
        Ok(Some(())) => Ok(FlashMessage::success(lang.text("panel-saved"))),
        Ok(None) => Err(FormErrors::single(ORIGINAL, lang.text("client-gate-conflict"))),
        Err(error) => Err(FormErrors::single(INCLUDES, panel::error_message(lang, &error))),
    })
}
