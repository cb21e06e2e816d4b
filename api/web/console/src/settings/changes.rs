//! The fields that a settings form changes: collecting them, showing them again, and undoing them.

use woad_http::Form;
use woad_ui::field_change::FieldChange;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;

use super::section::SettingChange;

/// Collects the fields that the form changes.
pub(super) fn collect_changes(
    lang: Lang,
    form: &Form,
    stored: Vec<FormInput>,
) -> Result<Vec<SettingChange>, FormErrors> {
    let mut changes = Vec::new();
    let mut errors = FormErrors::empty();
    for input in stored {
        // A required choice always has a value, so a form that omits it leaves it unchanged.
        let is_required_choice =
            input.choices().is_some_and(|(choices, _)| choices.iter().all(|choice| !choice.value.is_empty()));
        let FormInput { id: field, value: from, .. } = input;
        if is_required_choice && !form.has(&field) {
            continue;
        }
        match FieldChange::from_form(form, &field, &from) {
            FieldChange::Unchanged => {}
            FieldChange::Updated(to) => changes.push(SettingChange { field, from, to }),
            FieldChange::Conflict(concurrent_value) => {
                errors.push(field, lang.with("field-clash", "theirs", concurrent_value));
            }
        }
    }
    if errors.is_empty() { Ok(changes) } else { Err(errors) }
}

/// Replaces a stored input's value with the submitted one. A user who has seen a conflicting value may overwrite it.
pub(super) fn redisplay(stored: FormInput, form: &Form, errors: &FormErrors) -> FormInput {
    let original_value = stored.original_value.clone();
    let submitted = stored.with_submitted(form);
    if errors.has(&submitted.id) { FormInput { original_value, ..submitted } } else { submitted }
}

/// Replaces the typed values with the saved ones, such as `2 hours` with `2h`, so that undoing is not a conflict.
pub(super) fn with_saved_values(mut changes: Vec<SettingChange>, saved: &[FormInput]) -> Vec<SettingChange> {
    for change in &mut changes {
        if let Some(input) = saved.iter().find(|input| input.id == change.field) {
            change.to.clone_from(&input.value);
        }
    }
    changes
}

/// Returns the message for saved changes, with a button that submits their reversal to `action`.
pub(super) fn report_saved(lang: Lang, title: String, action: String, changes: &[SettingChange]) -> FlashMessage {
    let fields = changes.iter().flat_map(|SettingChange { field, from, to }| {
        [(field.clone(), from.as_str()), (format!("was-{field}"), to.as_str())]
    });
    let fields: Vec<(String, &str)> = fields.collect();
    let fields: Vec<(&str, &str)> = fields.iter().map(|(name, value)| (name.as_str(), *value)).collect();
    FlashMessage::success(lang.with("settings-saved", "title", title)).with_undo(action, &fields)
}
