//! The delivery status of an email, for users who are waiting for its effect.

use woad_identity::outbox::{Message, State};

use crate::text::Lang;

/// Returns whether the email will not arrive without manual intervention.
#[must_use]
pub fn is_lost(mail: &Message) -> bool {
    matches!(mail.state(), Ok(State::Failed | State::InDoubt | State::Dropped))
}

/// Describes an email's delivery problem, quoting the mail server's response; `None` if the email is on its way or has
/// arrived.
#[must_use]
pub fn trouble(lang: Lang, mail: &Message) -> Option<String> {
    let key = match mail.state() {
        Ok(State::Failed) => "mail-failed",
        Ok(State::Waiting) if !mail.answer.is_empty() => "mail-late",
        Ok(State::InDoubt) => "mail-in-doubt",
        Ok(State::Dropped) => return Some(lang.text("mail-dropped")),
        Ok(State::Waiting | State::UnderWay | State::Sent | State::Replaced) | Err(_) => return None,
    };
    Some(lang.with(key, "answer", mail.answer.as_str()))
}
