//! The checkboxes for the options of a SCIM target.

use woad_events::ScimSettings;
use woad_http::Form;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;

use crate::panel::prefilled_checkbox_input;

/// The hidden field of a form that has the checkboxes. Without it, the options keep their values.
pub(super) const MARKER_FIELD: &str = "scim-options";

/// Builds the checkboxes. `settings` is `None` for a new subscription.
pub(super) fn build_inputs(lang: Lang, settings: Option<ScimSettings>) -> [FormInput; 5] {
    let settings =
        settings.unwrap_or(ScimSettings { send_groups: Some(true), patch: Some(true), ..ScimSettings::default() });
    let options = [
        ("send-groups", "subscriptions-send-groups", settings.send_groups),
        ("patch", "subscriptions-patch", settings.patch),
        ("adopt", "subscriptions-adopt", settings.adopt),
        ("keep-deleted", "subscriptions-keep-deleted", settings.keep_deleted),
        ("email-as-user-name", "subscriptions-email-as-user-name", settings.email_as_user_name),
    ];
    options.map(|(id, label, value)| prefilled_checkbox_input(lang, id, [label, ""], value == Some(true)))
}

/// Parses the checkboxes. A new subscription leaves out those at their defaults, which depend on the cluster level.
pub(super) fn parse(form: &Form, is_new: bool) -> ScimSettings {
    let option = |name| form.has(MARKER_FIELD).then(|| form.has(name));
    ScimSettings {
        send_groups: option("send-groups").filter(|is_on| !(is_new && *is_on)),
        patch: option("patch").filter(|is_on| !(is_new && *is_on)),
        adopt: option("adopt"),
        keep_deleted: option("keep-deleted"),
        email_as_user_name: option("email-as-user-name"),
    }
}
