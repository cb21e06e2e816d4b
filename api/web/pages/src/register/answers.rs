//! A submitted registration form, and its validation errors.

use woad_enrolment::registration::NewRegistration;
use woad_identity::GroupId;
use woad_identity::realm::{Need, ProfileField};
use woad_identity::text::trimmed;
use woad_identity::{DomainError, Refusal};

use super::form::{
    Asked, EMAIL, Expected, FAMILY_NAME, GIVEN_NAME, GROUP, NOTES, USER_NAME, inputs, notes, taken_along,
};
use crate::faults::Faults;
use crate::text::Lang;
use crate::visit::Visit;

/// A submitted registration form.
pub(crate) struct Answers(pub(crate) NewRegistration);

impl Answers {
    /// Parses the posted form. Missing fields are returned as errors; the domain layer validates the rest.
    pub(crate) fn of(visit: &Visit, asked: &Asked) -> Result<Self, Faults> {
        let (lang, form) = (visit.lang, &visit.call.form);
        let value = |name: &str| trimmed(form.get(name).unwrap_or_default()).replace("\r\n", "\n");
        let all = inputs(lang, form, asked, &Expected::default()).into_iter().chain(notes(lang, asked, value(NOTES)));
        let mut faults = Faults::none();
        for input in all.filter(|input| input.required && trimmed(&input.value).is_empty()) {
            let words = lang.with("register-missing", "field", input.label);
            faults.add(input.id, words);
        }
        if !faults.is_empty() {
            return Err(faults);
        }
        let given = asked.fields.iter().map(|(field, _)| (field.name().to_owned(), value(field.name())));
        Ok(Self(NewRegistration {
            given_name: value(GIVEN_NAME),
            family_name: value(FAMILY_NAME),
            email: value(EMAIL),
            user_name: value(USER_NAME),
            notes: if asked.notes == Need::Hidden { String::new() } else { value(NOTES) },
            group: form.get(GROUP).and_then(|id| GroupId::parse(id).ok()),
            values: given.filter(|(_, value)| !value.is_empty()).collect(),
            certificate: taken_along(visit).and_then(Result::ok),
            language: lang.tag().to_owned(),
            ..NewRegistration::default()
        }))
    }
}

/// Returns the form field for a SCIM attribute name, as used in the domain layer's errors.
fn field(asked: &Asked, scim: &str) -> Option<String> {
    let of_all = match scim {
        "userName" => Some(USER_NAME),
        "name.givenName" => Some(GIVEN_NAME),
        "name.familyName" => Some(FAMILY_NAME),
        "emails.value" | "emails" => Some(EMAIL),
        "notes" => Some(NOTES),
        _ => None,
    };
    let is_of = |field: &ProfileField| match field {
        ProfileField::Phone => scim.starts_with("phoneNumbers"),
        ProfileField::Address => scim.starts_with("addresses"),
        ProfileField::Nickname => scim == "nickName",
        ProfileField::Attribute(_) => scim.starts_with("attributes"),
        usual => scim == usual.name(),
    };
    let asked = || asked.fields.iter().map(|(field, _)| field).find(|field| is_of(field));
    of_all.map(str::to_owned).or_else(|| asked().map(|field| field.name().to_owned()))
}

/// Converts a rejected registration to messages: one for the whole form, or one beside the invalid field.
pub(crate) fn faults_of(lang: Lang, asked: &Asked, error: &(impl Refusal + Clone)) -> (Option<String>, Faults) {
    let DomainError { code, field: scim, .. } = DomainError::from(error.clone());
    let words = match code {
        "name-taken" => return (None, Faults::one(USER_NAME, lang.text("register-name-taken"))),
        "identity-taken" => "certificate-taken",
        "erased" => "register-ask",
        "too-many" => "register-too-many",
        "outbox-full" => "shell-busy",
        _ => "register-refused",
    };
    if scim == Some("certificates") {
        return (Some(lang.text("register-needs-certificate")), Faults::none());
    }
    match scim.and_then(|scim| field(asked, scim)) {
        Some(field) => {
            let key = match field.as_str() {
                EMAIL => "register-no-email",
                USER_NAME => "register-no-username",
                _ => "register-wrong",
            };
            (None, Faults::one(field, lang.text(key)))
        }
        None => (Some(lang.text(words)), Faults::none()),
    }
}
