//! Who is signed in, and the way for somebody else: pages that ask for a decision say it first.

use askama::filters::Safe;
use woad_identity::session::LiveSession;

use crate::html::around;
use crate::text::Lang;

/// For `templates/who.html` and `templates/somebody_else.html`.
pub(crate) struct SomebodyElse {
    pub(crate) signed_in: Safe<String>,
    /// What goes on once somebody else has signed in.
    pub(crate) continuation: String,
}

impl SomebodyElse {
    pub(crate) fn new(lang: Lang, session: &LiveSession, continuation: String) -> Self {
        Self { signed_in: around(lang, "consent-signed-in", "user", &session.user().row.user_name), continuation }
    }
}
