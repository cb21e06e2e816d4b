//! Shows who is signed in and offers to switch users. Pages that ask for a decision show this first.

use askama::filters::Safe;
use woad_identity::authentication::session::LiveSession;

use crate::html::message_with_text;
use crate::i18n::Lang;

/// The data for `templates/current_user.html` and `templates/switch_user_form.html`.
pub(crate) struct SwitchUserForm {
    pub(crate) signed_in_notice: Safe<String>,
    /// The continuation to resume once another user has signed in.
    pub(crate) continuation: String,
}

impl SwitchUserForm {
    pub(crate) fn new(lang: Lang, session: &LiveSession, continuation: String) -> Self {
        Self {
            signed_in_notice: message_with_text(lang, "consent-signed-in", "user", &session.user().row.user_name),
            continuation,
        }
    }
}
