//! The form for the acceptable use policy, and its conversion to a patch.

use woad_http::Form;
use woad_identity::lifecycle::aup::{
    AcceptableUsePolicy, AupError, AupPatch, InvalidAupError, MAX_TEXT_BYTES, SignatureRenewal,
};
use woad_identity::text::trim;
use woad_ui::expiry_date::parse_end_of_day;
use woad_ui::field_change::{FieldChange, normalize};
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};

use super::changes::redisplay;

pub(super) const TEXT: &str = "lines-text";
const URL: &str = "url";
const DAYS: &str = "days";
/// The form field that decides what happens to existing signatures.
const RENEWAL: &str = "renewal";
/// The form field with the deadline for signing again.
const LAST_DAY: &str = "last-day";

/// Builds the inputs for the stored fields, with their current values.
fn stored_inputs(lang: Lang, aup: Option<&AcceptableUsePolicy>) -> [FormInput; 3] {
    let (text, url) = aup.map_or(("", ""), |aup| (&aup.document.text, &aup.document.url));
    let days = aup.map_or(0, |aup| aup.terms.validity_days);
    let days = if days == 0 { String::new() } else { days.to_string() };
    [
        FormInput {
            hint: lang.text("settings-aup-text-hint"),
            ..FormInput::from_stored(TEXT, lang.text("settings-aup-text"), text).into_document(MAX_TEXT_BYTES)
        },
        FormInput {
            kind: InputKind::SingleLine("url"),
            hint: lang.text("settings-aup-url-hint"),
            max_length: 2048,
            ..FormInput::from_stored(URL, lang.text("settings-aup-url"), url)
        },
        FormInput {
            kind: InputKind::SingleLine("numeric"),
            hint: lang.text("settings-aup-days-hint"),
            ..FormInput::from_stored(DAYS, lang.text("settings-aup-days"), &days)
        },
    ]
}

/// Builds all inputs, with the stored or the submitted values.
pub(super) fn build_inputs(
    lang: Lang,
    aup: Option<&AcceptableUsePolicy>,
    form: &Form,
    errors: &FormErrors,
) -> Vec<FormInput> {
    let stored = stored_inputs(lang, aup).map(|input| redisplay(input, form, errors));
    let choice = |value: &str, text_key: &str| InputChoice::new(value, lang.text(text_key));
    let mut choices = vec![choice("usual", "settings-aup-usual")];
    choices.extend(aup.map(|_| choice("stay", "settings-aup-stay")));
    choices.extend([choice("day", "settings-aup-by"), choice("now", "settings-aup-immediately")]);
    let optional_input = |id: &str, label_key: &str| FormInput {
        required: false,
        ..FormInput::single_line(id, lang.text(label_key), "off")
    };
    let renewal = FormInput {
        kind: InputKind::Radio(choices),
        value: "usual".to_owned(),
        ..optional_input(RENEWAL, "settings-aup-renewal")
    };
    let renewal = if form.has(RENEWAL) { renewal.with_submitted(form) } else { renewal };
    let last_day = FormInput {
        hint: lang.text("settings-aup-last-day-hint"),
        ..optional_input(LAST_DAY, "settings-aup-last-day")
    };
    stored.into_iter().chain([renewal, last_day.into_date().with_submitted(form)]).collect()
}

/// Builds the patch from the fields that the form changes.
///
/// # Errors
/// When a field is invalid or conflicts with a concurrent change.
pub(super) fn build_patch(lang: Lang, form: &Form, aup: Option<&AcceptableUsePolicy>) -> Result<AupPatch, FormErrors> {
    let mut patch = AupPatch::default();
    let mut errors = FormErrors::empty();
    for FormInput { id, value: current, .. } in stored_inputs(lang, aup) {
        let new = match FieldChange::from_form(form, &id, &current) {
            FieldChange::Unchanged => continue,
            FieldChange::Conflict(_) if id == TEXT => {
                errors.push(TEXT, lang.text("settings-aup-conflict"));
                continue;
            }
            FieldChange::Conflict(concurrent_value) => {
                errors.push(id, lang.with("field-clash", "theirs", concurrent_value));
                continue;
            }
            FieldChange::Updated(new) => new,
        };
        match id.as_str() {
            TEXT if new.len() > MAX_TEXT_BYTES => errors.push(TEXT, lang.text("settings-aup-long")),
            TEXT => patch.text = Some(new),
            URL => patch.url = Some(new),
            _ if new.is_empty() => patch.validity_days = Some(0),
            _ => match new.parse() {
                Ok(days) => patch.validity_days = Some(days),
                Err(_) => errors.push(DAYS, lang.text("settings-invalid-days")),
            },
        }
    }
    patch.renewal = match form.get(RENEWAL) {
        Some("stay") => SignatureRenewal::Keep,
        Some("now") => SignatureRenewal::Immediately,
        Some("day") => {
            if let Some(end) = parse_end_of_day(trim(form.get(LAST_DAY).unwrap_or_default())) {
                SignatureRenewal::Deadline(end)
            } else {
                errors.push(LAST_DAY, lang.text("settings-aup-invalid-day"));
                SignatureRenewal::IfChanged
            }
        }
        _ => SignatureRenewal::IfChanged,
    };
    if errors.is_empty() { Ok(patch) } else { Err(errors) }
}

/// Converts a domain error to a form error on the field that caused it.
pub(super) fn to_form_errors(lang: Lang, error: AupError) -> FormErrors {
    let (field, key) = match error {
        AupError::UpgradeNotFinalised => (TEXT, "settings-aup-early"),
        AupError::Invalid(InvalidAupError::BadText) => (TEXT, "settings-aup-invisible"),
        AupError::NotFound | AupError::Invalid(InvalidAupError::MissingContent | InvalidAupError::BadDescription) => {
            (TEXT, "settings-aup-nothing")
        }
        AupError::Invalid(InvalidAupError::BadUrl) => (URL, "settings-invalid-url"),
        AupError::Invalid(InvalidAupError::DeadlinePassed) => (LAST_DAY, "settings-aup-past"),
        AupError::Invalid(
            InvalidAupError::ValidityTooLong | InvalidAupError::RemindersWithoutExpiry | InvalidAupError::BadReminders,
        ) => (DAYS, "settings-invalid-days"),
    };
    FormErrors::single(field, lang.text(key))
}

/// Returns an error if the submitted text is too long to be saved.
pub(super) fn check_text_length(lang: Lang, form: &Form) -> FormErrors {
    if normalize(form.get(TEXT).unwrap_or_default()).len() > MAX_TEXT_BYTES {
        FormErrors::single(TEXT, lang.text("settings-aup-long"))
    } else {
        FormErrors::empty()
    }
}
