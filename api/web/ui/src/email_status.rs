//! The delivery status of an email, for users who are waiting for its effect.

use woad_identity::events::outbox::{MessageState, OutboxMessage};

use crate::i18n::Lang;

/// Returns whether the email will not arrive without manual intervention.
#[must_use]
pub fn is_undelivered(email: &OutboxMessage) -> bool {
    matches!(email.state(), Ok(MessageState::Failed | MessageState::InDoubt | MessageState::Dropped))
}

/// Describes an email's delivery problem, quoting the mail server's response; `None` if the email is on its way or has
/// arrived.
#[must_use]
pub fn describe_problem(lang: Lang, email: &OutboxMessage) -> Option<String> {
    let key = match email.state() {
        Ok(MessageState::Failed) => "email-failed",
        Ok(MessageState::Waiting) if !email.last_response.is_empty() => "email-late",
        Ok(MessageState::InDoubt) => "email-in-doubt",
        Ok(MessageState::Dropped) => return Some(lang.text("email-dropped")),
        Ok(MessageState::Waiting | MessageState::InFlight | MessageState::Sent | MessageState::Replaced) | Err(_) => {
            return None;
        }
    };
    Some(lang.with(key, "answer", email.last_response.as_str()))
}
