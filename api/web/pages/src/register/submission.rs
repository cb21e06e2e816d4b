//! A submitted registration form, and its validation errors.

use http::StatusCode;
use woad_connectors::hooks::HookRejection;
use woad_enrolment::registration::NewRegistration;
use woad_identity::GroupId;
use woad_identity::realms::realm::{FieldRequirement, ProfileField};
use woad_identity::text::trim;
use woad_identity::{ClassifiedError, DomainError};

use super::form::{
    EMAIL, FAMILY_NAME, GIVEN_NAME, GROUP, NOTES, RegistrationFormSpec, RegistrationPrefill, USER_NAME,
    attached_certificate, build_inputs, build_notes_input,
};
use crate::form_errors::FormErrors;
use crate::i18n::Lang;
use crate::page_request::PageRequest;

/// A submitted registration form.
pub(crate) struct RegistrationSubmission(pub(crate) NewRegistration);

impl RegistrationSubmission {
    /// Parses the posted form. Missing fields are returned as errors; the domain layer validates the rest.
    pub(crate) fn parse(page_request: &PageRequest, form_spec: &RegistrationFormSpec) -> Result<Self, FormErrors> {
        let lang = page_request.lang;
        let form = &page_request.call.form;
        let field_value = |name: &str| trim(form.get(name).unwrap_or_default()).replace("\r\n", "\n");
        let all_inputs = build_inputs(lang, form, form_spec, &RegistrationPrefill::default())
            .into_iter()
            .chain(build_notes_input(lang, form_spec, field_value(NOTES)));
        let mut errors = FormErrors::empty();
        for input in all_inputs.filter(|input| input.required && trim(&input.value).is_empty()) {
            let message = lang.with("register-missing", "field", input.label);
            errors.push(input.id, message);
        }
        if !errors.is_empty() {
            return Err(errors);
        }
        let values = form_spec.fields.iter().map(|(field, _)| (field.name().to_owned(), field_value(field.name())));
        Ok(Self(NewRegistration {
            given_name: field_value(GIVEN_NAME),
            family_name: field_value(FAMILY_NAME),
            email: field_value(EMAIL),
            user_name: field_value(USER_NAME),
            notes: if form_spec.notes == FieldRequirement::Hidden { String::new() } else { field_value(NOTES) },
            group: form.get(GROUP).and_then(|id| GroupId::parse(id).ok()),
            values: values.filter(|(_, value)| !value.is_empty()).collect(),
            certificate: attached_certificate(page_request).and_then(Result::ok),
            language: lang.tag().to_owned(),
            ..NewRegistration::default()
        }))
    }
}

/// Returns the form field for a SCIM attribute name, as used in the domain layer's errors.
fn field_for_scim_attribute(form_spec: &RegistrationFormSpec, scim: &str) -> Option<String> {
    let standard = match scim {
        "userName" => Some(USER_NAME),
        "name.givenName" => Some(GIVEN_NAME),
        "name.familyName" => Some(FAMILY_NAME),
        "emails.value" | "emails" => Some(EMAIL),
        "notes" => Some(NOTES),
        _ => None,
    };
    let is_match = |field: &ProfileField| match field {
        ProfileField::Phone => scim.starts_with("phoneNumbers"),
        ProfileField::Address => scim.starts_with("addresses"),
        ProfileField::Nickname => scim == "nickName",
        ProfileField::Attribute(_) => scim.starts_with("attributes"),
        other => scim == other.name(),
    };
    let find_field = || form_spec.fields.iter().map(|(field, _)| field).find(|field| is_match(field));
    standard.map(str::to_owned).or_else(|| find_field().map(|field| field.name().to_owned()))
}

/// Converts a rejected registration to messages: one for the whole form, or one beside the invalid field.
pub(crate) fn to_form_errors(
    lang: Lang,
    form_spec: &RegistrationFormSpec,
    error: &(impl ClassifiedError + Clone),
) -> (Option<String>, FormErrors) {
    let DomainError { code, field: scim, .. } = DomainError::from(error.clone());
    let message_key = match code {
        "name-taken" => return (None, FormErrors::single(USER_NAME, lang.text("register-name-taken"))),
        "identity-taken" => "certificate-taken",
        "erased" => "register-ask",
        "too-many" => "register-too-many",
        "outbox-full" => "common-busy",
        _ => "register-rejected",
    };
    if scim == Some("certificates") {
        return (Some(lang.text("register-needs-certificate")), FormErrors::empty());
    }
    match scim.and_then(|scim| field_for_scim_attribute(form_spec, scim)) {
        Some(field) => {
            let key = match field.as_str() {
                EMAIL => "register-invalid-email",
                USER_NAME => "register-invalid-username",
                _ => "register-wrong",
            };
            (None, FormErrors::single(field, lang.text(key)))
        }
        None => (Some(lang.text(message_key)), FormErrors::empty()),
    }
}

/// Returns the status and the message for a form that the realm's registration hooks have not admitted.
pub(crate) fn describe_hook_rejection(lang: Lang, rejection: HookRejection) -> (StatusCode, String) {
    match rejection {
        HookRejection::Denied(text) if text.is_empty() => (StatusCode::FORBIDDEN, lang.text("admission-denied")),
        HookRejection::Denied(text) => (StatusCode::FORBIDDEN, text),
        _ => (StatusCode::SERVICE_UNAVAILABLE, lang.text("common-busy")),
    }
}
