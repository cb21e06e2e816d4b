//! The settings of a VO that administrators may change.

use woad_identity::protocols::voms::{Vo, VoSettings};
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputKind};

use super::profile_fields::checkbox_value;
use super::section::SettingChange;
use crate::clients::duration::{format_duration, parse_duration};

pub(super) const LIFETIME: &str = "lifetime";
const MEMBER_LIST: &str = "member-list";
const EXTENDABLE: &str = "extendable";

/// Builds the inputs, with their stored values.
pub(super) fn build_inputs(lang: Lang, vo: &Vo) -> Vec<FormInput> {
    let checkbox = |id, label, hint, value| FormInput {
        kind: InputKind::Checkbox,
        hint: lang.text(hint),
        ..FormInput::from_stored(id, lang.text(label), checkbox_value(value))
    };
    vec![
        FormInput {
            hint: lang.text("voms-lifetime-hint"),
            required: true,
            ..FormInput::from_stored(LIFETIME, lang.text("voms-lifetime"), &format_duration(vo.max_lifetime_seconds))
        },
        checkbox(MEMBER_LIST, "voms-member-list", "voms-member-list-hint", vo.public_member_list),
        checkbox(EXTENDABLE, "voms-extendable", "voms-extendable-hint", vo.extendable_proxies),
    ]
}

/// Applies a form's changes. An unreadable lifetime becomes zero, which the domain rejects.
pub(super) fn apply_changes(settings: &mut VoSettings, changes: &[SettingChange]) {
    for SettingChange { field, to, .. } in changes {
        match field.as_str() {
            LIFETIME => settings.max_lifetime_seconds = parse_duration(to).unwrap_or(0),
            MEMBER_LIST => settings.public_member_list = to == checkbox_value(true),
            EXTENDABLE => settings.extendable_proxies = to == checkbox_value(true),
            _ => {}
        }
    }
}
